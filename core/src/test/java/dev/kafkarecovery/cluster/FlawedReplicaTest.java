package dev.kafkarecovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 leads and broker 2 follows. Each has one batch at offset 100. */
final class FlawedReplicaTest {

  @ParameterizedTest
  @CsvSource({"4, 4, 9, ", "4, 2, 9, 2", "2, 4, 9, 1", "2, 4, 4, 2", "4, 2, 4, 1"})
  void the_dropped_records_are_the_flaw_and_otherwise_the_older_ones(
      int ofLeader, int ofFollower, int dropped, Integer flawed) {
    Optional<FlawedReplica> flaw =
        FlawedReplica.diverged(
            new TopicPartition("orders", 0),
            "id",
            6,
            new FlawedReplica.Batches(1, batch(ofLeader)),
            new FlawedReplica.Batches(2, batch(ofFollower)),
            OffsetSet.of(batch(dropped).get(0)));

    assertThat(flaw.map(FlawedReplica::broker)).isEqualTo(Optional.ofNullable(flawed));
  }

  private static List<EpochRange> batch(int epoch) {
    return List.of(new EpochRange(epoch, 100, 120));
  }
}
