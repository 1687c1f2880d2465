package dev.kafkarecovery.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.FakeTicker;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BacklogTest {
  @ParameterizedTest
  @CsvSource({"1000000, false", "100000, false", "1000, true"})
  void the_past_ends_with_its_pace_and_not_after_a_fixed_time(int bytesPerSecond, boolean over)
      throws Exception {
    FakeTicker ticker = new FakeTicker();
    Backlog backlog = new Backlog(ticker, Duration.ofSeconds(8));
    for (int second = 0; second < 60; second++) {
      ticker.sleep(Duration.ofSeconds(1));
      backlog.add(bytesPerSecond);
    }

    assertThat(backlog.over()).isEqualTo(over);
  }
}
