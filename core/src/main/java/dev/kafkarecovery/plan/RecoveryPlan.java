package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.SeenLogs;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which leaders to elect. A plan that was written by hand has elections alone.
 *
 * @param declaredLost brokers that will not come back with their data
 * @param elections at most one for each partition
 * @param seen the logs that the elections rest on, in a plan that is written to a file
 * @param recommended the recommended leaders that such a plan overrides
 */
public record RecoveryPlan(
    Optional<String> clusterId,
    Optional<Instant> created,
    Set<Integer> declaredLost,
    List<PlannedElection> elections,
    List<SeenLogs> seen,
    Map<TopicPartition, Integer> recommended) {
  public RecoveryPlan(
      Optional<String> clusterId,
      Optional<Instant> created,
      Set<Integer> declaredLost,
      List<PlannedElection> elections) {
    this(clusterId, created, declaredLost, elections, List.of(), Map.of());
  }

  public RecoveryPlan {
    declaredLost = Set.copyOf(declaredLost);
    elections = List.copyOf(elections);
  }

  public RecoveryPlan with(List<PlannedElection> others) {
    return new RecoveryPlan(clusterId, created, declaredLost, others, seen, recommended);
  }

  /**
   * The same with what a reader of its file needs: the logs at this time, and which leaders are
   * overrides.
   */
  public RecoveryPlan explained(Collection<Decision> decisions, Instant at) {
    Map<TopicPartition, Integer> leaders =
        elections.stream().collect(Collectors.toMap(PlannedElection::id, PlannedElection::leader));
    List<SeenLogs> logs = new ArrayList<>();
    Map<TopicPartition, Integer> overridden = new HashMap<>();
    for (Decision decision : decisions) {
      Integer leader = leaders.get(decision.id());
      if (leader != null && decision.partition().offline()) {
        logs.add(SeenLogs.of(decision.partition(), at));
        decision.leader().stream()
            .filter(best -> best != leader)
            .forEach(best -> overridden.put(decision.id(), best));
      }
    }
    return new RecoveryPlan(clusterId, created, declaredLost, elections, logs, overridden);
  }
}
