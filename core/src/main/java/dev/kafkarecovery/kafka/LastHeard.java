package dev.kafkarecovery.kafka;

import dev.kafkarecovery.common.Deadline;
import java.util.OptionalLong;

/**
 * When bytes of a response last came from one broker. It turns the deadline of a request into a
 * limit on that broker's silence. A handshake does not count, since a broker whose request threads
 * hang may still complete one. Thread-safe.
 */
final class LastHeard {
  private volatile OptionalLong nanoTime = OptionalLong.empty();

  void note(long moment) {
    nanoTime = OptionalLong.of(moment);
  }

  /** Whether bytes have come since a moment of {@link System#nanoTime}. */
  boolean since(long moment) {
    OptionalLong heard = nanoTime;
    return heard.isPresent() && heard.getAsLong() - moment >= 0;
  }

  Deadline renew(Deadline deadline) {
    OptionalLong heard = nanoTime;
    return heard.isPresent() ? deadline.renewedAt(heard.getAsLong()) : deadline;
  }
}
