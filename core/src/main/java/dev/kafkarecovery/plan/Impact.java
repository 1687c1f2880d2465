package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a new leader costs the users of a partition. Whatever is not known is empty.
 *
 * @param fromOffset the first lost offset that is known: where a newer log is truncated, or else
 *     the new leader's log end
 * @param toOffset the offset after the last lost one, if every log that matters was read
 * @param writesAfter the time of the last record that is kept
 * @param writesUntil the time of the last lost record, if every log that matters was read
 * @param atLeast lost offsets that a committed offset proves, where no log shows them
 * @param atRisk see {@link #offloadedAtRisk}
 * @param groups consumer groups by how many offsets they are past the divergence offset
 * @param openTransactions in the new leader's log, as far as they were read
 * @param clientsKnown false if there may be more groups or transactions
 * @param unreadLeader a leader that returned before the log of any in-sync replica was read, and
 *     shows no loss. It may have had more
 * @param mayRevive see {@link DataLoss#mayRevive}; present only if there are any
 */
public record Impact(
    DataLoss loss,
    OptionalLong fromOffset,
    OptionalLong toOffset,
    Optional<Instant> writesAfter,
    Optional<Instant> writesUntil,
    OptionalLong atLeast,
    OptionalLong atRisk,
    Map<String, Long> groups,
    int openTransactions,
    boolean clientsKnown,
    OptionalInt unreadLeader,
    OptionalLong mayRevive) {
  /** For a loss of which nothing but the counts is known. */
  public static Impact of(DataLoss loss) {
    return of(loss, OptionalInt.empty());
  }

  /** The same for a leader that may have had more. */
  public static Impact of(DataLoss loss, OptionalInt unreadLeader) {
    return of(loss, unreadLeader, OptionalLong.empty());
  }

  private static Impact of(DataLoss loss, OptionalInt unreadLeader, OptionalLong mayRevive) {
    return new Impact(
        loss,
        OptionalLong.empty(),
        OptionalLong.empty(),
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty(),
        OptionalLong.empty(),
        Map.of(),
        0,
        loss.none(),
        unreadLeader,
        mayRevive);
  }

  public static Impact of(
      PartitionState partition, int leader, DataLoss loss, AffectedClients clients) {
    long doubtful = loss.mayRevive(partition, leader);
    OptionalLong mayRevive = doubtful > 0 ? OptionalLong.of(doubtful) : OptionalLong.empty();
    if (partition.log(leader).isEmpty() || loss.none()) {
      return of(loss, OptionalInt.empty(), mayRevive);
    }
    ReplicaLog kept = partition.log(leader).get();
    ReplicaLog newest = ReplicaRanking.newestSeen(partition).orElse(kept);
    boolean truncates = loss.lost().orElse(0) > loss.older();
    boolean unread = !loss.unreadBrokers().isEmpty();

    Map<String, Long> committed = clients.committed().getOrDefault(partition.id(), Map.of());
    Map<String, Long> groups = new TreeMap<>();
    if (!committed.isEmpty()) {
      Divergence divergence = Divergence.of(partition, leader, loss);
      committed.forEach((group, offset) ->
          divergence.rewindTo(offset).ifPresent(to -> groups.put(group, offset - to)));
    }
    OptionalLong from =
        truncates ? Truncation.offset(kept, newest) : OptionalLong.of(kept.endOffset());
    return new Impact(
        loss,
        losesTail(loss) ? from : OptionalLong.empty(),
        truncates && !unread ? OptionalLong.of(newest.endOffset()) : OptionalLong.empty(),
        writesAfter(partition, leader, loss),
        truncates && !unread ? lastWrite(newest) : Optional.empty(),
        unread ? proven(partition, kept, committed) : OptionalLong.empty(),
        offloadedAtRisk(partition, leader),
        groups,
        clients.openTransactions(partition.id(), leader),
        clients.complete(),
        OptionalInt.empty(),
        mayRevive);
  }

  private static boolean losesTail(DataLoss loss) {
    return loss.lost().isPresent()
        && (loss.lost().getAsLong() > loss.older() || !loss.unreadBrokers().isEmpty());
  }

  /** Returns the time of a leader's last record, if all that it lacks was written afterwards. */
  static Optional<Instant> writesAfter(PartitionState partition, int leader, DataLoss loss) {
    // The last record of an abandoned history says nothing about when the lost one began.
    boolean onlyTail = losesTail(loss) && loss.revived() == 0 && loss.older() == 0;
    return onlyTail ? partition.log(leader).flatMap(Impact::lastWrite) : Optional.empty();
  }

  /**
   * The offsets that a stale leader has only in tiered storage, and that may be lost on top of the
   * count. Kafka deletes a remote segment that reaches beyond the leader's history, and brokers do
   * not tell where remote segments end.
   */
  public static OptionalLong offloadedAtRisk(PartitionState partition, int leader) {
    Optional<ReplicaLog> tiered =
        partition.log(leader).filter(log -> log.localStartOffset().isPresent());
    if (tiered.isEmpty() || DataLoss.of(partition, leader, Set.of()).none()) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(
        tiered.get().localStartOffset().getAsLong() - tiered.get().startOffset());
  }

  /**
   * A commit within a log that was read may stem from an abandoned history, and proves nothing. Nor
   * does one on an empty log: retention may have deleted the records before it long ago.
   */
  private static OptionalLong proven(
      PartitionState partition, ReplicaLog kept, Map<String, Long> committed) {
    long furthest =
        partition.replicas().stream()
            .flatMap(replica -> replica.latestLog().stream())
            .mapToLong(ReplicaLog::endOffset)
            .max()
            .orElse(0);
    return committed.values().stream()
        .mapToLong(offset -> offset - kept.endOffset())
        .filter(beyond -> !kept.empty() && kept.endOffset() + beyond > furthest)
        .max();
  }

  private static Optional<Instant> lastWrite(ReplicaLog log) {
    return log.lastTimestampMs().stream().mapToObj(Instant::ofEpochMilli).findFirst();
  }
}
