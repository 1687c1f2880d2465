package dev.kafkarecovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.LocalDisks;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.log.DiskTrouble;
import dev.kafkarecovery.node.log.Logs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskInspectionTest {
  @Test
  void start_that_found_no_controller_is_a_fault_only_while_none_is_active(@TempDir Path folder)
      throws Exception {
    FakeCluster cluster =
        new FakeCluster(Clock.systemUTC())
            .put(
                Partitions.partition("orders", 0)
                    .alive(2, "0:200")
                    .dead(3)
                    .dead(4)
                    .leader(2)
                    .isr(2));
    BrokerDisks disks = BrokerDisks.none();
    disks.check(FakeCluster.ID);
    DiskInspection inspection =
        new DiskInspection(3, disks, supplied -> Optional.of(cluster), new LiveMetadata(disks));
    NodeDisk disk =
        LocalDisks.read(
            3, List.of(new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID).directory));
    StartFault own = Causes.PORT.fault("");
    StartFault effect = Causes.NO_QUORUM.fault("");
    var log =
        new DiskInspection.FromLog(
            List.of(own, effect),
            Set.of(),
            List.of(),
            OptionalLong.empty(),
            OptionalLong.empty(),
            DiskTrouble.NONE);

    assertThat(inspection.diagnose(disk, log).faults()).containsExactly(own);
    assertThat(inspection.diagnoseUnread(log, List.of()).faults()).containsExactly(own);

    cluster.loseQuorumWith(4);
    assertThat(inspection.diagnose(disk, log).faults()).containsExactly(own, effect);
    assertThat(inspection.diagnoseUnread(log, List.of()).faults()).containsExactly(own, effect);
  }

  @Test
  void during_a_run_of_a_crash_loop_the_disk_confirms_or_clears_the_last_fault(@TempDir Path folder)
      throws Exception {
    Path directory = new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID).directory;
    Path checkpoint =
        Files.writeString(directory.resolve("recovery-point-offset-checkpoint"), "garbage\n");
    String failure =
        Files.readString(Path.of("src/test/resources/causes/checkpoint.log"))
            .replace("/data/1", directory.toString());
    var log =
        new DiskInspection.FromLog(
            Logs.verdict(3, Logs.read(failure)).start().faults(),
            Set.of(),
            List.of(),
            OptionalLong.empty(),
            OptionalLong.empty(),
            DiskTrouble.NONE);
    DiskInspection inspection =
        new DiskInspection(
            3,
            BrokerDisks.none(),
            StartInspector.Clusters.NONE,
            new LiveMetadata(BrokerDisks.none()));

    Diagnosis broken = inspection.diagnoseCrashLoop(LocalDisks.read(3, List.of(directory)), log);
    Files.delete(checkpoint);
    Diagnosis mended = inspection.diagnoseCrashLoop(LocalDisks.read(3, List.of(directory)), log);

    assertThat(broken.faults()).map(StartFault::cause).containsExactly("checkpoint");
    assertThat(broken.remedy()).isPresent();
    assertThat(mended.faults()).isEmpty();
    assertThat(mended.remedy()).isEmpty();
    assertThat(mended.verdict().orElseThrow().has(StartRisk.Kind.RUNNING)).isTrue();
  }

  @Test
  void a_complete_verdict_outlasts_the_start_that_it_allowed() {
    Diagnosis compared = diagnosis(StartRisk.Kind.DROPS_UNCOMMITTED);

    Diagnosis started = compared.onceStarted().orElseThrow();

    assertThat(started.verdict().orElseThrow().risks())
        .map(StartRisk::kind)
        .containsExactlyInAnyOrder(
            StartRisk.Kind.RUNNING,
            StartRisk.Kind.COMPARED_WHILE_RUNNING,
            StartRisk.Kind.DROPS_UNCOMMITTED);
    assertThat(started.allowsStart()).isFalse();
    assertThat(started.onceStarted()).isEmpty();
    assertThat(diagnosis(StartRisk.Kind.NOT_COMPARED).onceStarted()).isEmpty();
  }

  private static Diagnosis diagnosis(StartRisk.Kind risk) {
    return new Diagnosis(
        List.of(), List.of(), List.of(), Optional.of(StartVerdict.of(risk, "")), Optional.empty());
  }
}
