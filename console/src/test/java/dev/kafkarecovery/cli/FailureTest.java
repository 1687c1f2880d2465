package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.records.SaveText;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How operations end when something breaks, in the tools and in the console. */
final class FailureTest {
  @TempDir private Path folder;
  private RestoreRig incident;
  private OperationRig rig;

  @BeforeEach
  void start() throws IOException {
    incident = new RestoreRig(folder);
    rig = incident.rig;
  }

  private Rig.Run collect(String... more) {
    return rig.tools.run(
        SalvageCommand::new,
        OperationRig.with(new String[] {"collect", "@saved", "--log-dirs", "@disk"}, more));
  }

  private static Runnable faultOnce() {
    AtomicBoolean thrown = new AtomicBoolean();
    return () -> {
      if (!thrown.getAndSet(true)) {
        throw new IllegalStateException("a bug");
      }
    };
  }

  @Test
  void console_outlives_a_fault_in_a_repair_and_can_repeat_it() {
    rig.cluster.put(pay().alive(1, "0:10").leader(1).isr(1));
    rig.cluster.repairs().transaction("payouts", PAY, "CompleteCommit");
    HeadlessConsole console = rig.console();
    console.press("c");
    rig.cluster.repairs().step = faultOnce();

    assertThat(console.press("abort 1", "enter")).contains("a bug");
    assertThat(console.status()).isEqualTo(1);
    console.press("c", "abort 1", "enter");
    assertThat(rig.cluster.repairs().open).isEmpty();
    assertThat(console.status()).isZero();
  }

  @Test
  void console_outlives_a_fault_in_a_review() {
    rig.cluster.put(pay().alive(1, "0:10").leader(1).isr(1));
    rig.cluster.repairs().transaction("payouts", PAY, "CompleteCommit");
    HeadlessConsole console = rig.console();
    console.settled();
    rig.cluster.repairs().step = faultOnce();

    assertThat(console.press("c")).contains("a bug");
    console.press("escape", "c", "abort 1", "enter");
    assertThat(rig.cluster.repairs().open).isEmpty();
  }

  @Test
  void console_outlives_a_fault_in_a_collect() {
    incident.leaveRecordsOnDisk();
    HeadlessConsole console = rig.console("--log-dirs", "@disk");
    console.select("Save up to");
    console.press("c");
    rig.cluster.before(FakeCluster.Call.SNAPSHOT, faultOnce());

    assertThat(console.press("y")).contains("a bug");
  }

  @Test
  void console_outlives_a_fault_in_a_restore_and_can_repeat_it() {
    incident.lose(plain(0, 10, "a"));
    incident.leader.script.add((id, batch) -> {
      throw new IllegalStateException("a bug");
    });
    HeadlessConsole console = rig.console();
    console.select("1 saved record");

    assertThat(console.press("c", "restore 1", "enter")).contains("a bug");
    assertThat(console.status()).isEqualTo(1);
    console.select("1 saved record");
    console.press("c", "restore 1", "enter");
    assertThat(incident.restored()).isEqualTo("a");
    assertThat(console.status()).isZero();
  }

  private void interruptAtFirstRead() {
    AtomicBoolean sent = new AtomicBoolean();
    rig.cluster.logs((id, broker, offset, bytes) -> {
      if (!sent.getAndSet(true)) {
        rig.tools.stop.received("INT", 2);
      }
      return Observed.known(new LogChunk(plain(0, offset, "a").buffer(), 0, 12));
    });
  }

  @Test
  void election_that_is_interrupted_while_saving_says_how_to_continue() {
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:12").isr(3));
    interruptAtFirstRead();

    Rig.Run run =
        rig.tools.verb(
            "elect --all-offline-partitions --lost-brokers 3 --salvage-dir @saved --yes");
    assertThat(run.status()).isEqualTo(130);
    assertThat(run.out()).contains("0 elected");
    assertThat(run.err()).contains(SaveText.STOPPED);
  }

  @Test
  void first_interrupt_ends_a_collect_in_good_order() {
    incident.leaveRecordsOnDisk();
    interruptAtFirstRead();

    Rig.Run run = collect();
    assertThat(run.err()).contains(SaveText.STOPPED).doesNotContain("start without");
    assertThat(rig.tools.left).isEmpty();
    assertThat(run.status()).isEqualTo(130);
    // The end is journalled too, and the save stays open because records are left.
    assertThat(rig.state(".jsonl").lines())
        .filteredOn(line -> line.contains("\"running\":true"))
        .hasSize(2);
  }

  @Test
  void collect_fails_if_the_journal_lacks_it() {
    incident.leaveRecordsOnDisk();
    Rig.Run run = collect("--journal", "@missing/journal.jsonl");

    assertThat(run.status()).isEqualTo(1);
    assertThat(rig.tools.files()).contains("saved/broker-3/pay-0/00000000000000000010.log");
  }

  @Test
  void collect_with_an_unreadable_log_is_incomplete_in_both() {
    incident.leaveRecordsOnDisk();
    rig.cluster.put(
        partition("audit", 0)
            .alive(1, "0:5")
            .notOnDisk(3, Observed.Reason.FAILED)
            .leader(1)
            .isr(1));
    rig.tools.file("disk/audit-0/partition.metadata", "");
    HeadlessConsole console = rig.console("--log-dirs", "@disk");
    console.select("Save up to");
    console.press("c", "y");

    assertThat(List.of(console.status(), collect().status())).containsExactly(1, 1);
  }

  @Test
  void unreachable_cluster_is_a_failure_of_a_restore_and_no_mistake_in_its_arguments() {
    incident.lose(plain(0, 10, "a"));
    rig.cluster.before(
        FakeCluster.Call.SNAPSHOT,
        () -> {
          throw new ClusterException(ClusterException.Kind.CONNECTION, "no broker answers");
        });

    assertThat(incident.produce().status()).isEqualTo(1);
  }

  @Test
  void status_2_is_never_given_after_an_election_was_sent() {
    rig.cluster.put(pay().alive(1, "0:10").dead(3).isr(3));
    rig.cluster.repairs().step =
        () -> {
          throw new FileException("a journal is gone");
        };

    Rig.Run run = rig.recover("--output", "json");
    assertThat(rig.cluster.elections()).hasSize(1);
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.json().get("results").findValuesAsText("code")).containsExactly("ELECTED");
  }

  @Test
  void results_include_empty_replicas() {
    rig.cluster.put(partition("gone", 0).dead(4).isr(4), pay().alive(1, "0:10").leader(1).isr(1));
    JsonNode results =
        rig.tools
            .recovery(
                "--all-offline-partitions",
                "--create-empty-replicas",
                "--lost-brokers",
                "4",
                "--yes",
                "--output",
                "json")
            .json()
            .get("results");

    assertThat(results.findValuesAsText("topic")).containsExactly("gone");
    assertThat(results.findValuesAsText("code")).containsExactly("ELECTED");
  }

  @Test
  void records_never_go_to_another_partition_of_their_source_topic() {
    TopicPartition seventh = new TopicPartition("pay", 7);
    rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(new LogChunk(plain(0, 10, "a").buffer(), 0, 11)));
    incident.elect(partition("pay", 7).alive(1, "0:10").onDisk(3, "0:11").isr(3));
    for (int number = 0; number < 4; number++) {
      incident.leader.create(new TopicPartition("pay", number), "recreated", 0);
    }

    Rig.Run run = incident.produce();
    assertThat(incident.leader.produced(new TopicPartition("pay", 3))).isEmpty();
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains(seventh.toString(), "--to-topic");
  }

  @Test
  void nothing_is_restored_into_a_topic_that_was_recreated_during_the_review() {
    incident.lose(plain(0, 10, "a"));
    HeadlessConsole console = rig.console();
    console.select("1 saved record");
    console.press("c");
    incident.leader.create(PAY, "recreated", 10);

    console.press("restore 1", "enter");
    assertThat(incident.restored()).isEmpty();
    assertThat(console.status()).isEqualTo(1);
  }

  @Test
  void dry_run_of_a_collect_counts_logs_that_another_directory_holds() {
    incident.leaveRecordsOnDisk();
    rig.tools.run(SalvageCommand::new, "collect", "@first", "--log-dirs", "@disk");

    assertThat(collect("--dry-run").out()).contains(" 1 log.");
  }

  @Test
  void order_of_an_offline_partition_is_not_offered_for_restoring() throws IOException {
    RestoreRig killed = OperationCase.RESTORE_ORDER.prepare(folder.resolve("killed"));
    killed.rig.cluster.lead(PAY, OptionalInt.empty());
    HeadlessConsole console = killed.rig.console("--journal", OperationCase.JOURNAL);

    assertThat(console.settled()).contains("pay-0").doesNotContain("the replica order");
  }
}
