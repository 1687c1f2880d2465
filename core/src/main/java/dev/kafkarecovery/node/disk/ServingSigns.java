package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Tells from a log directory whether its broker leads or follows, which a fenced one can do too.
 * Kafka writes the high watermarks as soon as it does, and then every 5 s by default. Times are in
 * seconds by the host's clock.
 */
record ServingSigns(DiskFile directory) {
  private static final Duration QUIET = Duration.ofSeconds(10);
  private static final Backoff AGAIN = new Backoff(250, 500);

  /**
   * Whether the process that holds the lock has written the high watermarks, and so may take writes
   * even after a long stall. Empty if no lock is seen, so that only their age can tell.
   */
  Optional<Boolean> byHolder() {
    try {
      Host host = directory.host();
      Optional<Instant> started = host.lockedSince(directory.path().resolve(KafkaFiles.LOCK));
      if (started.isEmpty()) {
        return Optional.empty();
      }
      // A start creates a missing file empty, and both times are rounded.
      return Optional.of(
          host.stat(directory.path().resolve(KafkaFiles.HIGH_WATERMARKS))
              .filter(file ->
                  file.size() > 0
                      && file.modified().getEpochSecond() > started.get().getEpochSecond() + 1)
              .isPresent());
    } catch (IOException e) {
      return Optional.of(true);
    }
  }

  /** Whether its broker leads or follows. May wait for a few seconds. */
  boolean serves(long written) {
    return byHolder().orElseGet(() -> await(written));
  }

  /**
   * Whether high watermarks of this time are too new to show that the broker has stopped serving.
   */
  boolean recent(long written) {
    try {
      return written > 0
          && Math.abs(directory.host().now().getEpochSecond() - written) < QUIET.toSeconds();
    } catch (IOException e) {
      return true;
    }
  }

  boolean changedFrom(long written) {
    long now = DirectoryLogs.servedAtSecond(directory);
    return now != 0 && now != written;
  }

  /**
   * Waits until newer high watermarks appear or are overdue, and returns whether they have
   * appeared.
   */
  private boolean await(long written) {
    try {
      Deadline.after(QUIET).poll(AGAIN, () -> !recent(written) || changedFrom(written));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return changedFrom(written);
  }
}
