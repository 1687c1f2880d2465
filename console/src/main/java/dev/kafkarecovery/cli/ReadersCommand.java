package dev.kafkarecovery.cli;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.cli.options.ChangeOptions;
import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Contexts;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.run.NextStep;
import dev.kafkarecovery.cli.run.OperationRunner;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.kubernetes.KubernetesCluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.DebugContainerOperation;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.nodes.ReaderText;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "",
    description = {
      "On Kubernetes, adds a read-only reader to each pod whose Kafka does not run.",
      "With --read-only it prints the kubectl commands instead."
    },
    footer = "--kubernetes kafka")
final class ReadersCommand extends VerbCommand {

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @Option(names = "--stop", description = "End all readers of this cluster.")
  private boolean stop;

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Journal the changes in this file.")
  private @Nullable Path journal;

  @Mixin private final ChangeOptions change = new ChangeOptions();

  ReadersCommand(Environment environment) {
    super(environment);
  }

  @Override
  public Integer call() throws InterruptedException {

    KubernetesCluster cluster =
        connection
            .kubernetes()
            .orElseThrow(() -> new UsageException("readers needs --kubernetes NAMESPACE"));
    Output output = new Output(environment, Output.Format.table);
    Contexts contexts = change.contexts(environment, journal);
    Optional<String> readOnly = contexts.readOnly().apply(askKafka(cluster));
    if (readOnly.isEmpty()) {
      change.checkMayChange(environment, "changing pods");
    }
    DebugContainerOperation operation =
        new DebugContainerOperation(
            cluster,
            stop ? DebugContainerOperation.Action.STOP : DebugContainerOperation.Action.ADD,
            contexts.journals(),
            readOnly);
    output.line(
        "Cluster: %s, context %s"
            .formatted(cluster.place(), cluster.context().isEmpty() ? "none" : cluster.context()));
    OperationRunner runner = new OperationRunner(environment, output, change);
    Review review =
        ReaderText.review(operation, /* withCommands= */ readOnly.isPresent() || change.dryRun());
    runner.show(review);
    if (readOnly.isPresent() && !change.dryRun() && !operation.pods().isEmpty()) {
      output.error(readOnly.get() + " Nothing was changed: run these commands yourself.");
      return ExitStatus.FAILED;
    }

    if (!operation.pods().isEmpty() && !change.dryRun()) {
      runner.run(operation, review.title(), none -> Optional.empty()).stream()
          .flatMap(done -> done.results().stream())
          .forEach(result -> output.line(ReaderText.result(operation.action(), result)));
    }
    cluster.readAgain();
    new NextStep(environment, connection, config(), contexts, output).print(/* byDisks= */ true);
    return runner.status();
  }

  /**
   * Tells the pods which brokers serve, since a probe can pass in a crash loop, and returns the
   * cluster ID for a read-only setting. Empty if neither is needed, or no broker answers.
   */
  private String askKafka(KubernetesCluster pods) throws InterruptedException {
    boolean anyRestarted =
        pods.all().stream()
            .anyMatch(pod -> pod.broker() && pod.runs() && pod.history().restarts() > 0);
    if (!anyRestarted
        && ConfigFile.withoutCluster(environment.variables()).byCluster("read-only").isEmpty()) {
      return "";
    }
    try (Cluster cluster = connection.open(environment, BrokerDisks.none())) {
      ClusterSnapshot snapshot = cluster.snapshot(Targets.of(Set.of()), Collector.READ_LIMIT);
      // A pod that has just crashed is still live in the metadata, and needs a reader all the same.
      pods.serving(
          Optional.of(
              snapshot.brokers().stream()
                  .filter(Broker::serving)
                  .map(Broker::id)
                  .collect(Collectors.toSet())));
      return snapshot.clusterId();
    } catch (ClusterException e) {
      DebugLog.failure("asking which brokers serve", e);
      return "";
    }
  }
}
