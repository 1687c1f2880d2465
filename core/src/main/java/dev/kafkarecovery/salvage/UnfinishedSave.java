package dev.kafkarecovery.salvage;

import dev.kafkarecovery.common.DebugLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Marks a salvage directory whose save can be continued, so that the next save goes there. */
public final class UnfinishedSave {
  private static final String MARK = "unfinished";

  /** An older mark belongs to an earlier incident. */
  private static final Duration KEPT = Duration.ofDays(3);

  private UnfinishedSave() {}

  /** The latest marked directory in a folder of salvage directories. */
  public static Optional<Path> in(Path folder) {

    try (Stream<Path> directories = Files.list(folder)) {
      return among(directories.toList());
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty();
    }
  }

  /** The one of these directories that was marked last. */
  public static Optional<Path> among(List<Path> directories) {
    long since = Instant.now().minus(KEPT).toEpochMilli();
    return directories.stream()
        .filter(directory -> markedAt(directory) > since)
        .max(Comparator.comparingLong(UnfinishedSave::markedAt));
  }

  private static long markedAt(Path directory) {
    return directory.resolve(MARK).toFile().lastModified();
  }

  /** The mark only saves time, so a failure to write it does not fail the save. */
  static void mark(Path directory, boolean unfinished) {
    try {
      if (unfinished) {
        var unused = PrivateFiles.createIfMissing(directory.resolve(MARK));
      } else {
        Files.deleteIfExists(directory.resolve(MARK));
      }
    } catch (IOException e) {
      DebugLog.failure("marking a salvage directory", e);
    }
  }
}
