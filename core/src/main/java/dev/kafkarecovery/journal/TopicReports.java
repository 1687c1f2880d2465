package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.ledger.Observation;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.ledger.UnknownLoss;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.LostWrites;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    topics.removeIf(topic ->
        topic.outages().isEmpty()
            && topic.balances().isEmpty()
            && topic.totals().suspectTopics().isEmpty()
            && topic.totals().unknowns().stream()
                .noneMatch(loss -> loss.cause() == UnknownLoss.Cause.REPLICA_FLAWED)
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
        ids.stream().sorted().flatMap(id -> partings(id, history).stream()).toList(),
        ids.stream().filter(history.observations().hints()::suspected).sorted().toList(),
        ids.stream()
            .filter(id -> hasOneHistory(id, history))
            .map(TopicPartition::partition)
            .collect(Collectors.toSet()),
        ids.stream()
            .sorted()
            .flatMap(id -> history.observations().hints().inDoubt(id).stream())
            .toList());
  }

  private static boolean hasOneHistory(TopicPartition id, IncidentHistory history) {
    List<Outage> outages = history.salvage().summary(id).outages();
    if (outages.size() != 1 || outages.get(0).state() != Outage.State.ELECTED) {
      return false;
    }
    boolean oneHistory = false;
    for (Observation seen : history.observations().of(id)) {
      if (seen instanceof PartitionReading reading
          && reading.leader().isEmpty()
          && reading.leaderEpoch() >= 0) {
        oneHistory =
            reading
                .log(outages.get(0).leader().orElse(-1))
                .filter(log -> !LostWrites.othersLed(log.lastEpoch(), reading.leaderEpoch()))
                .isPresent();
      }
    }
    return oneHistory;
  }

  /**
   * The elections of earlier incidents stay journalled, so each has to end an outage of this one,
   * or be found in it.
   */
  private static List<IncidentReport.Parting> partings(TopicPartition id, IncidentHistory history) {
    List<IncidentReport.Parting> partings = new ArrayList<>(1);
    List<RepairHistory.Election> elections = history.repairs().withUnproven(id);
    List<Divergence> all = elections.stream().map(RepairHistory.Election::divergence).toList();
    for (RepairHistory.Election election : elections) {
      Divergence divergence = election.divergence();
      Optional<Outage> outage =
          history.salvage().summaries(id).stream()
              .flatMap(account -> account.outages().stream())
              .filter(seen ->
                  divergence.epoch() == Divergence.NO_EPOCH
                      || Math.abs(divergence.epoch() - seen.leaderEpoch()) <= 1)
              .min(
                  Comparator.comparingInt(
                      seen -> Math.abs(divergence.epoch() - seen.leaderEpoch())));
      boolean found = !history.repairs().journalled(id).contains(election);
      boolean ended = outage.filter(seen -> seen.state() != Outage.State.OFFLINE).isPresent();
      if ((found || ended) && !divergence.branches().isEmpty()) {
        long offset = found ? divergence.lowestAmong(all) : divergence.lowest();
        partings.add(
            new IncidentReport.Parting(
                id.partition(),
                offset,
                outage.flatMap(Outage::backOnlineAt),
                divergence.branches().stream().anyMatch(Divergence.Branch::current),
                found && offset > 0 && divergence.mayBeUndone(all)));
      }
    }
    return partings;
  }
}
