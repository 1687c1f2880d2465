package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.Rig.Run;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.FakeLogs;
import dev.kafkarecovery.salvage.Salvager;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SalvageCommandTest {
  private static final TopicPartition P = new TopicPartition("payments", 3);
  private static final String FILE = "broker-2/payments-3/00000000000000000000.log";

  @TempDir Path directory;

  private Run salvage(String arguments) {
    Rig rig = new Rig(directory);
    rig.ascii = true;
    rig.variables.put("BARE", "");
    rig.fake.put(partition("back", 0).alive(1, "0:1"));
    return rig.run(SalvageCommand::new, arguments.split(" ", -1));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Of three records that broker 2 holds, it removes the last two. */
  @BeforeEach
  void save_records() throws Exception {
    FakeLogs logs = new FakeLogs();
    Header[] headers = {new RecordHeader("a", bytes("1")), new RecordHeader("a", (byte[]) null)};
    logs.log(P, 2)
        .batch(
            MemoryRecords.withRecords(
                0L,
                Compression.NONE,
                4,
                new SimpleRecord(5, bytes("kept"), bytes("kept")),
                new SimpleRecord(6, bytes("zw\u00f6lf"), null, headers),
                new SimpleRecord(7, null, new byte[] {0, -1})));
    try (Salvager salvager = Salvager.open(directory.resolve("saved"), "cluster-1", logs)) {
      salvager.save(List.of(logs.election(P, 1, 2)), () -> false);
    }
  }

  @Test
  void list_shows_each_range_and_verify_names_a_damaged_file() throws Exception {
    Run sound = salvage("list @saved --verify");
    assertThat(sound.status()).as(sound.err()).isZero();
    assertThat(sound.out())
        .containsPattern("payments-3 +2 +1 +3 +3 +\\d+ B +1 +20")
        .contains("1 range with 3 records ")
        .endsWith("All files are intact.\n");

    Path file = directory.resolve("saved").resolve(FILE);
    byte[] content = Files.readAllBytes(file);
    content[content.length - 1] ^= 1;
    Files.write(file, content);
    Run damaged = salvage("list @saved --verify --output json");
    assertThat(damaged.status()).isEqualTo(1);
    assertThat(damaged.err()).contains(FILE + " is damaged");
    assertThat(damaged.out()).contains("\"faults\" : [\n");
    assertThat(salvage("print @saved").status()).isEqualTo(1);
    Files.delete(file);
    assertThat(salvage("list @saved --verify").err()).contains(FILE + " is missing");
  }

  @Test
  void print_gives_the_removed_records_as_json_without_loss_in_any_locale() {
    String start = "{\"topic\":\"payments\",\"partition\":3,\"broker\":2,\"epoch\":4,";
    String first =
        "\"offset\":1,\"timestamp\":6,\"timestampType\":\"CreateTime\",\"key\":\"zw\\u00f6lf\",\"value\":null,"
            + "\"headers\":[[\"a\",\"1\"],[\"a\",null]]}\n";
    String second =
        "\"offset\":2,\"timestamp\":7,\"timestampType\":\"CreateTime\",\"key\":null,\"value\":{\"base64\":\"AP8=\"},\"headers\":[]}\n";
    assertThat(salvage("print @saved").out()).isEqualTo(start + first + start + second);
    assertThat(salvage("print @saved --limit 1").out()).isEqualTo(start + first);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          print                                        | <dir>
          list @none                                  | none contains no salvaged records: name the directory
          list @saved --broker 7                      | to list its contents: bin/kafka-recovery saved list saved
          produce @saved --yes                        | either --into-source-topic, to restore
          produce @saved --to-topic back              | add --yes
          produce @saved --to-topic back --yes        | --bootstrap-server is required
          produce @saved --to-topic back --yes --read-only | --read-only refuses
          produce @saved --to-topic payments --yes    | specify another topic, or --into-source-topic
          collect @new --bootstrap-server b:1         | --log-dirs is required
          collect @new --bootstrap-server b:1 --log-dirs @saved | saved cannot be read as a stopped broker's log directory
          """)
  void wrong_input_is_refused_with_one_sentence(String arguments, String sentence) {
    Run run = salvage(arguments);
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains(sentence);
    assertThat(run.out()).isEmpty();
  }

  @Test
  void version_1_prints_binary_values_and_headers_in_its_own_form() {
    assertThat(salvage("print @saved --json-version=1").out())
        .contains(
            "\"valueBase64\":\"AP8=\"",
            "\"belowCut\":true",
            "[{\"key\":\"a\",\"value\":\"1\"},{\"key\":\"a\",\"value\":null}]");
  }
}
