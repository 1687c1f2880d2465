package dev.kafkarecovery.node;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.node.causes.ClusterView;
import dev.kafkarecovery.node.causes.ProbeInput;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.LocalDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskVerdictTest {
  @Test
  void without_a_controller_each_cut_log_is_named_once(@TempDir Path folder) throws IOException {
    PartitionState offline = partition("down", 0).dead(4).isr(4).build();
    PartitionState stillListedAsLed = partition("led", 0).dead(4).leader(4).isr(4).build();
    DiskFolder disk = new DiskFolder(folder, 4, "c");
    disk.log(offline).fill(0, 90);
    disk.log(stillListedAsLed).fill(0, 90);
    Files.writeString(
        disk.directory.resolve("replication-offset-checkpoint"), "0\n2\ndown 0 100\nled 0 100\n");
    ClusterView cluster =
        new ClusterView(
            Snapshots.of(
                "c",
                Instant.EPOCH,
                List.of(),
                2,
                List.of(offline, stillListedAsLed),
                List.of(new MissingEvidence(MissingEvidence.Kind.CONTROLLER, "", ""))),
            Map.of(),
            Optional.empty(),
            any -> Optional.empty(),
            partitions -> partitions);
    ProbeInput evidence =
        new ProbeInput(
            LocalDisks.read(4, List.of(disk.directory)),
            Optional.of(cluster),
            Set.of(),
            OptionalLong.empty(),
            "aside");

    assertThat(DiskVerdict.of(evidence).risks())
        .filteredOn(risk -> risk.kind() == StartRisk.Kind.UNUSUAL_LOG)
        .flatExtracting(StartRisk::partitions)
        .containsExactly(offline.id(), stillListedAsLed.id());
  }
}
