package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.OrderChange;
import dev.kafkarecovery.execute.OrderResult;
import dev.kafkarecovery.execute.OrderResult.Code;
import dev.kafkarecovery.files.JournalReader;
import dev.kafkarecovery.files.JournalStore;
import dev.kafkarecovery.files.UnfinishedRun;
import dev.kafkarecovery.jsonv1.OrdersV1;
import dev.kafkarecovery.text.OrderText;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.workflow.OrderRestoreWorkflow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Puts back orders of replicas that a killed run left changed, by its journal. */
final class RestoreOrder {
  private static final Duration LOOK = Duration.ofSeconds(10);

  private final Environment environment;
  private final RunOptions options;
  private final Output output;
  private final JsonReport report;

  RestoreOrder(Environment environment, RunOptions options, Output output, JsonReport report) {
    this.environment = environment;
    this.options = options;
    this.output = output;
    this.report = report;
  }

  /** Does it; gives the exit status. */
  int run(Cluster cluster, Path journalFile) throws InterruptedException {
    JournalReader.Findings findings = JournalReader.read(journalFile);
    List<UnfinishedRun> runs = findings.unfinished();
    if (runs.isEmpty() && findings.warning().isPresent()) {
      throw new UsageException(findings.warning().get());
    }
    findings.warning().ifPresent(report::warn);
    findings.warning().ifPresent(output::error);
    boolean understood = findings.warning().isEmpty();
    Map<TopicPartition, OrderChange> changes = new TreeMap<>();
    for (UnfinishedRun run : runs) {
      run.orders().forEach((id, change) -> changes.merge(id, change, OrderChange::then));
    }
    if (changes.isEmpty()) {
      output.line(OrderText.NOTHING_TO_RESTORE);
      return finish(
          new OrdersV1(journalFile, Optional.empty(), changes, options.dryRun()),
          List.of(),
          /* sent= */ false,
          /* fine= */ true);
    }
    ClusterSnapshot snapshot = cluster.snapshot(Targets.of(changes.keySet()), LOOK);
    checkCluster(snapshot.clusterId(), runs);
    // In the same journal, so that it does not look unfinished any more.
    JournalStore journals = Journals.store(options.journal(), environment).preferring(journalFile);
    OrderRestoreWorkflow workflow =
        new OrderRestoreWorkflow(
            options.context(environment, cluster, snapshot, journals, Optional.empty()), changes);
    OrdersV1 versionOne =
        new OrdersV1(journalFile, Optional.of(snapshot), changes, options.dryRun());
    List<OrderResult> preview = workflow.preview();
    long ready = preview.stream().filter(one -> one.code() == Code.RESTORED).count();
    if (options.dryRun() || (ready > 0 && !confirmed(ready))) {
      preview.forEach(one -> print(one, one.code() == Code.RESTORED));
      boolean fine = preview.stream().allMatch(OrderResult::success);
      return finish(versionOne, preview, /* sent= */ false, understood && fine && options.dryRun());
    }
    environment.stop().sending();
    List<OrderResult> results = workflow.apply(preview);
    report.orders(results);
    results.forEach(one -> print(one, /* planned= */ false));
    return finish(
        versionOne,
        results,
        /* sent= */ true,
        understood && results.stream().allMatch(OrderResult::success));
  }

  private static void checkCluster(String clusterId, List<UnfinishedRun> runs) {
    for (UnfinishedRun run : runs) {
      if (!run.clusterId().isEmpty() && !run.clusterId().equals(clusterId)) {
        throw new UsageException(
            "%s is a journal of cluster %s, but this is %s"
                .formatted(run.journal(), run.clusterId(), clusterId));
      }
    }
  }

  private boolean confirmed(long count) {
    return options.yes() || output.agreed(OrderText.question(count));
  }

  private void print(OrderResult result, boolean planned) {
    String line = planned ? OrderText.restorable(result) : ResultText.order(result);
    if (planned || result.success()) {
      output.line(line);
    } else {
      output.error(line);
    }
  }

  private int finish(OrdersV1 versionOne, List<OrderResult> results, boolean sent, boolean fine) {
    int exit = environment.stop().status().orElse(fine ? ExitStatus.FINE : ExitStatus.FAILED);
    output.document(
        () ->
            options.jsonVersion().isOne()
                ? versionOne.document(results, sent, exit)
                : report.document(exit));
    return exit;
  }
}
