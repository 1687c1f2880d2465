package dev.kafkarecovery.cli;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.finding.Findings;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.ForeignText;
import dev.kafkarecovery.text.StartText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.util.LinkedHashSet;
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
  @Mixin private final RepairTool run = new RepairTool();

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
    CommandAdvice sources =
        new CommandAdvice(environment, run.connection, disks, run.journal, output, Set.of());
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
            sources.connect(
                run.context(environment, cluster, sources, Optional.empty(), output),
                /* throughShells= */ true);
        advice = sources.readAll(Collector.Scope.WATCHED);
      } catch (ClusterException e) {
        run.warnings.addAll(sources.withoutCluster());
        throw e;
      }
      Findings found = advice.findings().orElseThrow();
      run.recall(context, found, found.health().downBrokers(), output);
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
      List<String> paused = run.connection.leftOnKubernetes();
      run.warnings.addAll(paused);
      output.verbatim(paused);
      run.show(advice, output, /* details= */ true);
      Set<String> unread = environment.released() ? Set.of() : unreadSources(advice, disks);
      if (!unread.isEmpty()) {
        String warning =
            "This check is incomplete, and may have missed steps. Not read, or not in full: %s. Correct the option, or leave it out."
                .formatted(Words.few(unread));
        run.warnings.add(warning);
        output.error(warning);
      }
      int status =
          status(advice, /* podsHeld= */ !paused.isEmpty(), /* allRead= */ unread.isEmpty());
      return run.finish(output, environment.stop().status().orElse(status));
    }
  }

  private int status(Advice advice, boolean podsHeld, boolean allRead) {
    Findings found = advice.findings().orElseThrow();
    if (environment.released()) {
      return found.applicationsWork() ? ExitStatus.FINE : ExitStatus.FAILED;
    }
    if (!advice.applicationsWork() || !allRead) {
      return ExitStatus.FAILED;
    }
    boolean finished = advice.steps().isEmpty() && found.finished() && !podsHeld;
    return finished ? ExitStatus.FINE : ExitStatus.STEPS_REMAIN;
  }

  /** The sources that were named and could not be read. Those of lost brokers do not count. */
  private Set<String> unreadSources(Advice advice, BrokerDisks disks) {
    Set<String> unread = new LinkedHashSet<>();
    for (ElectionTraces.Searched source : advice.findings().orElseThrow().searched()) {
      // A shell does not promise that there is a log file behind it.
      boolean named =
          source.source() != ElectionTraces.Source.LOG
              || run.connection.hosts().logs().covers(source.node());
      if (named && !source.problem().isEmpty() && !advice.lost().contains(source.node())) {
        unread.add(ForeignText.name(source));
      }
    }
    for (StartAdvice node : advice.nodes().values()) {
      int id = node.node();
      if (advice.lost().contains(id)) {
        continue;
      }
      boolean diskNamed = disks.hasShell(id) || disks.nodes().contains(id);
      if (diskNamed
          && (node.verdict().has(StartRisk.Kind.DISK_NOT_READ) || advice.start(id).pending())) {
        unread.add("the disk of node " + id);
      }
      BrokerRecovery progress = advice.recovery().get(id);
      if (progress != null && progress.sourceFailed() && !progress.silent()) {
        unread.add("the state of node " + id);
      }
    }
    if (run.journalMissing && config().typed("--journal")) {
      unread.add("the journal " + run.journal);
    }
    return unread;
  }
}
