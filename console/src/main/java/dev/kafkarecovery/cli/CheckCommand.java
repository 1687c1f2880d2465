package dev.kafkarecovery.cli;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.ExternalElectionText;
import dev.kafkarecovery.text.StartText;
import dev.kafkarecovery.text.Words;
import java.util.HashSet;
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
      List<String> paused = run.connection.leftOnKubernetes();
      run.warnings.addAll(paused);
      output.verbatim(paused);
      Set<String> unread = environment.released() ? Set.of() : unreadSources(advice, disks);
      if (!unread.isEmpty()) {
        run.incomplete(
            "This check is incomplete. Not read, or not in full: %s. Make it readable, correct its option, or leave that out if the source is gone for good."
                .formatted(Words.few(unread)));
        environment.envelope().ifPresent(JsonEnvelope::sourceUnread);
      } else if (!environment.released() && ElectionCheck.mayHideElections(found)) {
        run.incomplete(
            "This check is incomplete until it has searched for the other elections, with --metadata-log or --broker-shell.");
      }
      run.show(advice, output, /* details= */ true);
      int status = status(advice, /* podsHeld= */ !paused.isEmpty());
      return run.finish(output, environment.stop().status().orElse(status));
    }
  }

  private int status(Advice advice, boolean podsHeld) {
    if (!run.applicationsWork(advice, environment)) {
      return ExitStatus.FAILED;
    }
    boolean finished = run.finished(advice, environment) && !podsHeld;
    return finished || environment.released() ? ExitStatus.FINE : ExitStatus.STEPS_REMAIN;
  }

  /** The sources that were named and could not be read. */
  private Set<String> unreadSources(Advice advice, BrokerDisks disks) {
    // An option for all brokers cannot leave out the host of a lost one. But while records are
    // missing, its disk may have them.
    boolean anyMissing =
        advice
            .findings()
            .flatMap(Findings::report)
            .map(IncidentReport::net)
            .filter(net -> net.unknown() || net.lost() > 0)
            .isPresent();
    Set<Integer> excused = new HashSet<>(anyMissing ? Set.of() : advice.lost());
    excused.removeAll(run.connection.hosts().namedNodes());
    excused.removeAll(disks.directories().values());

    Set<String> unread = new LinkedHashSet<>();
    for (ElectionTraces.Searched source : advice.findings().orElseThrow().searched()) {
      boolean isLog = source.source() == ElectionTraces.Source.LOG;
      boolean failed = !source.problem().isEmpty() || (isLog && source.since().isEmpty());
      // A shell does not promise that there is a log file behind it.
      boolean named = !isLog || run.connection.hosts().logs().covers(source.node());
      if (named && failed && !excused.contains(source.node())) {
        unread.add(ExternalElectionText.name(source));
      }
    }
    for (StartAdvice node : advice.nodes().values()) {
      int id = node.node();
      if (excused.contains(id)) {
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
