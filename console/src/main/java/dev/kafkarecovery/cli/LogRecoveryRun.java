package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.jsonv1.BrokersV1;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.progress.RecoveryWatch;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.LogRecoveryTable;
import dev.kafkarecovery.text.StartText;
import dev.kafkarecovery.text.Words;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log recovery of brokers that do not serve, and prints it for --show-log-recovery.
 *
 * @param watch null if neither a source of progress nor a disk is given
 */
record LogRecoveryRun(
    Environment environment, RunOptions options, Output output, @Nullable RecoveryWatch watch) {
  /** How long to wait for the first estimate of starting brokers. */
  private static final Duration ESTIMATE = Duration.ofSeconds(12);

  /** Takes a new snapshot. */
  interface Snapshots {
    ClusterSnapshot next() throws InterruptedException;
  }

  /**
   * Takes readings until the time left is known. With --yes nobody reads how long it takes.
   *
   * @param waits whether the readings decide what --wait holds back
   */
  Map<Integer, BrokerRecovery> estimate(ClusterSnapshot snapshot, boolean waits)
      throws InterruptedException {
    return read(
        snapshot,
        waits,
        broker ->
            options.yes()
                || (broker.comingBack()
                    ? broker.timeLeft().isKnown() || broker.sourceFailed()
                    : !broker.timeLeft().isUnknown(Reason.NOT_RESPONDING)));
  }

  private Map<Integer, BrokerRecovery> read(
      ClusterSnapshot snapshot, boolean waits, Predicate<BrokerRecovery> enough)
      throws InterruptedException {
    if (watch == null) {
      return Map.of();
    }
    watch.watch(snapshot.down());
    boolean needsLogs = waits || !options.yes();
    var unused =
        watch.await(one -> !needsLogs || !one.start().pending(), DownBrokers.FIRST_READING);
    Map<Integer, BrokerRecovery> known = watch.awaitAll(enough, ESTIMATE);

    return known;
  }

  /** Prints one report; returns the exit status. */
  int once(ClusterSnapshot snapshot) throws InterruptedException {
    Object document = report(snapshot, estimate(snapshot, /* waits= */ false), Optional.empty());
    output.document(() -> document);
    return status(snapshot);
  }

  /** Prints reports until a signal comes or nobody reads them. JSON has one per line. */
  int repeat(ClusterSnapshot first, Snapshots snapshots, Duration interval)
      throws InterruptedException {
    environment.stop().lastWords((reason, status) -> {});
    ClusterSnapshot snapshot = first;
    Optional<String> failure = Optional.empty();
    while (!environment.stop().requested()) {
      Object document = report(snapshot, read(snapshot, /* waits= */ false, any -> true), failure);
      output.line("");
      boolean hasReader =
          options.format() == Output.Format.json
              ? output.jsonLine(document)
              : !environment.out().checkError();
      if (!hasReader) {
        break;
      }
      Thread.sleep(interval.toMillis());
      try {
        snapshot = snapshots.next();
        failure = Optional.empty();
      } catch (ClusterException e) {
        failure = Optional.of("The metadata shown is out of date: " + e.getMessage());
      }
    }
    return environment.stop().status().orElse(ExitStatus.FINE);
  }

  /** Prints the table, and returns the same as a JSON document. */
  private Object report(
      ClusterSnapshot snapshot, Map<Integer, BrokerRecovery> recovery, Optional<String> failure) {
    List<Decision> decisions = new RecoveryPlanner(Set.of(), recovery).decide(snapshot);
    LogRecoveryTable brokers = new LogRecoveryTable(snapshot.brokers(), decisions, recovery);
    long offline = snapshot.partitions().stream().filter(PartitionState::offline).count();
    output.line(
        "Cluster %s at %s: %s offline"
            .formatted(
                snapshot.clusterId(),
                Words.moment(snapshot.takenAt()),
                Words.count(offline, "partition")));
    output.table(brokers.table());
    Map<Integer, StartAdvice> advice =
        StartAdvice.of(Optional.of(snapshot), recovery, UnsavedRecords.NONE);
    output.verbatim(
        AdviceLine.plain(new StartText(recovery, advice, UnsavedRecords.NONE, "").all()));
    List<String> problems =
        Stream.concat(GapText.sentences(snapshot).stream(), failure.stream()).toList();
    problems.forEach(output::error);
    if (options.jsonVersion().isOne()) {
      return BrokersV1.document(snapshot, offline, brokers, problems);
    }
    JsonReport report = new JsonReport(UncleanRecoveryCommand.NAME, options);
    report.seen(snapshot, decisions, recovery);
    failure.ifPresent(report::warn);
    return report.document(status(snapshot));
  }

  private static int status(ClusterSnapshot snapshot) {
    return snapshot.mayHidePartitions() ? ExitStatus.FAILED : ExitStatus.FINE;
  }
}
