package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.SeenLogs;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which leaders to elect. A plan that was written by hand has elections alone.
 *
 * @param declaredLost brokers that will not come back with their data
 * @param elections at most one for each partition
 * @param seen the logs that the elections rest on, in a plan that is written to a file
 */
public record RecoveryPlan(
    Optional<String> clusterId,
    Optional<Instant> created,
    Set<Integer> declaredLost,
    List<PlannedElection> elections,
    List<SeenLogs> seen) {
  public RecoveryPlan(
      Optional<String> clusterId,
      Optional<Instant> created,
      Set<Integer> declaredLost,
      List<PlannedElection> elections) {
    this(clusterId, created, declaredLost, elections, List.of());
  }

  public RecoveryPlan {
    declaredLost = Set.copyOf(declaredLost);
    elections = List.copyOf(elections);
  }

  public RecoveryPlan with(List<PlannedElection> others) {
    return new RecoveryPlan(clusterId, created, declaredLost, others, seen);
  }

  /** The same with what this snapshot shows of the logs of its partitions. */
  public RecoveryPlan withLogsOf(ClusterSnapshot snapshot) {
    Set<TopicPartition> ids =
        elections.stream().map(PlannedElection::id).collect(Collectors.toSet());
    return new RecoveryPlan(
        clusterId,
        created,
        declaredLost,
        elections,
        snapshot.partitions().stream()
            .filter(one -> one.offline() && ids.contains(one.id()))
            .map(one -> SeenLogs.of(one, snapshot.takenAt()))
            .toList());
  }
}
