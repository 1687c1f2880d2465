package dev.kafkarecovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two replicas have different batches from offset 100 on. */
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

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_replica_that_joined_an_epoch_halfway_is_flawed_although_its_records_are_newer(
      boolean leads) {
    var intact =
        new FlawedReplica.Batches(
            1, List.of(new EpochRange(0, 0, 110), new EpochRange(4, 110, 200)));
    var joined =
        new FlawedReplica.Batches(
            2,
            List.of(
                new EpochRange(0, 0, 100),
                new EpochRange(2, 100, 150),
                new EpochRange(4, 150, 200)));

    Optional<FlawedReplica> flaw =
        FlawedReplica.diverged(
            new TopicPartition("orders", 0),
            "id",
            6,
            leads ? joined : intact,
            leads ? intact : joined,
            OffsetSet.EMPTY);

    assertThat(flaw.map(FlawedReplica::broker)).hasValue(2);
  }

  private static List<EpochRange> batch(int epoch) {
    return List.of(new EpochRange(epoch, 100, 120));
  }
}
