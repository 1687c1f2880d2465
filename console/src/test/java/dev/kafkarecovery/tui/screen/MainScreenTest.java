package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.results.OverrideText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What the main screen puts first, and what it never hides. */
final class MainScreenTest {
  @TempDir Path folder;

  private ConsoleRig show(Scene scene) {
    return scene.show(folder, /* ascii= */ false);
  }

  @Test
  void the_cursor_goes_from_the_best_step_to_the_one_after_it() {
    ConsoleRig console = show(Scene.MAIN);
    assertThat(console.step()).contains("1 Elect 2");
    console.press("c", "y");
    assertThat(console.steps().get(0)).startsWith("✔  1").contains("2 elected");
    assertThat(console.step()).contains("broker 106", "in 2");
  }

  @Test
  void c_takes_the_current_step_wherever_the_cursor_is_in_the_table() {
    ConsoleRig console = show(Scene.BY_SIZE).press("v", "@orders.events ");
    console.press("c", "y");
    assertThat(console.cluster.elections().stream().flatMap(Collection::stream))
        .extracting(TopicPartition::toString)
        .containsExactlyInAnyOrder("billing.invoices-0", "billing.invoices-1");
  }

  @Test
  void tab_goes_to_the_current_step_and_from_there_to_the_table() {
    ConsoleRig console = show(Scene.MAIN);
    String step = console.row("▶");
    assertThat(console.press("down").row("▶")).isNotEqualTo(step);
    assertThat(console.press("tab").row("▶")).isEqualTo(step);
    assertThat(console.press("tab", "down").row("▶")).contains("billing.invoices-0");
  }

  @Test
  void starting_the_in_sync_broker_comes_before_waiting_for_a_stale_one() {
    PartitionState partition =
        partition("orders.archive", 0).alive(1, "0:100").dead(3).onDisk(4, "0:170").isr(4).build();
    OfflineCase offlineCase = whileThreeLoads(partition);
    assertThat(offlineCase.step()).isEqualTo(OfflineCase.Recommendation.START);
    assertThat(offlineCase.actOn()).containsExactly(4);
    assertThat(offlineCase.allowsElection()).isFalse();
  }

  @Test
  void a_broker_that_is_starting_is_not_to_be_started() {
    PartitionState partition =
        partition("orders", 0).alive(1, "0:100").dead(3).onDisk(4, "0:170").elr(3, 4).build();
    assertThat(whileThreeLoads(partition).actOn()).containsExactly(4);
  }

  @ParameterizedTest
  @CsvSource({"100,false", "61,false", "60,true"})
  void a_start_that_truncates_committed_records_is_not_without_loss(long committed, boolean whole) {
    PartitionState partition =
        partition("orders", 0)
            .alive(1, "0:100")
            .onDisk(4, "0:60 2:65")
            .isr(4)
            .highWatermark(1, committed)
            .build();
    assertThat(whileThreeLoads(partition).returnsWhole()).isEqualTo(whole);
  }

  @Test
  void abandoned_records_that_an_election_truncates_are_counted_beside_it() {
    ConsoleRig console = show(Scene.ALL_LED);
    console.cluster.put(
        partition("pay", 0)
            .alive(1, "0:150")
            .alive(2, "0:100 2:105")
            .onDisk(4, "0:100 2:105")
            .isr(4));
    console.refresh();
    assertThat(console.step()).contains("50 abandoned");
    assertThat(console.row("pay-0")).contains("50 abandoned");
  }

  @Test
  void no_start_or_election_is_advised_before_the_first_reading_of_a_broker() {
    ConsoleRig console = show(Scene.ALL_LED);
    console.cluster.put(partition("pay", 0).alive(1, "0:100").dead(3).isr(3));
    BrokerStart pending =
        BrokerStart.withoutVerdict(
            List.of(), Map.of(), List.of(), /* diskChecked= */ false, /* pending= */ true);
    console.recovery.put(3, broker(BrokerRecovery.State.UNKNOWN).with(pending));
    console.refresh();
    assertThat(console.step()).contains("Check whether broker 3");
    assertThat(console.press("a").row("q quit")).contains("elect anyway");
  }

  @Test
  void the_steps_go_on_to_partitions_that_waiting_does_not_help() {
    ConsoleRig console = show(Scene.ALL_LED).window(200, 50);
    console.cluster.put(
        partition("pay", 0).alive(1, "0:100").dead(3).isr(3),
        partition("pay", 1).alive(1, "0:100").dead(4).isr(4),
        partition("pay", 2).dead(4).isr(4));
    console.recovery.put(3, broker(BrokerRecovery.State.RECOVERING));
    console.refresh();
    console.session.state().choices().toggleLost(4);
    assertThat(console.steps().toString()).containsSubsequence("broker 3", "Elect 1 ");
    assertThat(console.row("pay-2").strip()).endsWith("all");
  }

  @Test
  void remote_segments_are_to_be_copied_before_an_election_that_endangers_them() {
    ConsoleRig console = show(Scene.ALL_LED).window(200, 50);
    console.cluster.put(
        partition("pay", 0)
            .alive(1, "0:50")
            .with(one -> one.withLog(one.log().map(log -> log.offloadedBefore(40))))
            .onDisk(3, "0:90")
            .isr(3));
    console.refresh();
    console.session.state().choices().toggleLost(3);
    assertThat(console.steps().toString()).containsSubsequence("remote segments", "Elect 1");
    assertThat(console.press("ac").row("40 records")).contains("tiered storage");
  }

  private static BrokerRecovery broker(BrokerRecovery.State state) {
    return new BrokerRecovery(
        3,
        state,
        OptionalInt.of(9),
        OptionalInt.of(10),
        Observed.known(Duration.ofMinutes(31)),
        0,
        "");
  }

  @Test
  void the_review_warns_of_a_disk_that_was_guessed() {
    ConsoleRig console = show(Scene.ALL_LED);
    PartitionState partition =
        partition("pay", 0)
            .alive(1, "0:100")
            .onDisk(4, "0:100")
            .with(Replica::asGuessed)
            .isr(4)
            .build();
    MissingEvidence guessed =
        new MissingEvidence(MissingEvidence.Kind.GUESSED_LOG_DIRS, "4", "/old/logs");
    ClusterSnapshot seen =
        Snapshots.of(
            "id", console.now, List.of(Broker.unknown(4)), 1, List.of(partition), List.of(guessed));
    console.session.see(new Watcher.Refresh(seen, Map.of(), Optional.empty()));
    assertThat(console.step()).contains("Check whether broker 4");
    assertThat(console.press("ac").row("was guessed:")).contains("broker 4");
  }

  @Test
  void a_broker_that_is_loading_is_waited_for_once_the_in_sync_one_is_lost() {
    PartitionState partition =
        partition("orders", 0).alive(1, "0:100").dead(3).dead(4).isr(4).build();
    OfflineCase offlineCase = whileThreeLoads(partition, 4);
    assertThat(offlineCase.step()).isEqualTo(OfflineCase.Recommendation.WAIT_FOR_MORE);
    assertThat(offlineCase.actOn()).containsExactly(3);
  }

  private static OfflineCase whileThreeLoads(PartitionState partition, Integer... lost) {
    BrokerRecovery loading = broker(BrokerRecovery.State.RECOVERING);

    RecoveryPlanner planner =
        new RecoveryPlanner(Set.of(lost), Map.of(3, loading), Map.of(4, StartAdvice.Need.START));
    return OfflineCase.of(planner.decide(partition));
  }

  @Test
  void a_narrow_window_keeps_the_replica_that_decides_the_loss_and_marks_the_others() {
    ConsoleRig console = show(Scene.ALL_LED).window(80, 24);
    console.cluster.put(
        partition("clicks.history.of.the.last.thirty.days", 2)
            .alive(1, "0:50")
            .alive(2, "0:40")
            .dead(5)
            .onDisk(4, "0:1000")
            .isr(4));
    console.refresh();
    assertThat(console.row("4 disk")).contains("▲ 1,000", " … ", "950");
  }

  @ParameterizedTest
  @CsvSource({"80,24", "100,30", "120,35", "200,40"})
  void no_line_is_blank_while_a_group_is_folded(int width, int height) {
    ConsoleRig console = show(Scene.MAIN).window(width, height);
    for (int moves = 0; moves < 8; moves++) {
      assertThat(console.text()).containsPattern("… \\d+ more\n|▸");
      // A preview takes two lines at least.
      assertThat(console.text().lines().filter(String::isBlank)).hasSizeLessThan(2);
      console.press("down");
    }
  }

  @ParameterizedTest
  @EnumSource
  void the_footer_has_eight_keys_at_most(Scene scene) {
    List<String> lines = show(scene).window(200, 50).text().lines().toList();
    assertThat(lines.get(lines.size() - 1).strip().split(" {2}", -1)).hasSizeLessThan(9);
  }

  @Test
  void a_large_review_cannot_be_confirmed_before_its_warnings_are_shown() {
    ConsoleRig console = show(Scene.ALL_LED);
    for (int i = 0; i <= 10_000; i++) {
      console.cluster.put(partition("orders", i).alive(1, "0:5").dead(3).isr(3));
    }
    console.refresh();
    console.hold();
    console.press("ac", "elect 10001", "enter");
    assertThat(console.text()).contains("Elect 10,001 leaders").doesNotContain("▲", "here:");
    console.release();
    console.text();
    assertThat(console.text()).contains("▲", "here:");
    assertThat(console.cluster.elections()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0:150,true", "0:100,false"})
  void the_choice_of_a_leader_explains_abandoned_records_only_beside_some(
      String log, boolean explained) {
    ConsoleRig console = show(Scene.ALL_LED).window(200, 50);
    console.cluster.put(
        partition("pay", 0).alive(1, log).alive(2, "0:100 2:105").onDisk(4, "0:100 2:110").isr(4));
    console.refresh();

    assertThat(
            console.press("@pay-0", "o").text().contains(OverrideText.ABANDONED.split("\\.", 2)[0]))
        .isEqualTo(explained);
  }
}
