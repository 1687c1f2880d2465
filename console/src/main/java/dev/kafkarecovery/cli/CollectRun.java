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
import dev.kafkarecovery.text.DecisionText;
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
            "%s runs: what it had to remove is gone from its disk already"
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
            output.error(
                "%s: broker %d: %s"
                    .formatted(
                        partition.id(),
                        replica.broker(),
                        replica.log().why().map(DecisionText::unknown).orElse("")));
          }
        }
      }
      CollectWorkflow.Collected collected =
          CollectWorkflow.run(cluster, snapshot, directory, environment.stop()::requested);
      collected
          .undecided()
          .forEach(id -> output.error("%s: nobody can say yet who will lead it".formatted(id)));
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
      saved.failed().forEach((id, why) -> output.error("%s: not saved: %s".formatted(id, why)));
      output.line("%s holds %s.".formatted(directory, SalvageText.size(Salvage.read(directory))));
      if (alone > 0) {
        output.line(
            "%s have no other replica that is up: their records stay on these disks."
                .formatted(Words.count(alone, "partition")));
      }
      ClusterSnapshot after = cluster.snapshot(Targets.of(Set.of()), LOOK);
      // Damage is found while records are read.
      whole &= !after.has(Gap.Kind.LOG_DIRS);
      List<Integer> back = live(after, brokers);
      if (!back.isEmpty()) {
        output.error("%s came up meanwhile.".formatted(Words.brokers(back)));
      }
      if (!whole || !saved.failed().isEmpty() || !back.isEmpty()) {
        output.error("Not all that %s would remove is saved.".formatted(Words.brokers(brokers)));
        return ExitStatus.FAILED;
      }
      output.line(
          (offloaded
                  ? "All local records that %s would truncate are saved. Those only in tiered storage are not."
                  : "All that %s would remove from these directories is saved.")
              .formatted(Words.brokers(brokers)));
      return ExitStatus.FINE;
    }
  }

  private static List<Integer> live(ClusterSnapshot snapshot, Set<Integer> brokers) {
    return brokers.stream()
        .filter(id -> snapshot.broker(id).filter(broker -> broker.live()).isPresent())
        .toList();
  }
}
