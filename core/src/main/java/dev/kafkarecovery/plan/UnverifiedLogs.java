package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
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
 */
public final class UnverifiedLogs {
  private UnverifiedLogs() {}

  /**
   * The risks of a node's start.
   *
   * @param partitions the offline ones in which its log may be damaged
   * @param toSave what its verdict has saved before the start
   * @param bytes what a verification would read
   */
  public static List<StartRisk> risks(
      int node, List<PartitionState> partitions, List<LogTail> toSave, long bytes) {
    Map<TopicPartition, Long> savedFrom = new HashMap<>();
    for (LogTail tail : toSave) {
      if (tail.broker() == node) {
        savedFrom.merge(tail.id(), tail.from(), Math::min);
      }
    }
    List<TopicPartition> endangered = new ArrayList<>();
    List<TopicPartition> copied = new ArrayList<>();
    Set<Integer> keptDown = new TreeSet<>();
    for (PartitionState partition : partitions) {
      List<Integer> copies =
          copies(node, partition, savedFrom.getOrDefault(partition.id(), Long.MAX_VALUE));
      if (copies.isEmpty()) {
        endangered.add(partition.id());
      } else if (Collections.disjoint(copies, partition.brokers(Replica::online))) {
        copied.add(partition.id());
        keptDown.addAll(copies);
      }
    }
    List<StartRisk> risks = new ArrayList<>();
    if (!endangered.isEmpty()) {
      risks.add(notVerified(endangered, bytes));
    }
    if (!copied.isEmpty()) {
      risks.add(
          new StartRisk(
              StartRisk.Kind.UNVERIFIED_BESIDE_COPIES, copied, List.copyOf(keptDown), ""));
    }
    return risks;
  }

  public static StartRisk notVerified(List<TopicPartition> partitions, long bytes) {
    return new StartRisk(
        StartRisk.Kind.SEGMENTS_NOT_VERIFIED, partitions, List.of(), "", OptionalLong.of(bytes));
  }

  /**
   * The brokers that have all of the node's log that is not saved, and keep it if the node leads.
   */
  private static List<Integer> copies(int node, PartitionState partition, long savedFrom) {
    Optional<ReplicaLog> log = partition.log(node);
    if (log.isEmpty()) {
      return List.of();
    }
    Replica own = partition.replica(node).orElseThrow();
    long needed = Math.min(savedFrom, log.get().endOffset());
    return partition.brokers(
        other -> {
          boolean keepsItsLog = other.onDisk() || (other.online() && !partition.wasInSync(node));
          return other.broker() != node
              && keepsItsLog
              && ReplicaDifferences.firstLacking(other, own, Expiry.UNKNOWN) >= needed;
        });
  }
}
