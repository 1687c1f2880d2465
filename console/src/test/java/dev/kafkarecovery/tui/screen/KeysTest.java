package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster.Call;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.store.PlanFile;
import dev.kafkarecovery.store.SnapshotFile;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.widget.Binding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What keys do, as claims. */
class KeysTest {
  /** The group of ten partitions that were in sync on 102 last. */
  private static final String[] LEDGER = {"@102 was last"};

  private static final TopicPartition FIRST = new TopicPartition("payments.ledger", 0);

  @TempDir Path folder;

  private ConsoleRig show(Scene scene) {
    return scene.show(folder, /* ascii= */ false);
  }

  private ConsoleRig ledger(String... keys) {
    return show(Scene.MAIN).press(LEDGER).press(keys);
  }

  /** The scenes that are one key away from a change; with {@code -Drecovery.long=true}, all. */
  static Set<Scene> scenes() {
    return Boolean.getBoolean("recovery.long")
        ? EnumSet.allOf(Scene.class)
        : EnumSet.of(
            Scene.MAIN,
            Scene.BEGIN_ANEW,
            Scene.REVIEW_WITHOUT_LOSS,
            Scene.REVIEW_WITH_LOSS,
            Scene.REPAIR_REVIEW);
  }

  @ParameterizedTest
  @MethodSource("scenes")
  void every_key_does_something_or_says_why_not_and_none_alone_elects(Scene scene) {
    for (Binding binding : show(scene).bindings()) {
      Key key = binding.keys().get(0);
      boolean moves = binding.help().isEmpty() || key.kind() == Key.Kind.DOWN;
      boolean writes = scene == Scene.EXPORT && key.kind() == Key.Kind.ENTER;
      if (moves || writes || key.kind() == Key.Kind.ESCAPE) {
        continue;
      }
      ConsoleRig console = show(scene).press("other");
      int before = console.cluster.elections().size();
      String text = console.text();
      console.press(key);
      assertThat(console.status().isPresent() || !console.text().equals(text))
          .as("%s in %s", binding.key(), scene)
          .isTrue();
      boolean confirmed = scene == Scene.REVIEW_WITHOUT_LOSS && key.equals(Key.of('y'));
      assertThat(console.cluster.elections()).hasSize(confirmed ? before + 1 : before);
    }
  }

  @Test
  void what_was_typed_ahead_or_pasted_confirms_nothing() {
    ConsoleRig console = show(Scene.MAIN).typeAhead("cy").press("escape");
    console.press(LEDGER).typeAhead(" c", "elect 10", "enter").press("enter");
    assertThat(console.text()).contains("Type  elect 10");
    console.paste("elect 10").press("enter");
    assertThat(console.cluster.elections()).isEmpty();
  }

  @Test
  void what_was_typed_ahead_or_pasted_creates_no_empty_replicas() {
    ConsoleRig console = show(Scene.BEGIN_ANEW).paste("empty 1").press("enter");
    console.press("escape").typeAhead("c", "empty 1", "enter").press("enter");
    assertThat(console.text()).contains("Type  empty 1");
    assertThat(console.cluster.orders()).isEmpty();
  }

  @Test
  void the_number_of_lossy_elections_has_to_be_typed() {
    ConsoleRig console = ledger(" c", "elect 1", "enter", "y", "enter");
    assertThat(console.cluster.elections()).isEmpty();
    console.press("^u", "elect 10", "enter");
    assertThat(console.cluster.elections())
        .singleElement()
        .satisfies(all -> assertThat(all).hasSize(10));
  }

  @Test
  void the_cursor_follows_its_partition_when_others_come_and_go() {
    ConsoleRig console = ledger("enter", "@ledger-2");
    assertThat(console.row("▶")).contains("payments.ledger-2");
    console.cluster.remove(FIRST);
    console.cluster.put(partition("new", 0).alive(101, "1:1").dead(102).elr(102));
    console.cluster.put(partition("new", 1).alive(101, "1:1").dead(102).elr(102));
    console.refresh();
    assertThat(console.row("▶")).contains("payments.ledger-2");
  }

  @Test
  void a_filter_finds_names_causes_and_failures() {
    assertThat(show(Scene.MAIN).press("/", "sync 102 ledger-7").text())
        .contains("payments.ledger-7")
        .doesNotContain("ledger-6");
    assertThat(show(Scene.FAILED).press("/", "failed").text())
        .contains("billing.invoices-1")
        .doesNotContain("orders");
  }

  @Test
  void nothing_moves_under_an_open_dialog() {
    ConsoleRig console = ledger("down", "o");
    // The groups' commits arrive in the dialog itself.
    console.refresh();
    List<String> before = console.text().lines().skip(6).toList();
    console.cluster.put(partition("aaa", 0).alive(101, "1:1").dead(102).elr(102));
    console.refresh();
    assertThat(console.text().lines().skip(6)).isEqualTo(before);
    console.press("escape");
    assertThat(console.text()).contains("aaa-0");
  }

  @Test
  void a_partition_that_has_a_leader_gets_no_other() {
    assertThat(show(Scene.LED_AGAIN).press("enter", "o").text())
        .contains("This partition has a leader.");
  }

  @Test
  void nothing_is_done_with_a_partition_that_got_its_leader_under_a_dialog() {
    ConsoleRig console = ledger("down", " ", "?");
    console.cluster.lead(FIRST, OptionalInt.of(105));
    console.refresh();
    assertThat(console.typeAhead("escape", "o").text())
        .contains("No offline partition is selected.");
  }

  @Test
  void partitions_that_the_filter_hides_are_counted_where_they_are_selected() {
    ConsoleRig console = ledger(" ", "/", "billing", "enter");
    assertThat(console.row("/billing")).contains("/billing", "10 selected");
    assertThat(console.press("n").text()).contains("Note for 10 partitions");
  }

  @Test
  void the_title_says_what_keeps_partitions_from_being_seen() {
    assertThat(show(Scene.NO_CONTROLLER).window(80, 24).text().lines().findFirst().orElseThrow())
        .contains("0 SEEN OFFLINE", "▲ no controller, hidden topics")
        .doesNotContain("live");
  }

  @Test
  void nobody_says_that_all_brokers_answered_where_none_did() {
    assertThat(show(Scene.NOT_CONNECTED).press("l").text())
        .contains("No broker answers at b1:9092")
        .doesNotContain("all brokers responded");
    assertThat(show(Scene.CONNECTING).press("l").text()).doesNotContain("all brokers responded");
  }

  @Test
  void the_age_of_a_review_is_that_of_what_it_shows() {
    ConsoleRig console = show(Scene.REVIEW_WITHOUT_LOSS);
    console.now = console.now.plusSeconds(60);
    console.refresh();
    assertThat(console.text()).contains("60 s old");
  }

  @Test
  void the_cursor_stays_in_the_window_of_a_long_list() {
    ConsoleRig console = show(Scene.MAIN).window(80, 24);
    Partitions wide = partition("wide", 0).dead(106).isr(106);
    for (int i = 0; i < 30; i++) {
      wide.alive(200 + i, "1:5").dead(300 + i);
    }
    console.cluster.put(wide);
    console.refresh();
    String[] down = Collections.nCopies(60, "down").toArray(String[]::new);
    assertThat(console.press("/", "wide", "enter", "o").press(down).text()).contains("▶ 329");
    assertThat(console.press("escape", "b").press(down).text()).contains("▶ broker 329");
  }

  @Test
  void leaving_asks_only_where_something_would_be_lost() {
    assertThat(show(Scene.MAIN).press("q").status()).hasValue(0);
    assertThat(show(Scene.MAIN).press("^c").status()).hasValue(130);
    assertThat(show(Scene.LEADER_CHOSEN).press("q").status()).as("journalled").hasValue(0);
    ConsoleRig chosen = show(Scene.QUIT).press("n");
    assertThat(chosen.status()).isEmpty();
    assertThat(chosen.press("q", "y").status()).hasValue(0);
    ConsoleRig electing = show(Scene.ELECTING).press("^c");
    assertThat(electing.text()).contains("Elections are running");
    assertThat(electing.press("y").status()).hasValue(130);
  }

  @Test
  void a_failure_stays_in_its_row_until_it_is_reviewed_again() {
    ConsoleRig console = show(Scene.MAIN);
    console.cluster.answer(
        Call.ELECTION, new Answer(Status.REFUSED, "POLICY_VIOLATION", "no"), false);
    console.press("c", "y");
    console.refresh();
    assertThat(console.row("▶")).contains("✖", "the cluster refused it");
    assertThat(console.press("c", "y", "escape").row("Back online")).contains("(2)");
  }

  @Test
  void the_step_after_a_failure_reviews_what_is_left_of_it() {
    ConsoleRig console = show(Scene.FAILED).press("c");
    assertThat(console.text())
        .contains("Elect 1 leader", "billing.invoices-1")
        .doesNotContain("audit-0")
        .doesNotContain("billing.invoices-0");
  }

  @Test
  void a_report_that_nobody_waited_for_can_be_read_later() {
    ConsoleRig console = show(Scene.ELECTING);
    console.release();
    assertThat(console.row("✔")).contains("2 elected");
    assertThat(console.press("l").text()).contains("2 of 33 partitions have a leader again");
  }

  @Test
  void ctrl_d_leaves_out_what_may_lose_records() {
    ConsoleRig console = show(Scene.REVIEW_WITH_LOSS).press("^d");
    assertThat(console.text()).contains("billing.invoices-1", "Press y").doesNotContain("ledger");
  }

  @Test
  void consumer_offsets_can_go_first() {
    ConsoleRig console = show(Scene.MAIN);
    console.cluster.put(partition("__consumer_offsets", 7).alive(101, "1:9").dead(102).elr(102));
    console.refresh();
    console.window(80, 24).press(" ", "@102 was last", " ", "c");
    assertThat(console.text())
        .contains("enter elect", "^d lossless only", "^o offsets topic only")
        .contains("^e export", "esc cancel");
    assertThat(console.press("^o").text())
        .contains("__consumer_offsets-7")
        .doesNotContain("orders");
  }

  @Test
  void one_of_several_hanging_transactions_can_be_aborted_alone() {
    ConsoleRig console = show(Scene.REPAIRS);
    console
        .cluster
        .repairs()
        .transaction("refunds", new TopicPartition("orders", 0), "CompleteAbort");
    console.press("down", "c", "y", "lower 2", "enter", "c", "y", "c");

    console.press("^o", "refunds", "enter", "abort 1", "enter");

    assertThat(console.cluster.repairs().open)
        .extracting(transaction -> transaction.coordinated().orElseThrow().transactionalId())
        .containsExactly("payouts");
  }

  @Test
  void a_lost_broker_is_not_waited_for() {
    assertThat(show(Scene.MAIN).window(200, 50).steps()).anyMatch(step -> step.contains("106"));
    assertThat(show(Scene.BROKER_LOST).window(200, 50).steps())
        .noneMatch(step -> step.contains("safe to start"))
        .anyMatch(step -> step.contains("Elect 1 "));
  }

  @Test
  void a_lost_broker_gets_no_advice_on_its_start() {
    assertThat(show(Scene.MAIN).press("f").text()).containsPattern("(?s)106.*106");
    assertThat(show(Scene.BROKER_LOST).press("f").text()).containsOnlyOnce("106");
  }

  @Test
  void enter_on_a_lost_broker_keeps_it_lost() {
    ConsoleRig console = show(Scene.BROKER_LOST).press("b", "down", "down", "enter");
    assertThat(console.row("106")).contains("declared lost");
  }

  @Test
  void a_repeated_key_declares_no_broker_lost() {
    assertThat(show(Scene.MAIN).press("b", "b", "escape").text()).doesNotContain("declared lost");
  }

  @Test
  void a_partition_whose_replicas_are_all_lost_begins_anew_once_that_is_typed() {
    ConsoleRig console = show(Scene.BEGIN_ANEW).press("enter");
    assertThat(console.cluster.orders()).isEmpty();
    console.press("empty 1", "enter");
    assertThat(String.join("", console.session.elections().report()))
        .contains("Partition 0: recreated empty");
    console.refresh();
    assertThat(console.cluster.state(new TopicPartition("archive", 0)))
        .satisfies(state -> assertThat(state.leader()).isPresent())
        .satisfies(state -> assertThat(state.assignment()).doesNotContain(106));
  }

  @Test
  void leaving_ends_the_making_of_empty_replicas_and_the_report_tells_it()
      throws InterruptedException {
    ConsoleRig console = show(Scene.BEGIN_ANEW);
    console.hold();
    assertThat(console.press("empty 1", "enter", "escape", "q").text()).contains("Quit?");
    console.press("y");
    console.session.operations().stop();
    console.release();
    console
        .session
        .jobs()
        .deliverWhile(console.session.operations()::running, Duration.ofSeconds(30));
    assertThat(console.cluster.orders()).isEmpty();
    assertThat(console.session.elections().report())
        .anyMatch(line -> line.contains("at the last attempt, not sent"));
    assertThat(console.session.incomplete()).isTrue();
  }

  @Test
  void without_a_journal_no_partition_begins_anew() throws IOException {
    ConsoleRig console = show(Scene.BEGIN_ANEW);
    Files.delete(console.journal);
    Files.createDirectory(console.journal);
    assertThat(console.press("empty 1", "enter").text()).contains("Nothing was sent: the journal");
    assertThat(console.session.state().elections().recovered()).isEmpty();
    assertThat(console.cluster.orders()).isEmpty();
  }

  @Test
  void whoever_names_a_disk_has_not_said_that_the_broker_is_lost() {
    ConsoleRig console = show(Scene.MAIN).press("b", " ", "d", "/none", "enter", "escape");
    assertThat(console.text()).doesNotContain("declared lost");
  }

  @Test
  void running_elections_are_not_stopped_with_the_process() {
    assertThat(show(Scene.ELECTING).press("^z").text())
        .contains("Cannot suspend while elections are running");
  }

  @Test
  void a_saved_snapshot_reads_no_disks() {
    assertThat(show(Scene.SAVED).press("escape", "r").text()).contains("Disks cannot be added");
  }

  @Test
  void a_folder_that_is_no_disk_of_a_broker_is_refused() {
    ConsoleRig console = show(Scene.LOST_BROKERS).press("d", "^u", "/", "enter");
    assertThat(console.text()).contains("cannot be read as a stopped broker's log directory");
  }

  @Test
  void the_loss_is_that_of_the_chosen_leader() {
    ConsoleRig console = show(Scene.LEADER_CHOSEN);
    assertThat(console.row("▶")).contains("✎", "│ 101", "105 newer", "173");
    assertThat(console.press(" c").row("ledger-0")).contains("101", "173 records");
  }

  @Test
  void leaders_and_notes_go_into_a_plan_and_come_back() throws IOException {
    String plan = folder.resolve("plan.json").toString();
    ConsoleRig console = show(Scene.LEADER_CHOSEN).press("n", "Ann said so", "enter");
    console.press("e", "^o", "^u", plan, "enter", "q");
    assertThat(console.status()).hasValue(0);
    assertThat(PlanFile.read(Path.of(plan)).elections())
        .hasSize(31)
        .extracting(PlannedElection::id, PlannedElection::leader, PlannedElection::note)
        .contains(org.assertj.core.groups.Tuple.tuple(FIRST, 101, "Ann said so"));

    // A new scene empties the folder.
    String written = Files.readString(Path.of(plan));
    ConsoleRig other = ledger().window(200, 50);
    Files.writeString(Path.of(plan), written);
    other.press("i", plan, "enter");
    assertThat(other.text()).contains("Imported 31 of 31 elections from " + plan);
    assertThat(other.row("ledger-0")).contains("✔", "│ 101", "plan's choice: Ann said so");
    assertThat(other.press("q").status()).hasValue(0);
  }

  @Test
  void a_plan_leaves_out_what_is_advised_against_unless_it_is_selected() {
    Path plan = folder.resolve("plan.json");
    ConsoleRig console = show(Scene.MAIN).press("@ledger-1", " ", "e");
    assertThat(console.text()).contains("4 of 33", "27 elections", "audit-0,");
    console.press("^u", plan.toString(), "enter");
    assertThat(PlanFile.read(plan).elections())
        .extracting(one -> one.id().toString())
        .containsExactlyInAnyOrder(
            "billing.invoices-0", "billing.invoices-1", "audit-0", "payments.ledger-1");
  }

  @Test
  void a_plan_saves_only_the_choices_that_are_in_it() {
    ConsoleRig console = show(Scene.QUIT).press("n", "@ledger-0", " ", "e");
    console.press("^o", "^u", folder.resolve("plan.json").toString(), "enter", "q");
    assertThat(console.text()).contains("Quit without saving your overrides and notes?");
  }

  @Test
  void files_are_written_once_and_never_overwritten() throws IOException {
    for (String key : Set.of("e", "s")) {
      Path file = folder.resolve(key + ".json");
      ConsoleRig console = show(Scene.MAIN).press(key, "^u", file.toString(), "enter");
      assertThat(console.text()).contains("Written: ");
      Files.writeString(file, "mine");
      assertThat(console.press(key, "^u", file.toString(), "enter").text()).contains("exists");
      assertThat(file).hasContent("mine");
    }
  }

  @Test
  void a_saved_snapshot_holds_what_was_seen() {
    Path file = folder.resolve("seen.json");
    show(Scene.MAIN).press("s", "^u", file.toString(), "enter");
    assertThat(SnapshotFile.read(file).partitions()).hasSize(33);
  }

  @Test
  void a_window_that_is_too_small_says_so_and_takes_no_keys() {
    ConsoleRig console = show(Scene.REVIEW_WITHOUT_LOSS).window(59, 15);
    assertThat(console.text()).contains("60x15").doesNotContain("billing");
    assertThat(console.press("y").cluster.elections()).isEmpty();
  }

  @Test
  void a_cluster_that_is_read_only_by_its_id_gets_no_election(@TempDir Path journals) {
    for (Optional<String> readOnly :
        List.of(Optional.of("This cluster is read-only."), Optional.<String>empty())) {
      ConsoleRig rig = new ConsoleRig(journals, /* live= */ true, "", /* ascii= */ false);
      rig.readOnlyById = readOnly;
      rig.cluster.put(Partitions.partition("a", 0).alive(1, "0:5").isr(1));
      rig.refresh();
      rig.press("c", "y");
      assertThat(rig.cluster.elections()).hasSize(readOnly.isPresent() ? 0 : 1);
    }
  }

  @Test
  void a_log_that_appears_after_the_last_look_keeps_its_partition_out_of_the_election() {
    ConsoleRig console = ledger(" c", "elect 10");
    console.now = console.now.plusSeconds(60);
    console.refresh();
    console.cluster.put(
        partition("payments.ledger", 0)
            .alive(105, "39:8789000 40:8789173")
            .alive(101, "39:8789000 40:8789999")
            .dead(102)
            .elr(102));

    console.press("enter");
    assertThat(console.cluster.elections())
        .singleElement()
        .satisfies(sent -> assertThat(sent).hasSize(9).doesNotContain(FIRST));
  }

  @Test
  void the_help_ends_with_the_keys_of_the_offsets_and_restore_reviews() {
    assertThat(ledger("?", " ", " ", " ", " ").text())
        .containsSubsequence("Offsets review", "^k", "^o", "Restore review", "^a", "^p");
  }
}
