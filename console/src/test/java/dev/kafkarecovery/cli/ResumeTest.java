package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.store.PlanFile;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What one run saw or decided, as later runs of the tools and the console know it. */
final class ResumeTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final String[] READ_TIMEOUT = {"--all-offline-partitions", "--show-replica-info"};

  @TempDir Path folder;
  private OperationRig rig;

  @BeforeEach
  void lose_the_isr() throws IOException {
    rig = new OperationRig(folder);
    rig.cluster.put(
        partition("orders", 0).alive(1, "0:420").alive(2, "0:500").dead(3).isr(3),
        partition("orders", 1).alive(1, "0:70").alive(2, "0:50").dead(3).isr(3));
  }

  private String planFile() {
    return folder.resolve("plan.json").toString();
  }

  private void plan() {
    rig.tools.recovery("--all-offline-partitions", "--manual-recovery-output-file", "@plan.json");
  }

  @Test
  void max_loss_sees_a_broker_that_died_since_the_last_run() throws IOException {
    rig.cluster.remove(new TopicPartition("orders", 1));
    rig.cluster.put(
        partition("orders", 0).alive(1, "0:420").alive(2, "0:500").onDisk(3, "0:420").isr(3));
    rig.tools.recovery(READ_TIMEOUT);
    rig.cluster.fence(2);

    Rig.Run refused = rig.recover("--max-loss", "79", "--output", "json");
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.json().at("/partitions/0/loss/lost").asLong()).isEqualTo(80);
    assertThat(rig.tools.nothingSent()).isTrue();

    assertThat(rig.recover("--max-loss", "80").status()).isZero();
    assertThat(rig.cluster.state(ORDERS).leader()).hasValue(1);
    assertThat(rig.report().at("/topics/0/outages/0/impact/toOffset").asLong()).isEqualTo(500);
  }

  @Test
  void a_plan_carries_the_logs_to_another_machine() throws IOException {
    plan();
    rig.tools.variables.put("XDG_STATE_HOME", folder.resolve("elsewhere").toString());
    rig.cluster.fence(2);
    Rig.Run run = rig.elect("--output", "json");
    assertThat(run.json().get("results").findValuesAsText("code"))
        .containsExactly("NOT_ONLINE", "ELECTED");
    assertThat(
            rig.recover("--dry-run", "--output", "json")
                .json()
                .at("/partitions/0/replicas/1/unknown")
                .asText())
        .contains("log end 500");
  }

  @Test
  void the_tools_name_a_leader_that_differs_from_the_last_plan() {
    plan();
    rig.cluster.freeze(2);
    assertThat(rig.recover().err().lines().filter(line -> line.contains("differs")))
        .singleElement()
        .asString()
        .contains("broker 1 instead of 2: orders-0");
    assertThat(rig.cluster.state(ORDERS).leader()).hasValue(1);
  }

  @Test
  void an_approved_leader_that_freezes_is_not_replaced_until_the_operator_decides() {
    HeadlessConsole console = rig.console("--salvage-dir", "none");
    console.press("ac");
    rig.cluster.freeze(2);
    rig.now = rig.now.plusSeconds(60);
    console.press("elect 2", "enter");
    console.press("escape");
    console.select("orders-1");
    console.press(" c", "elect 1", "enter");
    assertThat(rig.cluster.elections()).containsExactly(Set.of(new TopicPartition("orders", 1)));

    // Also after a restart.
    console = rig.console("--salvage-dir", "none");
    int sent = rig.cluster.elections().size();
    assertThat(console.press("/", "orders-0", "enter", "end", " c", "elect 1"))
        .doesNotContain("here:");
    assertThat(rig.cluster.elections()).hasSize(sent);
    assertThat(
            rig.console("--salvage-dir", "none")
                .press("/", "orders-0", "enter", "end", "o", "up", "enter", " c"))
        .containsPattern("orders-0 +1 \\(was 2\\) +80 records");
  }

  @Test
  void an_imported_plan_keeps_its_leader_although_that_was_the_recommended_one() {
    plan();
    HeadlessConsole console = rig.console("--salvage-dir", "none");
    console.press("i", "^u", planFile(), "enter");
    rig.cluster.freeze(2);
    console.refresh();
    console.press("c", "elect 1", "enter");
    assertThat(rig.cluster.elections()).containsExactly(Set.of(new TopicPartition("orders", 1)));
  }

  @Test
  void a_review_names_what_differs_from_the_previous_one() {
    HeadlessConsole console = rig.console();
    assertThat(console.press("ac")).doesNotContain("(was");
    console.press("escape", "escape");
    rig.cluster.freeze(2);
    console.refresh();
    assertThat(console.press("/", "orders-0", "enter", "end", " c"))
        .containsPattern("orders-0 +1 \\(was 2\\) +80 records");
  }

  @Test
  void a_broker_that_returns_right_before_the_election_is_compared_first() {
    rig.cluster.put(partition("orders", 0).alive(1, "0:420").dead(2).dead(3).isr(3));
    rig.cluster.before(
        FakeCluster.Call.LEADERS,
        () ->
            rig.cluster.put(
                partition("orders", 0).alive(1, "0:420").alive(2, "0:500").dead(3).isr(3)));
    Rig.Run run =
        rig.tools.recovery(
            "--topic",
            "orders",
            "--partition",
            "0",
            "--automated-recovery",
            "--yes",
            "--output",
            "json");
    assertThat(run.json().at("/results/0/code").asText()).isEqualTo("LOSS_GREW");
    assertThat(rig.tools.nothingSent()).isTrue();
  }

  @Test
  void records_that_were_to_be_salvaged_are_not_truncated_once_their_broker_is_down()
      throws IOException {
    HeadlessConsole console = rig.console("--salvage-dir", "@saved");
    console.press("/", "orders-0", "enter", "end", "o", "up", "enter", " c");
    rig.cluster.fence(2);

    rig.now = rig.now.plusSeconds(60);
    console.press("elect 1", "enter");
    assertThat(rig.cluster.elections()).isEmpty();
    assertThat(rig.report().findValuesAsText("result")).containsExactly("SALVAGE_FAILED");
  }

  @Test
  void a_leader_that_went_down_lately_is_named_as_unstable() {
    rig.tools.recovery(READ_TIMEOUT);
    for (int drop = 0; drop < 2; drop++) {
      rig.cluster.freeze(2);
      rig.tools.recovery(READ_TIMEOUT);
      rig.cluster.thaw(2);
      rig.tools.recovery(READ_TIMEOUT);
    }
    assertThat(rig.recover("--dry-run").err().lines().filter(line -> line.contains("unstable")))
        .singleElement()
        .asString()
        .contains("Broker 2", "twice");
    rig.now = rig.now.plus(Uptimes.WINDOW);
    assertThat(rig.recover("--dry-run").err()).doesNotContain("unstable");
  }

  @Test
  void the_console_resumes_the_decisions_and_scripts_only_suggest_them() {
    rig.tools.file("disk/meta.properties", "node.id=3");
    rig.tools.file("disk/orders-0/partition.metadata", "");
    HeadlessConsole first = rig.console();
    first.press("b", " ", "enter", "r", folder.resolve("disk").toString(), "enter");
    first.press("/", "orders-0", "enter", "end", "o", "up", "enter", "n", "INC-7", "enter");

    HeadlessConsole second = rig.console();
    assertThat(second.press())
        .contains("broker 3 declared lost", "disk of broker 3", "1 override", "1 note");
    second.press("e", "^u", planFile(), "enter");
    RecoveryPlan plan = PlanFile.read(Path.of(planFile()));
    assertThat(plan.declaredLost()).containsExactly(3);
    assertThat(plan.elections().get(0))
        .extracting(PlannedElection::leader, PlannedElection::note)
        .containsExactly(1, "INC-7");

    Rig.Run script = rig.tools.recovery(OperationRig.with(READ_TIMEOUT, "--output", "json"));
    assertThat(script.json().at("/partitions/0/loss/gone")).isEmpty();
    assertThat(script.err()).contains("--lost-brokers 3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_declaration_ends_when_the_broker_serves_again(boolean watched) {
    HeadlessConsole console = rig.console("--lost-brokers", "3");
    rig.cluster.put(
        partition("orders", 0)
            .alive(1, "0:420")
            .alive(2, "0:500")
            .alive(3, "0:500")
            .isr(3)
            .leader(3),
        partition("orders", 1).alive(1, "0:70").alive(3, "0:70").isr(3).leader(3));
    if (watched) {
      console.refresh();
    } else {
      rig.tools.run(RepairCommand::new, "check");
    }
    rig.cluster.put(partition("later", 0).alive(1, "0:1").dead(3).isr(3));
    rig.cluster.fence(3);
    if (watched) {
      assertThat(console.awaitFirstReadings()).contains("broker 3 is safe to start");
    }
    assertThat(rig.console().awaitFirstReadings())
        .contains("broker 3 is safe to start")
        .doesNotContain("declared lost");
  }

  @Test
  void a_declaration_is_not_resumed_in_a_later_incident() {
    rig.recover("--lost-brokers", "3");
    rig.now = rig.now.plus(Duration.ofDays(2));
    rig.cluster.put(partition("later", 0).alive(1, "0:1").dead(3).isr(3));
    assertThat(rig.console().awaitFirstReadings())
        .contains("broker 3 is safe to start")
        .doesNotContain("declared lost");
  }

  @Test
  void a_read_only_console_resumes_and_records_nothing() {
    rig.console("--lost-brokers", "3");
    List<String> before = rig.tools.files().stream().map(rig.tools::sized).toList();
    rig.cluster.freeze(2);
    assertThat(rig.console("--read-only").press("/", "orders-0", "enter", "end", "n", "x", "enter"))
        .contains("declared lost", "was 500");
    assertThat(rig.tools.files().stream().map(rig.tools::sized)).containsExactlyElementsOf(before);
  }

  @Test
  void an_import_names_the_override_that_it_replaces() {
    plan();
    HeadlessConsole console = rig.console();
    console.press("/", "orders-0", "enter", "end", "o", "up", "enter");
    assertThat(console.press("i", planFile(), "enter")).contains("override of orders-0");
  }

  @Test
  void the_tools_name_an_override_that_they_do_not_follow() {
    rig.console().press("/", "orders-0", "enter", "end", "o", "up", "enter");
    assertThat(rig.recover("--dry-run").err().lines().filter(line -> line.contains("differs")))
        .singleElement()
        .asString()
        .contains("override", "broker 2 instead of 1: orders-0");
  }
}
