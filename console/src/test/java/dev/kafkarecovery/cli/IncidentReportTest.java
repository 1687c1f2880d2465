package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster.Call;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report over several runs of the tools and the console. */
final class IncidentReportTest {
  @TempDir Path folder;
  private OperationRig rig;

  @BeforeEach
  void make_a_cluster() throws IOException {
    rig = new OperationRig(folder);
  }

  private static Partitions losing30(int number) {
    return partition("t", number).onDisk(3, "0:130").alive(1, "0:100").isr(3);
  }

  @Test
  void summary_adds_a_group_up_and_the_results_are_sorted_and_end_with_the_next_step() {
    rig.cluster.put(
        losing30(10),
        losing30(2),
        partition("t", 11).alive(1, "0:5").elr(1),
        partition("u", 0).dead(3).isr(3));

    List<String> lines = rig.recover("--salvage-dir", "@saved").out().lines().toList();

    assertThat(lines).anyMatch(line -> line.matches(" +2 .* 60 records.*"));
    assertThat(lines)
        .filteredOn(line -> line.startsWith("t-"))
        .map(line -> line.split(":")[0])
        .containsExactly("t-2", "t-10", "t-11");
    assertThat(lines)
        .anySatisfy(line -> assertThat(line).contains("3 of 4", "1 is STILL OFFLINE"))
        .last()
        .asString()
        .contains("bin/kafka-recovery repair replicas");
  }

  @Test
  void report_covers_console_and_tools_and_keeps_the_loss_of_an_earlier_outage()
      throws IOException {
    rig.cluster.put(losing30(0));
    rig.console("--salvage-dir", "@saved").press("ac", "elect 1", "enter");
    rig.cluster.put(partition("t", 0).dead(1).alive(2, "0:100 2:110").isr(1));

    assertThat(rig.recover("--salvage-dir", "@saved").status()).isZero();

    JsonNode topic = rig.report().at("/topics/0");
    assertThat(topic.findValuesAsText("state")).containsExactly("ELECTED", "ELECTED");
    assertThat(
            rig.tools
                .run(RepairCommand::new, "report", "--from-journals", "--output=markdown")
                .out())
        .contains(
            "| 30 records | 100-129 |",
            "| unknown (broker 1) | from 110, or lower if diverged | after ");
    assertThat(Instant.parse(topic.at("/saved/0/span/lastWrite").asText()).toEpochMilli())
        .isEqualTo(OperationRig.FIRST_WRITE_MS + 129_000);
    assertThat(rig.console().press("l"))
        .as("a console that is opened later")
        .contains("30 records were counted as truncated", "broker 1 may have had more");
  }

  @Test
  void leader_that_returns_with_less_is_in_the_report_and_an_unseen_return_is_unknown()
      throws IOException {
    rig.cluster.put(
        partition("t", 0).dead(3).alive(1, "0:100").isr(3),
        partition("t", 1).dead(3).isr(3),
        losing30(2));
    HeadlessConsole console = rig.console();
    rig.cluster.put(partition("t", 0).alive(3, "0:96").alive(1, "0:100").isr(3).leader(3));
    console.refresh();
    console.press("escape");
    rig.cluster.lead(new TopicPartition("t", 1), OptionalInt.of(3));
    rig.recover();

    assertThat(rig.report().findValuesAsText("state"))
        .containsExactly("RETURNED", "RETURNED", "ELECTED");
    assertThat(rig.report().findValuesAsText("lost")).containsExactly("unknown", "unknown", "30");
    assertThat(rig.report().at("/topics/0/outages/0/impact/loss/counted").asLong()).isEqualTo(4);
  }

  @Test
  void refused_election_costs_nothing_and_another_leader_costs_its_own_loss() throws IOException {
    rig.cluster.put(partition("t", 0).dead(3).alive(2, "0:5").isr(3), losing30(1).alive(2, "0:60"));
    rig.cluster.refuse(new TopicPartition("t", 0), "\u001b[2J<b>");
    rig.cluster.before(Call.ELECTION, () -> rig.cluster.fence(1));

    rig.recover();

    assertThat(rig.report().findValuesAsText("lost")).containsExactly("70");
    assertThat(rig.report().has("recoveredAt")).isFalse();
    assertThat(rig.state(".md"))
        .contains("instead of broker 1", "2J")
        .doesNotContain("\u001b", "<b>");
  }

  @Test
  void compacted_counts_are_upper_bounds_and_an_abandoned_commit_proves_nothing() {
    rig.cluster.put(
        losing30(0).with(one -> one.withLog(one.log().map(log -> log.sparseIf(true)))),
        partition("u", 0).dead(4).alive(1, "0:150").alive(2, "0:100 2:120").isr(4));
    rig.cluster.commit(
        new AffectedClients(
            Map.of(new TopicPartition("u", 0), Map.of("audit", 150L)), Map.of(), true, Map.of()));

    assertThat(rig.recover().out()).contains("up to 30 records");
    assertThat(rig.state(".md")).contains("up to 30", "audit").doesNotContain("at least");
  }

  @Test
  void group_keeps_its_text_while_its_first_partition_changes_under_a_dialog() {
    rig.cluster.put(
        partition("t", 0).dead(3).alive(1, "0:100").isr(3),
        partition("t", 1).dead(3).alive(1, "0:100").isr(3));
    HeadlessConsole console = rig.console();
    console.press("b");
    rig.cluster.put(partition("t", 0).onDisk(3, "0:100").alive(1, "0:100").isr(3), losing30(1));
    console.refresh();

    assertThat(console.press()).doesNotContain("have all records", "30 records");
    assertThat(console.press("escape")).contains("have all records", "30 records");
  }

  @Test
  void leader_that_a_reassignment_would_delete_cannot_be_chosen() {
    rig.cluster.put(
        partition("t", 0)
            .dead(3)
            .alive(1, "0:100")
            .alive(2, "0:90")
            .isr(3)
            .reassigning(List.of(), List.of(2)));
    HeadlessConsole console = rig.console();

    assertThat(console.press("o")).contains("removes broker 2");
    assertThat(console.press("down", "enter", "escape", "c")).doesNotContain("override");
  }

  @Test
  void outage_that_a_console_only_saw_replaces_the_all_clear() {
    rig.cluster.put(losing30(0));
    rig.recover();
    rig.cluster.put(losing30(1));
    rig.console().press();

    assertThat(rig.console("--read-only").press("l")).contains("1 is STILL OFFLINE");
  }

  @Test
  void salvage_commands_read_the_folders_of_the_console() {
    rig.cluster.put(losing30(0));
    rig.console("--salvage-dir", "@saved").press("ac", "elect 1", "enter");
    rig.tools.variables.put("BARE", "");

    assertThat(rig.tools.run(SalvageCommand::new, "list", "@saved", "--verify").out())
        .contains("in 20261129T120431Z-1", "1 range with 30 records", "All files are intact");
  }
}
