package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The repairs through the tools and through the console. */
final class RepairCommandTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final String[] MOVE = {
    "replicas", "--lost-brokers", "3,4", "--lower-replication-factor"
  };

  @TempDir Path folder;
  private OperationRig rig;

  @BeforeEach
  void lose_two_brokers() throws IOException {
    rig = broken("tools");
  }

  private OperationRig broken(String name) throws IOException {
    OperationRig made = new OperationRig(folder.resolve(name));
    made.cluster.put(
        partition("orders", 0).dead(3).dead(4).alive(1, "0:100").isr(3),
        partition("__consumer_offsets", 0).dead(3).dead(4).alive(2, "0:9").isr(3));
    FakeRepairs kafka = made.cluster.repairs();
    kafka.defaultMinIsr = OptionalInt.of(2);
    kafka.copies = true;
    kafka.committed("billing", ORDERS, 150);
    kafka.transaction("payouts", ORDERS, "CompleteCommit");
    return made;
  }

  private Rig.Run repair(String... arguments) {
    return rig.tools.run(RepairCommand::new, arguments);
  }

  @Test
  void the_printed_commands_and_the_cursor_make_the_same_repairs_in_the_safe_order()
      throws IOException {
    Rig.Run run = rig.recover("--lost-brokers", "3,4");
    assertThat(run.status()).isZero();
    assertThat(run.err())
        .contains("2 partitions of this election will be below min.insync.replicas");
    List<String> followed = new ArrayList<>();
    for (int step = 0; step < 4; step++) {
      assertThat(repair("check").status()).isEqualTo(1);
      String[] next =
          run.out()
              .replaceFirst(
                  "(?s).*Next: [^\n]*\n[^\n]*: bin/kafka-recovery repair ([^\n]*).*", "$1 --yes")
              .split(" ", -1);
      followed.add(next[0]);
      run = repair(next);
      assertThat(run.status()).as("%s", run).isZero();
    }
    assertThat(followed).containsExactly("replicas", "offsets", "replicas", "transactions");
    assertThat(repair("check").status()).isZero();
    assertThat(repair("report", "--output", "markdown").out())
        .contains(
            "no repair is left",
            "group billing on orders-0",
            "replication factor of 2 partitions",
            "COMMITTED");

    OperationRig console = broken("console");
    HeadlessConsole screen = console.console("--lost-brokers", "3,4");
    assertThat(screen.press("c", "elect 2", "enter", "escape"))
        .contains("2 NOT WRITABLE", "Rewind offsets, after the move")
        .doesNotContain("no repair is left");
    screen.press("c", "y", "enter", "escape");
    assertThat(console.cluster.state(ORDERS).assignment()).hasSize(3);
    screen.press("c", "lower 2", "enter", "c", "y", "c", "abort 1", "enter");
    assertThat(screen.awaitFirstReadings()).contains("no repair is left");
    assertThat(console.report().get("repairs")).hasSize(4).isEqualTo(rig.report().get("repairs"));
  }

  @Test
  void dry_runs_read_only_runs_and_declined_questions_send_nothing() {
    rig.recover();
    String journal = rig.state(".jsonl");
    for (String[] command : List.of(MOVE, new String[] {"min-isr"})) {
      assertThat(repair(OperationRig.with(command, "--dry-run")).out())
          .contains("2 changes would be made");
      assertThat(repair(OperationRig.with(command, "--read-only", "--yes")).status()).isEqualTo(2);
      assertThat(repair(command).err()).contains("no terminal");
    }
    rig.tools.terminal = true;
    rig.tools.input = "y\n";
    assertThat(repair(MOVE).err()).contains("lower 2", "Not confirmed");
    assertThat(rig.console("--read-only", "--lost-brokers", "3,4").press("c", "lower 1", "enter"))
        .contains("read-only");
    assertThat(rig.state(".jsonl")).isEqualTo(journal);
    assertThat(rig.cluster.repairs().sent).isEmpty();
  }

  @Test
  void exports_the_plan_in_kafkas_format() throws IOException {
    rig.recover();
    assertThat(
            repair(OperationRig.with(MOVE, "--internal-only", "--export", "@plan.json")).status())
        .isZero();
    assertThat(new ObjectMapper().readTree(rig.tools.read("plan.json")))
        .hasToString(
            "{\"version\":1,\"partitions\":[{\"topic\":\"__consumer_offsets\",\"partition\":0,\"replicas\":[2,1]}]}");
    assertThat(rig.cluster.state(new TopicPartition("__consumer_offsets", 0)).assignment())
        .containsExactly(3, 4, 2);
  }

  @Test
  void finds_the_problems_after_somebody_else_elected() throws IOException {
    rig.cluster.lead(ORDERS, OptionalInt.of(1));
    JsonNode document = new ObjectMapper().readTree(repair("check", "--output", "json").out());
    assertThat(document.findValuesAsText("kind"))
        .containsExactly("OFFLINE", "BELOW_MIN_ISR", "HANGING_TRANSACTIONS", "REPLICAS_OFFLINE");
    assertThat(rig.console().press("down", "down", "c"))
        .contains("acks=all writes fail", "Declare brokers 3 and 4");
  }

  @ParameterizedTest
  @CsvSource({
    "replicas --throttle 50,such as 50MiB",
    "replicas,--lost-brokers is required",
    "min-isr --restore --advance-only,cannot be combined",
    "min-isr --topic ordres,'ordres'' does not exist'"
  })
  void refuses_bad_input(String command, String message) {
    rig.recover();
    Rig.Run run = repair((command + " --yes").split(" ", -1));
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains(message);
  }

  @Test
  void the_printed_command_and_the_cursor_advance_a_high_watermark() {
    FakeRepairs kafka = rig.cluster.repairs();
    kafka.defaultMinIsr = OptionalInt.of(1);
    kafka.commits.clear();
    rig.recover();
    kafka.stalled.add(ORDERS);
    assertThat(repair("check").out())
        .contains("Run: bin/kafka-recovery repair min-isr --advance-only");
    HeadlessConsole screen = rig.console();
    assertThat(screen.press("c")).contains("Advance 1 high watermark");
    screen.press("y");
    assertThat(kafka.stalled).isEmpty();
    assertThat(kafka.settings).isEmpty();
  }

  @Test
  void the_console_explains_each_log_directory_that_it_cannot_add() {
    assertThat(
            rig.console()
                .press("r", "no-such-disk-1,/no-such-disk-2", "enter")
                .replaceAll("[│\\s]+", " "))
        .contains("no-such-disk-1 cannot be read", "/no-such-disk-2 cannot be read");
  }

  @Test
  void an_unfinished_move_asks_to_be_continued_and_shows_its_throttle() {
    rig.recover();
    FakeRepairs kafka = rig.cluster.repairs();
    kafka.copies = false;
    int before = rig.cluster.orders().size();
    kafka.step =
        () -> {
          if (rig.cluster.orders().size() > before) {
            throw new FakeRepairs.Killed();
          }
        };
    var unused = catchThrowable(() -> repair(OperationRig.with(MOVE, "--throttle=4KiB", "--yes")));
    kafka.step = () -> {};
    assertThat(repair("check").out()).contains("continue the move", "A move has begun");
    assertThat(repair("replicas", "--dry-run").out())
        .contains("throttle of 4096 bytes/s")
        .doesNotContain("already moved");
    int sent = (int) rig.cluster.orders().stream().skip(before).count();
    kafka.copies = true;
    assertThat(repair("replicas", "--dry-run").out())
        .contains("(%d already moved)".formatted(sent));
  }

  @Test
  void the_json_report_gives_no_number_for_a_loss_with_an_unread_part() {
    rig.recover("--lost-brokers", "3,4");
    assertThat(repair("report", "--output", "json").out())
        .contains("\"lost\":\"unknown\",\"counted\":0")
        .doesNotContain("\"lost\":0");
  }

  @Test
  void an_open_console_does_not_replace_the_evidence_of_a_run_that_read_the_disks() {
    rig.cluster.put(partition("__consumer_offsets", 0).dead(3).alive(2, "0:9").isr(3));
    HeadlessConsole screen = rig.console();
    rig.cluster.put(partition("__consumer_offsets", 0).onDisk(3, "0:9").alive(2, "0:9").isr(3));
    assertThat(rig.recover().status()).isZero();
    screen.refresh();
    assertThat(repair("check").out())
        .contains("past the truncation offset")
        .doesNotContain("rolled back");
  }

  @Test
  void without_a_controller_that_is_the_first_finding_and_the_only_next_step() {
    rig.recover();
    rig.cluster
        .repairs()
        .gaps
        .add(new MissingEvidence(MissingEvidence.Kind.CONTROLLER, "", "no response"));
    assertThat(repair("check").out())
        .containsSubsequence("no controller responds", "below min ISR", "bin/kafka-recovery quorum")
        .doesNotContain("bin/kafka-recovery repair replicas");
  }

  @Test
  void groups_behind_a_stuck_high_watermark_are_not_taken_as_checked() {
    rig.recover();
    rig.cluster.repairs().stalled.add(new TopicPartition("__consumer_offsets", 0));
    assertThat(repair("check").out()).contains("More groups may need a rewind");
  }

  @Test
  void the_report_names_the_rewound_groups_under_their_topic() {
    rig.recover();
    repair(OperationRig.with(MOVE, "--yes"));
    repair("offsets", "--yes");
    assertThat(repair("report").out())
        .containsSubsequence("## orders", "rewound: billing.")
        .containsOnlyOnce("rewound:");
  }

  private void electWithACoordinatorBehind() {
    rig.recover();
    rig.cluster.repairs().defaultMinIsr = OptionalInt.of(1);
    rig.cluster
        .repairs()
        .coordinatorFaults
        .put(new TopicPartition("__consumer_offsets", 0), CoordinatorFault.BEHIND);
  }

  @Test
  void the_refresh_of_a_coordinator_reaches_the_cluster_as_the_check_did() {
    electWithACoordinatorBehind();
    assertThat(repair("check", "--connect-via=sh").out())
        .containsPattern(
            "offsets --refresh-coordinators --bootstrap-server b:9092 --connect-via \\S+");
  }

  @Test
  void a_refused_refresh_fails() {
    electWithACoordinatorBehind();
    rig.cluster.repairs().refuse("GROUP_AUTHORIZATION_FAILED");
    var run = repair("offsets", "--refresh-coordinators", "--yes", "--output=json");
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.tree().at("/changes/0/status").asText()).isEqualTo("FAILED");
  }

  @Test
  void a_move_does_not_succeed_beside_a_damaged_journal_which_may_hide_a_throttle() {
    rig.recover("--journal", "@journal.jsonl");
    rig.cluster.repairs().copies = true;
    String[] move = {
      "replicas",
      "--lost-brokers=3,4",
      "--lower-replication-factor",
      "--yes",
      "--journal",
      "@journal.jsonl"
    };
    assertThat(rig.tools.run(RepairCommand::new, move).status()).isZero();

    rig.tools.file(
        "journal.jsonl", rig.tools.read("journal.jsonl").replaceFirst("\"moving\"", "\"mowing\""));
    assertThat(rig.tools.run(RepairCommand::new, move).status()).isEqualTo(1);
  }

  @Test
  void a_report_on_a_cluster_that_is_down_names_the_option_that_works() {
    rig.recover();
    rig.cluster.before(
        FakeCluster.Call.SNAPSHOT,
        () -> {
          throw new ClusterException(ClusterException.Kind.CONNECTION, "b:9092 refuses");
        });
    var failed = rig.tools.run(RepairCommand::new, "report");
    assertThat(failed.status()).isEqualTo(1);
    assertThat(failed.err()).containsSubsequence("b:9092 refuses", "--from-journals");
    assertThat(rig.tools.run(RepairCommand::new, "report", "--from-journals").status()).isZero();
  }

  @Test
  void a_dismissal_reaches_the_cluster_as_the_check_did() {
    rig.recover();
    repair("min-isr", "--yes");
    assertThat(repair("check").out())
        .contains("kafka-recovery repair dismiss settings --bootstrap-server b:9092");
  }
}
