package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.salvage.FakeLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Somebody else has elected without broker 3, and has moved its replica of that partition. */
final class ElectedByOthersTest {
  private static final TopicPartition THEIRS = new TopicPartition("theirs", 0);

  @TempDir private Path folder;
  private OperationRig rig;

  @BeforeEach
  void start() throws IOException {
    rig = new OperationRig(folder);
    rig.tools.checkDisks();
    Partitions kept = partition("kept", 0).alive(2, "0:10").onDisk(3, "0:10").leader(2).isr(2);
    rig.cluster.put(kept, partition("theirs", 0).alive(2, "0:100 2:200").leader(2).isr(2));
    rig.cluster.change(THEIRS, state -> ScenarioState.inEpoch(state, 2));
    new DiskFolder(folder.resolve("host/disk"), 3, FakeCluster.ID).log(kept.build()).fill(0, 10);
  }

  private JsonNode ask(String verb, String electedAt) {
    rig.tools.file(
        "server.log",
        "[%s,000] INFO [QuorumController id=2] UNCLEAN partition change for theirs-0 with topic ID %s: isr: [3] -> [2], leader: -1 -> 2, leaderRecoveryState: RECOVERED -> RECOVERING, leaderEpoch: 1 -> 2, partitionEpoch: 3 -> 4%n"
            .formatted(electedAt, rig.cluster.state(THEIRS).topicId()));
    return rig.tools.verb(verb + " --broker-log=2=@server.log --output json").tree();
  }

  @ParameterizedTest
  @CsvSource({"false, UNKNOWN", "true, SAFE"})
  void a_disk_without_that_log_settles_it_only_if_there_is_no_other(
      boolean configured, String verdict) {
    if (configured) {
      rig.tools.file(
          "host/server.properties", "node.id=3\nprocess.roles=broker\nlog.dirs=@host/disk\n");
    }

    JsonNode check = ask("check --log-dirs @host/disk", "2026-11-29 11:58:00");

    assertThat(check.at("/stoppedNodes/0/verdict").asText()).isEqualTo(verdict);
    assertThat(check.get("steps").findValuesAsText("finding").contains("OLD_LEADERS_UNREAD"))
        .isEqualTo(!configured);
  }

  @Test
  void a_first_save_without_that_log_fails() {
    JsonNode save = ask("save @saved --log-dirs @host/disk", "2026-11-29 11:58:00");

    assertThat(save.get("exitStatus").asInt()).isEqualTo(1);
    assertThat(save.at("/result/volumes")).isEmpty();
    assertThat(save.at("/result/problems/0").asText()).contains("theirs-0");
  }

  @ParameterizedTest
  @CsvSource({"2026-11-29 12:30:00, false", "2026-11-28 11:00:00, true"})
  void a_declaration_does_not_cover_a_later_election(String electedAt, boolean holds) {
    rig.tools.verb("partitions --lost-brokers 3");

    assertThat(ask("check", electedAt).at("/stoppedNodes/0/declaredLost").asBoolean())
        .isEqualTo(holds);
  }

  @Test
  void what_the_in_sync_replica_of_the_next_outage_has_is_not_counted_as_truncated() {
    ask("check", "2026-11-29 11:58:00");
    FakeLogs logs = new FakeLogs();
    logs.log(THEIRS, 3).skip(98);
    logs.log(THEIRS, 3).batch(RestoreRig.plain(0, 98, "a b"));
    logs.log(THEIRS, 3).batch(RestoreRig.plain(2, 100, "c"));
    rig.cluster.logs(
        (id, broker, offset, bytes) -> logs.readLog(id, "", broker, offset, bytes, Duration.ZERO));
    rig.cluster.put(partition("theirs", 0).alive(2, "0:98").onDisk(3, "0:100 2:101").isr(3));
    rig.tools.file("host/disk/theirs-0/partition.metadata", "");

    JsonNode save = ask("save @saved --log-dirs @host/disk", "2026-11-29 11:58:00");

    assertThat(save.at("/netResult/counted/saved").asInt()).isEqualTo(3);
    assertThat(
            rig.tools
                .run(RepairCommand::new, "report", "--from-journals", "--output=markdown")
                .out())
        .contains("not lost: 3");
  }

  @ParameterizedTest
  @CsvSource({"2, true", "3, false"})
  void a_returned_brokers_log_is_asked_for_unless_it_was_read(int read, boolean asked) {
    rig.cluster.put(
        partition("kept", 0).alive(2, "0:10").alive(3, "0:10").leader(2).isr(2, 3),
        partition("theirs", 0).alive(2, "0:100 2:200").alive(3, "0:100 2:200").leader(2).isr(2, 3));
    rig.cluster.change(THEIRS, state -> ScenarioState.inEpoch(state, 2));
    rig.tools.file("other.log", "[2026-11-29 11:59:00,000] INFO Kafka Server started\n");

    JsonNode check =
        ask(read == 2 ? "check" : "check --broker-log=3=@other.log", "2026-11-29 11:58:00");

    assertThat(check.toString().contains("--broker-log ID=")).isEqualTo(asked);
  }

  @Test
  void the_report_names_a_source_that_a_later_check_has_searched() {
    ask("check", "2026-11-29 11:58:00");
    rig.tools.file("other.log", "[2026-11-29 11:59:00,000] INFO Kafka Server started\n");
    ask("check --broker-log=3=@other.log", "2026-11-29 11:58:00");

    assertThat(rig.tools.run(RepairCommand::new, "report", "--from-journals").out())
        .contains("log of node 2", "log of node 3");
  }

  @Test
  void a_broker_that_has_logged_its_truncation_has_no_disk_to_read() {
    rig.cluster.put(
        partition("theirs", 0).alive(2, "0:100 2:200").alive(1, "0:100 2:200").leader(2).isr(1, 2));
    rig.cluster.change(THEIRS, state -> ScenarioState.inEpoch(state, 2));
    rig.tools.file(
        "1.log",
        """
        [2026-11-29 11:58:00,000] INFO [ReplicaFetcher replicaId=1, leaderId=2, fetcherId=0] Truncating partition theirs-0 with TruncationState(offset=100, completed=true) due to leader epoch and offset EpochEndOffset(errorCode=0, partition=0, leaderEpoch=0, endOffset=100)
        [2026-11-29 11:58:00,001] WARN [UnifiedLog partition=theirs-0, dir=/d] Truncating theirs-0 to offset 100 below high watermark 140
        """);

    JsonNode net =
        rig.tools.verb("check --broker-log=1=@1.log --output json").tree().get("netResult");

    assertThat(net.findValuesAsText("cause")).containsExactly("READ_TOO_LATE");
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "100, 2"})
  void a_report_warns_of_remote_reads_in_a_topic_whose_name_the_journal_may_lack(
      int partitions, int warnings) {
    rig.cluster.repairs().tieredTopics = Set.of("many", "tiered");
    for (int i = 0; i < partitions; i++) {
      rig.cluster.put(partition("many", i).alive(2, "0:5").onDisk(4, "0:9").isr(4));
    }
    String last = warnings == 2 ? "tiered" : "untiered";
    rig.cluster.put(partition(last, 0).alive(2, "0:5").onDisk(4, "0:9").isr(4));
    rig.tools.verb("elect --all-offline-partitions --yes --salvage-dir none --lost-brokers 4");
    rig.tools.verb("check");

    String report =
        rig.tools.run(RepairCommand::new, "report", "--from-journals", "--output=markdown").out();

    assertThat(report.lines().filter(line -> line.contains("uploaded segment"))).hasSize(warnings);
  }

  @Test
  void a_second_election_that_cuts_deeper_does_not_count_the_same_disk_again() throws IOException {
    Partitions first = partition("theirs", 0).alive(2, "0:100").onDisk(3, "0:150").leader(2).isr(2);
    rig.cluster.put(first);
    rig.cluster.change(THEIRS, state -> ScenarioState.inEpoch(state, 2));
    new DiskFolder(folder.resolve("host/disk"), 3, FakeCluster.ID).log(first.build()).fill(0, 150);
    ask("check --log-dirs @host/disk", "2026-11-29 11:58:00");
    rig.cluster.put(
        partition("theirs", 0).alive(1, "0:60 4:260").dead(2).onDisk(3, "0:150").leader(1).isr(1));
    rig.cluster.change(THEIRS, state -> ScenarioState.inEpoch(state, 4));
    rig.tools.file(
        "later.log",
        "[2026-11-29 11:59:00,000] INFO [QuorumController id=1] UNCLEAN partition change for theirs-0 with topic ID %s: isr: [2] -> [1], leader: -1 -> 1, leaderRecoveryState: RECOVERED -> RECOVERING, leaderEpoch: 3 -> 4, partitionEpoch: 6 -> 7%n"
            .formatted(rig.cluster.state(THEIRS).topicId()));

    JsonNode check =
        ask("check --log-dirs @host/disk --broker-log=1=@later.log", "2026-11-29 11:58:00");

    assertThat(check.at("/netResult/counted/atRisk").asInt())
        .as("%s", check.get("netResult"))
        .isEqualTo(90);
  }
}
