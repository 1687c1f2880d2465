package dev.kafkarecovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two replicas have different batches from offset 100 on. */
final class FlawedReplicaTest {

  @ParameterizedTest
  @CsvSource({
    "4, 4, 9, 9, , false",
    "4, 2, 9, 9, 2, true",
    "2, 4, 9, 9, 1, true",
    "2, 4, 9, 4, 2, false",
    "4, 2, 9, 4, 1, false",
    "2, 4, 2, 9, 2, false",
    "2, 4, 2, 2, 2, false",
    "4, 2, 2, 9, 1, false",
    "6, 2, 2, 9, 2, true"
  })
  void the_elected_log_decides_and_then_the_dropped_records_or_else_the_older_ones_are_assumed(
      int ofLeader, int ofFollower, int chosen, int dropped, Integer flawed, boolean assumed) {
    Optional<FlawedReplica> flaw =
        FlawedReplica.diverged(
            new TopicPartition("orders", 0),
            "id",
            6,
            new FlawedReplica.Batches(1, batch(ofLeader)),
            new FlawedReplica.Batches(2, batch(ofFollower)),
            new DecidedRecords(
                new OffsetSet(batch(chosen)), 5, new OffsetSet(batch(dropped)), OffsetSet.EMPTY));

    assertThat(flaw.map(FlawedReplica::broker)).isEqualTo(Optional.ofNullable(flawed));
    assertThat(flaw.flatMap(FlawedReplica::assumed).isPresent()).isEqualTo(assumed);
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
            DecidedRecords.NONE);

    assertThat(flaw.map(FlawedReplica::broker)).hasValue(2);
  }

  @Test
  void an_election_has_not_chosen_older_records_that_a_later_epoch_hid() {
    OffsetSet chosen = OffsetSet.of(2, 0, 120).union(OffsetSet.of(5, 120, 130));

    assertThat(
            new DecidedRecords(chosen, 5, OffsetSet.EMPTY, OffsetSet.EMPTY)
                .wrong(
                    new FlawedReplica.Batches(1, batch(2)), new FlawedReplica.Batches(2, batch(4))))
        .isEmpty();
  }

  @Test
  void newer_records_behind_dropped_ones_show_that_another_election_has_undone_that() {
    List<EpochRange> led = List.of(new EpochRange(0, 100, 120), new EpochRange(4, 120, 170));

    Optional<FlawedReplica> flaw =
        FlawedReplica.diverged(
            new TopicPartition("orders", 0),
            "id",
            6,
            new FlawedReplica.Batches(1, led),
            new FlawedReplica.Batches(2, List.of(new EpochRange(2, 100, 170))),
            new DecidedRecords(
                OffsetSet.of(0, 0, 100), 1, OffsetSet.of(0, 100, 120), OffsetSet.EMPTY));

    assertThat(flaw.orElseThrow())
        .extracting(FlawedReplica::broker, FlawedReplica::from, FlawedReplica::assumed)
        .containsExactly(2, 100L, Optional.of(true));
  }

  private static List<EpochRange> batch(int epoch) {
    return List.of(new EpochRange(epoch, 100, 120));
  }
}
