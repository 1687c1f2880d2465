package dev.kafkarecovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.fake.Partitions;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DivergenceTest {
  @ParameterizedTest
  @CsvSource({"110, true", "120, true", "150, false", "151, true"})
  void commit_is_certainly_lost_only_in_a_truncated_range_or_beyond_the_leader(
      long commit, boolean certain) {
    PartitionState partition =
        Partitions.partition("t", 0)
            .alive(1, "0:150")
            .alive(2, "0:100 2:120")
            .dead(4)
            .isr(4)
            .build();
    Divergence divergence = Divergence.of(partition, 1, DataLoss.of(partition, 1, Set.of()));

    assertThat(divergence.invalidates(commit)).isEqualTo(certain);
    assertThat(divergence.rewindTo(commit)).hasValue(100);
  }
}
