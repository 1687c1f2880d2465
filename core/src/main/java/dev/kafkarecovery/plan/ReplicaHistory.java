package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * A replica's log beside that of a new leader.
 *
 * @param log as it was read, or last seen
 * @param sharedEnd up to where both have the same history; empty if they cannot be compared
 * @param truncatedFrom the first offset that it removes as a follower; empty if that is unknown
 */
public record ReplicaHistory(
    Replica replica,
    ReplicaLog log,
    Relation relation,
    OptionalLong sharedEnd,
    OptionalLong truncatedFrom) {
  /** How a log differs from the leader's. */
  public enum Relation {
    LEADS,
    /** No replica can lead, and the others are compared with this one. */
    NEWEST,
    SAME_END,
    BEHIND,
    AHEAD,
    /** The two have different records at the same offsets. */
    DIVERGED,
    NOT_COMPARED
  }

  /**
   * Returns empty for a replica whose log was never read.
   *
   * @param leader negative if no replica can be elected
   */
  public static Optional<ReplicaHistory> of(PartitionState partition, int leader, Replica replica) {
    ReplicaLog log = replica.latestLog().orElse(null);
    if (log == null) {
      return Optional.empty();
    }
    if (leader < 0) {
      Replica newest = ReplicaRanking.rankSeen(partition).get(0);
      ReplicaLog other = newest.latestLog().orElseThrow();
      Relation relation =
          replica.broker() == newest.broker() ? Relation.NEWEST : relation(other, log);
      return Optional.of(
          new ReplicaHistory(
              replica, log, relation, Truncation.divergence(other, log), OptionalLong.empty()));
    }
    ReplicaLog led = partition.log(leader).orElse(null);
    if (led == null) {
      return Optional.of(
          new ReplicaHistory(
              replica, log, Relation.NOT_COMPARED, OptionalLong.empty(), OptionalLong.empty()));
    }
    Relation relation = replica.broker() == leader ? Relation.LEADS : relation(led, log);
    return Optional.of(
        new ReplicaHistory(
            replica, log, relation, Truncation.divergence(led, log), Truncation.offset(led, log)));
  }

  public static Relation relation(ReplicaLog leader, ReplicaLog log) {
    OptionalLong shared = Truncation.divergence(leader, log);
    if (shared.isEmpty()) {
      return Relation.NOT_COMPARED;
    }
    if (shared.getAsLong() < Math.min(leader.endOffset(), log.endOffset())) {
      return Relation.DIVERGED;
    }
    if (log.endOffset() == leader.endOffset()) {
      return Relation.SAME_END;
    }
    return log.endOffset() < leader.endOffset() ? Relation.BEHIND : Relation.AHEAD;
  }

  /**
   * Returns the offsets at which any log ends, or diverges from another. They do not depend on the
   * leader.
   */
  public static NavigableSet<Long> endsAndDivergences(PartitionState partition) {
    List<ReplicaLog> logs = new ArrayList<>();
    partition.replicas().forEach(replica -> replica.latestLog().ifPresent(logs::add));
    NavigableSet<Long> offsets = new TreeSet<>();
    for (ReplicaLog log : logs) {
      offsets.add(log.endOffset());
      for (ReplicaLog other : logs) {
        Truncation.divergence(log, other).ifPresent(offsets::add);
      }
    }
    return offsets;
  }

  /**
   * Returns where it diverges from another log, if that is beyond what either shares with the
   * leader.
   */
  public OptionalLong laterDivergence(ReplicaHistory other) {
    if (relation(other.log, log) != Relation.DIVERGED) {
      return OptionalLong.empty();
    }
    OptionalLong fork = Truncation.divergence(other.log, log);
    long shared =
        Math.max(sharedEnd.orElse(Long.MAX_VALUE), other.sharedEnd.orElse(Long.MAX_VALUE));
    return fork.orElseThrow() > shared ? fork : OptionalLong.empty();
  }

  /** Returns how many offsets it is known to remove as a follower. */
  public long truncated() {
    return log.endOffset() - truncatedFrom.orElse(log.endOffset());
  }

  /**
   * Returns how many more offsets it removes because they lie before this start of its leader's
   * log.
   */
  public long deletedBefore(long leaderStart) {
    return Math.max(0, Math.min(leaderStart, truncatedFrom.orElse(0)) - log.startOffset());
  }

  /** Returns the epochs that were read and have records from this offset on, the oldest first. */
  public List<Integer> epochsFrom(long offset) {
    List<Integer> epochs = new ArrayList<>();
    for (EpochEnd end : log.epochs()) {
      if (end.endOffset() > Math.max(offset, log.startOffset())) {
        epochs.add(0, end.epoch());
      }
    }
    return epochs;
  }

  /**
   * Whether it also removes records of the common history, which ends before the leader's log
   * start.
   */
  public boolean truncatesShared() {
    return truncated() > 0
        && Math.max(log.startOffset(), truncatedFrom.orElseThrow()) < sharedEnd.orElse(0);
  }
}
