package dev.kafkarecovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.fake.FakeTicker;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LastComparisonTest {
  private static final StartVerdict COMPLETE =
      StartVerdict.of(StartRisk.Kind.DROPS_UNCOMMITTED, "");
  private static final StartVerdict PARTIAL = StartVerdict.of(StartRisk.Kind.NOT_COMPARED, "");

  private final FakeTicker ticker = new FakeTicker();
  private final LastComparison comparison = new LastComparison();

  @Test
  void a_partial_reading_that_began_in_time_leaves_the_verdict() {
    var unused = comparison.update(COMPLETE, ticker);

    comparison.dropExpired();
    ticker.advance(LastComparison.HOLDS.plusMillis(1));
    assertThat(comparison.update(PARTIAL, ticker)).isEqualTo(COMPLETE);
    comparison.dropExpired();
    assertThat(comparison.update(PARTIAL, ticker)).isEqualTo(PARTIAL);
  }

  @Test
  void new_harm_counts_at_once() {
    StartVerdict harmful = PARTIAL.with(List.of(StartRisk.of(StartRisk.Kind.TRUNCATES_OTHERS, "")));
    var unused = comparison.update(COMPLETE, ticker);

    assertThat(comparison.update(harmful, ticker)).isEqualTo(harmful);
  }
}
