package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.marker;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.cli.RestoreRig.transactional;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.advice.Advisor;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.OperatorChoices;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import dev.kafkarecovery.tui.terminal.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the report says first, of the incident and of each topic. */
final class RecordTotalsTest {
  @TempDir private Path folder;
  private RestoreRig incident;
  private OperationRig rig;

  @BeforeEach
  void start() throws IOException {
    incident = new RestoreRig(folder);
    rig = incident.rig;
  }

  private Rig.Run repair(String... arguments) {
    return rig.tools.run(RepairCommand::new, arguments);
  }

  private static String firstFact(String report, String topic) {
    return report
        .lines()
        .dropWhile(line -> !line.equals("## " + topic))
        .filter(line -> line.startsWith("- "))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void restored_records_are_not_called_lost_and_markers_explain_the_gap() throws IOException {
    rig.cluster.put(partition("__consumer_offsets", 0).alive(1, "0:10").dead(3).isr(3));
    incident.lose(transactional(0, 10, 7, "a b"), marker(0, 12, 7, ControlRecordType.COMMIT));
    incident.produce();

    String report = incident.tables();
    assertThat(report.lines().toList().get(2)).contains("2 records were truncated: 2 put back.");
    assertThat(firstFact(report, "pay"))
        .isEqualTo("- 2 records were truncated: 2 put back. No record found in a log was lost.");
    assertThat(report)
        .containsSubsequence(
            "## pay", "consumer_offsets", "## Details", "3 records", "1 of them held no record");
  }

  @Test
  void one_topic_can_be_printed_alone() {
    rig.cluster.put(partition("other", 0).alive(1, "0:10").dead(3).isr(3));
    incident.lose(plain(0, 10, "a b"));
    String summary = repair("report", "--topic", "pay", "--output", "markdown").out();
    assertThat(firstFact(summary, "pay")).contains("2 saved");
    assertThat(summary).doesNotContain("other", "Journal");
    assertThat(repair("report", "--topic", "pay", "--output", "json").tree().get("topics"))
        .hasSize(1);
    assertThat(repair("report", "--topic", "none").status()).isEqualTo(2);
  }

  @Test
  void every_remote_range_is_named_in_the_review_and_the_report() throws IOException {
    rig.cluster.put(
        pay()
            .alive(1, "0:10")
            .onDisk(3, "0:900")
            .with(one -> one.withLog(one.log().map(log -> log.offloadedBefore(860))))
            .isr(3));
    assertThat(rig.recover().err()).contains("pay-0 10-859");
    String report = incident.report();
    assertThat(firstFact(report, "pay")).contains("890 at risk");
    assertThat(report)
        .contains("40 only on an offline replica's disk, 850 may still be in remote storage");
    assertThat(report).contains("pay-0 10-859");

    rig.cluster.put(pay().alive(1, "0:10").alive(3, "0:10").leader(1).isr(1, 3));
    HeadlessConsole console = rig.console();
    console.settled();
    assertThat(console.inWindow(200, 50).lines().filter(line -> line.contains("▶")))
        .singleElement()
        .asString()
        .contains("remote segments");
  }

  @Test
  void offsets_at_risk_in_remote_storage_keep_the_result_from_being_certain() throws IOException {
    incident.holds(3, plain(0, 10, "a b"));
    incident.elect(
        pay()
            .alive(1, "0:10")
            .with(one -> one.withLog(one.log().map(log -> log.offloadedBefore(8))))
            .onDisk(3, "0:12")
            .isr(3));
    incident.produce();

    String beforeTopics = incident.report().split("\n## ", -1)[0];
    assertThat(beforeTopics)
        .contains("2 put back", "8 offsets")
        .doesNotContain("none lost", "disk was lost");
  }

  @Test
  void every_declared_broker_is_listed() throws IOException {
    rig.cluster.put(pay().alive(1, "0:10").dead(3).dead(4).onDisk(5, "0:10").isr(5));
    rig.recover("--lost-brokers", "3,5");
    rig.cluster.repairs().copies = true;
    repair("replicas", "--lost-brokers", "4", "--lower-replication-factor", "--yes");
    assertThat(incident.report()).contains("Declared lost: brokers 3, 4 and 5.");
  }

  @Test
  void a_group_that_is_created_after_the_recovery_was_not_set_back() {
    rig.cluster.put(
        pay().alive(1, "0:10").leader(1).isr(1),
        partition("__consumer_offsets", 0).alive(1, "0:10").dead(3).isr(3));
    rig.cluster.repairs().committed("old", RestoreRig.PAY, 5);
    rig.recover();
    rig.cluster.repairs().committed("new", RestoreRig.PAY, 5);
    assertThat(
            repair("check", "--output", "json")
                .tree()
                .get("findings")
                .valueStream()
                .filter(one -> one.get("kind").asText().equals("GROUPS_SET_BACK"))
                .map(one -> one.get("subjects").toString()))
        .containsExactly("[\"old\"]");
  }

  private static String sums(String text) {
    Matcher sums = Pattern.compile("\\d+ records were truncated: [^.\\n]+").matcher(text);
    assertThat(sums.find()).as(text).isTrue();
    return sums.group();
  }

  /** Of 6 records, 2 are restored, 1 was aborted, and 3 of another topic were not saved. */
  private void restoreSome() {
    rig.cluster.put(partition("other", 0).alive(1, "0:10").onDisk(3, "0:13").isr(3));
    rig.recover();
    incident.lose(
        plain(0, 10, "a b"),
        transactional(0, 12, 7, "c"),
        marker(0, 13, 7, ControlRecordType.ABORT));
    incident.produce();
  }

  @Test
  void the_console_the_check_and_the_report_give_the_same_sums() throws IOException {
    restoreSome();
    HeadlessConsole console = rig.console();
    console.settled();

    assertThat(
            Stream.of(incident.report(), repair("check").out(), String.join("\n", console.brief()))
                .map(RecordTotalsTest::sums))
        .containsOnly("6 records were truncated: 3 at risk, 2 put back, 1 left out");
    assertThat(console.inWindow(80, 24)).contains("░ 3 at risk  █ 2 put back  ▄ 1 left out");
    assertThat(console.brief()).hasSizeLessThan(8);
  }

  @Test
  void the_last_line_is_green_only_if_no_record_is_missing() {
    incident.lose(plain(0, 10, "a b"));
    rig.cluster.put(pay().alive(1, "0:10").leader(1).isr(1));
    incident.produce();
    HeadlessConsole console = rig.console();
    console.settled();
    assertThat(console.verdict()).isEqualTo(Role.DONE);

    rig.cluster.put(partition("other", 0).alive(1, "0:10").onDisk(3, "0:13").isr(3));
    rig.recover();
    rig.cluster.put(partition("other", 0).alive(1, "0:10").leader(1).isr(1));
    console.settled();
    assertThat(console.verdict()).isEqualTo(Role.BORDER_ACTIVE);
  }

  @Test
  void owners_are_told_of_restored_records_and_not_of_their_loss() {
    restoreSome();

    assertThat(repair("report", "--topic", "pay").out())
        .contains("new offsets", "late", "twice", "never acknowledged")
        .doesNotContain("Not in the topic", "send what");
    assertThat(repair("report", "--topic", "other").out())
        .contains("partition 0 (10-12)", "send what")
        .doesNotContain("twice");
  }

  @Test
  void a_topic_is_writable_once_its_min_isr_is_met() {
    rig.cluster.repairs().defaultMinIsr = OptionalInt.of(2);
    incident.lose(plain(0, 10, "a b"));
    rig.now = rig.now.plusSeconds(20);
    assertThat(repair("report", "--topic", "pay").out()).contains("STILL FAILED at 12:04:51");

    rig.now = rig.now.plusSeconds(64);
    rig.cluster.put(pay().alive(1, "0:10").alive(3, "0:10").leader(1).isr(1, 3));
    repair("check");
    rig.now = rig.now.plusSeconds(600);
    assertThat(repair("report", "--topic", "pay").out())
        .contains("back by 12:04:31", "possible by 12:05:55");
  }

  @Test
  void the_report_needs_no_cluster() throws IOException {
    assertThat(repair("report", "--from-journals").status()).isEqualTo(2);
    restoreSome();
    String live = repair("report").out();
    rig.tools.clusters =
        (properties, addOns, disks, clock) -> {
          throw new AssertionError("a cluster was asked");
        };

    assertThat(sums(repair("report", "--from-journals").out())).isEqualTo(sums(live));
    rig.tools.variables.put("BARE", "");
    assertThat(sums(repair("report").out())).isEqualTo(sums(live));

    rig.tools.file(
        "state/kafka-recovery-console/old.jsonl",
        Files.readString(Path.of("src/test/resources/releases/d4ff8ef/journal.jsonl")));
    Rig.Run ambiguous = repair("report");
    assertThat(ambiguous.status()).isEqualTo(2);
    assertThat(ambiguous.err()).contains(FakeCluster.ID);
    assertThat(sums(repair("report", "--from-journals=" + FakeCluster.ID).out()))
        .isEqualTo(sums(live));
  }

  @Test
  void a_report_from_journals_does_not_take_the_name_of_a_cluster_that_was_not_asked()
      throws IOException {
    restoreSome();
    rig.tools.file("config/kafka-recovery-console/config.properties", "cluster.staging.theme=dark");
    assertThat(repair("report", "--cluster=staging", "--output=markdown").out())
        .contains("staging");

    for (String part : List.of("--output=markdown", "--topic=pay")) {
      assertThat(
              repair("report", "--from-journals=" + FakeCluster.ID, "--cluster=staging", part)
                  .out())
          .contains(FakeCluster.ID)
          .doesNotContain("staging");
    }
  }

  @Test
  void a_broker_that_was_declared_lost_is_not_to_be_started() {
    rig.cluster.put(pay().alive(1, "0:10").dead(3).dead(4).isr(3));
    rig.recover("--lost-brokers", "3");

    assertThat(repair("check").out())
        .contains("Broker 3 was declared lost", "whether broker 4 is safe to start")
        .doesNotContain("whether broker 3", "whether brokers 3", "tart broker 3");
  }

  @Test
  void saved_records_are_known_to_be_saved_before_the_first_check() {
    incident.lose(plain(0, 10, "a b"));
    RecoveryContext context =
        new RecoveryContext(
            rig.cluster,
            new IncidentLog(
                new JournalStore(
                    Optional.empty(),
                    folder.resolve("state/kafka-recovery-console"),
                    folder,
                    Clock.systemUTC()),
                FakeCluster.ID),
            Optional.empty(),
            Optional.empty(),
            ExecutionSettings.DEFAULT,
            ElectionSources.NONE);
    ClusterSnapshot now = Snapshots.of(FakeCluster.ID, rig.now, List.of(), 0, List.of(), List.of());

    Collector collector = Advised.collector(context);
    LogTail saved =
        new LogTail(RestoreRig.PAY, pay().alive(1, "0:10").build().topicId(), 3, 10, 12);
    collector.take(now);
    assertThat(
            collector.takeNodes(
                Map.of(
                    3,
                    Advised.node(
                        3,
                        BrokerRecovery.State.UNKNOWN,
                        new StartVerdict(List.of(), List.of(saved), Set.of(), Set.of())))))
        .isTrue();
    collector.readJournals(failure -> {});
    assertThat(
            Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()))
                .nodes()
                .get(3)
                .step())
        .isEqualTo(StartAdvice.Need.START);
  }

  /** The console sees the partition offline, and then with a leader. */
  private HeadlessConsole watch(Partitions offline, Partitions led) {
    rig.cluster.put(offline);
    HeadlessConsole console = rig.console();
    console.settled();
    rig.cluster.put(led);
    console.settled();
    console.settled();
    return console;
  }

  @Test
  void an_unread_broker_that_returns_after_other_leaders_is_neither_an_all_clear_nor_an_alarm()
      throws IOException {
    HeadlessConsole console =
        watch(
            pay().alive(1, "0:100").dead(3).isr(3),
            pay().alive(1, "0:100").alive(3, "0:100").leader(3).isr(1, 3).passedOn(2));

    assertThat(console.inWindow(120, 35))
        .contains("No loss was seen; broker 3")
        .doesNotContain("▲", "all records");
    assertThat(console.verdict()).isEqualTo(Role.BORDER_ACTIVE);
    assertThat(incident.report())
        .doesNotContain("No record was lost", "disk was lost", "Not in the topic");
    JsonNode impact = repair("report", "--output", "json").tree().at("/topics/0/outages/0/impact");
    assertThat(impact.at("/loss/lost").asText()).isEqualTo("unknown");
    assertThat(impact.at("/loss/unseen").toString()).isEqualTo("[3]");
    assertThat(impact.has("unreadLeader")).as("a key that released schemas refuse").isFalse();
  }

  @Test
  void a_broker_that_returns_with_the_log_that_was_read_lost_nothing() {
    HeadlessConsole console =
        watch(
            pay().alive(1, "0:100").onDisk(3, "0:120").isr(3),
            pay().alive(1, "0:120").alive(3, "0:120").leader(3).isr(1, 3));

    assertThat(console.inWindow(120, 35)).contains("No record found in a log was lost");
    assertThat(console.verdict()).isEqualTo(Role.DONE);
  }

  @Test
  void a_return_counts_the_abandoned_records_that_followers_truncate() {
    watch(
        pay().alive(1, "0:104").onDisk(3, "0:100 2:120").isr(3),
        pay().alive(1, "0:100 2:120").alive(3, "0:100 2:120").leader(3).isr(1, 3));

    JsonNode loss =
        repair("report", "--output", "json").tree().at("/topics/0/outages/0/impact/loss");
    assertThat(loss.get("lost").asText()).isEqualTo("0");
    assertThat(loss.get("abandoned").asLong()).isEqualTo(4);
  }

  @Test
  void the_loss_of_an_unread_broker_that_returns_with_less_is_a_lower_bound() throws IOException {
    watch(
        pay().alive(1, "0:100").dead(3).isr(3),
        pay().alive(1, "0:40").alive(3, "0:40").leader(3).isr(1, 3));

    assertThat(incident.report())
        .contains("60 lost", "more were lost is unknown", "(40-99", "from 100");
  }

  @Test
  void a_broker_that_returns_with_less_than_was_read_has_lost_the_difference() throws IOException {
    watch(
        pay().alive(1, "0:100").onDisk(3, "0:150").isr(3),
        pay().alive(1, "0:40").alive(3, "0:40").leader(3).isr(1, 3));

    assertThat(incident.report()).contains("110 lost", "(40-149)").doesNotContain("is unknown:");
  }

  @Test
  void abandoned_records_that_were_not_saved_are_missing() throws IOException {
    rig.cluster.put(pay().alive(1, "0:10 2:15").onDisk(3, "0:10 2:15").alive(4, "0:12").isr(3));
    rig.recover();

    assertThat(sums(incident.report())).isEqualTo("2 records were truncated: 2 lost");
  }

  @Test
  void abandoned_records_that_were_saved_are_left_out() throws IOException {
    incident.holds(4, plain(0, 10, "a b"));
    incident.elect(pay().alive(1, "0:10 2:15").onDisk(3, "0:10 2:15").alive(4, "0:12").isr(3));

    assertThat(sums(incident.report())).isEqualTo("2 records were truncated: 2 left out");

    rig.cluster.put(
        pay()
            .alive(1, "0:10 2:15")
            .alive(3, "0:10 2:15")
            .alive(4, "0:10 2:15")
            .leader(1)
            .isr(1, 3, 4));
    HeadlessConsole console = rig.console();
    console.settled();
    assertThat(console.verdict()).isEqualTo(Role.BORDER_ACTIVE);
  }

  @Test
  void saved_records_of_a_broker_that_then_leads_with_them_are_not_missing() throws IOException {
    incident.leaveRecordsOnDisk();
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:12").isr(3));
    rig.tools.run(SalvageCommand::new, "collect", "@saved", "--log-dirs", "@disk");
    assertThat(incident.tables()).contains("not lost: 2");

    watch(
        pay().alive(1, "0:10").onDisk(3, "0:12").isr(3),
        pay().alive(1, "0:12").alive(3, "0:12").leader(3).isr(1, 3));

    assertThat(incident.report())
        .contains("No record found in a log was lost")
        .doesNotContain("2 saved");
  }

  @Test
  void quitting_names_the_report_although_nothing_was_elected() {
    HeadlessConsole console =
        watch(
            pay().alive(1, "0:100").dead(3).isr(3),
            pay().alive(1, "0:120").alive(3, "0:120").leader(3).isr(1, 3));

    assertThat(console.hasResult()).isTrue();
    assertThat(console.brief()).last().asString().endsWith(".md");
  }

  @Test
  void quitting_counts_the_elections_of_all_runs() {
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:10").isr(3));
    HeadlessConsole console = rig.console();
    console.awaitFirstReadings();
    console.press("c", "y");
    rig.cluster.put(partition("other", 0).alive(1, "0:10").onDisk(3, "0:10").isr(3));
    console.settled();
    console.awaitFirstReadings();

    console.press("c", "y");

    assertThat(console.brief().get(0)).contains("2 leaders");
  }

  @Test
  void an_incident_begins_when_no_broker_answered() throws IOException {
    rig.cluster.put(pay().alive(1, "0:10").alive(3, "0:10").leader(3).isr(1, 3));
    HeadlessConsole console = rig.console();
    console.findsNoBroker();
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:10").isr(3));
    console.settled();
    rig.recover();

    assertThat(incident.report())
        .contains("No broker answered from", "1 partition seen offline")
        .doesNotContain("No record was lost", "disk was lost");
  }

  @Test
  void the_sum_is_reconciled_with_the_count_of_the_elections() throws IOException {
    rig.cluster.put(partition("__consumer_offsets", 0).alive(1, "0:10").onDisk(3, "0:17").isr(3));
    rig.recover();
    incident.lose(transactional(0, 10, 7, "a b"), marker(0, 12, 7, ControlRecordType.COMMIT));

    assertThat(incident.tables())
        .containsSubsequence("2 records were", "7 records", "## Details", "3 records", "1 of them");
  }

  @Test
  void owners_learn_which_of_their_groups_may_have_lost_commits() {
    rig.cluster.put(
        pay().alive(1, "0:10").dead(3).isr(3),
        partition("other", 0).alive(1, "0:10").dead(3).isr(3),
        partition("__consumer_offsets", 0).alive(1, "0:10").dead(3).isr(3));
    rig.cluster.repairs().committed("billing", RestoreRig.PAY, 5);
    rig.recover();

    assertThat(repair("report", "--from-journals", "--topic", "pay").out()).contains("billing");
    assertThat(repair("report", "--topic", "other").out()).doesNotContain("billing");
  }

  @Test
  void a_later_check_settles_which_groups_were_past_the_truncation() {
    HeadlessConsole console =
        watch(
            pay().alive(1, "0:100").onDisk(3, "0:150").isr(3),
            pay().alive(1, "0:40").alive(3, "0:40").leader(3).isr(1, 3));
    console.settled();

    assertThat(repair("report", "--topic", "pay").out())
        .contains("110 lost")
        .doesNotContain("truncation offset: unknown");
  }

  @Test
  void a_lowered_replication_factor_is_in_the_result_and_in_its_topic() {
    rig.cluster.put(pay().alive(1, "0:10").dead(3).isr(3));
    rig.recover("--lost-brokers", "3");
    rig.cluster.repairs().copies = true;
    repair("replicas", "--lost-brokers", "3", "--lower-replication-factor", "--yes");
    HeadlessConsole console = rig.console();

    assertThat(console.awaitFirstReadings()).contains("replication factor of 1 partition");
    assertThat(repair("report", "--topic", "pay").out()).contains("from 2 to 1 in partition 0");
  }

  @Test
  void a_loss_in_an_internal_topic_limits_the_all_clear() throws IOException {
    rig.cluster.put(
        pay().alive(1, "0:10").onDisk(3, "0:10").isr(3),
        partition("__consumer_offsets", 0).alive(1, "0:10").onDisk(3, "0:17").isr(3));
    rig.recover();

    assertThat(incident.report().lines().toList().get(2)).contains("No record", "internal");
  }

  @Test
  void a_new_leader_that_pauses_does_not_lose_the_same_records_again() throws IOException {
    incident.lose(plain(0, 10, "a b"));
    HeadlessConsole console = rig.console();
    rig.cluster.lead(RestoreRig.PAY, OptionalInt.empty());
    console.settled();
    rig.cluster.lead(RestoreRig.PAY, OptionalInt.of(1));
    console.settled();

    assertThat(rig.report().findValuesAsText("state")).containsExactly("ELECTED", "RETURNED");
    assertThat(firstFact(incident.report(), "pay"))
        .startsWith("- 2 records")
        .contains("2 saved. No record");
  }

  @Test
  void partitions_that_were_recreated_empty_are_named_beside_the_sum() {
    rig.cluster.put(partition("gone", 0).dead(4).isr(4), pay().alive(1, "0:10").leader(1).isr(1));
    HeadlessConsole console = rig.console("--lost-brokers", "4");

    console.press("c", "empty 1", "enter");

    assertThat(console.awaitFirstReadings()).containsSubsequence("╭─ Done", "gone-0", "Partitions");
  }

  @ParameterizedTest
  @CsvSource({"12, NOT_TRUNCATED", "11, NOT_TRUNCATED PENDING"})
  void saved_records_are_not_truncated_if_their_broker_is_elected_with_them(int end, String status)
      throws IOException {
    incident.leaveRecordsOnDisk();
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:12").isr(3));
    rig.tools.run(SalvageCommand::new, "collect", "@saved", "--log-dirs", "@disk");
    rig.cluster.put(pay().alive(1, "0:10").alive(3, "0:" + end).elr(3));

    rig.recover();

    assertThat(rig.report().findValuesAsText("state")).containsExactly("ELECTED");
    assertThat(rig.report().findValuesAsText("fate")).containsExactly(status.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({"--salvage-dir=none", "--read-only"})
  void records_that_another_election_has_left_on_a_disk_are_at_risk_from_the_first_check(
      String option) {
    incident.leaveRecordsOnDisk();
    rig.tools.file("disk/replication-offset-checkpoint", "0\n1\npay 0 12\n");

    assertThat(rig.console("--log-dirs", "@disk", option).settled())
        .contains("2 at risk")
        .doesNotContain("2 lost");
  }

  @Test
  void what_an_earlier_leader_dropped_from_an_internal_topic_is_no_new_loss() throws IOException {
    rig.cluster.put(
        partition("__consumer_offsets", 0).alive(1, "0:23").alive(2, "0:20 2:30").dead(3).isr(3));
    rig.cluster.put(pay().alive(1, "0:10").leader(1).isr(1));
    rig.cluster.repairs().committed("billing", RestoreRig.PAY, 5);
    assertThat(rig.tools.verb("check").out()).contains("no new loss");

    rig.cluster.put(
        partition("__consumer_offsets", 0)
            .alive(1, "0:23")
            .alive(2, "0:20 2:30")
            .onDisk(3, "0:20 2:30")
            .isr(3));
    rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(new LogChunk(plain(0, 20, "a b c").buffer(), 0, 23)));
    assertThat(rig.tools.verb("elect --all-offline-partitions --yes --salvage-dir @saved").status())
        .isZero();

    assertThat(rig.console().inWindow(200, 50))
        .contains("3 abandoned in internal")
        .doesNotContain("lost in internal");
    assertThat(incident.report())
        .contains("3 abandoned records")
        .doesNotContain("topics lost", "billing");
  }

  @Test
  void the_report_names_a_rewind_in_a_topic_without_an_outage() throws IOException {
    incident.lose(plain(0, 10, "a b"));
    rig.cluster.put(partition("other", 0).alive(1, "0:10").leader(1).isr(1));
    rig.cluster.repairs().committed("billing", new TopicPartition("other", 0), 50);
    repair("offsets", "--uncertain=rewind", "--yes");

    assertThat(repair("report").out()).contains("in other: billing");
  }
}
