package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.execute.ExecutionSettings;
import dev.kafkarecovery.salvage.Salvage;
import dev.kafkarecovery.text.CollectText;
import dev.kafkarecovery.text.SalvageText;
import dev.kafkarecovery.workflow.CollectProposal;
import dev.kafkarecovery.workflow.CollectWorkflow;
import dev.kafkarecovery.workflow.IncidentLog;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Saves records from the disks of stopped brokers: a picocli mixin with the options of it. */
final class CollectRun {

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Record it in this journal, for the incident report.")
  private @Nullable Path journal;

  /** Does it; gives the exit status. */
  int call(Environment environment, Path directory) throws InterruptedException {
    Output output = new Output(environment, Output.Format.table);
    connection.properties();
    BrokerDisks disks = connection.disks();
    Set<Integer> brokers = disks.brokers();
    if (brokers.isEmpty()) {
      throw new UsageException(
          "--log-dirs is required: the log directories of a stopped broker, mounted here");
    }
    try (Cluster cluster = connection.open(environment, disks)) {
      ClusterSnapshot snapshot =
          cluster.snapshot(Targets.of(disks.partitions()), CollectWorkflow.LOOK);
      IncidentLog log = new IncidentLog(Journals.store(journal, environment), snapshot.clusterId());
      CollectWorkflow workflow =
          new CollectWorkflow(
              new RecoveryContext(
                  cluster, log, Optional.empty(), Optional.empty(), ExecutionSettings.DEFAULT));
      CollectProposal proposal = workflow.propose(snapshot, brokers);
      if (!proposal.running().isEmpty()) {
        throw new UsageException(CollectText.live(proposal));
      }
      CollectText.doubts(proposal).forEach(output::error);
      CollectWorkflow.Collected collected =
          workflow.apply(proposal, directory, environment.stop()::requested);
      log.report().ifPresent(report -> Journals.writeReport(log, report, connection, output));
      CollectText.problems(collected).forEach(output::error);
      output.line(CollectText.contents(directory, SalvageText.size(Salvage.read(directory))));
      if (proposal.alone() > 0) {
        output.line(CollectText.withoutLiveReplica(proposal.alone()));
      }
      if (!collected.complete()) {
        output.error(CollectText.incomplete(brokers));
        return ExitStatus.FAILED;
      }
      disks
          .contents()
          .forEach(
              (broker, disk) -> output.line(CollectText.verdict(collected.after(), broker, disk)));
      output.line(CollectText.complete(brokers, proposal.offloaded()));
      return ExitStatus.FINE;
    }
  }
}
