package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeRepairs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a check adds to the fault of a live broker from its log, and from the batch concerned. */
final class LiveBrokerFaultTest {
  private static final TopicPartition OFFSETS = new TopicPartition("__consumer_offsets", 0);
  private static final String FAILED_LOAD =
      "[2026-11-29 12:00:02,000] ERROR [GroupCoordinator id=1] Failed to load metadata from __consumer_offsets-0 with epoch 2";

  private OperationRig rig;
  private FakeRepairs kafka;

  @BeforeEach
  void lead(@TempDir Path folder) throws IOException {
    rig = new OperationRig(folder);
    kafka = rig.cluster.repairs();
    rig.cluster.put(
        partition("orders", 0).alive(1, "0:100").alive(2, "0:100").leader(1).isr(1, 2),
        partition(OFFSETS.topic(), 0).alive(1, "0:10").alive(2, "0:10").leader(1).isr(1, 2));
  }

  private String details(String kind, int broker, String... log) {
    rig.tools.file("server.log", String.join("\n", log) + "\n");
    JsonNode document =
        rig.tools
            .run(
                RepairCommand::new,
                "check",
                "--output=json",
                "--broker-log=" + broker + "=@server.log")
            .tree();
    for (JsonNode finding : document.get("findings")) {
      if (finding.get("kind").asText().equals(kind)) {
        return finding.get("details").toString();
      }
    }
    throw new AssertionError(document.toString());
  }

  @Test
  void a_failed_load_names_the_batch_the_replica_order_and_the_logged_root_cause() {
    kafka.coordinatorFaults.put(OFFSETS, CoordinatorFault.NOT_LOADED);
    kafka.corrupt.put(1, new BatchCheck(OFFSETS, 7, /* corrupt= */ true, OptionalLong.empty()));
    assertThat(
            details(
                "COORDINATOR_UNAVAILABLE",
                1,
                FAILED_LOAD,
                "java.lang.RuntimeException: outer",
                "\tat a.B.c(B.java:1)",
                "Caused by: org.apache.kafka.common.InvalidRecordException: root",
                "[2026-11-29 12:00:03,000] ERROR about __consumer_offsets-01 and x__consumer_offsets-0"))
        .contains("offset 7", ":[2,1]}", FAILED_LOAD, "InvalidRecordException: root")
        .doesNotContain("outer", "12:00:03", "--reset-offsets");
  }

  @Test
  void no_other_leader_is_advised_without_an_intact_copy() {
    kafka.coordinatorFaults.put(OFFSETS, CoordinatorFault.NOT_LOADED);
    for (int broker : List.of(1, 2)) {
      kafka.corrupt.put(
          broker, new BatchCheck(OFFSETS, 7, /* corrupt= */ true, OptionalLong.empty()));
    }
    assertThat(details("COORDINATOR_UNAVAILABLE", 1, FAILED_LOAD))
        .contains("offset 7")
        .doesNotContain("kafka-leader-election");
  }

  @Test
  void a_loading_coordinator_gets_no_command_that_changes_anything() {
    kafka.coordinatorFaults.put(OFFSETS, CoordinatorFault.LOADING);
    assertThat(details("COORDINATOR_UNAVAILABLE", 1, "")).doesNotContain("--execute");
  }

  @Test
  void errors_from_before_the_last_start_are_left_out() {
    kafka.coordinatorFaults.put(OFFSETS, CoordinatorFault.NOT_LOADED);
    assertThat(
            details(
                "COORDINATOR_UNAVAILABLE",
                1,
                FAILED_LOAD,
                "[2026-11-29 12:01:00,000] INFO Loading logs from log dirs ArraySeq(/data)"))
        .doesNotContain(FAILED_LOAD);
  }

  @Test
  void a_leader_that_refuses_clients_is_quoted_without_secrets() {
    kafka.errors.put(new TopicPartition("orders", 0), "KAFKA_STORAGE_ERROR");
    assertThat(
            details(
                "LEADERS_NOT_SERVING",
                1,
                "[2026-11-29 12:00:02,000] ERROR Error while creating log for orders-0 in dir /data",
                "java.io.IOException: password=hunter2"))
        .contains("creating log for orders-0", "IOException")
        .doesNotContain("hunter2");
  }

  @Test
  void a_stalled_follower_gets_the_error_of_its_own_leaders_fetcher() {
    rig.cluster.put(partition("orders", 0).alive(1, "0:100").alive(2, "0:10").leader(1).isr(1));
    assertThat(
            details(
                "REPLICAS_OUT_OF_SYNC",
                2,
                "[2026-11-29 12:00:02,000] ERROR [ReplicaFetcher replicaId=2, leaderId=1, fetcherId=0] SSL handshake failed",
                "[2026-11-29 12:00:03,000] WARN [ReplicaFetcher replicaId=2, leaderId=5, fetcherId=0] Connection refused"))
        .contains("SSL handshake failed")
        .doesNotContain("Connection refused");
  }

  private JsonNode recreateFollower(String... log) {
    rig.cluster.put(partition("orders", 0).alive(1, "0:100").alive(2, "0:10").leader(1).isr(1));
    rig.tools.file("server.log", String.join("\n", log) + "\n");
    return rig.tools
        .run(
            RepairCommand::new,
            "replicas",
            "--recreate=2",
            "--dry-run",
            "--output=json",
            "--broker-log=2=@server.log")
        .tree();
  }

  @Test
  void a_follower_whose_log_shows_only_a_broken_link_is_not_recreated() {
    String fetcher =
        "[2026-11-29 12:00:02,000] WARN [ReplicaFetcher replicaId=2, leaderId=1, fetcherId=0] ";
    assertThat(recreateFollower(fetcher + "Connection refused").at("/changes/0/status").asText())
        .isEqualTo("SKIPPED");
    assertThat(
            recreateFollower(fetcher + "Partition orders-0 marked as failed")
                .at("/changes/0/status")
                .asText())
        .isEqualTo("PLANNED");
  }

  @Test
  void a_recreation_warns_of_a_leaders_log_that_was_not_verified() {
    assertThat(recreateFollower("").get("warnings").toString()).doesNotContain("orders-0");
    kafka.tooLongToVerify.add(new TopicPartition("orders", 0));
    assertThat(recreateFollower("").get("warnings").toString()).contains("orders-0", "1.0 GiB");
  }

  @Test
  void a_reassignment_that_removes_the_intact_copy_is_cancelled_first() {
    rig.cluster.put(
        partition("orders", 0)
            .alive(1, "0:100")
            .alive(3, "0:10")
            .alive(2, "0:100")
            .leader(1)
            .isr(1, 2)
            .reassigning(List.of(3), List.of(2)));
    kafka.corrupt.put(
        1,
        new BatchCheck(
            new TopicPartition("orders", 0), 20, /* corrupt= */ true, OptionalLong.empty()));
    assertThat(details("REASSIGNMENTS_STALLED", 3, ""))
        .containsSubsequence("offset 20", "--cancel", ":[2,1]}", "--execute", "preferred")
        .doesNotContain("2,1,3");
  }

  @Test
  void an_intact_copy_that_a_reassignment_adds_is_made_the_leader_with_all_replicas_kept() {
    rig.cluster.put(
        partition("orders", 0)
            .alive(3, "0:10")
            .alive(2, "0:100")
            .alive(1, "0:100")
            .leader(1)
            .isr(1, 2)
            .reassigning(List.of(3, 2), List.of(1)));
    kafka.corrupt.put(
        1,
        new BatchCheck(
            new TopicPartition("orders", 0), 20, /* corrupt= */ true, OptionalLong.empty()));
    assertThat(details("REASSIGNMENTS_STALLED", 3, ""))
        .contains(":[2,3,1]}", "--additional")
        .doesNotContain("--cancel");
  }

  @Test
  void no_commands_are_printed_that_a_stopped_replica_would_break_half_way() {
    rig.cluster.put(
        partition("orders", 0)
            .alive(1, "0:100")
            .alive(3, "0:10")
            .alive(2, "0:100")
            .dead(4)
            .leader(1)
            .isr(1, 2)
            .reassigning(List.of(3), List.of(2)));
    kafka.corrupt.put(
        1,
        new BatchCheck(
            new TopicPartition("orders", 0), 20, /* corrupt= */ true, OptionalLong.empty()));
    assertThat(details("REASSIGNMENTS_STALLED", 3, ""))
        .contains("offset 20", "broker 4")
        .doesNotContain("--cancel", "--execute");
  }

  private String limits() {
    return rig.tools
        .run(RepairCommand::new, "check", "--output=json")
        .tree()
        .get("warnings")
        .toString();
  }

  @Test
  void a_log_that_could_not_be_searched_for_a_corrupt_batch_is_named() {
    kafka.coordinatorFaults.put(OFFSETS, CoordinatorFault.NOT_LOADED);
    rig.cluster.put(partition("orders", 0).alive(1, "0:100").alive(2, "0:10").leader(1).isr(1));
    assertThat(limits()).doesNotContain("orders-0", OFFSETS.toString());
    kafka.tooLongToVerify.addAll(List.of(OFFSETS, new TopicPartition("orders", 0)));
    assertThat(limits()).contains("256 MiB", "orders-0", OFFSETS.toString());
  }

  @Test
  void the_last_of_many_stalled_partitions_is_searched_too() {
    for (int number = 0; number < 200; number++) {
      rig.cluster.put(
          partition("orders", number).alive(1, "0:100").alive(2, "0:10").leader(1).isr(1));
    }
    kafka.corrupt.put(
        1,
        new BatchCheck(
            new TopicPartition("orders", 199), 20, /* corrupt= */ true, OptionalLong.empty()));
    assertThat(details("REPLICAS_OUT_OF_SYNC", 2, "")).contains("orders-199", "offset 20");
  }

  private JsonNode groupAtCorruptBatch() {
    TopicPartition orders = new TopicPartition("orders", 0);
    kafka.committed("billing", orders, 20);
    kafka.corrupt.put(1, new BatchCheck(orders, 20, /* corrupt= */ true, OptionalLong.of(25)));
    assertThat(rig.tools.run(RepairCommand::new, "check").out())
        .doesNotContain("--skip-corrupt --group");
    return rig.tools.run(RepairCommand::new, "check", "--output=json").tree().at("/findings/0");
  }

  @Test
  void a_group_does_not_skip_a_batch_that_a_follower_has_intact() {
    assertThat(groupAtCorruptBatch().get("details").toString())
        .containsSubsequence("billing", ":[2,1]}", "--execute", "preferred --topic=orders");
  }

  @Test
  void an_intact_first_replica_is_elected_although_another_is_down() {
    rig.cluster.put(
        partition("orders", 0).alive(2, "0:100").alive(1, "0:100").dead(3).leader(1).isr(1, 2));

    assertThat(groupAtCorruptBatch().get("details").toString())
        .contains("preferred --topic=orders")
        .doesNotContain("kafka-reassign-partitions", "broker 3");
  }

  @Test
  void a_stopped_replica_is_left_out_of_the_new_order_only_if_it_is_lost() {
    rig.cluster.put(
        partition("orders", 0).alive(1, "0:100").alive(2, "0:100").dead(3).leader(1).isr(1, 2));

    assertThat(groupAtCorruptBatch().get("details").toString())
        .containsSubsequence("broker 3", "lost for good", ":[2,1]}", "preferred --topic=orders");
  }

  @Test
  void a_guessed_cause_names_the_log_that_would_settle_it() {
    kafka.errors.put(new TopicPartition("orders", 0), "NOT_LEADER_OR_FOLLOWER");
    String mismatch =
        "[2026-11-29 12:00:02,000] ERROR [Broker id=1] Topic ID in memory: a does not match the topic ID for partition orders-0 received: b.";

    assertThat(details("LEADERS_NOT_SERVING", 2, ""))
        .contains("partition.metadata", "--broker-log 1=");
    assertThat(details("LEADERS_NOT_SERVING", 1, mismatch))
        .contains(mismatch)
        .doesNotContain("--broker-log");
  }

  @Test
  void the_commands_of_kafkas_tools_have_the_connection_of_this_run() {
    kafka.coordinatorFaults.put(OFFSETS, CoordinatorFault.NOT_LOADED);
    kafka.corrupt.put(1, new BatchCheck(OFFSETS, 7, /* corrupt= */ true, OptionalLong.empty()));
    rig.tools.file("client", "client.id=a");
    rig.tools.file("server.log", FAILED_LOAD);
    assertThat(rig.tools.verb("check --command-config @client --broker-log=1=@server.log").out())
        .contains(
            "kafka-reassign-partitions.sh --bootstrap-server b:9092 --command-config client ",
            "kafka-leader-election.sh --bootstrap-server b:9092 --admin.config client ");
  }
}
