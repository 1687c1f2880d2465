package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RemoteRange;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/** Tells an election's review which partitions need no copy of their remote segments any more. */
public final class RemoteCopies {
  private RemoteCopies() {}

  /** The partitions at risk whose segments are saved, or lie within the new leader's history. */
  public static Set<TopicPartition> settled(
      IncidentLog log, List<PlannedElection> elections, Collection<Decision> decisions) {
    List<Decision> atRisk = decisions.parallelStream().filter(Decision::risksRemote).toList();
    if (atRisk.isEmpty()) {
      return Set.of();
    }
    Map<TopicPartition, Integer> leaders = new HashMap<>();
    elections.forEach(election -> leaders.put(election.id(), election.leader()));
    SalvageLedger ledger = log.history().salvage();
    Set<TopicPartition> settled = new HashSet<>();
    for (Decision decision : atRisk) {
      Integer leader = leaders.get(decision.id());
      if (leader != null && settled(ledger, decision, leader)) {
        settled.add(decision.id());
      }
    }
    return settled;
  }

  /** The same for one partition. */
  public static boolean settled(SalvageLedger ledger, Decision decision, int leader) {
    return ledger.nothingToCopy(decision.id(), leader)
        && RemoteRange.of(decision.partition(), leader).stream()
            .allMatch(range -> ledger.settles(range, leader));
  }

  /** Whether the segments of an offline partition were compared with this leader in this outage. */
  public static boolean listed(SalvageLedger ledger, PartitionState partition, int leader) {
    return ledger
        .segments(partition.id())
        .filter(last -> last.nextLeader().equals(OptionalInt.of(leader)))
        .filter(
            last ->
                last.listedInEpoch().stream()
                    .anyMatch(epoch -> PartitionState.sameOutage(epoch, partition.leaderEpoch())))
        .isPresent();
  }

  /** Whether any of its segments is neither settled nor dismissed. */
  public static boolean due(SalvageLedger ledger, Decision decision, int leader) {
    return !ledger.nothingToCopy(decision.id(), leader)
        || RemoteRange.of(decision.partition(), leader).stream()
            .anyMatch(range -> ledger.toCopy(range, leader));
  }
}
