package dev.kafkarecovery.cli;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.run.CommandAdvice;
import dev.kafkarecovery.cli.run.RepairRunner;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.steps.StartText;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    customSynopsis = "",
    description = "Shows what is wrong, and ends with the next step. Never changes the cluster.",
    exitCodeList = {
      "0:no step is left",
      "3:applications work, but steps remain",
      "1:something blocks them or is unknown, or a named source was not read"
    },
    footer = "--bootstrap-server b1:9092 --broker-shell 'ssh {host}'")
final class CheckCommand extends VerbCommand {
  @Mixin private final RepairRunner run = new RepairRunner();

  CheckCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notInVerb() {
    return List.of("--yes", "--dry-run");
  }

  @Override
  public Integer call() throws InterruptedException {
    Output output = run.output(environment);
    BrokerDisks disks = run.connection.disksIncludingRunning(environment);
    // Other verbs may begin a journal. For a check, a missing one is probably a typing mistake.
    Optional<Path> missingJournal =
        Journals.store(run.journal, environment)
            .missing()
            .filter(any -> config().typed("--journal") && !environment.released());
    CommandAdvice sources =
        new CommandAdvice(
            environment, run.connection, disks, run.journal, output, Set.of(), missingJournal);
    if (run.connection.withoutCluster()) {
      run.warnings.addAll(sources.withoutCluster());
      run.warnings.add(StartText.NO_CLUSTER);
      output.error(StartText.NO_CLUSTER);
      return run.finish(output, ExitStatus.FAILED);
    }

    try (Cluster cluster = run.connection.open(environment, disks)) {
      RecoveryContext context;
      Advice advice;
      try {
        context =
            sources.connect(run.context(environment, cluster, sources, Optional.empty(), output));
        advice = sources.readAll(Collector.Scope.WATCHED);
      } catch (ClusterException e) {
        run.warnings.addAll(sources.withoutCluster());
        throw e;
      }
      Findings found = advice.findings().orElseThrow();
      run.journalBrokers(context, found, found.health().downBrokers(), output);
      output.title(
          "%s on %s"
              .formatted(Words.count(found.health().partitions().size(), "partition"), run.name()));
      for (BrokerRecovery broker : advice.recovery().values()) {
        if (broker.comingBack() || broker.sourceFailed()) {
          run.warnings.add(StartText.line(broker));
          output.line(StartText.line(broker));
        }
      }
      run.warnings.addAll(sources.verdicts(advice));
      run.warnings.addAll(run.connection.leftOnKubernetes());
      output.verbatim(AdviceLine.plain(PodText.resume(advice.paused())));

      run.show(advice, output, /* details= */ true);
      int status =
          switch (RepairRunner.status(advice, environment)) {
            case DONE -> ExitStatus.FINE;
            case STEPS_REMAIN -> environment.released() ? ExitStatus.FINE : ExitStatus.STEPS_REMAIN;
            case BLOCKED, INCOMPLETE -> ExitStatus.FAILED;
          };
      return run.finish(output, environment.stop().status().orElse(status));
    }
  }
}
