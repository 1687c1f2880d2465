package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
