package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The records that some replicas of a partition have and others lack. Once they are saved, it does
 * not matter which of those replicas Kafka elects.
 *
 * @param tails of the replicas that can be read
 * @param unread the brokers of the others, unless they are known to have no log
 */
public record ReplicaDifferences(List<LogTail> tails, List<Integer> unread) {
  /** Takes the partition as leaderless, and no record as expired. */
  public static ReplicaDifferences of(PartitionState partition) {
    return of(partition, Expiry.UNKNOWN);
  }

  static ReplicaDifferences of(PartitionState partition, Expiry expiry) {
    List<Replica> read = new ArrayList<>();
    List<Integer> unread = new ArrayList<>();

    for (Replica replica : partition.replicas()) {
      if ((replica.readable() && replica.log().isKnown())
          || replica.log().isUnknown(Reason.NO_REPLICA)) {
        read.add(replica);

      } else {
        unread.add(replica.broker());
      }
    }
    List<LogTail> tails = new ArrayList<>();
    for (Replica replica : read) {
      Optional<ReplicaLog> log = replica.log().asOptional();
      if (log.isEmpty()) {
        continue;
      }
      long from = log.get().endOffset();
      for (Replica leader : read) {
        from = Math.min(from, firstLacking(leader, replica, expiry));
      }
      if (from < log.get().endOffset()) {
        tails.add(LogTail.of(partition, replica, from));
      }
    }
    return new ReplicaDifferences(tails, unread);
  }

  /**
   * Whether a stopped replica's log ends before its leader's begins, because of retention or a
   * {@link Purge}. Its start verdict names those of its records that are to be saved all the same.
   *
   * @param policy of the topic, if it is known
   */
  public static boolean expired(
      PartitionState partition, Replica stopped, Optional<TopicPolicy> policy, Instant now) {
    Optional<ReplicaLog> led = partition.log(partition.leader().orElse(-1));
    return led.isPresent()
        && stopped.latestLog().orElseThrow().endOffset() <= led.get().startOffset()
        && (new Expiry(policy, now).tooOld(stopped)
            || new Purge(partition, policy).end(stopped).isPresent());
  }

  /**
   * Whether an elected log would lack records of a disk that lie before those which the election
   * saves.
   */
  public static boolean beforeTruncation(
      PartitionState partition, int leader, Replica disk, Expiry expiry) {
    Optional<Replica> elected = partition.replica(leader);
    return elected.isPresent()
        && firstLacking(elected.get(), disk, expiry)
            < Truncation.offset(partition, leader, disk.broker()).orElse(0);
  }

  /**
   * Returns the first offset of a stopped replica that its present leader lacks and has not purged.
   */
  static long firstLacking(PartitionState partition, Replica stopped, Expiry expiry) {
    Replica leader = partition.replica(partition.leader().orElseThrow()).orElseThrow();
    long first = firstLacking(leader, stopped, expiry);
    OptionalLong purged = new Purge(partition, expiry.retention()).end(stopped);
    if (purged.isEmpty()) {
      return first;
    }
    long shared =
        sharedEnd(
            leader.log().asOptional().orElseThrow(), stopped.log().asOptional().orElseThrow());
    return Math.max(first, Math.max(purged.getAsLong(), shared));
  }

  /**
   * The first offset of a replica's log that a leader is not shown to have; its end if there is
   * none. The two may be the same replica.
   */
  static long firstLacking(Replica leader, Replica replica, Expiry expiry) {
    ReplicaLog log = replica.log().asOptional().orElseThrow();
    Optional<ReplicaLog> led = leader.log().asOptional();
    if (led.isEmpty()
        || (led.get().startOffset() > log.startOffset() && expiry.refuted(replica, leader))) {
      return log.startOffset();
    }
    boolean itself = leader.broker() == replica.broker();
    boolean expired = log.endOffset() <= led.get().startOffset() && expiry.proven(replica, leader);
    long first = itself || expired ? log.endOffset() : sharedEnd(led.get(), log);
    if (first < led.get().startOffset() && expiry.tooOldBefore(replica, led.get().startOffset())) {
      // The leader has forgotten the epochs of the records that retention deleted.
      first = Math.min(led.get().startOffset(), log.endOffset());
    }
    for (LogFlaw flaw : leader.flaws()) {
      if (flaw.overlaps(log) && (!itself || flaw.endangersOwnRecords())) {
        first = Math.min(first, flaw.from());
      }
    }
    return Math.max(first, log.startOffset());
  }

  /**
   * Up to which offset a leader has the records of a log, or had them before it deleted its oldest.
   * A broker answers for an epoch that it has forgotten with its log start, which proves nothing.
   */
  static long sharedEnd(ReplicaLog leader, ReplicaLog log) {
    if (leader.epochs().isEmpty() || log.epochs().isEmpty()) {
      long end = Math.min(leader.endOffset(), log.endOffset());
      return end > leader.startOffset() ? end : log.startOffset();
    }
    for (EpochEnd led : leader.epochs()) {
      for (EpochEnd own : log.epochs()) {
        if (led.epoch() == own.epoch() && led.endOffset() > leader.startOffset()) {
          return Math.min(led.endOffset(), own.endOffset());
        }
      }
    }
    return log.startOffset();
  }
}
