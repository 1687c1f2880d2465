package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cli.options.RunOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.v1.BrokersV1;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.LogRecoveryTable;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Prints the log recovery of brokers that do not serve, for --show-log-recovery. */
record LogRecoveryRun(
    Environment environment, RunOptions options, Output output, CommandAdvice sources) {

  /** Prints one report; returns the exit status. */
  int once(ElectionBasis seen) {
    Object document = report(seen.snapshot(), Optional.empty());
    output.document(() -> document);
    return status(seen.snapshot());
  }

  /**
   * Prints reports until a signal comes or nobody reads them. JSON has one per line.
   *
   * @param nodes the latest readings, which go on while no broker answers
   */
  int repeat(
      ElectionBasis first,
      BackgroundTask.Task<ElectionBasis> again,
      Supplier<Map<Integer, BrokerRecovery>> nodes,
      Duration interval)
      throws InterruptedException {
    environment.stop().finalOutput((reason, status) -> {});
    ClusterSnapshot snapshot = first.snapshot();
    Optional<String> failure = Optional.empty();
    while (!environment.stop().requested()) {
      Object document = report(snapshot, failure);
      if (failure.isEmpty() && !environment.released()) {
        output.verbatim(sources.next(sources.advice()));
      }
      output.line("");
      if (!print(document, status(snapshot), failure)) {
        break;
      }
      Thread.sleep(interval.toMillis());
      try {
        snapshot = again.run().snapshot();
        failure = Optional.empty();
      } catch (ClusterException e) {
        var unused = sources.collector().takeNodes(nodes.get());
        failure = Optional.of("The metadata shown is out of date: " + e.getMessage());
      }
    }
    return environment.stop().status().orElse(ExitStatus.FINE);
  }

  /** False once nobody reads the reports any longer. */
  private boolean print(Object document, int status, Optional<String> failure) {
    if (options.format() != Output.Format.json) {
      return !environment.out().checkError();
    }
    if (environment.released()) {
      return output.jsonLine(document);
    }
    return environment.envelope().orElseThrow().printLine(document, status, failure);
  }

  /** Prints the table, and returns the same as a JSON document. */
  private Object report(ClusterSnapshot snapshot, Optional<String> failure) {
    Advice advice = sources.advice();
    Map<Integer, BrokerRecovery> recovery = advice.recovery();
    List<Decision> decisions = advice.partitions().decide(snapshot, Set.of());
    LogRecoveryTable brokers = new LogRecoveryTable(snapshot.brokers(), decisions, recovery);
    long offline = snapshot.partitions().stream().filter(PartitionState::offline).count();
    output.line(
        "Cluster %s at %s: %s offline"
            .formatted(
                snapshot.clusterId(),
                Words.moment(snapshot.takenAt()),
                Words.count(offline, "partition")));
    output.table(brokers.table());
    var unused = sources.verdicts(advice);
    List<String> problems =
        Stream.concat(MissingEvidenceText.sentences(snapshot).stream(), failure.stream()).toList();
    problems.forEach(output::error);
    if (options.jsonVersion().isOne()) {
      return BrokersV1.document(snapshot, offline, brokers, problems);
    }
    JsonReport report = new JsonReport(JsonReport.RECOVERY_TOOL, options, environment);
    report.seen(snapshot, decisions, recovery);
    failure.ifPresent(report::warn);
    return report.document(status(snapshot));
  }

  private static int status(ClusterSnapshot snapshot) {
    return snapshot.mayHidePartitions() ? ExitStatus.FAILED : ExitStatus.FINE;
  }
}
