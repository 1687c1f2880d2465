package dev.kafkarecovery.journal.repairs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairResult.Action;
import dev.kafkarecovery.journal.repairs.RepairResult.Status;
import dev.kafkarecovery.store.Json;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** The strings of released journals. */
final class RepairCodecTest {
  private static RepairResult read(String json) {
    return Json.value(Json.parse(json).orElseThrow(), RepairResult.class);
  }

  @Test
  void released_lines_give_typed_changes_and_are_written_the_same() {
    String move =
        "{\"action\":\"MOVE\",\"subject\":\"a-1-2\",\"change\":\"3,4,1 -> 1,2\",\"status\":\"DONE\",\"detail\":\"\"}";
    String late =
        "{\"action\":\"REWIND\",\"subject\":\"group x on y-1 on t-0\",\"change\":\"50 -> 40\",\"status\":\"SKIPPED\",\"detail\":\"the group moved on to offset 60\"}";

    assertThat(read(move).what())
        .isEqualTo(
            new RepairChange.Move(new TopicPartition("a-1", 2), List.of(3, 4, 1), List.of(1, 2)));
    assertThat(read(move).loweredFactor()).isTrue();
    assertThat(read(late))
        .isEqualTo(
            Rewind.planned("x on y-1", new TopicPartition("t", 0), 50, 40)
                .overtaken("to offset 60"));
    assertThat(List.of(Json.line(read(move)), Json.line(read(late)))).containsExactly(move, late);
  }

  @Provide
  Arbitrary<String> fragments() {
    return Arbitraries.of(
            "group ",
            " on ",
            "t",
            "-",
            "0",
            "7",
            "2147483647",
            "99999999999",
            ",",
            " -> ",
            "\n",
            "advance the high watermark")
        .list()
        .ofMaxSize(7)
        .map(parts -> String.join("", parts));
  }

  @Property(seed = "1", tries = 3_000)
  void no_stored_string_is_changed_by_reading_it(
      @ForAll Action action,
      @ForAll("fragments") String subject,
      @ForAll("fragments") String change) {
    var stored = new RepairCodec.Stored(action, subject, change, Status.DONE, "");
    assertThat(RepairCodec.encode(RepairCodec.decode(stored))).isEqualTo(stored);
  }
}
