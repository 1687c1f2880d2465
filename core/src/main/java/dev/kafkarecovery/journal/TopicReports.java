package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.Uptimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Builds the part of an incident report that lists outages and saved records by topic. */
final class TopicReports {
  private TopicReports() {}

  /** Sorted by name. Topics with nothing to report are left out. */
  static List<IncidentReport.Topic> of(
      IncidentHistory history, Set<TopicPartition> seenOffline, Uptimes uptimes) {
    Map<TopicPartition, List<LogTail>> tails = history.unsaved().checked();
    var savable = history.unsaved().savable(history.externalElections(), uptimes);
    Set<TopicPartition> concerned = new TreeSet<>(seenOffline);
    concerned.addAll(history.salvage().partitions());
    concerned.addAll(tails.keySet());
    history.externalElections().forEach(election -> concerned.add(election.id()));
    Map<String, IncidentReport.Topic> topics = new TreeMap<>();
    for (TopicPartition id : concerned) {
      PartitionLedger ledger = history.salvage().of(id);
      List<Outage> own = history.outages(id);
      if (!own.isEmpty()) {
        topics.computeIfAbsent(id.topic(), TopicReports::empty).outages().addAll(own);
      }
      SalvageBalance balance =
          ledger.balance(
              own, tails.getOrDefault(id, List.of()), savable.getOrDefault(id, List.of()));
      boolean mayHaveSavedAbandoned =
          balance.untracked().isPresent()
              && own.stream()
                  .flatMap(outage -> outage.impact().stream())
                  .anyMatch(impact -> impact.loss().abandoned() > 0);
      if (!balance.statuses().isEmpty()
          || !balance.gone().isEmpty()
          || !balance.remote().isEmpty()
          || balance.intactRemote() > 0
          || mayHaveSavedAbandoned) {
        IncidentReport.Topic topic = topics.computeIfAbsent(id.topic(), TopicReports::empty);
        topic.saved().addAll(ledger.saved());
        topic.restored().addAll(ledger.restored());
        topic.balances().add(balance);
      }
    }
    return List.copyOf(topics.values());
  }

  private static IncidentReport.Topic empty(String name) {
    return new IncidentReport.Topic(
        name, new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  }
}
