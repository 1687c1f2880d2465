package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.OfflineBrokers;
import dev.kafkarecovery.check.replicas.FlawedReplicaCheck;
import dev.kafkarecovery.check.transactions.DoubtfulTransactions;
import dev.kafkarecovery.check.transactions.OpenTransactionReader;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionHealth.Service;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.operation.ElectionSearch;
import dev.kafkarecovery.operation.LedgerUpdate;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.SuspectedElections;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.salvage.SalvagedEvidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads from the cluster and the journals what several families of findings need. */
final class CheckInputReader {
  private final RecoveryContext context;
  private final Supplier<Map<Integer, BrokerRecovery>> recovery;
  private final ClusterCheck.FailedDisks failedDisks;
  private final ClusterCheck.Unsaved comparison;

  /** Kept until more records are saved, because it reads their files. */
  private @Nullable SalvagedEvidence salvaged;

  private int saves;

  CheckInputReader(
      RecoveryContext context,
      Supplier<Map<Integer, BrokerRecovery>> recovery,
      ClusterCheck.FailedDisks failedDisks,
      ClusterCheck.Unsaved comparison) {
    this.failedDisks = failedDisks;
    this.comparison = comparison;
    this.context = context;
    this.recovery = recovery;
  }

  /**
   * Reads it once.
   *
   * @param found takes what could not be read
   */
  CheckInput read(FindingList found) throws InterruptedException {
    ClusterRepairs cluster = context.cluster().repairs();
    Duration limit = context.settings().checkTimeout();
    context.log().readAhead();
    ClusterHealth health = cluster.health(limit);
    if (!health.cluster().clusterId().equals(context.log().clusterId())) {
      throw new ClusterException(
          ClusterException.Kind.CONNECTION,
          "another cluster now answers at this address: " + health.cluster().clusterId());
    }
    addUnread(health, found);
    Map<Integer, StartVerdict> restarts = new TreeMap<>(failedDisks.read(health));
    ElectionTraces traces = context.electionSearch().traces(health);
    // After the cluster, so that the journal has every election that the cluster shows.
    BackgroundTask<IncidentHistory> journals =
        new BackgroundTask<>("fold-journals", context::history);
    ConsumerGroups groups = cluster.groups(health, limit);
    OpenTransactionReader transactions = new OpenTransactionReader(context, health);
    OpenTransactions producers = transactions.read();
    Map<Integer, BrokerRecovery> stopped = recovery.get();
    ElectionSearch.Result search =
        context
            .electionSearch()
            .run(
                health,
                traces,
                context.withOutages(journals.get(), health, found::notJournalled),
                groups,
                differing(stopped),
                found::notJournalled);
    found.unknown(
        "A trace of an unclean election could not be compared with the leader of",
        search.unanswered());
    List<IncidentEvent> hints =
        new ArrayList<>(
            OlderMetadata.news(search.history().observations().hints(), stopped.values()));
    hints.addAll(transactionsSeen(health, search.history(), producers));
    IncidentHistory seen = context.withEvents(search.history(), hints, found::notJournalled);
    IncidentHistory incident =
        new FlawedReplicaCheck(context)
            .run(
                new LedgerUpdate(context)
                    .run(seen, health, search.searched(), found::notJournalled),
                health,
                found);
    Map<TopicPartition, LeaderLog> logs = transactions.logs(producers);
    List<BlockingTransaction> open =
        transactions.judge(producers, logs, incident, salvaged(incident));
    incident =
        context.withEvents(
            incident,
            new DoubtfulTransactions(context, health, incident, salvaged(incident))
                .news(open, logs),
            found::notJournalled);
    UnsavedRecords unsaved = comparison.compare(incident, found::notJournalled);
    Set<Integer> lost =
        incident.declarations(health.cluster()).lostBrokers(health.cluster(), stopped);
    restarts.replaceAll((broker, verdict) -> unsaved.apply(broker, verdict).withLost(lost));
    OfflineBrokers offline =
        new OfflineBrokers(
            restarts.isEmpty() ? Map.of() : failedDirs(health),
            restarts,
            unsaved,
            stopped,
            lost,
            minIsrOfOffline(health, stopped),
            SuspectedElections.byBroker(health, incident));
    return new CheckInput(
        health,
        incident,
        salvaged(incident),
        groups,
        producers,
        open,
        offline,
        search.searched(),
        traces.storage());
  }

  /** Returns an event for the incident's partitions that are first seen to have transactions. */
  private List<IncidentEvent> transactionsSeen(
      ClusterHealth health, IncidentHistory history, OpenTransactions producers)
      throws InterruptedException {
    List<TopicPartition> ids =
        producers.used().stream()
            .filter(history::hadLeaderSince)
            .filter(id -> !history.observations().hints().transactional(id))
            .sorted()
            .toList();
    if (ids.isEmpty()) {
      return List.of();
    }
    boolean skipped =
        context.cluster().repairs().maySkipMarkers(health, context.settings().checkTimeout());
    return List.of(new IncidentEvent.TransactionsSeen(ids, skipped));
  }

  /** The logs that the stopped brokers would truncate, where a verdict has compared their disks. */
  private static Map<Integer, Set<TopicPartition>> differing(Map<Integer, BrokerRecovery> stopped) {
    Map<Integer, Set<TopicPartition>> differing = new TreeMap<>();
    for (BrokerRecovery broker : stopped.values()) {
      if (broker.start().logsCompared()) {
        Set<TopicPartition> ids = new TreeSet<>();
        broker.start().verdict().ifPresent(verdict -> ids.addAll(verdict.differing()));
        differing.put(broker.broker(), ids);
      }
    }
    return differing;
  }

  private static void addUnread(ClusterHealth health, FindingList found) {
    List<TopicPartition> silent = new ArrayList<>();
    List<TopicPartition> withoutMinIsr = new ArrayList<>();
    for (PartitionHealth partition : health.partitions().values()) {
      if (partition.service() == Service.UNKNOWN && partition.error().isEmpty()) {
        silent.add(partition.id());
      } else if (partition.served()
          && partition.minIsr().isEmpty()
          && !partition.satisfies(Integer.MAX_VALUE)) {
        withoutMinIsr.add(partition.id());
      }
    }
    health.unknown().forEach(found::unknown);
    found.unknown("Leaders did not answer for", silent);
    found.unknown(
        "min.insync.replicas is unknown (it needs DESCRIBE_CONFIGS on the topic) for",
        withoutMinIsr);
  }

  private SalvagedEvidence salvaged(IncidentHistory incident) {
    if (salvaged == null || saves != incident.saves()) {
      saves = incident.saves();
      salvaged = new SalvagedEvidence(incident.salvage().directories());
    }
    return salvaged;
  }

  private Map<String, Integer> minIsrOfOffline(
      ClusterHealth health, Map<Integer, BrokerRecovery> stopped) throws InterruptedException {
    Set<String> topics = new TreeSet<>();
    if (stopped.values().stream().anyMatch(BrokerRecovery::comingBack)) {
      health
          .where(PartitionHealth::offline)
          .forEach(partition -> topics.add(partition.id().topic()));
    }
    return context.minIsr(topics);
  }

  private Map<Integer, List<String>> failedDirs(ClusterHealth health) throws InterruptedException {

    Map<Integer, List<String>> failed = new TreeMap<>();

    Map<Integer, DiskUsage> disks =
        context.cluster().repairs().disks(health, Set.of(), context.settings().checkTimeout());
    for (Map.Entry<Integer, DiskUsage> broker : disks.entrySet()) {
      for (LogDirectory directory : broker.getValue().directories()) {
        if (directory.offline()) {
          failed.computeIfAbsent(broker.getKey(), any -> new ArrayList<>()).add(directory.path());
        }
      }
    }
    return failed;
  }
}
