package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.progress.RecoveryWatch;
import dev.kafkarecovery.startup.StoppedCluster;
import dev.kafkarecovery.text.StartText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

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

  /** For a cluster that answers. */
  Told beside(ClusterSnapshot snapshot) throws InterruptedException {
    Map<Integer, BrokerRecovery> recovery =
        read(snapshot.brokers().stream().filter(one -> !one.live()).toList(), /* patient= */ false);
    return print(
        recovery,
        Stream.concat(
                recovery.values().stream()
                    .filter(one -> one.comingBack() || one.sourceFailed())
                    .map(StartText::line),
                StartText.remedies(recovery, environment.clock().instant()).stream())
            .toList());
  }

  /** When no broker answers, or none is named to ask. */
  Told alone() throws InterruptedException {
    if (!connection.tellsOfBrokers()) {
      return new Told(Map.of(), List.of());
    }
    StoppedCluster stopped = connection.stopped(disks);
    Map<Integer, BrokerRecovery> recovery = read(stopped.brokers(), /* patient= */ true);
    return print(
        recovery, StartText.withoutCluster(stopped, recovery, environment.clock().instant()));
  }

  private Told print(Map<Integer, BrokerRecovery> recovery, List<String> lines) {
    output.verbatim(lines);
    return new Told(recovery, lines.stream().filter(line -> !line.isEmpty()).toList());
  }
}
