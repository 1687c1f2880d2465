package dev.kafkarecovery.cluster;

import dev.kafkarecovery.cluster.FlawedReplica.Batches;
import java.util.Optional;

/**
 * What the journalled elections of a partition have decided about its records.
 *
 * @param chosen the records of the log that was elected last
 * @param dropped the records that every replica must have truncated
 */
public record DecidedRecords(OffsetSet chosen, OffsetSet dropped) {
  public static final DecidedRecords NONE = new DecidedRecords(OffsetSet.EMPTY, OffsetSet.EMPTY);

  /** Returns which of two differing logs is wrong; empty if nothing shows that. */
  public Optional<Batches> wrong(Batches one, Batches other) {
    if (one.failedToTruncate(other) != other.failedToTruncate(one)) {
      return Optional.of(one.failedToTruncate(other) ? one : other);
    }
    EpochRange ofOne = one.differingFrom(other).get(0);
    EpochRange ofOther = other.differingFrom(one).get(0);
    // The dropped records come last, since a leader that has lost its epochs misreports them.
    if (chosenOver(ofOne, ofOther) != chosenOver(ofOther, ofOne)) {
      return Optional.of(chosenOver(ofOne, ofOther) ? other : one);
    }
    if (begins(ofOne, dropped) != begins(ofOther, dropped)) {
      return Optional.of(begins(ofOne, dropped) ? one : other);
    }
    return Optional.empty();
  }

  /** An elected log that goes on in later epochs may have hidden its older records behind them. */
  private boolean chosenOver(EpochRange run, EpochRange other) {
    return begins(run, chosen)
        && (run.epoch() > other.epoch() || chosen.newest().orElseThrow().epoch() < other.epoch());
  }

  private static boolean begins(EpochRange run, OffsetSet records) {
    return records.contains(run.epoch(), run.from());
  }
}
