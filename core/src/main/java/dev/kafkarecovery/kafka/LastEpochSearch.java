package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;
import java.util.Optional;

/**
 * Finds the epoch of a log's last record by bisection, for a log whose last batch cannot be
 * fetched. It is the lowest epoch that reaches the log end; higher ones belong to leaders that
 * wrote nothing.
 */
final class LastEpochSearch {
  private final long endOffset;
  private int low;
  private int high;
  private Optional<EpochEnd> found = Optional.empty();

  LastEpochSearch(long endOffset, int leaderEpoch) {
    this.endOffset = endOffset;
    this.high = leaderEpoch;
  }

  boolean done() {
    return low > high;
  }

  /** The epoch to look up next. */
  int next() {
    return (low + high) >>> 1;
  }

  /** Takes the answer for {@link #next}; empty if the log knows no epoch that high. */
  void answer(Optional<EpochEnd> answer) {
    if (answer.isEmpty()) {
      high = next() - 1;
    } else if (answer.get().endOffset() < endOffset) {
      low = next() + 1;
    } else {
      found = Optional.of(new EpochEnd(answer.get().epoch(), endOffset));
      high = Math.min(next(), answer.get().epoch()) - 1;
    }
  }

  /** Empty if the search is unfinished or the log knows no epoch. */
  Optional<EpochEnd> result() {
    return done() ? found : Optional.empty();
  }
}
