package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether damage in segments that were not verified would cost records. Kafka's recovery
 * deletes everything after a bad batch, and the other replicas truncate to a leader that lost it.
 *
 * <p>A copy on another stopped disk lessens the risk, and does not end it: the same power cut may
 * have damaged that copy in a batch which this recovery deletes.
 */
public final class UnverifiedLogs {
  private UnverifiedLogs() {}

  /**
   * The risk of a node's start, which names the stopped brokers that have copies.
   *
   * @param partitions the offline ones in which its log may be damaged
   * @param toSave what its verdict has saved before the start
   * @param bytes what a verification would read
   */
  public static Optional<StartRisk> risk(
      int node, List<PartitionState> partitions, List<LogTail> toSave, long bytes) {
    Map<TopicPartition, Long> savedFrom = new HashMap<>();
    for (LogTail tail : toSave) {
      if (tail.broker() == node) {
        savedFrom.merge(tail.id(), tail.from(), Math::min);
      }
    }
    List<TopicPartition> endangered = new ArrayList<>();
    Set<Integer> copies = new TreeSet<>();
    for (PartitionState partition : partitions) {
      if (!keptByLiveReplica(
          node, partition, savedFrom.getOrDefault(partition.id(), Long.MAX_VALUE))) {
        endangered.add(partition.id());
        copies.addAll(partition.brokers(other -> other.onDisk() && other.broker() != node));
      }
    }
    return endangered.isEmpty()
        ? Optional.empty()
        : Optional.of(notVerified(endangered, List.copyOf(copies), bytes));
  }

  public static StartRisk notVerified(
      List<TopicPartition> partitions, List<Integer> copies, long bytes) {
    return new StartRisk(
        StartRisk.Kind.SEGMENTS_NOT_VERIFIED,
        partitions,
        copies,
        "",
        OptionalLong.of(bytes),
        Optional.empty());
  }

  /** Whether the node cannot become the leader, and a live replica has all that is not saved. */
  private static boolean keptByLiveReplica(int node, PartitionState partition, long savedFrom) {
    Optional<ReplicaLog> log = partition.log(node);
    if (log.isEmpty() || partition.wasInSync(node)) {
      return false;
    }
    Replica own = partition.replica(node).orElseThrow();
    long needed = Math.min(savedFrom, log.get().endOffset());
    return partition.replicas().stream()
        .anyMatch(other ->
            other.online()
                && ReplicaDifferences.firstLacking(other, own, Expiry.UNKNOWN) >= needed);
  }
}
