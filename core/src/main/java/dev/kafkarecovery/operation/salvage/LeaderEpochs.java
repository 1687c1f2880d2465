package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Tells where the log of a partition's present or next leader leaves another history. */
final class LeaderEpochs {
  /** The end of the newest epoch up to this one; empty if that is unknown. */
  interface Ends {
    OptionalLong of(int epoch) throws InterruptedException;
  }

  /**
   * The first offset that the leader lacks.
   *
   * @param exact false if the histories may have diverged earlier
   */
  record Lack(long from, boolean exact) {}

  private final ReplicaLog log;
  private final Ends ends;
  private final Map<Integer, OptionalLong> asked = new HashMap<>();

  /**
   * @param ends for the epochs that the log does not list
   */
  LeaderEpochs(ReplicaLog log, Ends ends) {
    this.log = log;
    this.ends = ends;
  }

  /** Empty if the leader has all of them, has deleted them by retention, or cannot tell. */
  Optional<Lack> lack(List<EpochRange> ranges) throws InterruptedException {
    boolean continuesLeader = false;
    for (EpochRange range : ranges) {
      if (range.to() <= log.startOffset()) {
        continue;
      }
      OptionalLong shared = sharedUntil(range.epoch());
      if (shared.isPresent() && shared.getAsLong() < range.to()) {
        long from = shared.getAsLong() > 0 ? shared.getAsLong() : range.from();
        return Optional.of(
            new Lack(Math.max(from, log.startOffset()), continuesLeader || shared.getAsLong() > 0));
      }
      continuesLeader = shared.isPresent();
    }
    return Optional.empty();
  }

  /** Where the leader's records of this epoch end; 0 if it has none. */
  private OptionalLong sharedUntil(int epoch) throws InterruptedException {
    if (epoch > log.lastEpoch()) {
      return OptionalLong.of(0);
    }
    for (EpochEnd known : log.epochs()) {
      if (known.epoch() == epoch) {
        return OptionalLong.of(known.endOffset());
      }
    }
    OptionalLong end = end(epoch);
    boolean noRecords = end.isPresent() && epoch > 0 && end.equals(end(epoch - 1));
    return noRecords ? OptionalLong.of(0) : end;
  }

  private OptionalLong end(int epoch) throws InterruptedException {
    OptionalLong end = asked.get(epoch);
    if (end == null) {
      end = ends.of(epoch);
      asked.put(epoch, end);
    }
    return end;
  }
}
