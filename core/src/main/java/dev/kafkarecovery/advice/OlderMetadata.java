package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.LossHints;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** What stopped nodes' disks have and the controllers lack. A start removes that evidence. */
final class OlderMetadata {
  private OlderMetadata() {}

  /** Returns an event for each node whose verdict differs from the journalled one. */
  static List<IncidentEvent> news(LossHints journalled, Collection<BrokerRecovery> stopped) {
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
                verdict.risk(StartRisk.Kind.DISCARDS_LOGS).map(StartRisk::partitions)));
      }
    }
    return news;
  }
}
