package dev.kafkarecovery.store;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;

/** An input file within its size limit. It can be read repeatedly, even if it is a pipe. */
public final class FileContent {
  private static final int CHUNK = 64 * 1024;
  private static final int MAX_LINE_MIB = 32;

  private final Path file;
  private final FileKind kind;
  private final long size;

  /** What a pipe delivered; empty for a regular file, which is streamed from disk. */
  private final Optional<List<byte[]>> buffered;

  private FileContent(Path file, FileKind kind, long size, Optional<List<byte[]>> buffered) {
    this.file = file;
    this.kind = kind;
    this.size = size;
    this.buffered = buffered;
  }

  /**
   * Checks the size of a file, or reads a pipe to its end.
   *
   * @throws FileException if it is unreadable or too large
   */
  public static FileContent of(Path file, FileKind kind) {
    if (Files.isDirectory(file)) {
      throw new FileException("%s is a directory, not a file".formatted(file));
    }
    try {
      if (file.equals(TextFile.STANDARD_INPUT)
          || (Files.exists(file) && !Files.isRegularFile(file))) {
        return ofPipe(file, kind);
      }
      long size = Files.size(file);
      kind.checkSize(file, size);
      return new FileContent(file, kind, size, Optional.empty());
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  private static FileContent ofPipe(Path file, FileKind kind) throws IOException {
    CompletableFuture<Void> notice =
        CompletableFuture.runAsync(
            () -> System.err.println("Waiting for the end of input from " + file + " ..."),
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
    try {
      if (file.equals(TextFile.STANDARD_INPUT)) {
        // Opened by its name, a pipe of another user would be refused, as with sudo.
        return buffer(file, kind, System.in);
      }
      try (InputStream input = Files.newInputStream(file)) {
        return buffer(file, kind, input);
      }
    } finally {
      notice.cancel(/* mayInterruptIfRunning= */ false);
    }
  }

  private static FileContent buffer(Path file, FileKind kind, InputStream input)
      throws IOException {
    List<byte[]> chunks = new ArrayList<>();
    long size = 0;
    byte[] chunk;
    do {
      chunk = input.readNBytes(CHUNK);
      size += chunk.length;
      kind.checkSize(file, size);
      chunks.add(chunk);
    } while (chunk.length == CHUNK);
    return new FileContent(file, kind, size, Optional.of(chunks));
  }

  Path file() {
    return file;
  }

  long size() {
    return size;
  }

  private InputStream open() throws IOException {
    return buffered.isEmpty()
        ? Files.newInputStream(file)
        : new SequenceInputStream(
            Collections.enumeration(
                buffered.get().stream().map(ByteArrayInputStream::new).toList()));
  }

  /** All bytes of a small file. */
  public byte[] bytes() {
    try (InputStream input = open()) {
      return input.readAllBytes();
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  /** Decodes UTF-8, or UTF-16 after its byte order mark. */
  Reader reader(CodingErrorAction onMalformed) throws IOException {
    InputStream input = new BufferedInputStream(open());
    input.mark(3);
    String start = HexFormat.of().formatHex(input.readNBytes(3));
    if (!start.equals("efbbbf")) {
      input.reset();
    }
    Charset charset =
        start.startsWith("fffe") || start.startsWith("feff")
            ? StandardCharsets.UTF_16
            : StandardCharsets.UTF_8;
    return new InputStreamReader(input, charset.newDecoder().onMalformedInput(onMalformed));
  }

  /** The whole text of a small file. */
  String text() throws IOException {
    try (Reader reader = reader(CodingErrorAction.REPORT)) {
      StringWriter text = new StringWriter();
      reader.transferTo(text);
      return text.toString();
    }
  }

  /** Passes on each line that is not blank, with its number. Malformed bytes are replaced. */
  public void forEachLine(ObjIntConsumer<String> action) {
    if (size > FileKind.MAX_ENTRIES) {
      checkLineCount();
    }
    try (Reader reader = reader(CodingErrorAction.REPLACE)) {
      StringJoiner line = new StringJoiner("");
      char[] chunk = new char[CHUNK];
      int number = 1;
      for (int count = reader.read(chunk); count >= 0; count = reader.read(chunk)) {
        int start = 0;
        String text = new String(chunk, 0, count);
        for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
          emit(line.add(text.substring(start, end)), number++, action);
          line = new StringJoiner("");
          start = end + 1;
        }
        if (line.add(text.substring(start)).length() > MAX_LINE_MIB * 1024 * 1024) {
          throw new FileException(
              "line %d of %s is longer than %d MiB: check that it is the right file"
                  .formatted(number, file, MAX_LINE_MIB));
        }
      }
      emit(line, number, action);
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  private void checkLineCount() {
    try (InputStream input = open()) {
      byte[] chunk = new byte[CHUNK];
      int lines = 0;
      for (int count = input.read(chunk); count >= 0; count = input.read(chunk)) {
        for (int i = 0; i < count; i++) {
          if (chunk[i] == '\n' && ++lines > FileKind.MAX_ENTRIES) {
            throw kind.tooMany(file, FileKind.MAX_ENTRIES, "lines");
          }
        }
      }
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  private static void emit(StringJoiner line, int number, ObjIntConsumer<String> action) {
    String text = line.toString().strip();

    if (!text.isEmpty()) {
      action.accept(text, number);
    }
  }

  public static FileException unreadable(Path file, IOException cause) {
    return new FileException(
        cause instanceof CharacterCodingException
            ? "%s is not UTF-8 text".formatted(file)
            : "%s cannot be read: %s".formatted(file, TextFile.why(cause)),
        cause);
  }
}
