package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.journal.file.JournalReader;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SalvagedRecords;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.InputFile;
import dev.kafkarecovery.store.PlanFile;
import dev.kafkarecovery.store.SnapshotFile;
import dev.kafkarecovery.text.partitions.PartitionReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded properties: any mutation of a released file gives a result or an error that names it.
 *
 * <p>{@code -Dmutation.tries} (50, or 200 in a long run) and {@code -Dmutation.seed} (1275) choose
 * the damage.
 */
final class MutatedFilesTest {
  private static final long SEED = Long.getLong("mutation.seed", 1275);
  private static final int TRIES =
      Integer.getInteger("mutation.tries", Boolean.getBoolean("recovery.long") ? 200 : 50);
  private static final Map<String, String> SEALED_JOURNALS =
      Map.of(
          "654577f0",
          "journals/journal-20261226T123500Z-12621.jsonl",
          "61192cae",
          "journals/journal-20261229T002038Z-12342.jsonl",
          "9fa87056",
          "journals/journal-20261230T230013Z-22530.jsonl");
  private static final Pattern VALUE =
      Pattern.compile("\"[^\"]*\"|\\d+|true|false|\\[[\\d, ]*]|\\{[^{}]*}(?=[,\\]])");
  private static final List<String> VALUES =
      List.of(
          "null",
          "-1",
          "0",
          "7",
          "1.5",
          "2147483648",
          "99999999999999999999",
          "\"\"",
          "\"x\"",
          "\"../x\"",
          "[]",
          "[null]",
          "{}",
          "true");

  @TempDir private Path folder;

  static List<Path> releases() throws IOException {
    return ReleaseCase.releases();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void plans(Path release) throws IOException {
    forMutations(
        release,
        "plan.json",
        file ->
            assertThat(PlanFile.read(file).elections())
                .extracting(PlannedElection::id)
                .doesNotHaveDuplicates());
    forMutations(release, "partitions.json", InputFile::read);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void snapshots_that_load_can_be_reported(Path release) throws IOException {
    forMutations(
        release,
        "snapshot.json",
        file -> {
          List<Decision> decisions = Advised.decide(Set.of(), SnapshotFile.read(file));
          assertThat(PartitionReport.reasons(decisions, Map.of()).lines()).isNotEmpty();
          assertThat(PartitionReport.replicas(decisions, Map.of(), Instant.EPOCH).lines())
              .isNotEmpty();
        });
  }

  @ParameterizedTest
  @MethodSource("releases")
  void a_killed_journal_is_no_all_clear_while_it_has_the_answer(Path release) throws IOException {

    forMutations(
        release,
        SEALED_JOURNALS.getOrDefault(release.getFileName().toString(), "journal.jsonl"),
        JournalReader::unfinished);
    String answer =
        Files.readAllLines(release.resolve("journal-killed.jsonl")).stream()
            .filter(line -> line.contains("order-answered"))
            .findFirst()
            .orElseThrow();
    forMutations(
        release,
        "journal-killed.jsonl",
        file -> {
          if (JournalReader.unfinished(file).isEmpty()) {
            assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain(answer);
          }
        });
  }

  @ParameterizedTest
  @MethodSource("releases")
  void manifests_and_segments_never_give_altered_records(Path release) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(release.resolve("salvage"))) {
      files = all.sorted().map(release::relativize).toList();
    }
    for (Path file : files) {
      Files.copy(release.resolve(file), folder.resolve(file));
    }
    Set<String> saved = records();
    forMutations(
        release,
        "salvage/manifest.jsonl",
        file -> assertThat(saved.containsAll(records())).isTrue());
    String segment =
        files.stream()
            .map(Path::toString)
            .filter(name -> name.matches(".*(broker-2/billing|broker-3/orders).*log"))
            .findFirst()
            .orElseThrow();
    forMutations(release, segment, file -> assertThat(records()).isEqualTo(saved));
  }

  private Set<String> records() {
    SalvageContents salvage = SalvageContents.read(folder.resolve("salvage"));
    Set<String> all = new HashSet<>();
    try (SalvagedRecords records = new SalvagedRecords(salvage, salvage.ranges())) {
      records.forEachRemaining(
          record -> all.add(record.position() + " " + record.value().map(Utils::utf8)));
    }
    return all;
  }

  private void forMutations(Path release, String name, Consumer<Path> read) throws IOException {
    String original = Files.readString(release.resolve(name), StandardCharsets.ISO_8859_1);
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Random random = new Random(SEED);
    int refused = 0;
    for (int attempt = 0; attempt < TRIES; attempt++) {
      Files.writeString(file, mutate(original, random), StandardCharsets.ISO_8859_1);
      try {
        read.accept(file);
      } catch (FileException | SalvageException e) {
        refused++;
        assertThat(e.getMessage())
            .contains(folder.toString())
            .doesNotContain("Exception", "java.", "dev.kafkarecovery");
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("%s, seed %d, mutation %d".formatted(name, SEED, attempt), e);
      }
    }
    assertThat(refused).isPositive();
    Files.writeString(file, original, StandardCharsets.ISO_8859_1);
  }

  /** Works on bytes, one character each. Half of the mutations replace a JSON value. */
  private static String mutate(String text, Random random) {
    StringBuilder mutated = new StringBuilder(text);
    int at = random.nextInt(text.length());
    int end = Math.min(text.length(), at + 1 + random.nextInt(40));
    switch (random.nextInt(8)) {
      case 0 -> mutated.setCharAt(at, (char) random.nextInt(256));
      case 1 -> mutated.delete(at, end);
      case 2 -> mutated.insert(at, text, at, end);
      case 3 -> mutated.setLength(at);
      default -> {
        Matcher value = VALUE.matcher(text);
        List<MatchResult> found = value.results().toList();
        MatchResult one = found.get(random.nextInt(found.size()));
        int start = one.start();
        int stop = one.end();
        if (value.find(random.nextInt(start, stop)) && random.nextBoolean()) {
          start = value.start();
          stop = value.end();
        }
        mutated.replace(start, stop, VALUES.get(random.nextInt(VALUES.size())));
      }
    }
    return mutated.toString();
  }
}
