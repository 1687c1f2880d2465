package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.plan.Divergence;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Builds the part of an incident report that lists outages and saved records by topic. */
final class TopicReports {
  private TopicReports() {}

  /** Sorted by name. Topics with nothing to report are left out. */
  static List<IncidentReport.Topic> of(IncidentHistory history) {
    Map<String, List<TopicPartition>> partitions =
        history.concerned().stream()
            .collect(
                Collectors.groupingBy(TopicPartition::topic, TreeMap::new, Collectors.toList()));
    List<IncidentReport.Topic> topics = new ArrayList<>();
    partitions.forEach((name, ids) -> topics.add(topic(name, ids, history)));
    topics.removeIf(
        topic ->
            topic.outages().isEmpty()
                && topic.balances().isEmpty()
                && !history
                    .observations()
                    .anyWithoutCluster(partitions.getOrDefault(topic.topic(), List.of())));
    return List.copyOf(topics);
  }

  private static IncidentReport.Topic topic(
      String name, List<TopicPartition> ids, IncidentHistory history) {
    List<Outage> outages = new ArrayList<>();
    List<IncidentEvent.Saved> saved = new ArrayList<>();
    List<IncidentEvent.Restored> restored = new ArrayList<>();
    List<SalvageBalance> balances = new ArrayList<>();
    List<RecordTotals> totals = new ArrayList<>();
    for (PartitionAccount.Summary account :
        ids.stream().sorted().flatMap(id -> history.salvage().summaries(id).stream()).toList()) {
      SalvageBalance balance = account.balance();
      outages.addAll(account.outages());
      totals.add(account.totals());
      if (!balance.statuses().isEmpty()
          || !balance.gone().isEmpty()
          || !balance.remote().isEmpty()
          || balance.intactRemote() > 0
          || account.totals().untracked() > 0) {
        saved.addAll(account.saves());
        restored.addAll(account.restored());
        balances.add(balance);
      }
    }
    return new IncidentReport.Topic(
        name,
        outages,
        saved,
        restored,
        balances,
        RecordTotals.sum(totals),
        partedAt(name, outages, history));
  }

  /**
   * The divergences of earlier incidents stay journalled, so each has to belong to one of these
   * outages.
   */
  private static Map<Integer, Long> partedAt(
      String topic, List<Outage> outages, IncidentHistory history) {
    Map<Integer, Long> offsets = new TreeMap<>();
    for (Outage outage : outages) {
      for (RepairHistory.Election election :
          history.repairs().elections(new TopicPartition(topic, outage.partition()))) {
        Divergence divergence = election.divergence();
        boolean ofOutage =
            divergence.epoch() == Divergence.NO_EPOCH
                || Math.abs(divergence.epoch() - outage.leaderEpoch()) <= 1;
        if (ofOutage
            && outage.state() != Outage.State.OFFLINE
            && !divergence.branches().isEmpty()) {
          offsets.merge(outage.partition(), divergence.lowest(), Math::min);
        }
      }
    }
    return offsets;
  }
}
