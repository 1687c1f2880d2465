package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Unfinished work stays among the findings, whatever happens to the journals and however old they
 * are.
 *
 * <p>{@code -Dmutation.tries} (200) and {@code -Dmutation.seed} (1275) choose the damage.
 */
final class JournalsTest {
  @TempDir Path folder;
  private RestoreRig incident;
  private OperationRig rig;
  private Path state;

  @BeforeEach
  void start() throws IOException {
    incident = new RestoreRig(folder);
    rig = incident.rig;
    state = Files.createDirectories(folder.resolve("state/kafka-recovery-console"));
  }

  private Rig.Run repair(String... arguments) {
    return rig.tools.run(RepairCommand::new, arguments);
  }

  private List<String> findings(String... more) {
    return repair(OperationRig.with(new String[] {"check", "--output", "json"}, more))
        .tree()
        .get("findings")
        .findValuesAsText("kind");
  }

  private void later(Duration time) {
    rig.now = rig.now.plus(time);
  }

  /** Leaves two unrestored records and a lowered minimum ISR on a cluster that is healthy again. */
  private void leaveWorkUnfinished() {
    rig.cluster.repairs().defaultMinIsr = OptionalInt.of(2);
    incident.lose(plain(0, 10, "a b"));
    later(Duration.ofMinutes(1));
    repair("min-isr", "--yes");
    rig.cluster.change(
        PAY,
        now ->
            new PartitionState(
                PAY,
                now.topicId(),
                now.leader(),
                /* leaderHidden= */ false,
                now.leaderEpoch(),
                pay().alive(1, "0:10").alive(3, "0:10").build().replicas(),
                List.of(1, 3),
                now.elr(),
                List.of(),
                now.reassignment()));
    later(Duration.ofMinutes(1));
    assertThat(findings()).containsExactly("NOT_RESTORED", "TEMPORARY_SETTINGS");
  }

  /** An incident without a loss, whose journal is large enough for a digest. */
  private void anotherIncident(String topic) {
    IntStream.range(0, 300)
        .forEach(number -> rig.cluster.put(partition(topic, number).alive(1, "0:5").elr(1)));
    assertThat(rig.recover().status()).isZero();
  }

  private List<Path> journals() throws IOException {
    try (Stream<Path> files = Files.list(state)) {
      return files.filter(file -> file.toString().endsWith(".jsonl")).sorted().toList();
    }
  }

  @Test
  void no_damage_turns_a_finding_into_an_all_clear() throws IOException {
    leaveWorkUnfinished();
    List<Path> journals = journals();
    long first = Long.getLong("mutation.seed", 1275);
    int tries =
        Integer.getInteger("mutation.tries", Boolean.getBoolean("recovery.long") ? 200 : 50);
    for (long seed = first; seed < first + tries; seed++) {
      Random random = new Random(new SplittableRandom(seed).nextLong());
      Path journal = journals.get(random.nextInt(journals.size()));
      byte[] whole = Files.readAllBytes(journal);
      Files.write(journal, damaged(whole, random));
      Rig.Run run = repair("check", "--output", "json", "--read-only");
      List<String> kinds = run.tree().get("findings").findValuesAsText("kind");
      if (kinds.contains("UNKNOWN")) {
        assertThat(run.status()).as("seed %d", seed).isEqualTo(1);
        assertThat(run.err()).as("seed %d", seed).contains(journal.getFileName().toString());
      } else {
        assertThat(kinds).as("seed %d", seed).containsExactly("NOT_RESTORED", "TEMPORARY_SETTINGS");
      }
      Files.write(journal, whole);
    }
  }

  private static byte[] damaged(byte[] whole, Random random) {
    byte[] bytes = whole.clone();
    int at = random.nextInt(bytes.length);
    List<String> lines =
        new ArrayList<>(new String(whole, StandardCharsets.UTF_8).lines().toList());
    int line = random.nextInt(lines.size());
    switch (random.nextInt(9)) {
      case 0 -> {
        return Arrays.copyOf(bytes, at);
      }
      case 1 -> {
        bytes[at] ^= (byte) (1 << random.nextInt(8));
        return bytes;
      }
      case 2 -> {
        Arrays.fill(bytes, at, Math.min(bytes.length, at + 512), (byte) 0);
        return bytes;
      }
      case 3 -> {
        random.nextBytes(bytes);
        return bytes;
      }
      case 4 -> lines.remove(line);
      case 5 -> lines.subList(line, lines.size()).clear();
      case 6 ->
          lines.set(line, lines.get(line).substring(0, random.nextInt(lines.get(line).length())));
      case 7 -> Collections.swap(lines, line, random.nextInt(lines.size()));
      default -> lines.replaceAll(text -> text.replace(FakeCluster.ID, "fake-cluster2"));
    }
    return lines.stream()
        .map(text -> text + "\n")
        .collect(Collectors.joining())
        .getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void every_command_and_the_console_name_a_junk_journal_until_it_is_dismissed()
      throws IOException {
    leaveWorkUnfinished();
    Files.writeString(state.resolve("handover.jsonl"), "junk");
    assertThat(
            List.of(
                repair("report").err(),
                repair("offsets", "--dry-run").err(),
                incident.produce("--dry-run").err(),
                rig.tools.recovery("--show-replica-info").err(),
                rig.console().press("l")))
        .allSatisfy(said -> assertThat(said).contains("handover.jsonl, line 1"));
    assertThat(findings()).contains("UNKNOWN");

    assertThat(repair("dismiss", "journals", "--yes").status()).isZero();
    assertThat(findings()).doesNotContain("UNKNOWN");
    Files.writeString(state.resolve("handover.jsonl"), "junk\nmore");
    assertThat(findings()).contains("UNKNOWN");
  }

  @Test
  void a_journal_that_does_not_exist_yet_is_valid_with_a_notice() {
    Rig.Run run = repair("check", "--journal", "@mistyped.jsonl", "--output", "json");
    assertThat(run.status()).isZero();
    assertThat(run.tree().get("warnings").toString()).contains("mistyped.jsonl");
  }

  @Test
  void journals_are_found_by_content_and_copies_count_once() throws IOException {
    leaveWorkUnfinished();
    JsonNode before = repair("report", "--output", "json").tree().get("topics");
    int number = 0;
    for (Path journal : journals()) {
      Files.copy(journal, state.resolve("copy " + number));
      Files.move(journal, state.resolve("colleague-" + number++ + ".txt"));
    }
    assertThat(findings()).containsExactly("NOT_RESTORED", "TEMPORARY_SETTINGS");
    assertThat(repair("report", "--output", "json").tree().get("topics")).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unfinished_work_outlasts_later_incidents_until_it_is_done_or_dismissed(boolean dismissed)
      throws IOException {
    leaveWorkUnfinished();
    List<Path> first = journals();
    for (String topic : List.of("second", "third")) {
      later(Duration.ofDays(100));
      anotherIncident(topic);
      assertThat(findings()).containsExactly("NOT_RESTORED", "TEMPORARY_SETTINGS");
    }
    assertThat(repair("report", "--output", "json").tree().get("topics").findValuesAsText("topic"))
        .containsOnly("third");

    // The digest stands for the first journals, so they are not opened.
    FileTime modified = Files.getLastModifiedTime(first.get(0));
    byte[] whole = Files.readAllBytes(first.get(0));
    Files.setLastModifiedTime(Files.write(first.get(0), new byte[whole.length]), modified);
    assertThat(findings()).containsExactly("NOT_RESTORED", "TEMPORARY_SETTINGS");
    Files.setLastModifiedTime(first.get(0), FileTime.fromMillis(0));
    assertThat(findings()).contains("UNKNOWN");
    Files.write(first.get(0), whole);

    later(Duration.ofMinutes(1));
    if (dismissed) {
      repair("dismiss", "records", "--yes");
      repair("dismiss", "settings", "--only", "pay", "--yes");
      assertThat(rig.cluster.repairs().settings).hasSize(1);
    } else {
      incident.produce("--keep-timestamps");
      repair("min-isr", "--restore", "--yes");
      assertThat(incident.restored()).isEqualTo("a b");
    }
    assertThat(findings()).isEmpty();
    later(Duration.ofDays(100));
    anotherIncident("fourth");
    assertThat(findings()).isEmpty();
  }

  @Test
  void the_first_release_tells_where_the_histories_diverge() throws IOException {
    Path journal = Path.of("src/test/resources/releases/d4ff8ef/journal-killed.jsonl");
    Files.writeString(
        state.resolve("old"),
        Files.readString(journal)
            .replaceAll("\"clusterId\":\"[^\"]+", "\"clusterId\":\"" + FakeCluster.ID));
    TopicPartition balances = new TopicPartition("accounts.balances", 0);
    rig.cluster.put(partition("accounts.balances", 0).alive(3, "0:40 1:50").leader(3).isr(3));
    rig.cluster.repairs().committed("billing", balances, 80);

    assertThat(repair("offsets", "--yes").status()).isZero();
    assertThat(rig.cluster.repairs().commits.get("billing").get(balances).offset()).isEqualTo(40);
    JsonNode outage = repair("report", "--output", "json").tree().at("/topics/0/outages/0");
    assertThat(List.of(outage.get("state").asText(), outage.at("/impact/loss/counted").asText()))
        .containsExactly("ELECTED", "50");
  }

  @ParameterizedTest
  @ValueSource(strings = {"d4ff8ef", "0f21550"})
  void what_early_releases_saved_is_unknown_and_not_zero(String release) throws IOException {
    Files.writeString(
        state.resolve("old"),
        Files.readString(Path.of("src/test/resources/releases", release, "journal.jsonl"))
            .replaceAll("\"clusterId\":\"[^\"]+", "\"clusterId\":\"" + FakeCluster.ID));
    assertThat(repair("report", "--output", "markdown").out())
        .contains("3 of 3 partitions", "what a release before 0.3.0 saved and restored")
        .doesNotContain("none missing", "not saved", "0 restored");
  }

  @Test
  void a_cut_journal_is_dismissed_at_once_and_a_further_cut_is_reported() throws IOException {
    rig.cluster.put(partition("cut", 0).alive(1, "0:5").elr(1));
    rig.recover("--journal", "@own.jsonl");
    Path own = folder.resolve("own.jsonl");
    List<String> lines = Files.readAllLines(own);
    Files.write(own, lines.subList(0, lines.size() - 1));
    repair("dismiss", "journals", "--yes", "--journal", "@own.jsonl");
    assertThat(findings("--journal", "@./own.jsonl")).doesNotContain("UNKNOWN");
    Files.write(own, lines.subList(0, lines.size() - 2));
    assertThat(findings("--journal", "@own.jsonl")).contains("UNKNOWN");
  }

  @Test
  void unreadable_journal_is_not_taken_for_no_incident() throws IOException {
    Files.write(state.resolve("journal.jsonl.gz"), new byte[] {0x1f, (byte) 0x8b, 8, 0, 0, 0});

    for (String source : List.of("--from-journals", "--from-journals=other", "--read-only")) {
      Rig.Run run = repair("report", source);

      assertThat(run.status()).as(source).isNotZero();
      assertThat(run.err()).contains("journal.jsonl.gz").doesNotContainIgnoringCase("no incident");
    }
  }
}
