package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.shell.KafkaTools;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The replica table, and plans as a second person gets them. */
final class PlanReviewTest {
  @TempDir Path folder;
  private OperationRig rig;

  @BeforeEach
  void lose_the_isr() throws IOException {
    rig = new OperationRig(folder);
    for (int i = 0; i < 30; i++) {
      rig.cluster.put(
          partition(i < 20 ? "orders" : "pay", i)
              .alive(1, "0:" + (400 + i))
              .alive(2, "0:" + (700 + i))
              .dead(3)
              .isr(3));
    }
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }

  @Test
  void the_opening_screen_shows_log_ends_without_a_key() {
    assertThat(
            rig.console()
                .inWindow(120, 35)
                .lines()
                .filter(line ->
                    line.matches(".*orders-\\d+ +│ 2 +7\\d\\d +0 │ 3 +unknown +│ 1 +4\\d\\d +0.*")))
        .hasSizeGreaterThanOrEqualTo(12);
  }

  @Test
  void an_export_has_the_whole_plan_and_marks_the_override() throws IOException {
    HeadlessConsole console = rig.console();
    console.press("/", "orders-7", "enter", "end", "o", "up", "enter", "n", "rack A", "enter");
    // The pasted path replaces the suggested one.
    console.press("e", "^r", file("plan.json"), "enter");
    JsonNode plan =
        new ObjectMapper().readTree(folder.resolve("plan.json").toFile()).get("partitions");
    assertThat(plan).hasSize(30);
    assertThat(
            plan.valueStream()
                .filter(one -> one.has("recommendedLeader"))
                .map(one ->
                    List.of(
                        one.get("partition").asText(),
                        one.get("designatedLeader").asText(),
                        one.get("recommendedLeader").asText(),
                        one.get("note").asText())))
        .containsExactly(List.of("7", "1", "2", "rack A"));
    assertThat(plan.findValues("plusUnknown")).hasSize(30).allMatch(JsonNode::asBoolean);
    assertThat(rig.tools.read("plan.md")).contains("rack A", "300 records", "pay-29");
  }

  @Test
  void a_read_only_console_reviews_a_plan_and_cannot_confirm_it() {
    rig.console()
        .press(
            "/", "orders-7", "enter", "end", "o", "up", "enter", "e", file("plan.json"), "enter");
    rig.tools.variables.put("XDG_STATE_HOME", file("colleague"));
    HeadlessConsole second = rig.console("--read-only");
    assertThat(second.press("i", file("plan.json"), "enter", "c"))
        .containsPattern("orders-7 +1 .*300 records");
    second.press("elect 30", "enter");
    assertThat(rig.tools.nothingSent()).isTrue();
  }

  @Test
  void a_row_is_copied_with_its_replicas() {
    rig.now = rig.now.plus(Duration.ofDays(1));
    HeadlessConsole console = rig.console();
    console.press("/", "pay-25", "enter", "end", "y");
    assertThat(console.clipboard().lines().skip(1))
        .singleElement()
        .asString()
        .matches("pay-25 +2 +725 +0 +3 +unknown +1 +425 +0 +after 00:53:20");
  }

  @Test
  void failures_are_counted_by_cause_and_become_past_ones() {
    HeadlessConsole console = rig.console("--salvage-dir", "none");
    console.press("a", "c");
    rig.cluster.freeze(2);
    rig.now = rig.now.plusSeconds(60);
    assertThat(console.press("elect 30", "enter"))
        .contains("30 failed", "not elected: broker 2 is not responding");
    console.press("escape");
    assertThat(console.settled()).contains("✖").doesNotContain("LOG_UNKNOWN");
    rig.cluster.thaw(2);
    assertThat(console.settled()).contains(RunText.FAILED_EARLIER).doesNotContain("✖ orders");
  }

  @Test
  void the_command_against_unclean_elections_names_every_topic_and_the_cluster() {
    for (String topic : List.of("orders", "pay")) {
      rig.cluster
          .topicPolicies()
          .put(
              topic,
              new TopicPolicy(false, false, true, OptionalLong.empty(), OptionalLong.empty()));
    }
    HeadlessConsole console = rig.console();
    console.awaitFirstReadings();
    console.settled();
    console.press("y");

    String command =
        rig.tools
            .verb("check", "--output", "json")
            .tree()
            .at("/steps/0/instructions/0/command")
            .asText();

    assertThat(command)
        .startsWith("for topic in orders pay; do kafka-configs.sh")
        .doesNotContain(KafkaTools.CONNECTION);
    assertThat(console.clipboard()).endsWith(command);
    assertThat(rig.tools.verb("check").out()).contains(command);
  }
}
