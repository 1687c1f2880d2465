package dev.kafkarecovery.store;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.journal.file.FileJournal;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files that people write, and those that are written for them. */
final class FilesTest {
  private static final String FOO = "{'topic':'foo','partition':0,'designatedLeader':1}";

  @TempDir private Path folder;

  private Path file(String text) throws Exception {
    return Files.writeString(folder.resolve("plan.json"), text);
  }

  /** What is said of a broken plan, behind the file's name. */
  private String mistake(String text) throws Exception {
    Path file = file(text);
    try {
      return "no mistake: " + PlanFile.read(file);
    } catch (FileException e) {
      assertThat(e).hasMessageStartingWith(file.toString()).hasMessageNotContaining("\n");
      return e.getMessage().substring(file.toString().length());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'partitions':[{'topic':'a\\q'}]} | , line 1, column 28: a backslash in a string must be doubled
          {'partitions':[                 | , line 1, column 16: the file ends too early; a bracket, brace or quote is not closed
          {'partitions':[]}{}             | , line 1, column 18: the file has content after the end of its object
          [{'topic':'foo','partition':0}] | , line 1, column 1: the file must be an object
          {'partitions':{}}               | , line 1, column 15: partitions must be an array
          {'partitions':[null]}           | , line 1, column 16: partitions[0] must not be null
          {'created':'now'}               | , line 1, column 12: created cannot be now
          {'version':3,'partitions':[]}   | ` is a plan or partition list of version 3, and this release reads versions 1 to 2: use the release that wrote it`
          null                            | ` must contain a JSON object, not null`
          ` `                             | ` is empty; it must contain a JSON object`
          """)
  void broken_file_is_told_with_the_place_of_the_mistake(String text, String expected)
      throws Exception {
    // Double and single quotes change places, for the sake of the eyes.
    assertThat(mistake(text.replace('"', '`').replace('\'', '"').replace('`', '\'')))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'partition':0   | 'partition':''         | partition must be an integer
          'partition':0   | 'partition':1.5        | partition must be an integer
          'partition':0   | 'partition':2147483648 | partition is too large
          'partition':0   | 'partition':-1         | `: a partition must not be negative: -1`
          'partition':0,  | ``                     | partition is missing
          'topic':'foo',  | ``                     | topic is missing
          'topic':'foo'   | 'topic':7              | topic must be a string in double quotes
          'topic':'foo'   | 'topic':''             | `: a topic name must not be empty`
          'designatedLeader':1 | 'designatedLeader':null | designatedLeader must be an integer
          """)
  void broken_entry_is_told_with_its_index_and_field(String right, String wrong, String expected)
      throws Exception {
    String entry = FOO.replace(right, wrong);
    assertThat(
            mistake(
                "{'partitions':[%s,%s]}"
                    .formatted(FOO.replace("foo", "bar"), entry)
                    .replace('\'', '"')))
        .endsWith("partitions[1]" + (expected.startsWith(":") ? "" : ".") + expected);
  }

  @Test
  void partition_that_is_planned_twice_is_told_with_both_leaders() throws Exception {
    String twice = "{'partitions':[%s,%s]}".formatted(FOO, FOO.replace(":1}", ":2}"));
    assertThat(mistake(twice.replace('\'', '"')))
        .isEqualTo(", partitions[1]: foo-0 is planned twice, with the leaders 1 and 2");
  }

  @Test
  void file_that_is_no_text_or_no_file_is_told_so() throws Exception {
    Path file = folder.resolve("plan.json");
    assertThatThrownBy(() -> PlanFile.read(file))
        .hasMessage(file + " cannot be read: it does not exist");
    assertThatThrownBy(() -> PlanFile.read(folder))
        .hasMessage(folder + " is a directory, not a file");
    Files.write(file, new byte[] {'{', (byte) 0xff});
    assertThatThrownBy(() -> PlanFile.read(file)).hasMessage(file + " is not UTF-8 text");
  }

  @Test
  void list_of_partitions_is_read_in_both_forms_and_from_a_plan() throws Exception {
    Set<TopicPartition> three =
        Set.of(new TopicPartition("a", 0), new TopicPartition("a", 3), new TopicPartition("b", 1));
    for (String text :
        List.of(
            "{'partitions':[{'topic':'a','partitions':[0,3]},{'topic':'b','partition':1}]}",
            "\ufeff{'partitions':[{'topic':'a','partition':0,'designatedLeader':7},\r\n"
                + "{'topic':'a','partition':3},{'topic':'b','partition':1}],'more':{}}")) {
      assertThat(InputFile.read(file(text.replace('\'', '"')))).isEqualTo(three);
    }
    assertThat(InputFile.read(file("{\"partitions\":[]}"))).isEmpty();
    assertThatThrownBy(() -> InputFile.read(file("{\"partitions\":[{\"topic\":\"a\"}]}")))
        .hasMessageEndingWith(", partitions[0]: give either partition or partitions");
    assertThatThrownBy(
            () -> InputFile.read(file("{\"partitions\":[{\"topic\":\"a\",\"partitions\":[1,1]}]}")))
        .hasMessageEndingWith(", partitions[0]: a-1 is listed twice");
  }

  @Test
  void plan_comes_back_as_it_was_written_and_kafkas_tool_can_read_it() throws Exception {
    PartitionState seen =
        partition("foo", 0).dead(1).alive(2, "4:9").alive(3, "4:5").isr(1).build();
    PlannedElection byHand =
        new PlannedElection(new TopicPartition("bar", 7), 5, Optional.empty(), "ask \"Ann\"\n");
    DataLoss loss = new DataLoss(OptionalLong.empty(), 0, 0, 0, List.of(), List.of());
    PlannedElection unknown =
        PlannedElection.of(partition("foo", 1).alive(2, "4:9").dead(1).isr(1).build(), 2, loss, "");
    RecoveryPlan plan =
        new RecoveryPlan(
            Optional.of("cluster"),
            Optional.of(Instant.parse("2026-11-29T12:00:00.123Z")),
            Set.of(1),
            List.of(PlannedElection.of(seen, 3, Set.of(1), ""), byHand, unknown));
    Path file = folder.resolve("plan.json");
    PlanFile.write(file, plan, /* overwrite= */ false);
    assertThat(PlanFile.read(file)).isEqualTo(plan);
    assertThat(Files.readString(file))
        .contains("\"topic\" : \"foo\"", "\"partition\" : 0", "\"lost\" : \"unknown\"");
    assertThat(InputFile.read(file)).hasSize(3);
  }

  @Test
  void snapshot_comes_back_as_it_was_written() {
    ClusterSnapshot snapshot =
        Snapshots.of(
            "cluster",
            Instant.parse("2026-11-29T12:00:00Z"),
            List.of(new Broker(1, "b1", 9092, "", Broker.State.FENCED)),
            99,
            Stream.of(
                    partition("a", 0).alive(1, 5, "3:9 4:12").frozen(2).dead(3).gone(4).isr(3),
                    partition("a", 1).missing(1).alive(2, "").noElr().lastKnownElr(7),
                    partition("b", 0).alive(2, 7, "").elr(1, 2).reassigning(List.of(2), List.of()),
                    partition("b", 1).alive(2, "0:1").leader(2).leaderHidden())
                .map(one -> one.build())
                .toList(),
            List.of(
                new MissingEvidence(
                    MissingEvidence.Kind.BROKER_LOGS, "2", "no response within 5 s")));
    Path file = folder.resolve("snapshot.json");
    SnapshotFile.write(file, snapshot, /* overwrite= */ false);
    assertThat(SnapshotFile.read(file)).isEqualTo(snapshot);
    assertThatThrownBy(() -> PlanFile.read(file)).hasMessageContaining("partitions is missing");
  }

  // Nothing half written.

  @Test
  void file_that_exists_is_overwritten_only_on_demand_and_never_in_part() throws Exception {
    Path file = file("precious");
    RecoveryPlan plan = new RecoveryPlan(Optional.empty(), Optional.empty(), Set.of(), List.of());
    assertThatThrownBy(() -> PlanFile.write(file, plan, /* overwrite= */ false))
        .hasMessage(file + " already exists and was not overwritten");
    assertThat(file).hasContent("precious");
    Path link = Files.createSymbolicLink(folder.resolve("link.json"), file);
    PlanFile.write(link, plan, /* overwrite= */ true);
    assertThat(link).isSymbolicLink();
    assertThat(PlanFile.read(file)).isEqualTo(plan);
    assertThat(names()).containsExactly("link.json", "plan.json");
  }

  @Test
  void disk_that_fails_leaves_the_old_file_and_no_other() throws Exception {
    Path file = file("precious");
    // A folder at the place of the new text: it cannot be written.
    String beside = ".plan.json.%d.part".formatted(ProcessHandle.current().pid());
    Files.createDirectories(folder.resolve(beside).resolve("full"));
    assertThatThrownBy(() -> TextFile.write(file, "new", /* overwrite= */ true))
        .isInstanceOf(FileException.class)
        .hasMessageStartingWith(file + " cannot be written: ");
    assertThat(file).hasContent("precious");
  }

  @Test
  void folder_that_does_not_exist_is_named() {
    Path file = folder.resolve("none/plan.json");
    assertThatThrownBy(() -> TextFile.write(file, "new", /* overwrite= */ true))
        .hasMessage(
            "%s cannot be written: the directory %s does not exist", file, file.getParent());
  }

  private List<String> names() throws Exception {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(path -> path.getFileName().toString()).sorted().toList();
    }
  }

  // Journals.

  @Test
  void journal_is_only_appended_to_and_a_torn_line_stays_alone() throws Exception {
    Path file = Files.writeString(folder.resolve("journal.jsonl"), "{\"at\":\"torn");
    Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
    try (FileJournal journal = FileJournal.open(file, clock)) {
      journal.write("run-started", Map.of("clusterId", "c"));
    }
    assertThat(Files.readAllLines(file))
        .satisfiesExactly(
            torn -> assertThat(torn).isEqualTo("{\"at\":\"torn"),
            line ->
                assertThat(line)
                    .startsWith(
                        "{\"at\":\"1970-01-01T00:00:00Z\",\"event\":\"run-started\",\"clusterId\":\"c\"")
                    .contains("\"user\":", "\"host\":"));
  }

  @Test
  void journal_is_not_appended_to_another_file() throws Exception {
    Path plan = Files.writeString(folder.resolve("plan.json"), "{\"partitions\":[]}");
    assertThatThrownBy(() -> FileJournal.open(plan, Clock.systemUTC()))
        .isInstanceOf(FileException.class)
        .hasMessageContaining("is not a journal: specify another file");
    assertThat(plan).hasContent("{\"partitions\":[]}");
  }

  @Test
  void journal_to_which_nothing_was_written_leaves_no_file() {
    Path file = folder.resolve("journal.jsonl");
    FileJournal.open(file, Clock.systemUTC()).close();
    assertThat(file).doesNotExist();
  }

  @Test
  void journal_that_cannot_be_opened_or_written_is_told_in_a_sentence() {
    Clock clock = Clock.systemUTC();
    assertThatThrownBy(() -> FileJournal.open(folder, clock))
        .hasMessage("the journal %s cannot be opened: it is a directory", folder);
    assertThatThrownBy(() -> FileJournal.open(folder.resolve("none/j"), clock))
        .hasMessage(
            "the journal %s/none/j cannot be opened: the directory %s/none does not exist",
            folder, folder);
    try (FileJournal full = FileJournal.open(Path.of("/dev/full"), clock)) {
      assertThatThrownBy(() -> full.write("run-started", Map.of()))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessage("the journal /dev/full cannot be written: No space left on device");
    }
  }
}
