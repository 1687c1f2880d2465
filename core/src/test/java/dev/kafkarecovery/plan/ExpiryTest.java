package dev.kafkarecovery.plan;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.DiskHints;
import dev.kafkarecovery.node.disk.DiskWait;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExpiryTest {
  private static final TopicPolicy ONE_MINUTE =
      new TopicPolicy(false, false, false, OptionalLong.of(60_000), OptionalLong.empty());

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"61, 100", "59, 0"})
  void records_that_retention_took_from_a_live_replica_are_no_difference(
      int ageSeconds, long from) {
    PartitionState partition =
        partition("t", 0).alive(1, 100, "").onDisk(3, "0:120").isr(3).build();
    Instant written =
        Instant.ofEpochMilli(partition.log(3).orElseThrow().lastTimestampMs().orElseThrow());

    List<LogTail> tails =
        ReplicaDifferences.of(
                partition, new Expiry(Optional.of(ONE_MINUTE), written.plusSeconds(ageSeconds)))
            .tails();

    assertThat(tails).extracting(LogTail::from).containsExactly(from);
  }

  @ParameterizedTest
  @CsvSource({
    "61040, 40, 0:100, 20",
    "61039, 40, 0:100, 60",
    "61040, 40, 0:40 2:100, 40",
    "61100, 100, '', 20",
    "61099, 100, '', 120",
    "61120, 120, '', 0"
  })
  void an_election_does_not_lose_what_has_expired_inside_a_segment(
      long now, long start, String live, long lost) throws Exception {
    PartitionState read = withDisk(partition("t", 0).alive(1, start, live).dead(3).isr(3).build());

    assertThat(DataLoss.of(at(now).applyToDisks(read), 1, Set.of()).lost()).hasValue(lost);
  }

  @ParameterizedTest
  @CsvSource({"61100, 100", "61099, 0"})
  void what_has_expired_needs_no_save_once_the_leader_has_forgotten_its_epoch(long now, long from)
      throws Exception {
    PartitionState read =
        withDisk(partition("t", 0).alive(1, 100, "0:100 2:130").dead(3).leader(1).isr(1).build());

    assertThat(ReplicaDifferences.firstLacking(read, read.replica(3).orElseThrow(), at(now)))
        .isEqualTo(from);
  }

  @ParameterizedTest
  @CsvSource({"61100, false", "61099, true"})
  void an_election_leaves_unsaved_what_was_deleted_before_its_time(long now, boolean unsaved)
      throws Exception {
    PartitionState read = withDisk(partition("t", 0).alive(1, 100, "").dead(3).isr(3).build());

    assertThat(ReplicaDifferences.beforeTruncation(read, 1, read.replica(3).orElseThrow(), at(now)))
        .isEqualTo(unsaved);
  }

  @ParameterizedTest
  @CsvSource({"21, 49, true", "0, 28, false"})
  void a_loss_is_an_upper_bound_if_it_counts_records_that_may_be_purged(
      long liveStart, long lost, boolean upperBound) {
    ReplicaLog killed = Partitions.log(0, "0:58").possiblyPurgedBefore(OptionalLong.of(21));
    PartitionState partition =
        partition("t", 0)
            .alive(1, liveStart, "0:30")
            .onDisk(3, "0:58")
            .with(one -> one.broker() == 3 ? one.withLog(Observed.known(killed)) : one)
            .isr(3)
            .build();

    DataLoss loss = DataLoss.of(partition, 1, Set.of());

    assertThat(loss.lost()).hasValue(lost);
    assertThat(loss.upperBound().isPresent()).isEqualTo(upperBound);
  }

  @ParameterizedTest
  @CsvSource({"39, 40, 40", "40, 40, -1", "41, 40, -1", "0, 110, 100"})
  void a_purge_is_repeated_only_within_the_elected_log(long start, long purged, long end) {
    PartitionState partition =
        partition("t", 0).alive(1, start, "0:100").onDisk(3, purged, "0:120").isr(3).build();

    assertThat(DataLoss.deletedElsewhereBefore(partition, 1).orElse(-1)).isEqualTo(end);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1019, 19", "50059, 59", "7, 89"})
  void new_records_between_old_ones_have_not_expired_whatever_the_time_index_holds(
      long timestamp, long offset) throws Exception {
    PartitionState partition = partition("t", 0).alive(1, 120, "").dead(3).isr(3).build();
    new DiskFolder(folder, 3, "cluster")
        .log(partition)
        .fill(0, 40)
        .fill(0, 60, 50_000)
        .fill(0, 120)
        .timeIndex(timestamp, offset);

    PartitionState read = read(partition);

    assertThat(DataLoss.of(at(110_059).applyToDisks(read), 1, Set.of()).lost()).hasValue(120);
    assertThat(DataLoss.of(at(110_060).applyToDisks(read), 1, Set.of()).lost()).hasValue(0);
  }

  @ParameterizedTest
  @CsvSource({"0, 0, false", "200909, 199909, true"})
  void a_long_segment_has_expired_only_if_its_time_index_shows_that(
      long timestamp, long offset, boolean expired) throws Exception {
    PartitionState partition = partition("t", 0).alive(1, 200_000, "").dead(3).isr(3).build();
    new DiskFolder(folder, 3, "cluster")
        .log(partition)
        .fill(0, 200_000)
        .timeIndex(timestamp, offset);

    assertThat(at(999_999).tooOld(read(partition).replica(3).orElseThrow())).isEqualTo(expired);
  }

  @ParameterizedTest
  @CsvSource({"1, true", "400, false"})
  void segments_without_a_time_index_share_a_limit(int segments, boolean dated) throws Exception {
    long end = 20_000 + 10L * segments;
    PartitionState partition = partition("t", 0).alive(1, end, "").dead(3).isr(3).build();
    var log = new DiskFolder(folder, 3, "cluster").log(partition).fill(0, 20_000);
    for (long next = 20_010; next <= end; next += 10) {
      log.roll().fill(0, next);
    }

    assertThat(at(999_999).tooOld(read(partition).replica(3).orElseThrow())).isEqualTo(dated);
  }

  @Test
  void what_a_live_replica_had_and_deleted_is_no_loss_without_a_time_index() throws Exception {
    PartitionState partition =
        partition("t", 0).alive(1, 199_000, "0:200000").dead(3).isr(3).build();
    new DiskFolder(folder, 3, "cluster").log(partition).fill(0, 200_000);

    assertThat(DataLoss.of(at(999_999).applyToDisks(read(partition)), 1, Set.of()).lost())
        .hasValue(0);
  }

  @Test
  void a_log_whose_timestamps_were_not_read_is_as_new_as_its_last_write() throws Exception {
    Replica disk =
        withDisk(partition("t", 0).dead(1).dead(3).isr(1).build()).replica(3).orElseThrow();

    assertThat(at(999_999).tooOld(disk)).isFalse();
    assertThat(at(System.currentTimeMillis() + 120_000).tooOld(disk)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"61040, false", "-900000, true"})
  void a_verdict_names_records_that_the_leader_deleted_before_their_time(long now, boolean named)
      throws Exception {
    PartitionState read =
        withDisk(partition("t", 0).alive(1, 40, "0:100 2:130").dead(3).leader(1).isr(1).build());
    ClusterSnapshot snapshot =
        Snapshots.of("cluster", Instant.ofEpochMilli(now), List.of(), 1, List.of(read), List.of());

    assertThat(
            StartRisks.of(3, snapshot, Map.of("t", ONE_MINUTE)).has(StartRisk.Kind.DELETED_EARLY))
        .isEqualTo(named);
  }

  @Test
  void the_cost_counts_older_records_apart_until_nothing_is_saved() {
    PartitionState partition =
        partition("t", 0).alive(1, 40, "0:100").onDisk(3, "0:120").isr(3).build();

    ElectionCost cost = ElectionCost.of(DataLoss.of(partition, 1, Set.of()), false);

    assertThat(List.of(cost.saved(), cost.older(), cost.lost(), cost.unsaved().lost()))
        .containsExactly(20L, 40L, 0L, 60L);
  }

  private static Expiry at(long now) {
    return new Expiry(Optional.of(ONE_MINUTE), Instant.ofEpochMilli(now));
  }

  /** Broker 3's disk has one segment, whose record at offset n has the timestamp 1,000 + n. */
  private PartitionState withDisk(PartitionState partition) throws Exception {
    new DiskFolder(folder, 3, "cluster").log(partition).fill(0, 120);
    return read(partition);
  }

  private PartitionState read(PartitionState partition) throws Exception {
    BrokerDisks disks = BrokerDisks.none();
    disks.add(folder.toString(), "cluster");
    return disks
        .addLogs(
            List.of(partition),
            Set.of(1),
            DiskHints.NONE,
            new ArrayList<>(),
            DiskWait.of(Duration.ofSeconds(30)))
        .get(0);
  }
}
