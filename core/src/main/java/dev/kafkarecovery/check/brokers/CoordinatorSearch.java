package dev.kafkarecovery.check.brokers;

import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.CorruptBatch;
import dev.kafkarecovery.check.FaultSearch;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the unavailable coordinators, and why. A new leader denies being the coordinator for a
 * moment, so its log is searched for a corrupt batch only when two checks in a row have seen that.
 */
final class CoordinatorSearch {
  /** A coordinator loads once in each leader epoch. */
  private record Load(TopicPartition id, int leaderEpoch) {
    Load(PartitionHealth partition) {
      this(partition.id(), partition.leaderEpoch());
    }
  }

  private final RecoveryContext context;
  private final FaultSearch search;
  private final Map<Load, OptionalLong> corruptOffsets = new HashMap<>();

  /** A scan can take minutes, so one that did not reach the end of the log is not repeated. */
  private final Set<Load> scanned = new HashSet<>();

  private Set<Load> failedBefore = Set.of();

  CoordinatorSearch(RecoveryContext context, FaultSearch search) {
    this.context = context;
    this.search = search;
  }

  List<UnavailableCoordinator> find(CheckInput evidence, FindingList findings)
      throws InterruptedException {
    ClusterHealth health = evidence.health();
    Map<PartitionHealth, CoordinatorFault> faults = faults(evidence);
    Set<Load> failed = new HashSet<>();
    faults.forEach((partition, fault) -> {
      if (fault == CoordinatorFault.NOT_LOADED) {
        failed.add(new Load(partition));
      }
    });
    corruptOffsets.keySet().retainAll(failed);
    scanned.retainAll(failed);
    scan(
        health,
        failed.stream()
            .filter(load -> failedBefore.contains(load) && !scanned.contains(load))
            .toList());
    failedBefore = failed;
    findings.limit(
        "Not ruled out: a corrupt batch on the leader. The search did not finish for",
        scanned.stream()
            .filter(load -> !corruptOffsets.containsKey(load))
            .map(Load::id)
            .sorted()
            .toList());

    List<UnavailableCoordinator> found = new ArrayList<>();
    for (Map.Entry<PartitionHealth, CoordinatorFault> entry : faults.entrySet()) {
      PartitionHealth partition = entry.getKey();
      OptionalLong corrupt = corruptOffsets.getOrDefault(new Load(partition), OptionalLong.empty());
      Optional<CorruptBatch> batch =
          corrupt.isPresent()
              ? Optional.of(search.copiesOf(health, partition, corrupt.getAsLong()))
              : Optional.empty();
      found.add(
          new UnavailableCoordinator(
              partition,
              entry.getValue(),
              batch,
              search.lastError(health, partition.leader(), partition)));
    }
    return found;
  }

  /** Without the partitions that an election or a move has to repair first. */
  private static Map<PartitionHealth, CoordinatorFault> faults(CheckInput evidence) {
    Map<TopicPartition, CoordinatorFault> reported = new TreeMap<>(evidence.groups().unavailable());
    reported.putAll(evidence.producers().unavailable());
    Set<Integer> loadingGroups = new HashSet<>();
    evidence
        .groups()
        .unavailable()
        .forEach((id, fault) -> {
          if (fault == CoordinatorFault.LOADING) {
            loadingGroups.add(evidence.health().partition(id).orElseThrow().leader());
          }
        });
    Map<PartitionHealth, CoordinatorFault> faults = new LinkedHashMap<>();
    for (Map.Entry<TopicPartition, CoordinatorFault> entry : reported.entrySet()) {
      PartitionHealth partition = evidence.health().partition(entry.getKey()).orElseThrow();
      // Before Kafka 4.0, a partition that waits for its turn to load answers as if it had failed.
      boolean queued =
          entry.getValue() == CoordinatorFault.NOT_LOADED
              && partition.id().topic().equals(ClusterHealth.OFFSETS)
              && loadingGroups.contains(partition.leader());
      if (!partition.offline() && !partition.belowMinIsr()) {
        faults.put(partition, queued ? CoordinatorFault.LOADING : entry.getValue());
      }
    }
    return faults;
  }

  private void scan(ClusterHealth health, List<Load> loads) throws InterruptedException {
    if (loads.isEmpty()) {
      return;
    }
    Map<TopicPartition, OptionalLong> corrupt =
        FaultSearch.verifyLogs(
            context, health, loads.stream().map(Load::id).toList(), Long.MAX_VALUE);
    scanned.addAll(loads);
    for (Load load : loads) {
      OptionalLong offset = corrupt.get(load.id());
      if (offset != null) {
        corruptOffsets.put(load, offset);
      }
    }
  }
}
