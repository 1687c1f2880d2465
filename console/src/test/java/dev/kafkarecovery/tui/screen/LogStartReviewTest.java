package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The review of an election whose replicas begin at different offsets. */
final class LogStartReviewTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"0, 0, false, false", "40, 0, true, false", "0, 40, false, true"})
  void it_names_the_records_before_either_log_start(
      long leaderStart, long otherStart, boolean lacks, boolean revives) {
    ConsoleRig console = new ConsoleRig(folder, true, "", false);
    console.salvage = Optional.of(folder.resolve("saved"));
    console.cluster.put(
        partition("t", 0).alive(1, leaderStart, "0:100").onDisk(3, otherStart, "0:120").isr(3));
    console.refresh();

    String review = console.window(200, 50).press("a", "c").text();

    assertThat(review).contains(lacks ? "40 older records, unless saved" : "for good: none");
    assertThat(review.contains("lacks older")).isEqualTo(lacks);
    assertThat(review.contains("visible again")).isEqualTo(revives);
  }
}
