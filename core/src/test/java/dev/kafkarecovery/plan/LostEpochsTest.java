package dev.kafkarecovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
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

/** Broker 1 no longer knows where its earlier epochs end. */
final class LostEpochsTest {
  private static Partitions beside(String disk) {
    return Partitions.partition("pay", 0)
        .alive(1, "0:50 2:150")
        .with(live -> live.withLog(live.log().map(ReplicaLog::withEpochsLost)))
        .onDisk(3, disk);
  }

  private static ClusterSnapshot snapshot(PartitionState partition) {
    return Snapshots.of("c", Instant.EPOCH, List.of(), 1, List.of(partition), List.of());
  }

  @ParameterizedTest
  @CsvSource({"0:120, true", "0:50, false"})
  void a_diverged_follower_has_to_copy_its_log_again(String disk, boolean diverged) {
    StartVerdict verdict =
        StartRisks.of(3, snapshot(beside(disk).leader(1).isr(1).build()), Map.of());

    assertThat(verdict.has(StartRisk.Kind.INCOMPLETE_FOLLOWER)).isEqualTo(diverged);
  }

  private static Partitions diskWithoutEpochs(String live) {
    return Partitions.partition("pay", 0)
        .onDisk(1, "0:100 2:150")
        .with(disk -> disk.withLog(disk.log().map(ReplicaLog::withEpochsLost)))
        .alive(2, live);
  }

  @ParameterizedTest
  @CsvSource({"0:10 3:300", "0:10", "0:100 2:300"})
  void its_disk_has_to_be_copied_again_before_it_follows(String led) {
    PartitionState partition = diskWithoutEpochs(led).leader(2).isr(2).build();

    StartVerdict verdict = StartRisks.of(1, snapshot(partition), Map.of());

    assertThat(verdict.has(StartRisk.Kind.INCOMPLETE_FOLLOWER)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1, 0:10, false, false", "2, 0:10, true, false", "1, 0:10 1:20, false, true"})
  void without_a_leader_its_start_is_a_risk_as_a_follower_or_to_one_that_differs(
      int inSync, String live, boolean risk, boolean named) {
    PartitionState offline = diskWithoutEpochs(live).isr(inSync).build();

    StartVerdict verdict = StartRisks.of(1, snapshot(offline), Map.of());

    assertThat(verdict.has(StartRisk.Kind.UNUSUAL_LOG)).isEqualTo(risk);
    assertThat(verdict.risk(StartRisk.Kind.FOLLOWER_KEEPS_DIFFERING).map(StartRisk::brokers))
        .isEqualTo(named ? Optional.of(List.of(2)) : Optional.empty());
    assertThat(verdict.has(StartRisk.Kind.TRUNCATES_OTHERS)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0:10 1:20, 0, true", "0:10 1:20, 1, false", "0:10, 0, false"})
  void a_stopped_log_that_differs_waits_until_it_leads_or_is_lost(
      String log, int lost, boolean waits) {
    PartitionState offline = diskWithoutEpochs("0:10").onDisk(3, log).isr(1).build();

    StartVerdict verdict = StartRisks.of(3, snapshot(offline), Map.of());

    assertThat(verdict.withLost(Set.of(lost)).has(StartRisk.Kind.DIVERGED_AWAITS_LEADER))
        .isEqualTo(waits);
  }

  /** Without an epoch file, retention looks like the loss of the first segment. */
  @ParameterizedTest
  @CsvSource({"0:15, false", "0:130, true"})
  void the_oldest_records_are_saved_and_do_not_call_for_a_stale_leader(
      String live, boolean staysDown) {
    LogFlaw hole = new LogFlaw(LogFlaw.Kind.HOLE, 0, 10, "a hole");
    PartitionState offline =
        Partitions.partition("pay", 0)
            .onDisk(1, 10, "0:130")
            .with(disk -> disk.withStorage(Optional.of(new Replica.Storage("d", 1))).withFlaw(hole))
            .alive(2, live)
            .isr(1)
            .build();

    StartVerdict verdict = StartRisks.of(1, snapshot(offline), Map.of());

    assertThat(verdict.has(StartRisk.Kind.TRUNCATES_OTHERS)).isEqualTo(staysDown);
    assertThat(verdict.unsaved())
        .filteredOn(tail -> tail.broker() == 2)
        .map(LogTail::from)
        .isEqualTo(staysDown ? List.of() : List.of(0L));
  }

  @ParameterizedTest
  @CsvSource({"120, 0:150, true", "120, 0:120, true", "90, 0:150, false", "120, 0:110, true"})
  void a_diverged_log_is_saved_whole_if_the_leader_has_deleted_where_they_part(
      long leaderStart, String follower, boolean whole) {
    PartitionState offline =
        Partitions.partition("pay", 0)
            .alive(1, leaderStart, "0:120 2:200")
            .alive(2, follower)
            .dead(3)
            .isr(3)
            .build();
    PlannedElection election =
        new PlannedElection(offline.id(), 1, Optional.empty(), /* note= */ "");

    assertThat(RecordSaver.Removal.of(offline, election).differences())
        .isEqualTo(whole ? Map.of(2, 0L) : Map.of());
  }

  @ParameterizedTest
  @CsvSource({"0:120, 1", "0:50, 0"})
  void its_election_warns_of_a_diverged_follower(String disk, int warnings) {
    PartitionState offline = beside(disk).isr(3).build();
    PlannedElection election =
        new PlannedElection(offline.id(), 1, Optional.empty(), /* note= */ "");

    assertThat(ElectionWarning.of(List.of(election), snapshot(offline)).keySet())
        .filteredOn(warning -> warning.kind() == ElectionWarning.Kind.LEADER_LOST_EPOCHS)
        .hasSize(warnings);
  }
}
