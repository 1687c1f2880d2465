package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Chooses live brokers for the new replicas of partitions whose replicas are all lost. */
public final class ReplicaPlacement {
  private ReplicaPlacement() {}

  /**
   * As many replicas as there were, if there are enough brokers: in different racks first, and on
   * the brokers that got fewest so far. Never on a cordoned broker, nor on one that had a replica,
   * which may have come back with its records.
   */
  public static Map<TopicPartition, List<Integer>> choose(
      ClusterSnapshot snapshot, Collection<PartitionState> partitions) {
    List<Broker> usable =
        snapshot.brokers().stream()
            .filter(Broker::live)
            .filter(ReplicaPlacement::hasUsableDirectory)
            .toList();
    Map<Integer, Integer> leaders = new HashMap<>();
    Map<Integer, Integer> replicas = new HashMap<>();
    Map<TopicPartition, List<Integer>> chosen = new TreeMap<>();
    for (PartitionState partition :
        partitions.stream().sorted(Comparator.comparing(PartitionState::id)).toList()) {
      List<Broker> free = new ArrayList<>(usable);
      free.removeIf(broker -> partition.replica(broker.id()).isPresent());
      List<Broker> taken = new ArrayList<>();
      while (!free.isEmpty() && taken.size() < partition.replicas().size()) {
        Map<Integer, Integer> load = taken.isEmpty() ? leaders : replicas;
        Broker next =
            Collections.min(
                free,
                Comparator.comparingLong((Broker broker) ->
                        taken.stream().filter(other -> other.rack().equals(broker.rack())).count())
                    .thenComparing(broker -> load.getOrDefault(broker.id(), 0))
                    .thenComparingInt(Broker::id));
        leaders.merge(next.id(), taken.isEmpty() ? 1 : 0, Integer::sum);
        replicas.merge(next.id(), 1, Integer::sum);
        free.remove(next);
        taken.add(next);
      }
      chosen.put(partition.id(), taken.stream().map(Broker::id).toList());
    }
    return chosen;
  }

  private static boolean hasUsableDirectory(Broker broker) {
    return broker.logDirs().isEmpty()
        || broker.logDirs().get().stream().anyMatch(dir -> !dir.cordoned() && !dir.offline());
  }
}
