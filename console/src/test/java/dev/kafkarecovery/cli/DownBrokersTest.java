package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.store.SnapshotFile;
import dev.kafkarecovery.text.ShellWord;
import dev.kafkarecovery.text.Words;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Causes and remedies from disks and logs that the test writes. */
final class DownBrokersTest {
  @TempDir private Path folder;
  private Rig rig;
  private Path disk;

  @BeforeEach
  void write() throws IOException {
    rig = new Rig(folder);
    rig.fake.put(partition("foo", 0).alive(1, "5:90").dead(3).isr(3));
    disk = Files.createDirectories(folder.resolve("it's a disk"));
    Files.writeString(disk.resolve("meta.properties"), "version=1\ncluster.id=c\nnode.id=3\n");
  }

  private String sh(String script) throws Exception {
    Process shell =
        new ProcessBuilder("sh", "-ec", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(shell.waitFor()).as(output).isZero();
    return output;
  }

  private String checkWithoutCluster(DiskFolder only) {
    rig.variables.put("BARE", "");
    return rig.verb("check", "--log-dirs=1=" + only.directory).out();
  }

  private static DiskFolder.Log onlyReplica(DiskFolder only, String topic) throws IOException {
    return only.log(partition(topic, 0).dead(1).isr(1).build());
  }

  @Test
  void without_a_cluster_a_log_that_ends_before_its_checkpoint_is_named() throws IOException {
    DiskFolder only = new DiskFolder(folder.resolve("1"), 1, "c");
    onlyReplica(only, "cut").fill(0, 90);
    onlyReplica(only, "intact").fill(0, 100);
    Files.writeString(
        only.directory.resolve("replication-offset-checkpoint"), "0\n2\ncut 0 100\nintact 0 100\n");
    rig.variables.put("BARE", "");

    String out = rig.run(RepairCommand::new, "check", "--log-dirs=1=" + only.directory).out();

    assertThat(out).contains("cut-0", "90", "100").doesNotContain("intact-0");
    assertThat(out).as("an unqualified all-clear").doesNotContainPattern("no fault(?! that)");
  }

  @Test
  void without_a_cluster_a_log_that_has_lost_a_segment_is_named() throws IOException {
    DiskFolder only = new DiskFolder(folder.resolve("1"), 1, "c");
    DiskFolder.Log holed = onlyReplica(only, "holed").fill(0, 30).roll().fill(0, 60);
    Path lost = holed.segment();
    holed.roll().fill(0, 90);
    Files.delete(lost);
    onlyReplica(only, "intact").fill(0, 30).roll().fill(0, 60);

    assertThat(checkWithoutCluster(only)).contains("holed-0").doesNotContain("intact-0");
  }

  @Test
  void without_a_cluster_a_stray_folder_is_not_taken_for_a_flawed_log() throws IOException {
    DiskFolder only = new DiskFolder(folder.resolve("1"), 1, "c");
    Path moved = onlyReplica(only, "moved").fill(0, 30).folder;
    Files.move(moved, moved.resolveSibling("moved-0." + "a".repeat(32) + "-stray"));
    onlyReplica(only, "intact").fill(0, 30);

    assertThat(checkWithoutCluster(only)).contains("start broker 1").doesNotContain("moved-0");
  }

  @ParameterizedTest
  @CsvSource({"100, LOG_DAMAGED", "90, ''"})
  void a_log_that_was_seen_cut_without_a_cluster_leaves_its_loss_unknown(
      int checkpoint, String cause) throws IOException {
    DiskFolder only = new DiskFolder(folder.resolve("1"), 1, FakeCluster.ID);
    onlyReplica(only, "cut").fill(0, 90);
    Files.writeString(
        only.directory.resolve("replication-offset-checkpoint"),
        "0\n1\ncut 0 " + checkpoint + "\n");
    checkWithoutCluster(only);
    rig.variables.remove("BARE");
    rig.fake.remove(new TopicPartition("foo", 0));
    rig.fake.put(partition("cut", 0).alive(1, "0:90 2:120").leader(1).isr(1));

    JsonNode json = rig.verb("check --output json").tree();

    assertThat(String.join(" ", json.findValuesAsText("cause"))).isEqualTo(cause);
  }

  @Test
  void without_a_cluster_only_what_differs_is_saved_and_then_counts_as_saved() throws IOException {
    PartitionState ledger = partition("ledger", 0).dead(1).dead(2).isr(1).build();
    new DiskFolder(folder.resolve("1"), 1, "c").log(ledger).fill(0, 50).fill(2, 60);
    DiskFolder.Log longer = new DiskFolder(folder.resolve("2"), 2, "c").log(ledger).fill(0, 100);
    String disks = "--log-dirs=1=%1$s/1,2=%1$s/2".formatted(folder);
    Path saved = folder.resolve("saved");
    rig.variables.put("BARE", "");
    assertThat(rig.run(RepairCommand::new, "check", disks).out()).contains("--differences");

    Rig.Run collect =
        rig.run(
            SalvageCommand::new,
            "collect",
            saved.toString(),
            "--differences",
            disks,
            "--bootstrap-server",
            "HOST:PORT");

    assertThat(collect.status()).as(collect.err()).isZero();
    assertThat(SalvageContents.read(saved).ranges())
        .extracting(one -> List.of((long) one.range().broker(), one.range().from(), one.records()))
        .containsExactlyInAnyOrder(List.of(1L, 50L, 10L), List.of(2L, 50L, 50L));
    assertThat(rig.run(RepairCommand::new, "check", disks).out())
        .contains("Start order")
        .doesNotContain("--differences");
    longer.fill(0, 110);
    assertThat(rig.run(RepairCommand::new, "check", disks).out()).contains("--differences");
  }

  @Test
  void without_a_cluster_what_a_lost_oldest_segment_endangers_is_saved() throws IOException {
    PartitionState ledger = partition("ledger", 0).dead(1).dead(2).isr(1).build();
    DiskFolder.Log headless = new DiskFolder(folder.resolve("1"), 1, "c").log(ledger).fill(0, 50);
    Files.delete(headless.segment());
    headless.roll().fill(0, 100);
    new DiskFolder(folder.resolve("2"), 2, "c").log(ledger).fill(0, 100);
    Path saved = folder.resolve("saved");

    rig.run(
        SalvageCommand::new,
        "collect",
        saved.toString(),
        "--differences",
        "--log-dirs=1=%1$s/1,2=%1$s/2".formatted(folder));

    assertThat(SalvageContents.read(saved).ranges())
        .extracting(SavedRange::records)
        .containsExactly(100L);
  }

  @Test
  void log_text_stays_text() throws IOException {
    Path log =
        Files.writeString(
            folder.resolve("server.log"),
            "ERROR Exiting Kafka due to fatal exception\njava.lang.IllegalStateException: \033[2Jodd\n");

    Rig.Run run = rig.recovery("--show-replica-info", "--broker-log=3=" + log);

    assertThat(run.out()).contains("\\u001b[2Jodd").doesNotContain("\033");
  }

  @Test
  void failing_shell_hides_no_partition() {
    Rig.Run run =
        rig.recovery("--show-replica-info", "--broker-shell=sh -c 'echo no route to it >&2'");

    assertThat(run.status()).isZero();
    assertThat(run.out()).contains("foo-0");
    assertThat(run.err()).contains("no route to it");
  }

  @Test
  void folded_command_means_the_same_to_a_shell() throws Exception {
    String word = "it's a $name with \"quotes\", \\ and spaces ".repeat(3);
    for (int width = 20; width < 40; width++) {
      List<String> lines = ShellWord.fold("    printf %s " + Words.shell(word), width);

      assertThat(sh(String.join("\n", lines))).isEqualTo(word);
      List<String> undo = ShellWord.fold("    # printf %s " + Words.shell(word), width);
      assertThat(sh(String.join("\n", undo))).isEmpty();
      assertThat(sh(String.join("\n", undo).replaceAll("(?m)^#", ""))).isEqualTo(word);
      assertThat(lines.stream().mapToInt(String::length).max().orElseThrow())
          .isLessThanOrEqualTo(width);
    }
  }

  @Test
  void unknown_fatal_error_is_shown_beside_a_fault_of_the_disk() throws IOException {
    Files.createDirectory(disk.resolve("old copy"));
    Path log =
        Files.writeString(
            folder.resolve("server.log"),
            "ERROR Exiting Kafka due to fatal exception\njava.lang.IllegalStateException: odd-4711\n");
    assertThat(
            rig.recovery("--show-replica-info", "--broker-log=3=" + log, "--log-dirs=3=" + disk)
                .out())
        .contains("old copy", "odd-4711");
  }

  @Test
  void a_snapshot_keeps_the_cause_and_the_warning() throws IOException {
    Files.createDirectory(disk.resolve("old copy"));
    Path saved = folder.resolve("snapshot.json");
    var unused =
        rig.recovery("--show-replica-info", "--log-dirs=3=" + disk, "--save-snapshot=" + saved);

    BrokerStart start = SnapshotFile.open(saved).recovery().get(3).start();

    assertThat(start.faults()).extracting(StartFault::cause).containsExactly("foreign-folder");
    assertThat(start.diskChecked()).isFalse();
    assertThat(start.verdict().orElseThrow().risks())
        .extracting(StartRisk::kind)
        .containsExactly(StartRisk.Kind.DATA_MISSING, StartRisk.Kind.DISK_NOT_READ);
    rig.variables.put("BARE", "");
    assertThat(rig.recovery("--show-replica-info", "--snapshot=" + saved).out())
        .contains("old copy")
        .doesNotContain("mv -n", "Start broker 3");
  }

  @Test
  void a_snapshot_keeps_the_records_that_a_start_would_truncate() {
    LogTail tail = new LogTail(new TopicPartition("foo", 0), "id", 3, 90, 120);
    BrokerStart start =
        new BrokerStart(
            List.of(),
            List.of(),
            Map.of(),
            List.of(),
            /* diskChecked= */ true,
            /* pending= */ false,
            Optional.of(new StartVerdict(List.of(), List.of(tail), Set.of(), Set.of())),
            Optional.empty(),
            Optional.empty());
    BrokerRecovery down =
        new BrokerRecovery(
            3,
            BrokerRecovery.State.UNKNOWN,
            OptionalInt.empty(),
            OptionalInt.empty(),
            Observed.unknown(Observed.Reason.NOT_LIVE, ""),
            0,
            "",
            start);
    Path saved = folder.resolve("snapshot.json");
    ClusterSnapshot seen = rig.fake.snapshot(Targets.ALL_OFFLINE, Duration.ZERO);
    SnapshotFile.write(
        saved,
        new SnapshotFile.Saved(seen, Map.of(3, down), UnsavedRecords.NONE),
        Advised.advice(seen, Map.of(3, down), UnsavedRecords.NONE, Set.of()).nodes(),
        /* overwrite= */ false);

    StartVerdict kept = SnapshotFile.open(saved).recovery().get(3).start().verdict().orElseThrow();

    assertThat(kept.unsaved()).containsExactly(tail);
    assertThat(kept.withUnsaved(List.of()).kind()).isEqualTo(StartVerdict.Kind.UNKNOWN);
  }

  @Test
  void a_log_without_an_id_is_given_to_no_broker_of_a_cluster() throws IOException {
    Path log = Files.writeString(folder.resolve("server.log"), "Unrecognized VM option 'Odd'\n");

    Rig.Run run = rig.recovery("--show-replica-info", "--broker-log=" + log);

    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains("3=FILE");
  }

  @Test
  void a_snapshot_keeps_unsaved_records_that_only_the_journal_knows() {
    rig.fake.put(partition("foo", 0).alive(1, "5:90").dead(3).leader(1).isr(1));
    TopicPartition id = new TopicPartition("foo", 0);
    rig.file(
        "state/kafka-recovery-console/journal.jsonl",
        """
        {"at":"2026-11-29T12:00:00Z","event":"incident","clusterId":"fake-cluster","events":[{"type":"unsaved",\
        "found":[{"id":{"topic":"foo","partition":0},"topicId":"%s","broker":3,"from":90,"to":120}],"saved":[]}]}
        """
            .formatted(rig.fake.state(id).topicId()));
    assertThat(rig.recovery("--show-replica-info", "--save-snapshot=@seen.json").out())
        .contains("Save first");
    rig.variables.put("BARE", "");

    assertThat(rig.recovery("--show-replica-info", "--snapshot=@seen.json").out())
        .contains("Save first", "30 records");
  }

  @Test
  void json_has_the_stopped_brokers_also_without_a_cluster() {
    rig.variables.put("BARE", "");
    assertThat(
            rig.recovery("--show-replica-info", "--log-dirs=3=" + disk, "--output=json")
                .tree()
                .get("recovery")
                .findValuesAsText("broker"))
        .containsExactly("3");
  }
}
