package dev.kafkarecovery.cluster;

import dev.kafkarecovery.cluster.FlawedReplica.Batches;
import java.util.List;
import java.util.Optional;

/**
 * What the journalled elections of a partition have decided about its records.
 *
 * @param chosen the records of the log that was elected last
 * @param chosenIn the leader epoch before that election, which says nothing about later records
 * @param dropped the records that a leader lacks. Every replica must have truncated them, except
 *     those in {@code missed}
 * @param missed the records that a leader lacks because its own log is flawed
 */
public record DecidedRecords(OffsetSet chosen, int chosenIn, OffsetSet dropped, OffsetSet missed) {
  public static final DecidedRecords NONE =
      new DecidedRecords(OffsetSet.EMPTY, ReplicaLog.NO_EPOCH, OffsetSet.EMPTY, OffsetSet.EMPTY);

  /** Returns which of two differing logs is wrong; empty if nothing shows that. */
  public Optional<Batches> wrong(Batches one, Batches other) {
    if (one.failedToTruncate(other) != other.failedToTruncate(one)) {
      return Optional.of(one.failedToTruncate(other) ? one : other);
    }
    List<EpochRange> ofOne = one.differingFrom(other);
    List<EpochRange> ofOther = other.differingFrom(one);
    int last = ofOne.size() - 1;
    boolean oneEndsOlder = ofOne.get(last).epoch() < ofOther.get(last).epoch();
    // A later election can undo what was decided about the first difference.
    return isWrong(ofOne.get(last), ofOther.get(last))
        .or(() -> isWrong(ofOne.get(0), ofOther.get(0)).filter(wrong -> wrong == oneEndsOlder))
        .map(wrong -> wrong ? one : other);
  }

  /** Whether a run is the wrong one of two at the same offsets; empty if that was not decided. */
  private Optional<Boolean> isWrong(EpochRange run, EpochRange other) {
    // The dropped records come last, since a leader that has lost its epochs misreports them.
    if (chosenOver(run, other) != chosenOver(other, run)) {
      return Optional.of(chosenOver(other, run));
    }
    if (begins(run, missed) != begins(other, missed)) {
      return Optional.of(begins(other, missed));
    }
    if (begins(run, dropped) != begins(other, dropped)) {
      return Optional.of(begins(run, dropped));
    }
    return Optional.empty();
  }

  /** An elected log that goes on in later epochs may have hidden its older records behind them. */
  private boolean chosenOver(EpochRange run, EpochRange other) {
    return begins(run, chosen)
        && other.epoch() <= chosenIn
        && (run.epoch() > other.epoch() || chosen.newest().orElseThrow().epoch() < other.epoch());
  }

  private static boolean begins(EpochRange run, OffsetSet records) {
    return records.contains(run.epoch(), run.from());
  }
}
