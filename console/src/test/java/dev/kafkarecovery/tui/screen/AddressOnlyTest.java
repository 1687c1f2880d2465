package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.text.partitions.StatusText;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.widget.Binding;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console with no source besides the brokers. */
final class AddressOnlyTest {
  @TempDir private Path folder;

  private ConsoleRig outage() {
    ConsoleRig console = new ConsoleRig(folder, true, "", false);
    console.cluster.put(
        partition("diverged", 0).alive(1, "0:130").alive(2, "0:100 3:120").dead(4).isr(4),
        partition("lagging", 0).alive(1, "0:100").alive(2, "0:120").dead(4).isr(4));
    console.refresh();
    return console;
  }

  @Test
  void the_first_step_leads_on_to_an_election() {
    assertThat(outage().press("c", "down", "down", "down", "enter", "enter").step())
        .contains("Elect 2");
  }

  @Test
  void rows_show_what_is_known() {
    ConsoleRig console = outage();

    assertThat(console.row("diverged-0")).contains("┗ 130", "30 + unknown");
    assertThat(console.row("lagging-0"))
        .doesNotContain("┗")
        .containsPattern("\\d\\d:\\d\\d:\\d\\d");
  }

  @Test
  void the_step_follows_the_answer_to_wait() {
    assertThat(outage().press("c", "w").step()).contains("Wait for broker 4");
  }

  @Test
  void an_election_can_be_reviewed_without_declaring_the_broker_lost() {
    assertThat(outage().press("c", "e").text()).containsPattern("Type  elect \\d");
  }

  @Test
  void a_timestamp_in_the_future_bounds_nothing() {
    ConsoleRig console = new ConsoleRig(folder, true, "", false);
    console.now = console.now.minus(Duration.ofHours(4));
    console.cluster.put(partition("early", 0).alive(1, "0:100").dead(4).isr(4));
    console.refresh();

    assertThat(console.row("early-0")).endsWith("unknown");
  }

  @Test
  void waiting_is_no_answer_beside_a_suspected_election() {
    ConsoleRig console = outage();
    console.cluster.put(partition("elected", 0).alive(1, "0:100").dead(4).leader(1).isr(1));
    console.refresh();

    assertThat(console.step()).contains("elected-0");
    assertThat(console.press("c").bindings())
        .flatMap(Binding::keys)
        .contains(Key.of('p'))
        .doesNotContain(Key.of('w'));
  }

  @Test
  void the_first_snapshot_ends_the_message_that_there_is_none() {
    ConsoleRig console = new ConsoleRig(folder, true, "", false);
    console.cluster.put(partition("pay", 0).alive(1, "0:100").dead(4).isr(4));
    assertThat(console.press("c").text()).contains(StatusText.NO_METADATA);
    console.refresh();
    assertThat(console.text()).doesNotContain(StatusText.NO_METADATA);
  }

  @Test
  void a_broker_has_come_back_only_once_it_answers() {
    ConsoleRig console = new ConsoleRig(folder, true, "", false);
    console.cluster.put(partition("pay", 0).alive(1, "0:100").dead(4).dead(5).isr(5));
    console.refresh();
    console.cluster.put(partition("pay", 0).alive(1, "0:100").alive(4, "0:100").dead(5).isr(5));
    console.cluster.freeze(4);
    console.refresh();
    assertThat(console.text()).doesNotContain("4 came back");

    console.cluster.thaw(4);
    console.refresh();
    console.refresh();
    assertThat(console.text()).containsOnlyOnce("4 came back");
  }

  @Test
  void the_steps_follow_the_cluster_beneath_a_dialog() {
    ConsoleRig console = outage().window(120, 50);
    assertThat(console.press("r").step()).contains("broker 4");
    console.cluster.put(partition("other", 0).alive(1, "0:100").dead(5).isr(5));
    console.refresh();
    assertThat(console.step()).contains("brokers 4 and 5");
  }

  @Test
  void a_wider_window_fills_the_lines_that_wrapped_rows_took() {
    ConsoleRig console = new ConsoleRig(folder, true, "", false);
    for (int i = 0; i < 60; i++) {
      console.cluster.put(
          partition("accounts.balances.by-region", i)
              .alive(1, "0:130000")
              .alive(2, "0:100 3:120")
              .dead(4)
              .isr(4));
    }
    console.refresh();
    String more = console.window(140, 35).row("   … ");
    assertThat(console.window(80, 24).row("   … ")).isNotEqualTo(more);
    assertThat(console.window(140, 35).row("   … ")).isEqualTo(more);
  }

  @Test
  void the_page_of_a_step_follows_the_cluster() {
    ConsoleRig console = outage();
    assertThat(console.press("enter").text()).contains("2 partitions");
    console.cluster.put(partition("lagging", 0).alive(1, "0:120").leader(1).isr(1));
    console.refresh();
    assertThat(console.text()).contains("1 partition ", "diverged-0");

    console.cluster.put(partition("diverged", 0).alive(1, "0:130").leader(1).isr(1));
    console.refresh();
    assertThat(console.text()).contains("esc back").doesNotContain("example diverged-0");
  }
}
