package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the risks of one node's start, a partition at a time. The partitions with the same risk
 * and the same other brokers are reported together, with the first detail.
 */
public final class PartitionRisks {
  private record Group(StartRisk.Kind kind, List<Integer> brokers) {}

  private final Map<Group, List<TopicPartition>> groups = new LinkedHashMap<>();
  private final Map<StartRisk.Kind, String> details = new EnumMap<>(StartRisk.Kind.class);

  /** Adds the flaws of a log that has no leader to be compared with. */
  public void addFlaws(PartitionState partition, Replica own) {
    for (LogFlaw flaw : own.flaws()) {
      add(StartRisk.Kind.UNUSUAL_LOG, partition, flaw.description());
    }
  }

  void add(StartRisk.Kind kind, PartitionState partition, String detail) {
    details.putIfAbsent(kind, detail);
    add(kind, partition, List.of());
  }

  void add(StartRisk.Kind kind, PartitionState partition, List<Integer> others) {
    List<TopicPartition> ids =
        groups.computeIfAbsent(new Group(kind, others), group -> new ArrayList<>());
    if (ids.isEmpty() || !ids.get(ids.size() - 1).equals(partition.id())) {
      ids.add(partition.id());
    }
  }

  public List<StartRisk> all() {
    List<StartRisk> all = new ArrayList<>();
    groups.forEach((group, ids) ->
        all.add(
            new StartRisk(
                group.kind(), ids, group.brokers(), details.getOrDefault(group.kind(), ""))));
    return all;
  }
}
