package dev.kafkarecovery.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.journal.file.JournalReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files within their size limit that have too many entries. */
final class EntryLimitTest {
  @TempDir private Path folder;

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("file"), text);
  }

  private Path list(int topics, int partitions) throws IOException {
    String numbers =
        IntStream.range(0, partitions).mapToObj(String::valueOf).collect(Collectors.joining(","));
    return file(
        IntStream.range(0, topics)
            .mapToObj(topic -> "{topic:'t" + topic + "',partitions:[" + numbers + "]}")
            .collect(Collectors.joining(",", "{partitions:[", "]}")));
  }

  @Test
  void list_at_the_limit_opens() throws IOException {
    assertThat(InputFile.read(list(2_000, 1_000)).size()).isEqualTo(2_000_000);
  }

  @Test
  void partitions_are_counted_across_topics() throws IOException {
    Path file = list(3, 666_667);
    assertThatThrownBy(() -> InputFile.read(file)).hasMessageContaining("2,000,000 partitions");
  }

  @Test
  void any_list_of_a_plan_or_snapshot_is_limited() throws IOException {
    Path file = file("{partitions:[],lostBrokers:[" + "1,".repeat(2_000_001) + "]}");
    assertThatThrownBy(() -> PlanFile.read(file)).hasMessageContaining("2,000,000");
    file("{cluster:{partitions:[" + "{},".repeat(2_000_001) + "]}}");
    assertThatThrownBy(() -> SnapshotFile.read(file)).hasMessageContaining("2,000,000");
  }

  @Test
  void all_lists_together_are_limited() throws IOException {
    Path file =
        file("{partitions:[],x:[" + ("[" + "1,".repeat(1_000_000) + "],").repeat(16) + "]}");
    assertThatThrownBy(() -> PlanFile.read(file)).hasMessageContaining("16,000,000");
  }

  @Test
  void fields_are_limited() throws IOException {
    Path file =
        file(
            IntStream.range(0, 500_000)
                .mapToObj(field -> "x" + field + ":1")
                .collect(Collectors.joining(",", "{partitions:[],", "}")));
    assertThatThrownBy(() -> PlanFile.read(file)).hasMessageContaining("100,000");
  }

  @Test
  void lines_of_a_journal_are_limited() throws IOException {
    Path file = file("{}\n".repeat(2_000_001));
    assertThatThrownBy(() -> JournalReader.read(file)).hasMessageContaining("2,000,000 lines");
  }
}
