package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.execute.RecordSaver.Saved;
import dev.kafkarecovery.salvage.Salvage;
import dev.kafkarecovery.text.CollectText;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.SalvageText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.workflow.CollectWorkflow;
import dev.kafkarecovery.workflow.IncidentLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Saves records from the disks of stopped brokers: a picocli mixin with the options of it. */
final class CollectRun {
  private static final Duration LOOK = Duration.ofSeconds(30);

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
      ClusterSnapshot snapshot = cluster.snapshot(Targets.of(disks.partitions()), LOOK);
      if (!live(snapshot, brokers).isEmpty()) {
        throw new UsageException(
            "%s is running and has already truncated its logs"
                .formatted(Words.brokers(live(snapshot, brokers))));
      }
      snapshot.gaps().stream().map(GapText::sentence).distinct().forEach(output::error);
      boolean whole = !snapshot.has(Gap.Kind.TOPIC) && !snapshot.has(Gap.Kind.LOG_DIRS);

      for (PartitionState partition : snapshot.partitions()) {

        for (Replica replica : partition.replicas()) {
          if (brokers.contains(replica.broker())
              && !replica.readable()
              && !replica.log().isUnknown(Reason.NO_REPLICA)) {
            whole = false;
            output.error(CollectText.unreadable(partition.id(), replica));
          }
        }
      }
      CollectWorkflow.Collected collected =
          CollectWorkflow.run(cluster, snapshot, directory, environment.stop()::requested);
      collected.undecided().forEach(id -> output.error(CollectText.undecided(id)));
      whole &= collected.undecided().isEmpty();
      Saved saved = collected.saved();
      int alone = collected.alone();
      boolean offloaded = collected.offloaded();
      Journals.record(
          collected.events(),
          new IncidentLog(Journals.store(journal, environment), snapshot.clusterId()),
          connection,
          output);
      saved.notes().forEach(output::error);
      saved.failed().forEach((id, why) -> output.error(CollectText.notSaved(id, why)));
      output.line(CollectText.contents(directory, SalvageText.size(Salvage.read(directory))));
      if (alone > 0) {
        output.line(CollectText.withoutLiveReplica(alone));
      }
      ClusterSnapshot after = cluster.snapshot(Targets.of(Set.of()), LOOK);
      // Damage is found while records are read.
      whole &= !after.has(Gap.Kind.LOG_DIRS);
      List<Integer> back = live(after, brokers);
      if (!back.isEmpty()) {
        output.error(CollectText.started(back));
      }
      if (!whole || !saved.failed().isEmpty() || !back.isEmpty()) {
        output.error(CollectText.incomplete(brokers));
        return ExitStatus.FAILED;
      }
      output.line(CollectText.complete(brokers, offloaded));
      return ExitStatus.FINE;
    }
  }

  private static List<Integer> live(ClusterSnapshot snapshot, Set<Integer> brokers) {
    return brokers.stream()
        .filter(id -> snapshot.broker(id).filter(broker -> broker.live()).isPresent())
        .toList();
  }
}
