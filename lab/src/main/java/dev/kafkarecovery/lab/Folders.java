package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** What the lab does to files and folders. */
public final class Folders {

  private static final int DELETE_ATTEMPTS = 5;

  private Folders() {}

  /** Returns a path or other text as one word for a shell, quoted only where that is needed. */
  public static String shellWord(String text) {
    return text.matches("[\\w/.+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /**
   * Deletes a folder with all that is in it, also what appears or vanishes meanwhile. One thread
   * after the other, since a shutdown hook and the main thread may both do it.
   */
  public static synchronized void delete(Path dir) {
    for (int attempt = 1; Files.exists(dir); attempt++) {
      try {
        Utils.delete(dir.toFile());
      } catch (IOException e) {
        if (attempt == DELETE_ATTEMPTS) {
          throw new LabException("Cannot delete " + dir + ": " + e + ".", e);
        }
      }
    }
  }

  /** Writes a file beside and renames it, so that a reader sees the old one or the new one. */
  static void replace(Path file, String content) {
    Path beside = file.resolveSibling(file.getFileName() + ".tmp");
    try {
      Files.writeString(beside, content);
      Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new LabException("Cannot write " + file + ": " + e + ".", e);
    }
  }

  public static boolean isEmpty(Path dir) {
    try (Stream<Path> entries = Files.list(dir)) {
      return entries.findAny().isEmpty();
    } catch (IOException e) {
      throw new LabException("Cannot read the folder " + dir + ": " + e + ".", e);
    }
  }

  /** The last lines of a text in one, for an error's sentence. */
  static String tail(String text) {
    List<String> lines = text.lines().toList();
    return lines.isEmpty()
        ? "no output"
        : String.join(" | ", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
  }

  /** What a text file has from a byte on; empty when it has no such byte. */
  public static String textFrom(Path file, long from) {
    try (SeekableByteChannel channel = Files.newByteChannel(file)) {
      channel.position(from);
      return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
    } catch (NoSuchFileException e) {
      return "";
    } catch (IOException e) {
      throw new LabException("Cannot read " + file + ": " + e + ".", e);
    }
  }

  /** Takes a shutdown hook back; once the shutdown has begun it stays. */
  public static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is going down: the hook runs, and finds nothing left to do.
      return;
    }
  }
}
