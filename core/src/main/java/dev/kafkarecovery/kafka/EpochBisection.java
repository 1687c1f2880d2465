package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;

/**
 * Checks where an epoch ends against the batches of the log. Deleting records also cuts a broker's
 * list of epochs. If a crash brings the records back, or the list is lost, the broker claims that
 * every older epoch ends where that list begins. Pure: it says what to read, and takes the answers.
 */
final class EpochBisection {
  private final EpochEnd claimed;

  /** The records before this offset are of the epoch or older. Negative before the first answer. */
  private long low = -1;

  /** The records from this offset on are newer. */
  private long high;

  private int epochBeforeLow;

  /** Whether a newer batch was found before the claimed end. */
  private boolean refuted;

  EpochBisection(EpochEnd claimed) {
    this.claimed = claimed;
    high = claimed.endOffset();
    epochBeforeLow = claimed.epoch();
  }

  /** The offset whose batch is needed. */
  long next() {
    return low < 0 ? high - 1 : (low + high) / 2;
  }

  /** Takes the first batch that a fetch from {@link #next} gave. */
  void answer(long logStart, long baseOffset, long lastOffset, int epoch) {
    long asked = next();
    low = Math.max(low, logStart);
    if (epoch > claimed.epoch()) {
      // After compaction, the batch can be one beyond the claimed end, which proves nothing.
      refuted |= baseOffset < claimed.endOffset();
      high = Math.max(low, Math.min(asked, baseOffset));
    } else {
      low = Math.min(high, lastOffset + 1);
      epochBeforeLow = epoch;
    }
  }

  boolean done() {
    return low >= high;
  }

  /**
   * If broken off after a refutation, the earliest end that is possible, so that no loss is
   * understated.
   */
  EpochEnd result() {
    if (refuted) {
      return new EpochEnd(Math.max(0, epochBeforeLow), low);
    }
    // Only a batch at the claimed end shows that the epoch never had a record.
    return low == claimed.endOffset() && epochBeforeLow >= 0
        ? new EpochEnd(epochBeforeLow, low)
        : claimed;
  }
}
