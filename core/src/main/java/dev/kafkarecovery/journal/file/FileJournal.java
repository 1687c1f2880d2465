package dev.kafkarecovery.journal.file;

import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.Json;
import dev.kafkarecovery.store.TextFile;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A journal in a file: a JSON object a line, {@code {"at":"2026-11-29T12:04:31Z","event":"..."}},
 * and the fields of the event. Only ever appended to, and forced to disk line by line.
 */
public final class FileJournal implements Journal, AutoCloseable {
  private final Path file;
  private final Clock clock;
  private final FileOutputStream output;
  private final boolean forced;
  private final boolean made;
  private boolean written;

  /** The checksum of the line before the next. */
  private String after;

  /** Tells the runs of a file apart: several can write to it at once. */
  private final String run = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());

  /**
   * @param made whether there was no such file before
   */
  private FileJournal(Path file, Clock clock, FileOutputStream output, boolean made) {
    this.file = file;
    this.clock = clock;
    this.output = output;
    this.forced = Files.isRegularFile(file);
    this.made = made;
    if (made) {
      JournalSeal.forgetEnd(file);
    }
    after = JournalSeal.end(file);
  }

  /**
   * Opens a journal to append to; makes the file if there is none, but no folder.
   *
   * @throws FileException if it cannot be opened
   */
  public static FileJournal open(Path file, Clock clock) {
    check(file);
    try {
      boolean made = !Files.exists(file);
      boolean torn = endsInMidLine(file);
      FileOutputStream output = new FileOutputStream(file.toFile(), /* append= */ true);
      if (torn) {
        output.write('\n');
      }
      return new FileJournal(file, clock, output, made);
    } catch (IOException failure) {
      throw new FileException(
          "the journal %s cannot be opened: %s".formatted(file, openingFailure(file, failure)),
          failure);
    }
  }

  /**
   * Finds what would keep {@link #open} from working, and creates nothing.
   *
   * @throws FileException naming it
   */
  static void check(Path file) {
    try {
      if (waitsForAReader(file)) {
        throw new IOException("it is a pipe; specify a file");
      }
      if (Files.isRegularFile(file) && !isJournal(file)) {
        throw new FileException("%s is not a journal: specify another file".formatted(file));
      }
      Path written = Files.exists(file) ? file : file.toAbsolutePath().resolveSibling(".");
      if (Files.isDirectory(file) || !Files.isWritable(written)) {
        throw new IOException("permission denied");
      }
    } catch (IOException failure) {
      throw new FileException(
          "the journal %s cannot be opened: %s".formatted(file, openingFailure(file, failure)),
          failure);
    }
  }

  /** The file that is written to. */
  public Path file() {
    return file;
  }

  @Override
  public synchronized void write(String event, Map<String, ?> fields) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("at", clock.instant().toString());
    line.put("event", event);
    line.putAll(fields);
    line.put("run", run);
    if (!written || event.equals("run-started")) {
      // Set by the launcher: asking Java for the host's name can take seconds.
      line.put("host", System.getProperty("recovery.host", ""));
      line.put("user", System.getProperty("user.name", ""));
    }
    written = true;
    DebugLog.log("journal %s: %s", file, event);
    String sealed = JournalSeal.sealed(Json.line(line), after);
    try {
      // Not a FileChannel: an interrupt, which is how a run is hurried along, would close it.
      output.write((sealed + "\n").getBytes(StandardCharsets.UTF_8));
      after = JournalSeal.sumOf(sealed);
      if (forced) {
        output.getFD().sync();
        var unused = JournalSeal.keepEnd(file, after);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "the journal %s cannot be written: %s".formatted(file, TextFile.why(failure)), failure);
    }
  }

  /** Takes a file away again that was made here and to which nothing was written. */
  @Override
  public synchronized void close() {
    try {
      output.close();
      if (made && !written && Files.isRegularFile(file) && Files.size(file) == 0) {
        Files.delete(file);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "the journal %s cannot be closed: %s".formatted(file, TextFile.why(failure)), failure);
    }
  }

  /** Opening a pipe would wait for somebody who reads it, for ever if nobody does. */
  private static boolean waitsForAReader(Path file) {
    return Files.exists(file)
        && !Files.isRegularFile(file)
        && !Files.isDirectory(file)
        && !file.toAbsolutePath().startsWith("/dev");
  }

  /** Whether it begins as a journal does, or is empty. */
  private static boolean isJournal(Path file) throws IOException {
    byte[] begin = "{\"at\":".getBytes(StandardCharsets.UTF_8);
    try (InputStream in = Files.newInputStream(file)) {
      byte[] found = in.readNBytes(begin.length);
      return Arrays.equals(found, Arrays.copyOf(begin, found.length));
    }
  }

  /** True if the last line was cut short, as by a full disk or a power cut. */
  private static boolean endsInMidLine(Path file) throws IOException {
    if (!Files.isRegularFile(file) || Files.size(file) == 0) {
      return false;
    }
    try (RandomAccessFile reading = new RandomAccessFile(file.toFile(), "r")) {
      reading.seek(reading.length() - 1);
      return reading.read() != '\n';
    }
  }

  private static String openingFailure(Path file, IOException failure) {
    if (Files.isDirectory(file)) {
      return "it is a directory";
    }
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null && !Files.isDirectory(folder)) {
      return Files.exists(folder)
          ? "%s is not a directory".formatted(folder)
          : "the directory %s does not exist".formatted(folder);
    }
    return Files.exists(file) && !Files.isWritable(file)
        ? "no permission to write to it"
        : TextFile.why(failure);
  }
}
