package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.text.findings.FindingText;
import dev.kafkarecovery.text.partitions.BalanceText;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The restore of a topic whose records show that an application interprets it. */
final class RestoreApplicationsTest extends RestoreFixture {
  private static final String POSITION = "[\"pg\",{\"db\":1}]={\"lsn\":7}";
  private static final String SCHEMA = "{\"keytype\":\"SCHEMA\",\"magic\":1}={\"id\":4711}";
  private static final String CONFIG =
      "connector-pg={\"properties\":{\"password\":\"hunter2\",\"connector.class\":\"X\"}}";

  @BeforeEach
  void compact() {
    leader.config.put("cleanup.policy", "compact");
  }

  private Rig.Run repair(String... arguments) {
    return incident.rig.tools.run(RepairCommand::new, arguments);
  }

  private List<String> findings() {
    return repair("check", "--output=json").tree().get("findings").findValuesAsText("kind");
  }

  @Test
  void positions_are_left_out_until_their_topic_is_named() throws IOException {
    incident.lose(plain(0, 10, POSITION));
    assertThat(findings()).contains("APPLICATIONS_MUST_WAIT", "NOT_RESTORED");
    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEmpty();
    assertThat(findings())
        .contains("APPLICATION_TOPICS_TRUNCATED")
        .doesNotContain("APPLICATIONS_MUST_WAIT", "NOT_RESTORED");
    assertThat(incident.report())
        .contains("1 left out", BalanceText.status(RecordStatus.APPLICATION_STATE));
    assertThat(incident.rig.report().findValuesAsText("fate")).containsExactly("INTERNAL");

    incident.produce("--topic=pay");
    assertThat(incident.restored()).isEqualTo("{\"lsn\":7}");
  }

  @Test
  void there_is_no_all_clear_until_the_steps_are_marked_as_done() {
    incident.lose(plain(0, 10, POSITION));
    incident.produce();
    Rig.Run check = repair("check", "--output=json");
    assertThat(check.status()).isEqualTo(1);
    assertThat(check.tree().findValuesAsText("command"))
        .as("for scripts")
        .noneMatch(command -> command.contains("produce") || command.contains("dismiss"));
    repair("dismiss", "applications", "--only=other", "--yes");
    assertThat(repair("check").status()).isEqualTo(1);
    repair("dismiss", "applications", "--only=pay", "--yes");
    assertThat(repair("check").status()).isZero();
  }

  @Test
  void a_correction_holds_for_later_checks() {
    incident.lose(plain(0, 10, POSITION));
    assertThat(incident.produce("--treat-as=pay=odd").status()).isEqualTo(2);
    assertThat(incident.produce("--treat-as=py=ordinary").status()).isEqualTo(2);
    assertThat(incident.produce("--treat-as=pay=ordinary", "--exclude-topic=py").status())
        .isEqualTo(2);
    assertThat(incident.produce("--exclude-topic=pay").status()).isEqualTo(2);
    assertThat(incident.restored()).isEmpty();
    incident.produce("--treat-as=pay=ordinary");
    assertThat(incident.restored()).isEqualTo("{\"lsn\":7}");
    assertThat(repair("check").status()).isZero();
  }

  @Test
  void a_replayed_log_is_restored_after_a_restart_of_its_application() {
    incident.lose(plain(0, 10, SCHEMA));
    incident.leaderGets(plain(9, 10, "{\"keytype\":\"NOOP\",\"magic\":0}="));
    incident.produce();
    assertThat(incident.restored()).isEqualTo("{\"id\":4711}");
    assertThat(repair("check").out()).doesNotContain("4711");
  }

  @Test
  void a_replayed_log_with_a_newer_record_stays_as_it_is_even_if_named() {
    incident.lose(plain(0, 10, SCHEMA));
    incident.leaderGets(plain(9, 10, "{\"keytype\":\"SCHEMA\",\"magic\":1,\"subject\":\"b\"}={}"));
    incident.produce("--topic=pay");
    assertThat(incident.restored()).isEmpty();
    assertThat(repair("check").out()).contains("4711");
  }

  @Test
  void a_schema_that_was_registered_again_under_its_key_counts_as_lost() {
    incident.lose(plain(0, 10, SCHEMA));
    incident.leaderGets(plain(9, 10, SCHEMA.replace("}={", "}={\"schema\":\"other\",")));

    incident.produce();

    assertThat(repair("check").out()).contains("4711");
  }

  @Test
  void a_write_during_the_review_is_noticed() {
    incident.lose(plain(0, 10, SCHEMA));
    HeadlessConsole console = incident.rig.console();
    console.select("1 saved record");
    console.press("c");
    incident.leaderGets(plain(9, 10, "other=schema"));
    console.press("restore 1", "enter");
    assertThat(incident.restored()).isEmpty();
    assertThat(findings()).doesNotContain("NOT_RESTORED");
  }

  @Test
  void a_write_just_before_the_batch_fails_the_restore() {
    incident.lose(plain(0, 10, SCHEMA));
    leader.script.add((id, batch) -> {
      incident.leaderGets(plain(9, 10, "other=schema"));
      return leader.write(id, batch);
    });
    assertThat(incident.produce().status()).isEqualTo(1);
  }

  @Test
  void the_console_restores_positions_once_they_are_chosen() {
    incident.lose(plain(0, 10, POSITION));
    incident.produce();
    HeadlessConsole console = incident.rig.console();
    console.select("1 record left out");
    console.press("c", "^w", " ", "enter");
    console.press("restore 1", "enter");
    assertThat(incident.restored()).isEqualTo("{\"lsn\":7}");
    console.select("1 application topic");
    console.press("x", "dismiss 1", "enter");
    assertThat(repair("check").status()).isZero();
  }

  @Test
  void settings_are_not_shown_even_after_a_correction() throws IOException {
    incident.lose(plain(0, 10, CONFIG));
    HeadlessConsole console = incident.rig.console();
    console.select("1 saved record");
    assertThat(console.press("c", "enter")).contains("connector-pg").doesNotContain("hunter2");
    console.press("^g", "pay=ordinary", "enter");
    assertThat(console.press("enter"))
        .contains("connector-pg", "an ordinary topic")
        .doesNotContain("hunter2");

    incident.leaderGets(plain(9, 10, "connector-other={}"));
    Rig.Run restore = incident.produce();
    String check = repair("check").out();
    assertThat(check).contains("pg was created");
    assertThat(restore.out() + restore.err() + check + incident.report()).doesNotContain("hunter2");
  }

  /** The group had read up to this offset, and {@code between} was written before the restore. */
  @ParameterizedTest
  @CsvSource({"13, '', 13", "12, '', 12", "13, newer, 10"})
  void a_group_moves_only_past_restored_records_that_it_had_read(
      long read, String between, long expected) {
    leader.config.remove("cleanup.policy");
    incident.rig.cluster.repairs().committed("billing", PAY, read);
    incident.lose(plain(0, 10, "a b c"));
    repair("offsets", "--yes");
    if (!between.isEmpty()) {
      incident.leaderGets(plain(9, 10, between));
    }
    assertThat(incident.produce().out()).contains("billing");
    incident.rig.cluster.repairs().grow(PAY, leader.logEnd(PAY));

    List<String> changes =
        repair("offsets", "--skip-restored", "--yes", "--output=json")
            .tree()
            .get("changes")
            .findValuesAsText("change");
    assertThat(changes).isEqualTo(expected == 10 ? List.of() : List.of("10 -> " + expected));
    assertThat(findings()).noneMatch(kind -> kind.startsWith("GROUPS_"));
  }

  @Test
  void a_restore_straight_after_collect_names_the_groups_past_the_divergence() {
    leader.config.remove("cleanup.policy");
    incident.rig.cluster.repairs().committed("billing", PAY, 12);
    incident.rig.cluster.repairs().committed("behind", PAY, 10);
    incident.leaveRecordsOnDisk();
    incident.rig.tools.file("disk/replication-offset-checkpoint", "0\n1\npay 0 12\n");
    Rig.Run collect =
        incident.rig.tools.run(SalvageCommand::new, "collect", "@saved", "--log-dirs", "@disk");
    assertThat(collect.status()).as(collect.err()).isZero();
    assertThat(incident.produce().out()).contains("billing").doesNotContain("behind");
  }

  @Test
  void an_offered_skip_is_part_of_the_verdict() {
    FindingSummary skip = new FindingSummary(GroupCheck.WILL_REPEAT.code(), 1, List.of("billing"));
    assertThat(FindingText.verdict(List.of(skip))).isNotEqualTo(FindingText.verdict(List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {SCHEMA, CONFIG})
  void memory_is_exported_before_its_application_stops(String record) {
    incident.lose(plain(0, 10, record));
    assertThat(details("APPLICATIONS_MUST_WAIT")).containsSubsequence("export", "GET /", "stop");

    incident.produce();

    assertThat(details("APPLICATION_TOPICS_TRUNCATED"))
        .containsSubsequence("export", "GET /", "start");
  }

  @Test
  void names_alone_lead_to_no_reset_and_no_deletion() {
    FakeCluster cluster = incident.rig.cluster;
    TopicPartition changelog = new TopicPartition("shop-orders-changelog", 0);
    cluster.put(
        partition("carts", 0).alive(1, "0:10").leader(1).isr(1),
        partition(changelog.topic(), 0).alive(1, "0:100").dead(3).isr(3));
    cluster.topicClient().create(changelog, cluster.state(changelog).topicId(), 100);
    cluster.repairs().committed("shop", new TopicPartition("carts", 0), 10);
    incident.rig.recover();

    assertThat(details("STREAMS_STATE"))
        .contains("aside", "only copy")
        .doesNotContain("application-reset", "delete its");
  }

  private String details(String kind) {
    for (JsonNode finding : repair("check", "--output=json").tree().get("findings")) {
      if (finding.get("kind").asText().equals(kind)) {
        return finding.get("details").toString();
      }
    }
    throw new AssertionError(kind + " is not among " + findings());
  }

  @ParameterizedTest
  @CsvSource({"^k, 1", "'', 0"})
  void the_console_moves_groups_with_the_restore_only_if_that_is_chosen(String key, int skips)
      throws IOException {
    leader.config.remove("cleanup.policy");
    FakeRepairs kafka = incident.rig.cluster.repairs();
    kafka.committed("billing", PAY, 13);
    incident.lose(plain(0, 10, "a b c"));
    repair("offsets", "--yes");
    kafka.step =
        () -> {
          if (leader.logEnd(PAY) == 13) {
            kafka.step = () -> {};
            kafka.grow(PAY, 13);
          }
        };
    HeadlessConsole console = incident.rig.console();
    console.select("3 saved records");

    console.press("c", key, "restore 3", "enter");

    assertThat(incident.rig.report().findValuesAsText("change"))
        .filteredOn("10 -> 13"::equals)
        .hasSize(skips);
  }

  @Test
  void a_status_topic_beyond_the_limit_is_named_as_unread() {
    incident.lose(plain(0, 10, POSITION));
    for (int i = 10; i <= 30; i++) {
      incident.rig.cluster.put(partition("status" + i, 0).alive(1, "0:1").leader(1).isr(1));
    }
    assertThat(repair("check", "--output=json").out())
        .contains("status30")
        .doesNotContain("status29");
  }
}
