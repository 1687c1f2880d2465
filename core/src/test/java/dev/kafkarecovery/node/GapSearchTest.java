package dev.kafkarecovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.plan.StartRisks;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The disk of broker 3 lacks offsets of a compacted topic. */
final class GapSearchTest {
  @ParameterizedTest
  @CsvSource({"50, KEEP_DOWN", "79, KEEP_DOWN", "80, SAFE", ", UNKNOWN"})
  void the_start_is_safe_only_if_the_leader_skips_those_offsets_too(
      Long nextOfLeader, StartVerdict.Kind verdict) {
    Partitions state =
        Partitions.partition("state", 0)
            .alive(1, "0:100")
            .killed(3, "0:100")
            .with(disk -> disk.withFlaw(new LogFlaw(LogFlaw.Kind.GAP, 50, 80, "a gap")))
            .leader(1)
            .isr(1);
    FakeCluster cluster = new FakeCluster(Clock.systemUTC()).put(state);
    cluster.logs((id, broker, offset, bytes) ->
        nextOfLeader == null
            ? Observed.unknown(Observed.Reason.NOT_RESPONDING, "")
            : Observed.known(batchAt(nextOfLeader)));

    PartitionState marked = new GapSearch(cluster, 3).withHoles(List.of(state.build())).get(0);

    assertThat(verdict(marked)).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({"32, KEEP_DOWN", "33, UNKNOWN"})
  void a_lost_segment_before_many_copied_gaps_is_never_safe(int gaps, StartVerdict.Kind verdict) {
    Partitions state = Partitions.partition("state", 0).alive(1, "0:100").killed(3, "0:100");
    for (int i = 0; i < gaps; i++) {
      LogFlaw gap = new LogFlaw(LogFlaw.Kind.GAP, 2L * i, 2L * i + 1, "gap " + i);
      state = state.with(disk -> disk.withFlaw(gap));
    }
    state = state.leader(1).isr(1);
    FakeCluster cluster = new FakeCluster(Clock.systemUTC()).put(state);
    cluster.logs(
        (id, broker, offset, bytes) -> Observed.known(batchAt(offset == 0 ? 0 : offset + 1)));

    assertThat(verdict(new GapSearch(cluster, 3).withHoles(List.of(state.build())).get(0)))
        .isEqualTo(verdict);
  }

  private static StartVerdict.Kind verdict(PartitionState marked) {
    TopicPolicy compacted =
        new TopicPolicy(true, false, false, OptionalLong.empty(), OptionalLong.empty());
    return StartRisks.of(
            3,
            Snapshots.of("c", Instant.EPOCH, List.of(), 1, List.of(marked), List.of()),
            Map.of("state", compacted))
        .kind();
  }

  private static LogChunk batchAt(long offset) {
    return new LogChunk(
        MemoryRecords.withRecords(offset, Compression.NONE, 0, new SimpleRecord(1, new byte[1]))
            .buffer(),
        0,
        Long.MAX_VALUE);
  }
}
