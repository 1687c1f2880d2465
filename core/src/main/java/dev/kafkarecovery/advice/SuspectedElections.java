package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds where the metadata alone suggest an unclean election that nothing has recorded. */
final class SuspectedElections {
  private SuspectedElections() {}

  /**
   * Returns, for each broker that is down, its partitions that have a leader although each of their
   * in-sync brokers had fallen behind in a partition that is still offline.
   */
  static Map<Integer, List<TopicPartition>> byBroker(Evidence evidence) {
    Findings findings = evidence.findings().asOptional().orElse(null);
    ClusterSnapshot cluster = evidence.cluster().asOptional().orElse(null);
    if (findings == null
        || cluster == null
        || ElectionTraces.anyCurrentMetadataLog(findings.searched())) {
      return Map.of();
    }
    Map<Integer, Set<Integer>> behind = new HashMap<>();
    Map<Integer, List<TopicPartition>> suspected = new HashMap<>();
    for (ReplicaCheck.Affected affected : findings.evidence(ReplicaCheck.REPLICAS_OFFLINE)) {
      PartitionHealth led = affected.partition();
      for (int down : led.down()) {
        Set<Integer> stale = behind.computeIfAbsent(down, broker -> behind(broker, cluster));
        if (!led.offline()
            && stale.containsAll(led.isr())
            && findings.history().elections(led).isEmpty()) {
          suspected.computeIfAbsent(down, any -> new ArrayList<>()).add(led.id());
        }
      }
    }
    return suspected;
  }

  /**
   * Returns the brokers that were out of sync in an offline partition in which this one was in
   * sync.
   */
  private static Set<Integer> behind(int broker, ClusterSnapshot cluster) {
    Set<Integer> stale = new HashSet<>();
    for (PartitionState partition : cluster.partitions()) {
      if (partition.offline() && partition.wasInSync(broker)) {
        stale.addAll(partition.brokers(replica -> !partition.wasInSync(replica.broker())));
      }
    }
    return stale;
  }
}
