package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.LossHints;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What stopped nodes' disks have and the controllers lack. A start removes that evidence. */
final class OlderMetadata {
  private OlderMetadata() {}

  /**
   * Returns the logs of each disk whose partitions the cluster lacks. A topic that controllers from
   * a recent backup lack looks like a deleted one.
   */
  static Map<Integer, Set<TopicPartition>> unknownLogs(
      ElectionSources sources, ClusterHealth health) {
    Map<Integer, Set<TopicPartition>> unknown = new TreeMap<>();
    if (!health.cluster().mayHidePartitions()) {
      sources.onDisks().forEach((broker, ids) -> unknown.put(broker, new TreeSet<>(ids)));
    }
    unknown.values().forEach(ids -> ids.removeIf(health.partitions()::containsKey));
    return unknown;
  }

  /** Returns an event for each node whose verdict differs from the journalled one. */
  static List<IncidentEvent> news(
      LossHints journalled,
      Collection<BrokerRecovery> stopped,
      Map<Integer, Set<TopicPartition>> unknownLogs) {
    List<IncidentEvent> news = new ArrayList<>();
    for (BrokerRecovery node : stopped) {
      StartVerdict verdict = node.start().verdict().orElse(null);
      if (verdict == null || verdict.has(StartRisk.Kind.NO_CLUSTER)) {
        continue;
      }
      boolean shown = verdict.has(StartRisk.Kind.METADATA_OLDER);
      boolean judged = shown || (verdict.kind() != StartVerdict.Kind.UNKNOWN && !node.runs());
      if (judged && shown != journalled.aheadOfControllers(node.broker())) {
        news.add(
            new IncidentEvent.MetadataOlder(
                node.broker(),
                shown,
                Optional.ofNullable(unknownLogs.get(node.broker())).map(List::copyOf)));
      }
    }
    return news;
  }
}
