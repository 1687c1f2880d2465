package dev.kafkarecovery.plan;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 3 has offsets 0 to 199 of epoch 0, and its cleaner may have read some of them. */
final class CompactedFollowerTest {

  private static ClusterSnapshot snapshot(Partitions partition, long cleanedBefore) {
    PartitionState state =
        partition
            .build()
            .mapReplicas(one ->
                one.withLog(
                    one.log().map(log -> log.cleanableIf(one.broker() == 3, cleanedBefore))));
    return Snapshots.of("c", Instant.EPOCH, List.of(), 1, List.of(state), List.of());
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0:100 2:150, 101, true",
    "0, 0:100 2:150, 100, false",
    "0, 0:200 2:250, 180, false",
    "100, 0:100 2:150, 180, false"
  })
  void it_copies_the_log_again_if_its_cleaner_may_have_read_records_that_it_truncates(
      long leaderStart, String log, long cleanedBefore, boolean copies) {
    Partitions led =
        partition("kv", 0).alive(1, leaderStart, log).onDisk(3, "0:200").leader(1).isr(1);

    StartVerdict verdict = StartRisks.of(3, snapshot(led, cleanedBefore), Map.of());

    assertThat(verdict.has(StartRisk.Kind.INCOMPLETE_FOLLOWER)).isEqualTo(copies);
  }

  @ParameterizedTest
  @CsvSource({
    "0:100 2:150, 4, 0, true",
    "0:100 2:150, 4, 1, false",
    "0:100, 4, 0, false",
    "0:100, 1, 0, true"
  })
  void without_a_leader_it_waits_for_a_newer_or_in_sync_log_that_is_not_lost(
      String log, int inSync, int lost, boolean waits) {
    Partitions offline = partition("kv", 0).onDisk(1, log).onDisk(3, "0:200").dead(4).isr(inSync);

    StartVerdict verdict = StartRisks.of(3, snapshot(offline, 180), Map.of());

    assertThat(verdict.withLost(Set.of(lost)).has(StartRisk.Kind.COMPACTED_AWAITS_LEADER))
        .isEqualTo(waits);
  }

  @ParameterizedTest
  @CsvSource({"180, true", "100, false"})
  void the_start_of_the_last_leader_names_it_if_it_is_live(long cleanedBefore, boolean named) {
    Partitions offline = partition("kv", 0).onDisk(1, "0:100 2:150").alive(3, "0:200").isr(1);

    assertThat(StartRisks.of(1, snapshot(offline, cleanedBefore), Map.of()).risks())
        .filteredOn(risk -> risk.kind() == StartRisk.Kind.FOLLOWER_MAY_LOSE_KEYS)
        .flatMap(StartRisk::brokers)
        .isEqualTo(named ? List.of(3) : List.of());
  }

  @ParameterizedTest
  @CsvSource({"1, true", "3, false"})
  void an_election_names_it_if_it_is_live(int leader, boolean named) {
    Partitions offline =
        partition("kv", 0).alive(1, "0:100 2:150").alive(3, "0:200").dead(4).isr(4);
    PlannedElection election =
        new PlannedElection(offline.build().id(), leader, Optional.empty(), /* note= */ "");

    assertThat(List.copyOf(ElectionWarning.of(List.of(election), snapshot(offline, 180)).keySet()))
        .filteredOn(warning -> warning.kind() == ElectionWarning.Kind.FOLLOWER_MAY_LOSE_KEYS)
        .map(ElectionWarning::broker)
        .isEqualTo(named ? List.of(3) : List.of());
  }
}
