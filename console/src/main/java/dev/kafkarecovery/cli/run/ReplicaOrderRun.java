package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Contexts;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.options.RunOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.v1.OrdersV1;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.file.JournalReader;
import dev.kafkarecovery.journal.file.UnfinishedRun;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.OrderRestoreOperation;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.results.OrderText;
import dev.kafkarecovery.text.results.ResultText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Puts back orders of replicas that a killed run left changed, by its journal. */
public final class ReplicaOrderRun {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  private final Environment environment;
  private final RunOptions options;
  private final Output output;
  private final JsonReport report;
  private final OperationRunner runner;

  public ReplicaOrderRun(
      Environment environment, RunOptions options, Output output, JsonReport report) {
    this.environment = environment;
    this.options = options;
    this.output = output;
    this.report = report;
    runner = new OperationRunner(environment, output, options);
  }

  /** Does it; gives the exit status. */
  public int run(
      Cluster cluster,
      BrokerDisks disks,
      Path journalFile,
      ConnectionOptions connection,
      ConfigFile config)
      throws InterruptedException {
    JournalReader.Findings findings = JournalReader.read(journalFile);
    List<UnfinishedRun> runs = findings.unfinished();
    if (runs.isEmpty() && findings.warning().isPresent()) {
      throw new UsageException(findings.warning().get());
    }
    findings.warning().ifPresent(report::warn);
    findings.warning().ifPresent(output::error);
    if (findings.warning().isPresent()) {
      runner.failed();
    }
    Map<TopicPartition, OrderChange> changes = UnfinishedRun.merged(runs);
    if (changes.isEmpty()) {
      output.line(OrderText.NOTHING_TO_RESTORE);
      if (!environment.released()) {
        Contexts contexts = options.contexts(environment, options.journal());
        new NextStep(environment, connection, config, contexts, output).print(/* byDisks= */ true);
      }
      return finish(
          new OrdersV1(journalFile, Optional.empty(), changes, options.dryRun()),
          List.of(),
          /* sent= */ false);
    }
    ClusterSnapshot snapshot = cluster.snapshot(Targets.of(changes.keySet()), READ_TIMEOUT);
    checkCluster(snapshot.clusterId(), runs);
    RecoveryContext context =
        runner
            .admit(options.context(environment, cluster, snapshot), connection)
            .appendingTo(journalFile);
    Journals.notices(context.log()).forEach(output::error);
    OrderRestoreOperation operation = new OrderRestoreOperation(context, journalFile, changes);
    OrderRestoreOperation.Orders orders = operation.dryRun();
    CommandAdvice advice =
        CommandAdvice.of(
            environment, connection, config, disks, options.journal(), context, output);
    Review review =
        OrderText.review(orders, journalFile).warning(advice.warningsBefore(Stage.ASSIGNMENTS));
    runner.show(review);
    Optional<OrderRestoreOperation.Orders> outcome =
        runner.run(operation, review.title(), none -> Optional.empty());
    boolean sent = outcome.isPresent() && !options.dryRun();
    if (sent) {
      orders = outcome.orElseThrow();
      report.orders(orders.results());
      for (OrderResult result : orders.results()) {
        String line = ResultText.order(result);
        if (result.success()) {
          output.line(line);
        } else if (!review.problems().contains(line)) {
          output.error(line);
        }
      }
      context
          .report()
          .ifPresent(incident -> Journals.writeReport(context.log(), incident, connection, output));
    }
    advice.printNext();
    return finish(
        new OrdersV1(journalFile, Optional.of(snapshot), changes, options.dryRun()),
        orders.results(),
        sent);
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

  private int finish(OrdersV1 versionOne, List<OrderResult> results, boolean sent) {
    int exit = runner.status();
    output.document(() ->
        options.jsonVersion().isOne()
            ? versionOne.document(results, sent, exit)
            : report.document(exit));
    return exit;
  }
}
