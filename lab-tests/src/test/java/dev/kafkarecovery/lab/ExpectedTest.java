package dev.kafkarecovery.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpectedTest {

  private static final Expected ONE_OF_EACH =
      new Expected(
          List.of(
              new Expected.ExpectedPartition(
                  "t", 0, null, Map.of(), Map.of(), "no_live_replica", null),
              new Expected.ExpectedPartition(
                      "t", 1, 2, Map.of(2, 150L), Map.of(2, 2), "one_log_is_empty", null)
                  .with(new Expected.Diverged(2, Map.of("g", 9L), Map.of(3, List.of(17L))))));

  @TempDir private Path dir;

  @Test
  void json_has_the_documented_shape() throws IOException {
    ONE_OF_EACH.store(dir);
    assertThat(Files.readString(dir.resolve("expected.json")).replaceAll("\\s", ""))
        .isEqualTo(
            "{\"partitions\":["
                + "{\"topic\":\"t\",\"partition\":0,\"expectedLeader\":null,"
                + "\"logEndOffsets\":{},\"lastWrittenEpochs\":{},\"case\":\"no_live_replica\"},"
                + "{\"topic\":\"t\",\"partition\":1,\"expectedLeader\":2,"
                + "\"logEndOffsets\":{\"2\":150},\"lastWrittenEpochs\":{\"2\":2},"
                + "\"case\":\"one_log_is_empty\",\"diverged\":{\"candidate\":2,"
                + "\"committed\":{\"g\":9},\"openTransactions\":{\"3\":[17]}}}]}");
  }

  @Test
  void what_is_stored_is_loaded() {
    ONE_OF_EACH.store(dir);
    assertThat(Expected.load(dir)).isEqualTo(ONE_OF_EACH);
  }

  @Test
  void a_folder_without_an_incident_is_named() {
    assertThatThrownBy(() -> Expected.load(dir)).hasMessageContaining(dir.toString());
  }
}
