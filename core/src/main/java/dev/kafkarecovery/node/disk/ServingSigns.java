package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import java.io.IOException;
import java.time.Duration;

/**
 * Tells from a log directory whether its broker leads or follows, which a fenced one can do too.
 * Kafka writes the high watermarks as soon as it does, and then every 5 s by default. Times are in
 * seconds by the host's clock.
 */
record ServingSigns(DiskFile directory) {
  private static final Duration QUIET = Duration.ofSeconds(10);
  private static final Backoff AGAIN = new Backoff(250, 500);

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
  boolean await(long written) {
    try {
      Deadline.after(QUIET).poll(AGAIN, () -> !recent(written) || changedFrom(written));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return changedFrom(written);
  }
}
