package dev.kafkarecovery.salvage;

import dev.kafkarecovery.common.DebugLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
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
  private static final String LAST = ".last-save-";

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

  /**
   * Notes in the state folder where a save begins, since the operator may have chosen any place.
   */
  public static void begins(Path stateFolder, String clusterId, Path directory) {
    try {
      PrivateFiles.createDirectories(stateFolder);
      Files.writeString(
          PrivateFiles.createIfMissing(stateFolder.resolve(LAST + clusterId)),
          directory.toAbsolutePath().toString());
    } catch (IOException | InvalidPathException e) {
      DebugLog.failure("noting a salvage directory", e);
    }
  }

  /** The directory in which the cluster's last save began, if it is still marked. */
  public static Optional<Path> last(Path stateFolder, String clusterId) {
    return begunLast(stateFolder, clusterId, Instant.MIN).filter(UnfinishedSave::canContinue);
  }

  /** The directory in which a save has begun within the last day, even if it found nothing. */
  public static Optional<Path> recent(Path stateFolder, String clusterId) {
    return begunLast(stateFolder, clusterId, Instant.now().minus(Duration.ofDays(1)));
  }

  private static Optional<Path> begunLast(Path stateFolder, String clusterId, Instant since) {
    try {
      Path note = stateFolder.resolve(LAST + clusterId);
      return Files.getLastModifiedTime(note).toInstant().isAfter(since)
          ? Optional.of(Path.of(Files.readString(note)))
          : Optional.empty();
    } catch (IOException | InvalidPathException e) {
      return Optional.empty();
    }
  }

  /** Whether a repeated save would continue in this directory. */
  public static boolean canContinue(Path directory) {
    return among(List.of(directory)).isPresent();
  }

  /** The one of these directories that was marked last. */
  private static Optional<Path> among(List<Path> directories) {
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
