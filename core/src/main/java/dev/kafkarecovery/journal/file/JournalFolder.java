package dev.kafkarecovery.journal.file;

import dev.kafkarecovery.store.FileContent;
import dev.kafkarecovery.store.FileException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A folder in which each process begins a journal of its own. */
public final class JournalFolder {
  private static final Pattern NAME =
      Pattern.compile("journal-([0-9]{8}T[0-9]{6}Z)-([0-9]{1,18})\\.jsonl");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** A name holds whole seconds, and a process starts a little before its journal. */
  private static final Duration SLACK = Duration.ofSeconds(2);

  private static final Pattern REPORT = Pattern.compile("report-[0-9]{8}T[0-9]{6}Z\\.(md|json)");
  private static final Pattern LINE =
      Pattern.compile("(?m)^(?=.{0,200}\"at\" *: *\"[0-9]{4}-).{0,200}\"event\" *: *\"");
  private static final int SNIFFED = 64 * 1024;

  private record Named(Instant begun, long pid) {}

  private JournalFolder() {}

  /**
   * The name of a new journal.
   *
   * @param pid of the process that writes it
   */
  public static String name(Instant begun, long pid) {
    return "journal-%s-%d.jsonl".formatted(TIME.format(begun), pid);
  }

  /** A moment as it is written in file names: {@code 20261130T040431Z}. */
  public static String stamp(Instant moment) {
    return TIME.format(moment);
  }

  /**
   * The journals in a folder, by name.
   *
   * @param anyName whether files that this tool did not name count too: those with a journal's
   *     content, and those that are called one or cannot be opened, so that they are reported
   * @throws FileException if the folder exists and cannot be listed
   */
  static List<Path> journals(Path folder, boolean anyName) {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> named(file).isPresent() || (anyName && mayBeJournal(file)))
          .filter(
              file -> (Files.isRegularFile(file) || !Files.exists(file)) && trusted(folder, file))
          .sorted()
          .toList();
    } catch (NoSuchFileException | NotDirectoryException none) {
      return List.of();
    } catch (IOException e) {
      throw FileContent.unreadable(folder, e);
    } catch (UncheckedIOException e) {
      throw FileContent.unreadable(folder, new IOException(e.getMessage(), e));
    }
  }

  private static boolean mayBeJournal(Path file) {
    String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
    if (name.startsWith(".")
        || REPORT.matcher(file.getFileName().toString()).matches()
        || !Files.isRegularFile(file)) {
      return false;
    }
    if (name.contains("journal") || name.contains(".jsonl")) {
      return true;
    }
    try (InputStream input = new FileInputStream(file.toFile())) {
      // Without its zero bytes, UTF-16 reads the same.
      return LINE.matcher(
              new String(input.readNBytes(SNIFFED), StandardCharsets.ISO_8859_1).replace("\0", ""))
          .find();
    } catch (IOException e) {
      return true;
    }
  }

  /** Whether one process wrote this journal, by its name. */
  public static boolean ofOneProcess(Path file) {
    return named(file).isPresent();
  }

  /** Whether the process that began this journal still runs, by its name. */
  public static boolean inUse(Path file) {
    return named(file).filter(name -> lives(name.pid(), name.begun())).isPresent();
  }

  /** In a folder that anybody can write to, such as /tmp, only this user's files count. */
  private static boolean trusted(Path folder, Path file) {
    try {
      if (!Files.getPosixFilePermissions(folder).contains(PosixFilePermission.OTHERS_WRITE)) {
        return true;
      }
      // A container's user often has no name, so /proc tells more than user.name.
      Path self = Path.of("/proc/self");
      String user =
          Files.exists(self) ? Files.getOwner(self).getName() : System.getProperty("user.name");
      return Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName().equals(user);
    } catch (IOException e) {
      return false;
    }
  }

  private static Optional<Named> named(Path file) {
    // The temporary folder is searched too, and may hold thousands of other files.
    if (!file.toString().endsWith(".jsonl")) {
      return Optional.empty();
    }
    Matcher name = NAME.matcher(file.getFileName().toString());
    if (!name.matches()) {
      return Optional.empty();
    }
    try {
      Instant begun = TIME.parse(name.group(1), Instant::from);
      return Optional.of(new Named(begun, Long.parseLong(name.group(2))));
    } catch (DateTimeException notATime) {
      return Optional.empty();
    }
  }

  /** Ids are given again, and in containers soon: a process that began later is another one. */
  private static boolean lives(long pid, Instant begun) {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .filter(process ->
            process
                .info()
                .startInstant()
                .filter(start -> start.isAfter(begun.plus(SLACK)))
                .isEmpty())
        .isPresent();
  }
}
