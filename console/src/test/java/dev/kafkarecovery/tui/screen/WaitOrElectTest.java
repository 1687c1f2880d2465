package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.WaitOrElect;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.plan.Decision;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WaitOrElectTest {
  @TempDir private Path folder;

  private ConsoleRig recovery() {
    return Scene.recovery(new ConsoleRig(folder, true, "", false)).window(120, 35);
  }

  @Test
  void the_wait_leads_to_the_topics_and_a_topic_to_a_review_with_its_counts() {
    ConsoleRig console = recovery().press("down", "c");

    assertThat(console.row("payments.ledger")).contains("2 h 10 min", "1,534", "480");
    assertThat(console.row("__consumer_offsets ")).contains("lost: 12");
    assertThat(console.press("@payments.ledger", " ", "c").text()).contains("Elect 2", "2,014");
  }

  @Test
  void the_cost_follows_the_chosen_leader() {
    assertThat(recovery().press("v", "@catalog.prices", "o", "down", "enter").row("catalog.prices"))
        .contains("200");
  }

  @Test
  void no_time_is_promised_where_the_recovery_does_not_help() {
    ConsoleRig console = recovery();
    console.cluster.put(
        partition("other", 0).alive(1, "0:10").dead(4).isr(4),
        partition("short", 0).alive(1, "0:10").onDisk(3, "0:5").isr(3));
    console.refresh();
    console.press("v");

    assertThat(console.row("▸ other")).doesNotContain("min").contains("unknown");
    assertThat(console.row("▸ short")).doesNotContain("min");
  }

  @Test
  void a_topic_counts_the_partitions_that_the_recovery_brings_back() {
    ConsoleRig console = recovery();
    console.cluster.put(partition("catalog.prices", 2).alive(1, "0:10").dead(4).isr(4));
    console.refresh();

    assertThat(console.press("v").row("▸ catalog.prices"))
        .contains(" 3 ", "10 min for 2", "unknown");
  }

  @Test
  void a_starting_replica_with_more_records_is_worth_the_wait_although_it_was_not_in_sync() {
    ConsoleRig console = recovery();
    console.cluster.put(partition("better", 0).alive(1, "0:100").onDisk(3, "0:150").dead(4).isr(4));
    console.refresh();

    assertThat(console.press("v").row("▸ better")).contains("2 h 10 min, ");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_gain_is_promised_only_once_the_starting_replica_was_read(boolean read) {
    ConsoleRig console = recovery();
    Partitions better = partition("better", 0).alive(1, "0:100").dead(4).isr(4);
    console.cluster.put(read ? better.onDisk(3, "0:150") : better.dead(3));
    console.refresh();
    Decision decision = console.session.state().decision(better.build().id()).orElseThrow();

    WaitOrElect.Waiting waiting =
        WaitOrElect.of(console.session.state().advice(), List.of(decision), any -> true).waiting();

    assertThat(waiting.awaited()).containsExactly(3);
    assertThat(waiting.gainSeen()).isEqualTo(read);
  }

  @Test
  void a_stale_starting_replica_is_not_waited_for_beside_the_disk_of_an_in_sync_one() {
    ConsoleRig console = recovery();
    console.cluster.put(
        partition("better", 0).alive(1, "0:100").onDisk(3, "0:150").onDisk(4, "0:170").isr(4));
    console.refresh();

    assertThat(console.press("v").row("▸ better")).contains("broker 4").doesNotContain("min");
  }

  @Test
  void abandoned_records_of_an_internal_topic_are_saved_and_not_lost() {
    ConsoleRig console = new ConsoleRig(folder, true, "", false).window(200, 50);
    console.salvage = Optional.of(folder.resolve("saved"));
    console.cluster.put(
        partition("__consumer_offsets", 0)
            .alive(1, "0:41")
            .alive(2, "0:38 1:46")
            .onDisk(3, "0:38 1:46 2:61")
            .isr(3));
    console.refresh();

    assertThat(console.press("a", "c").row("Lost for good"))
        .contains(" 15 records")
        .doesNotContain("18");
  }

  @Test
  void one_key_takes_back_the_choice_for_many_partitions() {
    ConsoleRig console = recovery().press("v", "@catalog.prices");
    String recommended = console.row("catalog.prices");

    assertThat(console.press("o", "down", "enter", "o", "r").row("catalog.prices"))
        .isEqualTo(recommended);
  }

  @RepeatedTest(20)
  void a_topic_and_the_bar_count_what_the_review_saves(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    ConsoleRig console = new ConsoleRig(folder, true, "", false).window(200, 50);
    console.salvage = Optional.of(folder.resolve("saved"));
    int current = 0;
    int abandoned = 0;
    for (int i = random.nextInt(4); i >= 0; i--) {
      int fork = 1 + random.nextInt(1_000_000);
      int ahead = 2 + random.nextInt(99);
      int dropped = 2 + random.nextInt(99);
      console.cluster.put(
          partition("pay", i)
              .alive(1, "0:%d 2:%d".formatted(fork, fork + 5))
              .alive(2, "0:" + (fork + dropped))
              .onDisk(3, "0:%d 2:%d".formatted(fork, fork + 5 + ahead))
              .isr(3));
      current += ahead;
      abandoned += dropped;
    }
    console.coming(3, BrokerRecovery.State.RECOVERING, 1_000, Duration.ofHours(1));
    console.refresh();

    assertThat(console.press("v").row("▸ pay"))
        .contains(" " + current + " records", " " + abandoned + " abandoned");
    assertThat(console.row("Records:"))
        .contains(" " + current + " at risk", " " + abandoned + " abandoned");
    assertThat(console.press("a", "c").row("Saved first"))
        .contains(" " + (current + abandoned) + " records");
  }
}
