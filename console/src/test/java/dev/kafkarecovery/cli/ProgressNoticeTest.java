package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.output.ProgressNotice;
import dev.kafkarecovery.fake.FakeTicker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProgressNoticeTest {
  private static final String GAUGE = "3 of 7 records ...";

  private final FakeTicker ticker = new FakeTicker();
  private final Rig rig;

  ProgressNoticeTest(@TempDir Path temp) {
    rig = new Rig(temp);
  }

  /** The seconds, of the first eight, at which a gauge is printed. */
  private List<Integer> printedAt() {
    List<Integer> seconds = new ArrayList<>();
    rig.progress.showGauge(() -> Optional.of(GAUGE));
    for (int second = 0; second < 8; second++) {
      rig.err.reset();
      rig.progress.printDue(rig.environment());
      if (rig.err.toString(StandardCharsets.UTF_8).contains(GAUGE)) {
        seconds.add(second);
      }
      ticker.advance(Duration.ofSeconds(1));
    }
    return seconds;
  }

  @ParameterizedTest
  @CsvSource({"json, true, false", "json, false, true", "table, true, true"})
  void progress_is_left_out_only_where_it_would_get_into_json(
      String format, boolean merged, boolean shown) {
    rig.progress = new ProgressNotice(ticker, merged);
    assertThat(rig.verb("check", "--output", format).out()).isNotEmpty();
    assertThat(!printedAt().isEmpty()).isEqualTo(shown);
  }

  @Test
  void nothing_is_printed_over_a_question() {
    rig.progress = new ProgressNotice(ticker, /* streamsMerged= */ false);
    rig.progress.asking(true);
    assertThat(printedAt()).isEmpty();
    rig.progress.asking(false);
    assertThat(printedAt()).isNotEmpty();
  }
}
