package dev.kafkarecovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 3 has deleted all its records, so its log has no epoch. */
final class EmptiedLogTest {

  private static ClusterSnapshot snapshot(PartitionState partition) {
    return Snapshots.of("c", Instant.EPOCH, List.of(), 1, List.of(partition), List.of());
  }

  @ParameterizedTest
  @CsvSource({"0, 0:10 2:40, true", "0, 0:10, true", "20, 0:40, false"})
  void it_has_to_copy_the_log_again_if_the_leader_has_records_before_its_end(
      long leaderStart, String log, boolean copies) {
    PartitionState led =
        Partitions.partition("pay", 0)
            .alive(1, leaderStart, log)
            .onDisk(3, 20, "")
            .leader(1)
            .isr(1)
            .build();
    PartitionState offline =
        Partitions.partition("pay", 0).onDisk(1, leaderStart, log).onDisk(3, 20, "").isr(1).build();
    PartitionState unread =
        Partitions.partition("pay", 0)
            .alive(1, leaderStart, log)
            .dead(2)
            .onDisk(3, 20, "")
            .isr(2)
            .build();

    assertThat(verdict(led).has(StartRisk.Kind.INCOMPLETE_FOLLOWER)).isEqualTo(copies);
    assertThat(List.of(offline, unread))
        .map(partition -> verdict(partition).has(StartRisk.Kind.EMPTIED_AWAITS_LEADER))
        .containsExactly(copies, copies);
  }

  private static StartVerdict verdict(PartitionState partition) {
    return StartRisks.of(3, snapshot(partition), Map.of());
  }

  @ParameterizedTest
  @CsvSource({"1, false", "3, true"})
  void of_two_that_wait_for_each_other_one_starts(int broker, boolean waits) {
    ClusterSnapshot both =
        snapshot(Partitions.partition("pay", 0).onDisk(1, "0:20").onDisk(3, 20, "").isr(1).build());
    List<PartitionState> partitions = new ArrayList<>(both.partitions());
    partitions.add(
        Partitions.partition("pay", 1).onDisk(3, "0:20").onDisk(1, 20, "").isr(3).build());

    StartVerdict verdict = StartRisks.of(broker, both.with(partitions), Map.of());

    assertThat(verdict.has(StartRisk.Kind.EMPTIED_AWAITS_LEADER)).isEqualTo(waits);
  }

  @ParameterizedTest
  @CsvSource({"0, 0, false", "1, 0, false", "1, 2, true"})
  void a_log_with_a_hole_starts_once_the_better_and_the_unread_one_are_lost(
      int lost, int alsoLost, boolean starts) {
    LogFlaw hole = new LogFlaw(LogFlaw.Kind.HOLE, 0, 20, "a hole");
    PartitionState offline =
        Partitions.partition("pay", 0)
            .onDisk(1, "0:40")
            .dead(2)
            .onDisk(3, 20, "0:40")
            .isr(3)
            .build()
            .mapReplicas(replica ->
                replica.broker() == 3
                    ? replica.withStorage(Optional.of(new Replica.Storage("d", 1))).withFlaw(hole)
                    : replica);

    assertThat(verdict(offline).withLost(Set.copyOf(List.of(lost, alsoLost))).startable())
        .isEqualTo(starts);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void it_does_not_wait_for_a_lost_broker(int lost, boolean waits) {
    PartitionState offline =
        Partitions.partition("pay", 0).onDisk(1, "0:20").onDisk(3, 20, "").isr(1).build();

    assertThat(verdict(offline).withLost(Set.of(lost)).has(StartRisk.Kind.EMPTIED_AWAITS_LEADER))
        .isEqualTo(waits);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "20, false"})
  void the_start_of_the_last_leader_warns_if_its_live_replica_would_skip_records(
      long leaderStart, boolean warns) {
    PartitionState offline =
        Partitions.partition("pay", 0)
            .onDisk(1, leaderStart, "2:40")
            .alive(3, 20, "")
            .isr(1)
            .build();

    assertThat(StartRisks.of(1, snapshot(offline), Map.of()).risks())
        .filteredOn(risk -> risk.kind() == StartRisk.Kind.EMPTY_FOLLOWER_SKIPS)
        .flatMap(StartRisk::brokers)
        .isEqualTo(warns ? List.of(3) : List.of());
  }

  @ParameterizedTest
  @CsvSource({"10, false", "20, false", "30, true"})
  void the_last_leader_is_kept_down_only_for_a_log_that_ends_later(long end, boolean keptDown) {
    PartitionState offline =
        Partitions.partition("pay", 0).alive(1, "0:" + end).onDisk(3, 20, "").isr(3).build();

    assertThat(StartRisks.of(3, snapshot(offline), Map.of()).has(StartRisk.Kind.TRUNCATES_OTHERS))
        .isEqualTo(keptDown);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0:10, EMPTY_FOLLOWER_SKIPS",
    "0, 0:10 2:20, EMPTY_FOLLOWER_SKIPS",
    "0, 0:10 2:40, EMPTY_FOLLOWER_SKIPS",
    "20, 2:40,"
  })
  void an_election_warns_if_its_live_replica_may_skip_records_of_the_leader(
      long leaderStart, String log, ElectionWarning.@Nullable Kind warning) {
    PartitionState offline =
        Partitions.partition("pay", 0)
            .alive(1, leaderStart, log)
            .alive(3, 20, "")
            .dead(4)
            .isr(4)
            .build();
    PlannedElection election =
        new PlannedElection(offline.id(), 1, Optional.empty(), /* note= */ "");

    assertThat(List.copyOf(ElectionWarning.of(List.of(election), snapshot(offline)).keySet()))
        .filteredOn(found -> found.broker() == 3)
        .map(ElectionWarning::kind)
        .containsExactlyElementsOf(Stream.ofNullable(warning).toList());
  }
}
