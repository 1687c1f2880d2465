package dev.kafkarecovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class ExternalElectionTest {
  private static ExternalElection dropping(int partition, int epoch, long from, long to) {
    return new ExternalElection(
        new TopicPartition("orders", partition),
        "id",
        epoch,
        Optional.empty(),
        OptionalLong.of(from),
        OptionalLong.empty(),
        List.of(),
        List.of(),
        to,
        Instant.EPOCH);
  }

  @Test
  void an_offset_that_is_charged_to_two_elections_of_a_partition_counts_once() {
    List<ExternalElection> elections =
        List.of(dropping(0, 1, 40, 95), dropping(0, 3, 40, 105), dropping(1, 1, 40, 50));

    assertThat(ExternalElection.lostTogether(elections)).isEqualTo(75);
  }
}
