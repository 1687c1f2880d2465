package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.journal.file.FileJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the reader still learns from the lines that add nothing to the history. */
final class HistoryReaderTest {
  private Path file;

  @BeforeEach
  void write(@TempDir Path folder) {
    file = folder.resolve("journal.jsonl");
    try (FileJournal journal = FileJournal.open(file, Clock.systemUTC())) {
      journal.write("replicas-sent", Map.of("partitions", Map.of("a-0", List.of(1))));
      journal.write("replicas-answered", Map.of("partitions", Map.of("a-0", "NONE")));
      IncidentEvent.append(journal, "c", IncidentEvent.Declared.lost(Set.of(3)));
    }
  }

  private HistoryReader read() {
    return new HistoryReader(file, "c", Instant.EPOCH).read();
  }

  @Test
  void the_first_line_names_the_user() {
    assertThat(read().lines())
        .extracting(HistoryReader.Line::by)
        .containsExactly(System.getProperty("user.name"));
    assertThat(read().unread()).isEmpty();
  }

  @Test
  void an_edit_is_reported() throws IOException {
    Files.writeString(file, Files.readString(file).replace("NONE", "SOME"));
    assertThat(read().unread()).singleElement().asString().contains("line 2");
  }
}
