package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;

/**
 * Checks where an epoch ends against the batches of the log. Deleting records also cuts a broker's
 * list of epochs. If a crash brings the records back, or the list is lost, the broker claims that
 * every older epoch ends where that list begins. Pure: it says what to read, and takes the answers.
 */
final class EpochBisection {
  private final EpochEnd claimed;

  /** The records before this offset are of the epoch or older. Negative until the claim fell. */
  private long low = -1;

  /** The records from this offset on are newer. */
  private long high;

  private int epochBeforeLow;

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
    boolean newer = epoch > claimed.epoch();
    if (low < 0) {
      // After compaction, the batch can be one beyond the claimed end, which proves nothing.
      boolean wrong = newer && baseOffset < high;
      low = wrong ? logStart : high;
      high = wrong ? Math.max(logStart, baseOffset) : high;
      if (!newer && epoch >= 0) {
        epochBeforeLow = epoch;
      }
    } else if (newer) {
      high = Math.max(low, Math.min(next(), baseOffset));
    } else {
      low = Math.min(high, lastOffset + 1);
      epochBeforeLow = epoch;
    }
  }

  boolean done() {
    return low >= high;
  }

  /** If broken off, the earliest end that is possible, so that no loss is understated. */
  EpochEnd result() {
    return low < 0 ? claimed : new EpochEnd(Math.max(0, epochBeforeLow), low);
  }
}
