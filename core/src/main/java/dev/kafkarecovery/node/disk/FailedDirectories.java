package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The replicas that live brokers have in failed log directories. Kafka leaves those files alone
 * until the broker restarts, so they are read like a stopped broker's. Thread-safe.
 */
public final class FailedDirectories {
  private final Map<Integer, Set<TopicPartition>> replicas = new TreeMap<>();

  FailedDirectories() {}

  /** Takes all such replicas of the cluster, by broker. */
  public synchronized void take(Map<Integer, Set<TopicPartition>> all) {
    replicas.clear();
    all.forEach((broker, ids) -> replicas.put(broker, new HashSet<>(ids)));
  }

  /** Takes the metadata of some partitions. */
  public synchronized void take(List<PartitionState> partitions) {
    for (PartitionState partition : partitions) {
      for (Replica replica : partition.replicas()) {
        if (replica.state() == Replica.State.LOG_DIR_OFFLINE) {
          replicas.computeIfAbsent(replica.broker(), any -> new HashSet<>()).add(partition.id());
        } else if (holds(replica.broker(), partition.id())) {
          replicas.remove(replica.broker());
        }
      }
    }
  }

  public synchronized boolean on(int broker) {
    return replicas.containsKey(broker);
  }

  public synchronized Set<TopicPartition> partitions(int broker) {
    return Set.copyOf(replicas.getOrDefault(broker, Set.of()));
  }

  public synchronized boolean holds(int broker, TopicPartition id) {
    return replicas.getOrDefault(broker, Set.of()).contains(id);
  }
}
