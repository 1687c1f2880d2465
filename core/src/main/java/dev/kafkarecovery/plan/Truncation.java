package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;

/**
 * Where the logs of two replicas diverge, and so from which offset a follower removes its records.
 * Two logs hold the same records up to the end of the last leader epoch that both have (KIP-101,
 * KIP-279).
 *
 * <p>This predicts what Kafka does. {@link ReplicaDifferences} answers another question, which
 * records a leader is not shown to have, and so also counts holes and forgotten epochs. A save
 * covers both.
 */
public final class Truncation {
  private Truncation() {}

  /**
   * Up to which offset both logs hold the same records, not regarding what was deleted at their
   * starts. Empty if their epochs are not known well enough.
   */
  public static OptionalLong divergence(ReplicaLog left, ReplicaLog right) {
    if (left.epochs().isEmpty() || right.epochs().isEmpty()) {
      return OptionalLong.of(Math.min(left.endOffset(), right.endOffset()));
    }
    for (EpochEnd mine : left.epochs()) {
      for (EpochEnd theirs : right.epochs()) {
        if (mine.epoch() == theirs.epoch()) {
          return OptionalLong.of(Math.min(mine.endOffset(), theirs.endOffset()));
        }
      }
    }
    return OptionalLong.empty();
  }

  /**
   * The first offset that the follower removes when it follows the leader: its log end if it
   * removes nothing, its log start if it removes all. Empty if that is unknown.
   */
  public static OptionalLong offset(ReplicaLog leader, ReplicaLog follower) {
    OptionalLong divergence = divergence(leader, follower);
    if (follower.empty() || divergence.isEmpty()) {
      return follower.empty() ? OptionalLong.of(follower.endOffset()) : divergence;
    }
    long kept = Math.min(divergence.getAsLong(), follower.endOffset());
    // A log that would end before the leader's begins has nothing in common with it.
    return OptionalLong.of(
        kept < leader.startOffset()
            ? follower.startOffset()
            : Math.max(kept, follower.startOffset()));
  }

  /** The same for two brokers' replicas. Empty also if either log is unknown. */
  public static OptionalLong offset(PartitionState partition, int leader, int follower) {
    Optional<ReplicaLog> leaderLog = partition.log(leader);
    Optional<ReplicaLog> followerLog = partition.log(follower);
    return leaderLog.isPresent() && followerLog.isPresent()
        ? offset(leaderLog.get(), followerLog.get())
        : OptionalLong.empty();
  }

  /** Whether nothing shows which of a follower's records its leader has, or has had. */
  static boolean incomparable(ReplicaLog leader, ReplicaLog follower) {
    boolean endsBeforeLeader = !follower.empty() && follower.endOffset() < leader.startOffset();
    return endsBeforeLeader || mayPartEarlier(leader, follower);
  }

  /**
   * Whether two logs may part at any offset before the one that {@link #offset} gives. A leader
   * that has deleted the start of an epoch tells only that the earlier ones ended by its log start.
   */
  private static boolean mayPartEarlier(ReplicaLog leader, ReplicaLog follower) {
    OptionalLong offset = offset(leader, follower);
    if (offset.isEmpty()) {
      return true;
    }
    boolean comparedByEpochs = !leader.epochs().isEmpty() && !follower.epochs().isEmpty();
    // A log that ends just where the leader's begins is kept, although they share no record.
    boolean mayDiffer =
        offset.getAsLong() < follower.endOffset() || (!follower.empty() && !leader.empty());
    return comparedByEpochs
        && mayDiffer
        && ReplicaDifferences.sharedEnd(leader, follower) < offset.getAsLong();
  }

  /** How many of the offsets that a follower removes are only in tiered storage. */
  public static long offloaded(PartitionState partition, int leader, int follower) {
    OptionalLong localStart =
        partition.log(follower).map(ReplicaLog::localStartOffset).orElse(OptionalLong.empty());
    if (localStart.isEmpty()) {
      return 0;
    }
    long end = localStart.getAsLong();
    return Math.max(0, end - offset(partition, leader, follower).orElse(end));
  }

  /**
   * Whether a follower would keep records that its leader lacks, since Kafka believes the leader's
   * epochs.
   */
  public static boolean isSkipped(ReplicaLog leader, ReplicaLog follower) {
    return leader.epochsLost().isPresent()
        && divergence(leader, follower).orElse(0)
            < Math.min(leader.endOffset(), follower.endOffset());
  }

  /** Whether the log on a broker's disk may rejoin the ISR with other records than a leader's. */
  public static boolean staysDifferent(PartitionState partition, int leader, int follower) {
    ReplicaLog led = partition.log(leader).orElse(null);
    ReplicaLog own =
        partition
            .replica(follower)
            .filter(Replica::onDisk)
            .flatMap(Replica::latestLog)
            .orElse(null);
    if (led == null || own == null) {
      return false;
    }
    return isSkipped(led, own) || keepsEmptyStart(led, own) || mayLoseKeys(led, own);
  }

  /** Whether any disk {@link #staysDifferent stays different} if some live replica leads. */
  public static boolean anyStaysDifferent(PartitionState partition) {
    for (int follower : partition.brokers(Replica::onDisk)) {
      for (int leader : partition.brokers(Replica::online)) {
        if (staysDifferent(partition, leader, follower)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns the live replicas of which a rule holds if they follow a broker.
   *
   * @param rule takes the leader's log and the follower's
   */
  static List<Integer> liveFollowers(
      PartitionState partition, int leader, BiPredicate<ReplicaLog, ReplicaLog> rule) {
    ReplicaLog led = partition.log(leader).orElse(null);
    List<Integer> brokers = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      if (led != null
          && replica.online()
          && replica.log() instanceof Observed.Known<ReplicaLog> log
          && rule.test(led, log.value())) {
        brokers.add(replica.broker());
      }
    }
    return brokers;
  }

  /**
   * Whether a follower may go on without the leader's first records. An empty log without an epoch
   * continues at its own end, or at the leader's if that comes first.
   */
  public static boolean keepsEmptyStart(ReplicaLog leader, ReplicaLog follower) {
    return follower.empty()
        && follower.epochs().isEmpty()
        && leader.startOffset() < follower.endOffset();
  }

  /**
   * Whether a follower may go on without keys that the leader has. Its cleaner may have removed
   * their values for newer ones which it truncates, and it copies nothing before that offset again.
   */
  static boolean mayLoseKeys(ReplicaLog leader, ReplicaLog follower) {
    if (follower.mayBeCleanedBefore().isEmpty()) {
      return false;
    }
    long kept = offset(leader, follower).orElse(follower.startOffset());
    return Math.max(leader.startOffset(), follower.startOffset()) < kept
        && kept < follower.mayBeCleanedBefore().getAsLong();
  }
}
