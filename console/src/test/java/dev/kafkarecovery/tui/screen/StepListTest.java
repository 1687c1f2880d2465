package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.RecordsAtRisk;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.results.RepairText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.widget.QuestionScreen;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The way from the first step to "Done". */
final class StepListTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition OFFSETS = new TopicPartition("__consumer_offsets", 0);

  @TempDir private Path folder;

  private ConsoleRig show(Scene scene) {
    return scene.show(folder, /* ascii= */ false).window(120, 35);
  }

  private ConsoleRig withConfirmedMove() {
    return show(Scene.REPAIR_REVIEW).press("lower 2", "enter");
  }

  @Test
  void one_confirmation_moves_the_internal_topics_and_after_the_rewind_the_others() {
    ConsoleRig console = withConfirmedMove();
    assertThat(console.cluster.state(OFFSETS).assignment()).containsOnly(1, 2);
    assertThat(console.cluster.state(ORDERS).assignment()).containsOnly(3, 4, 1);

    console.press("c", "y");

    assertThat(console.cluster.state(ORDERS).assignment()).containsOnly(1, 2);
  }

  @Test
  void a_review_says_that_a_group_has_rewound_by_itself() {
    ConsoleRig console = withConfirmedMove();
    console.cluster.repairs().committed("billing", ORDERS, 0);

    assertThat(console.press("c").text()).contains(RepairText.NO_LONGER_NEEDED);
  }

  @Test
  void a_rewind_that_has_become_needless_is_announced_and_leaves_no_step() {
    ConsoleRig console = withConfirmedMove();
    console.refresh();
    console.cluster.repairs().committed("billing", ORDERS, 0);

    console.refresh();

    assertThat(console.session.state().events())
        .filteredOn(event -> event.contains("billing"))
        .hasSize(1);
    assertThat(console.session.operations().finished())
        .noneMatch(row -> row.toString().contains("billing"));
  }

  @Test
  void the_rest_of_a_move_is_not_sent_if_its_plan_has_grown() {
    ConsoleRig console = withConfirmedMove();
    console.cluster.put(partition("new", 0).alive(1, "0:5").dead(3).leader(1).isr(1));

    console.press("c", "y");

    assertThat(console.cluster.state(ORDERS).assignment()).containsOnly(3, 4, 1);
    assertThat(console.step()).contains("Move");
  }

  @Test
  void the_rest_of_a_move_is_not_sent_once_a_declaration_was_taken_back() {
    ConsoleRig console = withConfirmedMove().press("c");
    console.session.state().choices().toggleLost(3);

    console.press("y");
    console.session.state().choices().toggleLost(3);
    console.refresh();

    assertThat(console.cluster.state(ORDERS).assignment()).containsOnly(3, 4, 1);
  }

  @Test
  void the_rest_of_a_move_waits_while_the_check_is_incomplete() {
    ConsoleRig console = withConfirmedMove();
    console
        .cluster
        .repairs()
        .gaps
        .add(new MissingEvidence(MissingEvidence.Kind.HIDDEN_TOPICS, "", ""));

    console.press("c", "y");

    assertThat(console.session.checks().findings().orElseThrow().has(GroupCheck.WILL_SKIP))
        .isFalse();
    assertThat(console.cluster.state(ORDERS).assignment()).containsOnly(3, 4, 1);
  }

  @Test
  void done_needs_a_recent_look_at_all_partitions() {
    ConsoleRig console = show(Scene.REPAIRED);
    assertThat(new StepList(console.session).done()).isTrue();

    console.now = console.now.plusSeconds(20);
    assertThat(new StepList(console.session).done()).isFalse();

    console.gaps.add(new MissingEvidence(MissingEvidence.Kind.HIDDEN_TOPICS, "", ""));
    console.refresh();
    assertThat(new StepList(console.session).done()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"true,27", "false,927"})
  void the_step_and_its_review_count_as_lost_what_cannot_be_put_back(boolean salvages, int lost) {
    ConsoleRig console = show(Scene.CONNECTING);
    console.salvage = salvages ? Optional.of(folder.resolve("salvage")) : Optional.empty();
    console.cluster.put(
        partition("orders", 0).alive(1, "0:100").onDisk(3, "0:1000").isr(3),
        partition("__consumer_offsets", 0).alive(1, "0:10").onDisk(3, "0:37").isr(3));
    console.refresh();
    console.session.state().choices().toggleLost(3);

    assertThat(console.session.state().advice().atRisk().unsaved()).isEqualTo(927);
    assertThat(console.step()).contains("lost: " + lost + " ");
    assertThat(console.press("c").row("Lost")).contains(": " + lost + " ");
    assertThat(ScreenWords.of(console.text())).isLessThanOrEqualTo(80);
  }

  @Test
  void every_failed_row_is_unfolded_with_the_cursor_on_the_first() {
    ConsoleRig console = show(Scene.MAIN);
    for (int number = 8; number < 18; number++) {
      console.cluster.refuse(new TopicPartition("orders.events", number), "POLICY_VIOLATION");
    }

    console.press("@104 was last", " c", "elect 18", "enter");

    assertThat(console.steps().get(0)).startsWith("✖").contains("8 elected", "10 failed");
    assertThat(console.text().lines().filter(line -> line.contains("✖ orders"))).hasSize(10);
    assertThat(console.row("▶")).contains("orders.events-8");
  }

  @ParameterizedTest
  @CsvSource({"80,24", "120,35", "200,50"})
  void the_columns_stay_while_partitions_and_brokers_change(int width, int height) {
    ConsoleRig console = show(Scene.MAIN).window(width, height);
    String head = console.row("PARTITION");

    assertThat(console.press("c", "y").row("PARTITION")).isEqualTo(head);
    assertThat(console.press("@102 was last", "o", "up", "up", "enter").row("PARTITION"))
        .isEqualTo(head);
    console.cluster.freeze(103);
    console.refresh();
    assertThat(console.row("PARTITION")).isEqualTo(head);
    assertThat(console.press("@102 was last", " c", "elect 10", "enter").row("PARTITION"))
        .isEqualTo(head);
  }

  @ParameterizedTest
  @EnumSource(names = {"MAIN", "FAILED", "REPAIRS", "REPAIRED"})
  void the_main_screen_has_150_words_at_most(Scene scene) {
    assertThat(ScreenWords.of(show(scene).text())).isBetween(50L, 150L);
  }

  @Test
  void six_groups_leave_room_for_twelve_partitions() {
    assertThat(show(Scene.MAIN).text().lines().filter(line -> line.matches(" +\\S+-\\d+ +│.*")))
        .hasSizeGreaterThanOrEqualTo(12);
  }

  @Test
  void no_repair_is_advised_from_a_check_that_saw_other_brokers() {
    ConsoleRig console = show(Scene.REPAIRS);
    assertThat(console.session.state().advice().steps()).anyMatch(Step::movesReplicas);
    console.hold();
    console.cluster.put(
        partition("orders", 0).alive(3, "0:9").alive(4, "0:9").alive(1, "0:9").leader(1).isr(1),
        partition("__consumer_offsets", 0)
            .alive(3, "0:9")
            .alive(4, "0:9")
            .alive(2, "0:9")
            .leader(2)
            .isr(2));

    console.refresh();

    assertThat(console.session.state().advice().steps())
        .extracting(Step::action)
        .containsExactly(Action.CHECK);
  }

  @Test
  void a_verdict_does_not_outlast_the_return_of_another_broker() {
    ConsoleRig console = show(Scene.CONNECTING);
    StartVerdict safe = new StartVerdict(List.of(), List.of(), Set.of(ORDERS), Set.of(1));
    console.recovery.put(4, Advised.node(4, BrokerRecovery.State.UNKNOWN, safe));
    console.cluster.put(
        partition("orders", 0).alive(1, "0:5").onDisk(3, "0:9").onDisk(4, "0:9").isr(4));
    console.refresh();
    assertThat(console.session.state().advice().nodesTo(Action.START)).containsExactly(4);

    console.cluster.put(
        partition("orders", 0).alive(1, "0:5").alive(3, "0:9").onDisk(4, "0:9").isr(4));
    console.refresh();

    assertThat(console.session.state().verdict(4).orElseThrow().outcome().startable()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "4, true"})
  void after_an_election_the_old_verdict_asks_only_for_a_save_of_its_own_broker(
      int holder, boolean saves) {
    ConsoleRig console = show(Scene.CONNECTING);
    Partitions logs = partition("orders", 0).alive(1, "0:9").onDisk(4, "0:9").isr(4);
    PartitionState offline = logs.build();
    LogTail tail = LogTail.of(offline, offline.replica(holder).orElseThrow(), 5);
    StartVerdict old = new StartVerdict(List.of(), List.of(tail), Set.of(ORDERS), Set.of(1));
    console.recovery.put(4, Advised.node(4, BrokerRecovery.State.UNKNOWN, old));
    console.cluster.put(logs);
    console.refresh();
    assertThat(console.session.state().verdict(4).orElseThrow().step())
        .isEqualTo(StartAdvice.Need.SAVE);

    console.cluster.put(logs.leader(1).isr(1));
    console.refresh();

    StartAdvice now = console.session.state().verdict(4).orElseThrow();
    assertThat(now.step()).isEqualTo(saves ? StartAdvice.Need.SAVE : StartAdvice.Need.CHECK);
  }

  @Test
  void the_records_of_a_partition_without_any_readable_log_are_at_risk() {
    ConsoleRig console = show(Scene.CONNECTING);
    console.cluster.put(
        partition("orders", 0).dead(3).isr(3),
        partition("led", 0).alive(1, "0:5").leader(1).isr(1));
    console.refresh();

    assertThat(console.session.state().advice().atRisk().unknown()).isTrue();
  }

  private ConsoleRig showing(Partitions... partitions) {
    ConsoleRig console =
        new ConsoleRig(folder, /* live= */ true, "", /* ascii= */ false).window(200, 50);
    console.cluster.put(partitions);
    console.refresh();
    return console;
  }

  @Test
  void findings_that_ask_for_the_same_wait_share_a_step() {
    ConsoleRig console =
        showing(
            partition("orders", 0).alive(1, "0:9").alive(2, "0:5").leader(1).isr(1),
            partition("__consumer_offsets", 0).alive(1, "0:9").alive(2, "0:5").leader(1).isr(1));

    console.cluster.repairs().settings.put(SettingKey.minIsr("orders"), "2");
    console.refresh();

    assertThat(console.session.state().advice().outline()).hasSizeGreaterThan(1);
    assertThat(new StepList(console.session).last()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  void a_slow_check_is_repeated_as_soon_as_a_follower_has_caught_up(String minIsr) {
    ConsoleRig console =
        showing(partition("orders", 0).alive(1, "0:9").alive(2, "0:5").leader(1).isr(1));
    FakeRepairs kafka = console.cluster.repairs();
    kafka.settings.put(SettingKey.minIsr("orders"), minIsr);
    kafka.step =
        () -> {
          kafka.step = () -> {};
          Utils.sleep(1100);
        };
    console.refresh();
    assertThat(console.session.state().advice().steps()).hasSize(1);

    console.cluster.put(partition("orders", 0).alive(1, "0:9").alive(2, "0:9").leader(1).isr(1, 2));
    console.refresh();

    assertThat(console.session.state().advice().steps()).isEmpty();
  }

  @Test
  void the_choice_for_many_begins_at_the_leader_that_loses_least() {
    ConsoleRig console =
        showing(
            partition("orders", 0).alive(1, "0:11").alive(2, "0:10").dead(3).isr(3),
            partition("orders", 1).alive(1, "0:10").alive(2, "0:90").dead(3).isr(3));

    ConsoleState state = console.press("a", "o", "enter").session.state();

    assertThat(state.leader(state.decision(ORDERS).orElseThrow())).hasValue(2);
  }

  @Test
  void what_was_at_risk_stays_so_while_the_chosen_leader_is_silent() {
    ConsoleRig console =
        showing(partition("orders", 0).alive(1, "0:10").alive(2, "0:12").onDisk(3, "0:40").isr(3));
    console.press("a", "o", "up", "enter").cluster.freeze(1);
    console.refresh();

    assertThat(console.session.state().advice().atRisk())
        .returns(28L, RecordsAtRisk::unsaved)
        .returns(true, RecordsAtRisk::unknown);
  }

  @Test
  void a_question_closes_unanswered_once_its_work_is_over() {
    ConsoleRig console = show(Scene.MAIN);
    AtomicBoolean over = new AtomicBoolean();
    AtomicBoolean stopped = new AtomicBoolean();
    QuestionScreen question =
        new QuestionScreen(console.app, "Stop?", () -> stopped.set(true), over::get);
    console.app.open(question);
    console.refresh();
    assertThat(console.app.isOpen(question)).isTrue();

    over.set(true);
    console.refresh();

    assertThat(console.app.isOpen(question)).isFalse();
    assertThat(stopped).isFalse();
  }

  @Test
  void the_report_is_marked_while_a_step_is_missing_from_it() {
    ConsoleRig console = show(Scene.ELECTING).window(200, 50);
    assertThat(console.press("l").text()).contains(MainScreen.REPORT_OUT_OF_DATE);

    console.release();
    console.refresh();

    assertThat(console.text()).contains("─ Report ").doesNotContain(MainScreen.REPORT_OUT_OF_DATE);
  }
}
