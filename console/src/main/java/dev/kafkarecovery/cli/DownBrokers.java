package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.files.JournalStore;
import dev.kafkarecovery.finding.OfflineBrokers;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.progress.RecoveryWatch;
import dev.kafkarecovery.quorum.DifferingLogs;
import dev.kafkarecovery.startup.LogSources;
import dev.kafkarecovery.startup.StoppedCluster;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.StartText;
import dev.kafkarecovery.workflow.IncidentLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Tells why brokers are down and how far they are, from their logs, disks and gauges. */
record DownBrokers(
    Environment environment, ConnectionOptions connection, BrokerDisks disks, Output output) {
  /** A shell may take its time to fail. */
  static final Duration FIRST_READING = Duration.ofSeconds(25);

  private static final Duration ESTIMATE = Duration.ofSeconds(6);

  /** What was printed. */
  record Told(Map<Integer, BrokerRecovery> recovery, List<String> sentences) {}

  /**
   * @param patient whether to ask a silent source again: a broker that recovers is slow to answer
   */
  private Map<Integer, BrokerRecovery> read(List<Broker> brokers, boolean patient)
      throws InterruptedException {
    if (brokers.isEmpty() || !connection.tellsOfBrokers()) {
      return Map.of();
    }
    try (RecoveryWatch watch = connection.recoveryWatch(environment, disks, known -> {})) {
      watch.watch(brokers);
      var unused =
          watch.await(
              one ->
                  !one.start().pending()
                      && !(patient && one.timeLeft().isUnknown(Observed.Reason.NOT_RESPONDING)),
              FIRST_READING);
      return watch.awaitAll(
          one -> !one.comingBack() || one.timeLeft().isKnown() || one.sourceFailed(), ESTIMATE);
    }
  }

  /** Reads the logs and disks of the nodes that are down. */
  Map<Integer, BrokerRecovery> read(Cluster cluster) throws InterruptedException {
    if (!connection.tellsOfBrokers()) {
      return Map.of();
    }
    ClusterSnapshot snapshot = cluster.snapshot(Targets.of(Set.of()), FIRST_READING);
    List<Broker> down = new ArrayList<>(snapshot.down());
    // The metadata lists no dedicated controller, and no broker that was removed.
    for (int node : disks.nodes()) {
      if (snapshot.broker(node).isEmpty()) {
        down.add(Broker.unknown(node));
      }
    }
    return read(down, /* patient= */ false);
  }

  /** Prints what was read, with the verdicts of a check. */
  Told beside(Map<Integer, BrokerRecovery> recovery, OfflineBrokers checked, String options) {
    List<AdviceLine> lines = new ArrayList<>();
    for (BrokerRecovery broker : recovery.values()) {
      if (broker.comingBack() || broker.sourceFailed()) {
        lines.add(AdviceLine.of(StartText.line(broker)));
      }
    }
    lines.addAll(new StartText(recovery, checked.starts(), checked.unsaved(), options).all());
    return print(recovery, AdviceLine.plain(lines));
  }

  /** The brokers that the options tell of, without the differences that are saved. Blocks. */
  static StoppedCluster stopped(
      Environment environment, ConnectionOptions connection, BrokerDisks disks)
      throws InterruptedException {
    StoppedCluster found = connection.stopped(disks);
    JournalStore journals = Journals.store(/* asked= */ null, environment);
    return found.with(
        new DifferingLogs(id -> new IncidentLog(journals, id)).unsaved(found.differences()));
  }

  /** When no broker answers, or none is named to ask. */
  Told alone() throws InterruptedException {
    if (!connection.tellsOfBrokers()) {
      return new Told(Map.of(), List.of());
    }
    StoppedCluster stopped = stopped(environment, connection, disks);
    Map<Integer, BrokerRecovery> recovery =
        new TreeMap<>(read(stopped.brokers(), /* patient= */ true));
    List<AdviceLine> lines = new ArrayList<>();
    Optional.ofNullable(recovery.remove(LogSources.UNNAMED))
        .ifPresent(one -> lines.addAll(StartText.ofUnnamed(one)));
    Map<Integer, StartAdvice> advice =
        StartAdvice.of(Optional.empty(), recovery, UnsavedRecords.NONE);
    StartText text = new StartText(recovery, advice, UnsavedRecords.NONE, connection.asTyped());
    if (lines.isEmpty() || !recovery.isEmpty()) {
      lines.addAll(text.withoutCluster(stopped.named()));
    }
    return print(recovery, AdviceLine.plain(lines));
  }

  private Told print(Map<Integer, BrokerRecovery> recovery, List<String> lines) {
    output.verbatim(lines);
    return new Told(recovery, lines.stream().filter(line -> !line.isEmpty()).toList());
  }
}
