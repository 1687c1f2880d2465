package dev.kafkarecovery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.DiskInspection.FromLog;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.LocalDisks;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.log.DiskTrouble;
import dev.kafkarecovery.node.log.Logs;
import dev.kafkarecovery.node.log.ServerLogSources;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void records_that_a_broker_copies_during_the_comparison_are_not_unsaved(
      boolean loading, @TempDir Path folder) throws Exception {
    TopicPartition id = new TopicPartition("orders", 0);
    FakeCluster cluster =
        new FakeCluster(Clock.systemUTC())
            .put(
                Partitions.partition("orders", 0).alive(2, "0:100 2:200").dead(3).leader(2).isr(2));
    BrokerDisks disks = BrokerDisks.none();
    disks.check(FakeCluster.ID);
    DiskInspection inspection =
        new DiskInspection(3, disks, supplied -> Optional.of(cluster), new LiveMetadata(disks));
    DiskFolder disk = new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID);
    DiskFolder.Log log = disk.log(cluster.state(id)).fill(0, 120);
    Path highWatermarks =
        Files.writeString(disk.directory.resolve("replication-offset-checkpoint"), "0\n0\n");
    Files.setLastModifiedTime(highWatermarks, FileTime.from(Instant.now().minusSeconds(60)));
    var unused = inspection.diagnose(LocalDisks.read(3, List.of(disk.directory)), FromLog.NOTHING);

    log.fill(2, 290);
    NodeDisk listed = LocalDisks.read(3, List.of(disk.directory));
    cluster.before(
        FakeCluster.Call.SNAPSHOT,
        () ->
            assertThat(highWatermarks.toFile().setLastModified(System.currentTimeMillis()))
                .isTrue());
    Diagnosis overtaken =
        loading
            ? inspection.diagnoseRunning(listed, FromLog.NOTHING, /* loading= */ true)
            : inspection.diagnose(listed, FromLog.NOTHING);

    StartVerdict verdict = overtaken.verdict().orElseThrow();
    assertThat(verdict.has(StartRisk.Kind.RUNNING)).isTrue();
    assertThat(verdict.unsaved())
        .map(LogTail::from, LogTail::to)
        .containsExactly(tuple(100L, 120L));
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "false, true"})
  void a_remedy_that_was_not_run_removes_no_risk_of_a_running_broker(
      boolean loading, boolean faulty, @TempDir Path folder) throws Exception {
    TopicPartition id = new TopicPartition("orders", 0);
    FakeCluster cluster =
        new FakeCluster(Clock.systemUTC())
            .put(
                Partitions.partition("orders", 0).alive(2, "0:100 2:300").dead(3).leader(2).isr(2));
    BrokerDisks disks = BrokerDisks.none();
    disks.check(FakeCluster.ID);
    DiskInspection inspection =
        new DiskInspection(3, disks, supplied -> Optional.of(cluster), new LiveMetadata(disks));
    DiskFolder disk = new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID);
    var unused = disk.log(cluster.state(id)).startAt(150);
    if (faulty) {
      Files.writeString(disk.directory.resolve("recovery-point-offset-checkpoint"), "garbage\n");
    }
    NodeDisk emptied = LocalDisks.read(3, List.of(disk.directory));

    Diagnosis running = inspection.diagnoseRunning(emptied, FromLog.NOTHING, loading);

    StartVerdict verdict = running.verdict().orElseThrow();
    assertThat(verdict.warnings().risks())
        .map(StartRisk::kind, StartRisk::partitions)
        .containsExactly(tuple(StartRisk.Kind.INCOMPLETE_FOLLOWER, List.of(id)));
    assertThat(verdict.needsStop()).isTrue();
    Diagnosis stopped = inspection.diagnose(emptied, FromLog.NOTHING);
    assertThat(stopped.remedy().orElseThrow().after().harmful()).isFalse();
  }

  @Test
  void the_verdict_on_the_stopped_disk_is_shown_while_the_started_one_is_compared(
      @TempDir Path folder) throws Exception {
    TopicPartition id = new TopicPartition("orders", 0);
    FakeCluster cluster =
        new FakeCluster(Clock.systemUTC())
            .put(Partitions.partition("orders", 0).alive(2, "0:200").dead(3).leader(2).isr(2));
    DiskFolder disk = new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID);
    var unused = disk.log(cluster.state(id)).fill(0, 120);
    BrokerDisks disks = LocalDisks.open(List.of(disk.directory.toString()));
    disks.check(FakeCluster.ID);
    Semaphore comparisons = new Semaphore(1);
    StartInspector.Clusters once =
        supplied -> {
          comparisons.acquireUninterruptibly();
          return Optional.of(cluster);
        };

    try (BrokerInspection inspection =
            new BrokerInspection(
                    Broker.unknown(3), ServerLogSources.NONE, disks, once, new LiveMetadata(disks))
                .start();
        FileChannel lock =
            FileChannel.open(
                disk.directory.resolve(".lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
      assertThat(awaited(inspection, BrokerStart::diskChecked).verdict().orElseThrow().obstacles())
          .isEmpty();
      assertThat(lock.lock().isValid()).isTrue();

      BrokerStart started = awaited(inspection, start -> !start.diskChecked());

      assertThat(started.running()).isTrue();
      assertThat(started.logsCompared()).isTrue();
    } finally {
      comparisons.release();
    }
  }

  private static BrokerStart awaited(BrokerInspection inspection, Predicate<BrokerStart> wanted)
      throws InterruptedException {
    Deadline.after(Duration.ofMinutes(1))
        .poll(
            new Backoff(50, 50),
            () -> inspection.latest().map(BrokerRecovery::start).filter(wanted).isPresent());
    return inspection.latest().orElseThrow().start();
  }
}
