package dev.kafkarecovery.salvage;

import dev.kafkarecovery.common.DebugLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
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
    long since = Instant.now().minus(KEPT).toEpochMilli();
    try (Stream<Path> directories = Files.list(folder)) {
      return directories
          .filter(directory -> directory.resolve(MARK).toFile().lastModified() > since)
          .max(Comparator.naturalOrder());
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty();
    }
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
