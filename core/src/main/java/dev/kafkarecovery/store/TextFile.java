package dev.kafkarecovery.store;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Writes files of text, wholly or not at all. */
public final class TextFile {
  public static final Path STANDARD_INPUT = Path.of("/dev/stdin");

  private interface Content {
    void writeTo(FileChannel channel) throws IOException;
  }

  private TextFile() {}

  /**
   * Says beforehand what would keep {@link #write} from working, as far as it can be seen.
   *
   * @throws FileException if the file exists and shall not be overwritten, is no regular file, or
   *     its folder is missing or read-only
   */
  public static void checkWritable(Path file, boolean overwrite) {
    if (Files.isDirectory(file)) {
      throw new FileException("%s is a directory, not a file".formatted(file));
    }
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new FileException("%s is not a regular file".formatted(file));
    }
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !overwrite) {
      throw new FileException("%s already exists and was not overwritten".formatted(file));
    }
    Path folder = folder(file);
    if (!Files.isDirectory(folder)) {
      throw new FileException(
          "%s cannot be written: the directory %s does not exist".formatted(file, folder));
    }
    if (!Files.isWritable(folder)) {
      throw new FileException(
          "%s cannot be written: no permission to write to the directory %s"
              .formatted(file, folder));
    }
  }

  /**
   * Writes the text beside the file, forces it to disk, and renames it: at no time is half of it to
   * be seen under the file's name.
   *
   * @throws FileException in a plain sentence; then the file is as it was before
   */
  public static void write(Path file, String text, boolean overwrite) {
    write(
        file,
        channel -> Channels.newOutputStream(channel).write(text.getBytes(StandardCharsets.UTF_8)),
        overwrite);
  }

  /** The same for a JSON document. One that would be too large to read again is refused. */
  static void writeJson(
      Path file, FileKind kind, Object document, boolean indented, boolean overwrite) {
    write(
        file,
        channel -> {
          Json.writeTo(
              new OutputStreamWriter(Channels.newOutputStream(channel), StandardCharsets.UTF_8),
              document,
              indented);
          try {
            kind.checkSize(file, channel.size());
          } catch (FileException e) {
            throw new FileException("nothing was written: " + e.getMessage(), e);
          }
        },
        overwrite);
  }

  private static void write(Path file, Content content, boolean overwrite) {
    checkWritable(file, overwrite);
    Path target = realTarget(file);
    Path beside =
        folder(target)
            .resolve(".%s.%d.part".formatted(target.getFileName(), ProcessHandle.current().pid()));
    try {
      try {
        writeAndForce(beside, content);
        move(beside, target, overwrite);
      } finally {
        Files.deleteIfExists(beside);
      }
    } catch (IOException failure) {
      throw new FileException("%s cannot be written: %s".formatted(file, why(failure)), failure);
    }
  }

  private static void writeAndForce(Path beside, Content content) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            beside,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      content.writeTo(channel);
      channel.force(/* metaData= */ true);
    }
  }

  private static void move(Path beside, Path target, boolean overwrite) throws IOException {
    if (overwrite) {
      Files.move(beside, target, StandardCopyOption.ATOMIC_MOVE);
    } else {
      // Not atomic, for an atomic move would replace a file that appeared meanwhile.
      Files.move(beside, target);
    }
  }

  /** Follows symbolic links, lest the link be replaced instead of the file. */
  private static Path realTarget(Path file) {
    try {
      return Files.exists(file) ? file.toRealPath() : file;
    } catch (IOException failure) {
      throw new FileException("%s cannot be written: %s".formatted(file, why(failure)), failure);
    }
  }

  private static Path folder(Path file) {
    Path folder = file.toAbsolutePath().getParent();
    if (folder == null) {
      throw new FileException("%s is not a file".formatted(file));
    }
    return folder;
  }

  /** The reason in plain words. */
  public static String why(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "it does not exist";
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "it already exists";
    }
    if (failure instanceof FileSystemException system && system.getReason() != null) {
      return system.getReason();
    }
    String message = failure.getMessage();
    return message == null ? failure.getClass().getSimpleName() : message;
  }

  /** Whether files can be created in this folder, once it and its missing parents are. */
  public static boolean canCreateIn(Path folder) {
    Path existing = nearestExisting(folder);
    return Files.isDirectory(existing) && Files.isWritable(existing);
  }

  /** The path if it exists, else the nearest of its parents that does. */
  public static Path nearestExisting(Path path) {
    Path parent = path.toAbsolutePath().getParent();
    return parent == null || Files.exists(path) ? path : nearestExisting(parent);
  }
}
