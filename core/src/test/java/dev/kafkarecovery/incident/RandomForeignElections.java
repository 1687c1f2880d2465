package dev.kafkarecovery.incident;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LogBatch;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.LocalDisks;
import dev.kafkarecovery.node.log.ElectionTraceReader;
import dev.kafkarecovery.node.log.ServerLogSources;
import dev.kafkarecovery.operation.ElectionSearch;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.ExternalElection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Judges the search for elections by others. The truth is what the incident itself elected, and the
 * batches and checkpoints in the brokers' files.
 */
final class RandomForeignElections {

  /** What the operator gives to the search. */
  enum Evidence {
    METADATA_LOG,
    CONTROLLER_LOG,
    BROKER_LOGS_AND_DISKS
  }

  private final Lab lab;
  private final RandomHistory history;

  RandomForeignElections(Lab lab, RandomHistory history) {
    this.lab = lab;
    this.history = history;
  }

  /** The disks of the brokers that do not run. */
  BrokerDisks disks() {
    return LocalDisks.open(
        RandomHistory.BROKERS.stream()
            .filter(id -> !lab.isRunning(id))
            .flatMap(id -> lab.logDirs(id).stream())
            .map(Path::toString)
            .toList());
  }

  KafkaCluster open(BrokerDisks disks) {
    Properties client = new Properties();
    client.put("bootstrap.servers", lab.bootstrapServers());
    return KafkaCluster.open(client, Optional.empty(), disks, Clock.systemUTC());
  }

  ElectionSources sources(Set<Evidence> given, BrokerDisks disks) {
    Map<Integer, String> logs = new TreeMap<>();
    if (given.contains(Evidence.CONTROLLER_LOG)) {
      logs.put(
          Lab.CONTROLLER_ID,
          lab.serverLog(Lab.CONTROLLER_ID).resolveSibling("other.log").toString());
    }
    if (given.contains(Evidence.BROKER_LOGS_AND_DISKS)) {
      RandomHistory.BROKERS.forEach(id -> logs.put(id, lab.serverLog(id).toString()));
    }
    ServerLogSources files =
        new ServerLogSources(new PerBroker(logs, Optional.empty()), PerBroker.NONE);
    List<Path> metadata =
        given.contains(Evidence.METADATA_LOG)
            ? List.of(lab.metadataLog(Lab.CONTROLLER_ID))
            : List.of();
    return new ElectionTraceReader(() -> files, disks, metadata);
  }

  /** Searches with each kind of evidence alone, and without a journal; adds what is wrong. */
  String judge(List<String> wrong) throws Exception {
    List<String> counts = new ArrayList<>();
    for (Evidence evidence : Evidence.values()) {
      List<ExternalElection> found = search(evidence);
      Set<TopicPartition> shown = new TreeSet<>();
      if (evidence == Evidence.BROKER_LOGS_AND_DISKS) {
        history.partitions.stream().filter(this::diskShowsLoss).forEach(shown::add);
        shown.stream()
            .filter(id -> found.stream().noneMatch(one -> one.id().equals(id)))
            .forEach(id ->
                wrong.add(difference(evidence, id, "a disk shows a loss that was not found")));
      } else {
        for (Map.Entry<TopicPartition, Integer> made : history.uncleanElections) {
          shown.add(made.getKey());
          if (found.stream()
              .noneMatch(one ->
                  one.id().equals(made.getKey())
                      && PartitionState.sameOutage(made.getValue(), one.epoch()))) {
            wrong.add(
                difference(
                    evidence,
                    made.getKey(),
                    "the election after epoch %d was not found".formatted(made.getValue())));
          }
        }
      }
      for (ExternalElection one : found) {
        if (!mayHaveHappened(one)) {
          wrong.add(difference(evidence, one.id(), "nobody made " + one));
        }
      }
      counts.add(
          "%s %d of %d"
              .formatted(
                  evidence,
                  found.stream()
                      .map(ExternalElection::id)
                      .distinct()
                      .filter(shown::contains)
                      .count(),
                  shown.size()));
    }
    return "foreign elections found: " + counts;
  }

  private String difference(Evidence evidence, TopicPartition id, String what) {
    return "%s by %s: %s%n%s%n".formatted(id, evidence, what, history.of(id));
  }

  private List<ExternalElection> search(Evidence evidence) throws Exception {
    BrokerDisks disks = evidence == Evidence.BROKER_LOGS_AND_DISKS ? disks() : BrokerDisks.none();
    Path none = Files.createTempDirectory(lab.dir(), "no-journals");
    try (KafkaCluster cluster = open(disks)) {
      Duration limit = Duration.ofSeconds(30);
      IncidentLog log =
          new IncidentLog(
              new JournalStore(Optional.empty(), none, none, Clock.systemUTC()),
              cluster.clusterId(limit));
      ElectionSearch search =
          new RecoveryContext(
                  cluster,
                  log,
                  Optional.empty(),
                  Optional.empty(),
                  ExecutionSettings.DEFAULT,
                  sources(Set.of(evidence), disks))
              .electionSearch();
      ClusterHealth health = cluster.repairs().health(limit);
      var unused =
          search.run(
              health,
              search.traces(health),
              log.history(),
              ConsumerGroups.NONE,
              Map.of(),
              failure -> {
                throw failure;
              });
      return log.history().externalElections().stream()
          .filter(one -> history.partitions.contains(one.id()))
          .toList();
    }
  }

  /**
   * A broker that returns with an emptied disk can be elected cleanly, and lack committed records.
   */
  private boolean mayHaveHappened(ExternalElection found) {
    boolean recorded = found.elected().isPresent();
    boolean attempted =
        history.attemptedElections.stream()
            .anyMatch(one ->
                one.getKey().equals(found.id())
                    && (!recorded || PartitionState.sameOutage(one.getValue(), found.epoch())));
    return attempted || (!recorded && history.anyDiskEmptied);
  }

  /** Whether a stopped broker has a committed batch where the leader has another one. */
  private boolean diskShowsLoss(TopicPartition id) {
    for (int stopped : RandomHistory.BROKERS) {
      Integer leader = history.leaders.get(id);
      if (lab.isRunning(stopped) || leader == null) {
        continue;
      }
      List<LogBatch> kept = lab.replicaBatches(leader, id.topic(), id.partition());
      long committed = history.logs.checkpointedHighWatermark(stopped, id);
      for (LogBatch batch : lab.replicaBatches(stopped, id.topic(), id.partition())) {
        boolean replaced =
            kept.stream()
                .anyMatch(other ->
                    other.baseOffset() == batch.baseOffset()
                        && other.leaderEpoch() != batch.leaderEpoch());
        boolean beyondEnd =
            !kept.isEmpty()
                && batch.baseOffset()
                    >= lab.replicaLog(leader, id.topic(), id.partition())
                        .orElseThrow()
                        .logEndOffset();
        boolean deleted = batch.baseOffset() < history.deletedBefore.getOrDefault(id, 0L);
        if (batch.baseOffset() < committed && !deleted && (replaced || beyondEnd)) {
          return true;
        }
      }
    }
    return false;
  }
}
