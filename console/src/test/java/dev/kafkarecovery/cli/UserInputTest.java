package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.JsonVersion;
import dev.kafkarecovery.cli.options.WaitLimit;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.store.PlanFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Options and files as people write them, and their text in the output. */
final class UserInputTest {
  private static final String CONFIG = "config/kafka-recovery-console/config.properties";
  private static final String PLAN =
      "{partitions:[{topic:\"a-b\",partition:0,designatedLeader:2}]}";
  private static final String ELECT = "--all-offline-partitions --automated-recovery --yes";
  private static final String STARTED =
      "{\"at\":\"2026-11-29T12:00:00Z\",\"event\":\"run-started\",\"clusterId\":\"fake-cluster\"}\n";

  @TempDir private Path folder;
  private Rig rig;

  @BeforeEach
  void set_up() {
    rig = new Rig(folder);
    rig.fake.put(partition("a-b", 0).dead(1).alive(2, "0:100").alive(3, "0:90").isr(1));
  }

  private Rig.Run recovery(String line) {
    return rig.recovery(line.split(" ", -1));
  }

  private Rig.Run elect(String plan) {
    rig.file("plan.json", plan);
    return rig.elect("--path-to-json-file", "@plan.json", "--yes");
  }

  private void assertRefused(Rig.Run run, String... parts) {
    assertThat(run.err()).contains(parts);
    assertThat(run.status()).isEqualTo(2);
    assertThat(rig.nothingSent()).isTrue();
  }

  static List<String> pasted() {
    return List.of(
        PLAN,
        "\u00a0\u200b" + PLAN.replace(":", ":\u202f"),
        "// it's 42\n# two\n/* \" */" + PLAN,
        PLAN.replace("}", ",}").replace("]", ",]"),
        PLAN.replace("2", "\"2\""),
        PLAN.replace('"', '\''),
        PLAN.replace("\"a-b\"", "“a\u2011b ”"),
        PLAN.replace("\"", "&quot;"),
        "```json\n" + PLAN + "\n```",
        "{code:json}" + PLAN + "{code}",
        "> " + PLAN.replace(",", ",\r\n> "));
  }

  @ParameterizedTest
  @MethodSource("pasted")
  void pasted_plan_elects_its_leader(String plan) {
    assertThat(elect(plan).out()).contains("a-b-0: broker 2 leads");
  }

  @Test
  void strings_are_not_repaired_and_utf_16_is_read() throws IOException {
    String note = "“x”\u00a0`y` // &nbsp;";
    Path file =
        Files.writeString(
            folder.resolve("p"),
            PLAN.replace("2", "2,note:\"" + note + "\""),
            StandardCharsets.UTF_16);
    assertThat(PlanFile.read(file).elections().get(0).note()).isEqualTo(note);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"\"", "\" \"", "\"null\"", "\"2.5\"", "true"})
  void a_leader_that_is_no_number_is_never_broker_0(String leader) {
    assertRefused(elect(PLAN.replace("2", leader)), "designatedLeader must be an integer");
  }

  @ParameterizedTest
  @CsvSource({
    "clusterID,clusterId",
    "cluster_id,clusterId",
    "clsuterId,clusterId",
    "lostBroker,lostBrokers"
  })
  void near_miss_of_a_safety_field_is_refused(String wrong, String right) {
    assertRefused(elect("{" + wrong + ":'x'," + PLAN.substring(1)), wrong, right);
  }

  @Test
  void excess_nesting_is_named() {
    assertRefused(elect("{x:" + "[".repeat(2_000)), "nested more than 1,000 levels");
  }

  @ParameterizedTest
  @CsvSource({"90,10,broker 3 leads", "90,9,0 elected", "91,10,0 elected"})
  void evidence_and_loss_of_an_old_plan_still_guard(int end, int loss, String outcome) {
    PartitionState state = rig.fake.state(new TopicPartition("a-b", 0));
    String entry =
        "3,topicId:'%s',leaderEpoch:%d,replicas:[1,2,3],evidence:[{broker:3,logEndOffset:%d,lastWrittenLeaderEpoch:0}],loss:{atLeast:%d,exact:false}"
            .formatted(state.topicId(), state.leaderEpoch(), end, loss);
    assertThat(elect(PLAN.replace("2", entry)).out()).contains(outcome);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--show-replica-info --snapshot @f|{cluster:7,snapshotVersion:9}",
        "--show-replica-info --path-to-json-file @f|{partitions:7,version:9}",
        "--yes --restore-order @f|{\"version\":9}"
      })
  void newer_file_is_refused_with_its_version(String line, String text) {
    rig.file("f", text);
    assertRefused(recovery(line), "of version 9");
  }

  @ParameterizedTest
  @CsvSource({
    "--show-replica-info --snapshot @f,f,320",
    "--show-replica-info --path-to-json-file @f,f,128",
    "--yes --restore-order @f, f, 512",
    "--show-replica-info --command-config @f,f,1",
    "--show-replica-info," + CONFIG + ",1"
  })
  void oversized_file_is_refused_with_its_limit(String line, String name, int limit)
      throws IOException {
    sparseGigabyte(name);
    assertRefused(recovery(line), name + " is larger than " + limit + " MiB");
  }

  @Test
  void newer_or_oversized_manifest_is_refused() throws IOException {
    rig.variables.put("BARE", "");
    rig.file("s/manifest.jsonl", "{\"format\":\"kafka-salvage-9\"}\n");
    assertRefused(rig.run(SalvageCommand::new, "list", "@s"), "of version 9");
    sparseGigabyte("s/manifest.jsonl");
    assertRefused(rig.run(SalvageCommand::new, "list", "@s"), "larger than 256 MiB");
  }

  private void sparseGigabyte(String name) throws IOException {
    rig.file(name, "");
    try (RandomAccessFile file = new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
      file.setLength(1L << 30);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"event\":\"shuffle-sent\"}",
        "garbage",
        "{\"at\":\n{\"event\":\"elect-sent\"}",
        "{\"event\":\"reorder-sent\"}",
        "{\"event\":\"reorder-answered\",\"answers\":{\"a-0\":\"NONE\"}}"
      })
  void unknown_journal_content_is_no_all_clear(String line) {
    rig.file("j", STARTED + line + "\n");
    assertRefused(recovery("--restore-order @j --yes"), "Line 2 of j is not understood");
    assertThat(recovery("--show-replica-info --journal @j").err()).contains("j, line 2");
  }

  @Test
  void a_later_run_that_restores_its_own_order_does_not_hide_a_killed_one() {
    rig.file(
        "j",
        STARTED
            + "{\"event\":\"reorder-sent\",\"from\":{\"a-b-0\":[2,3,1]},\"to\":{\"a-b-0\":[1,2,3]}}\n");
    rig.elect("--topic=a-b", "--partition=0", "--designated-leader=3", "--yes", "--journal=@j");
    assertThat(rig.fake.orders()).hasSize(2);
    assertThat(recovery("--restore-order @j --dry-run").out()).contains("restored to [2, 3, 1]");
  }

  @ParameterizedTest
  @CsvSource({
    "10min,PT10M,false",
    "1h30m,PT1H30M,false",
    "1 h 5 Seconds,PT1H5S,false",
    "0,PT0S,false",
    "600ms,PT0.6S,false",
    "5000,PT5S,true"
  })
  void waits_are_read_with_their_units(String text, Duration expected, boolean notice) {
    WaitLimit limit = new WaitLimit.Converter().convert(text);
    assertThat(limit.duration()).isEqualTo(expected);
    assertThat(limit.notice().isPresent()).isEqualTo(notice);
  }

  @ParameterizedTest
  @CsvSource({
    "--wait 600,600s",
    "--wait-for-clean 4999,4999s",
    "--wait 1h30,not a duration",
    "--wait 999999999999h,not a duration"
  })
  void ambiguous_wait_is_refused(String option, String hint) {
    assertRefused(recovery(ELECT + " " + option), hint);
  }

  @Test
  void doubtful_lost_brokers_are_named_before_the_question() {
    rig.terminal = true;
    assertThat(
            rig.recovery(
                    "--all-offline-partitions", "--automated-recovery", "--lost-brokers", " 1, 2 9")
                .err())
        .containsSubsequence(
            "WARNING: broker 2", "LIVE", "WARNING: broker 9", "UNKNOWN", "To continue")
        .doesNotContain("WARNING: broker 1");
  }

  @ParameterizedTest
  @CsvSource({
    "read-only,read-only",
    "'read-only = Yes  ',read-only",
    "read-only=perhaps,read-only",
    "cluster.fake-cluster.read-only,cluster.fake-cluster.read-only",
    "json-version=3,json-version",
    "command-config=@none,command-config",
    "journal=@no/j,journal",
    "jmx=nonsense:,jmx"
  })
  void a_setting_that_stops_a_run_is_named_with_its_file(String text, String key) {
    rig.file(CONFIG, text);
    assertRefused(recovery(ELECT), CONFIG, key);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "ISO-8859-1", "UTF-16"})
  void config_has_home_umlauts_quotes_and_trailing_spaces(Charset charset) throws IOException {
    rig.file(CONFIG, "");
    rig.variables.put("HOME", "/home/ops");
    Files.writeString(
        folder.resolve(CONFIG), "cluster.x.salvage-dir=\"~/Rückholung\" \u00a0\r\n", charset);
    assertThat(new ConfigFile(rig.variables).byCluster("salvage-dir"))
        .containsEntry("x", "/home/ops/Rückholung");
  }

  @Test
  void a_configured_log_can_be_below_home() {
    rig.file(CONFIG, "cluster.x.broker-log=~/server.log");
    rig.variables.put("HOME", "/home/ops");
    assertThat(new ConfigFile(rig.variables).byCluster("broker-log"))
        .containsEntry("x", "/home/ops/server.log");
  }

  @Test
  void json_version_comes_from_option_then_variable_then_config() {
    String line = "--show-replica-info --output json";
    rig.file(CONFIG, "json-version=1");
    assertThat(recovery(line).out()).contains("\"version\" : 1");
    rig.variables.put(JsonVersion.VARIABLE, "2");
    assertThat(recovery(line).out()).contains("\"version\" : 2");
    assertThat(recovery(line + " --json-version 1").out()).contains("\"version\" : 1");
  }

  @Test
  void notes_and_cluster_names_stay_text_in_markdown() {
    String text = "<b> [a](http://x) `c` *d* | __e_f";
    String escaped = "\\<b\\> \\[a\\](http\\://x) \\`c\\` \\*d\\* \\| \\_\\_e_f";
    rig.file("p", PLAN.replace("2", "2,note:'" + text + "'"));
    assertThat(rig.elect("--path-to-json-file=@p", "--dry-run", "--output=markdown").out())
        .contains(escaped);
    rig.elect("--path-to-json-file=@p", "--yes", "--cluster", text);
    assertThat(
            rig.read(
                rig.files().stream()
                    .filter(name -> name.endsWith(".md"))
                    .findFirst()
                    .orElseThrow()))
        .contains("# Recovery of " + escaped, "Note: " + escaped);
  }

  @Test
  void printed_commands_are_quoted_for_the_shell() {
    assertThat(
            rig.recovery(
                    "--all-offline-partitions",
                    "--cluster=eu $1",
                    "--manual-recovery-output-file=@it's.json")
                .out())
        .contains(
            "--path-to-json-file 'it'\\''s.json' --cluster 'eu $1' --bootstrap-server b:9092");
  }
}
