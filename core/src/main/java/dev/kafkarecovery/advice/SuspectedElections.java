package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds where the metadata alone suggest an unclean election, for a broker whose disk cannot be
 * read.
 */
public final class SuspectedElections {
  private SuspectedElections() {}

  /**
   * Returns the partitions of a step's brokers that have a leader, although each of their in-sync
   * brokers had fallen behind in a partition that is still offline. Known elections are left out.
   */
  public static List<TopicPartition> of(Step step, Findings findings) {
    List<PartitionHealth> led = new ArrayList<>();
    for (ReplicaCheck.Affected affected : findings.evidence(ReplicaCheck.REPLICAS_OFFLINE)) {
      PartitionHealth partition = affected.partition();
      if (!Collections.disjoint(partition.down(), step.nodes())
          && findings.history().elections(partition).isEmpty()) {
        led.add(partition);
      }
    }
    if (led.isEmpty() || ElectionTraces.anyCurrentMetadataLog(findings.searched())) {
      return List.of();
    }
    Set<Integer> stale = new HashSet<>();
    for (OfflineGroup group : step.groups()) {
      for (Decision decision : group.decisions()) {
        PartitionState offline = decision.partition();
        stale.addAll(offline.brokers(replica -> !offline.wasInSync(replica.broker())));
      }
    }
    return led.stream()
        .filter(partition -> stale.containsAll(partition.isr()))
        .map(PartitionHealth::id)
        .toList();
  }

  /**
   * Whether an election is known or suspected to have gone without the logs of a step's brokers.
   */
  public static boolean startMayTruncate(Advice advice, Step step) {
    return advice.unsaved().electedWithout(step.nodes())
        || advice.findings().filter(found -> !of(step, found).isEmpty()).isPresent();
  }
}
