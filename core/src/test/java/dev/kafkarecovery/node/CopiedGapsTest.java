package dev.kafkarecovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 3 was last in sync, and its disk lacks the offsets 50 to 79. */
final class CopiedGapsTest {

  @ParameterizedTest
  @CsvSource({
    "true,  0:90,      49, 80, false, 0",
    "true,  0:90,      80, 80, false, 1",
    "true,  0:90,      49, 79, false, 1",
    "true,  0:90,      49,   , false, 1",
    "true,  0:70,      49, 80, false, 1",
    "true,  0:85 1:90, 49, 80, false, 1",
    "true,  0:90,      49, 80, true,  1",
    "false, 0:90,      49, 80, false, 1"
  })
  void a_gap_is_cleared_only_if_a_live_log_has_the_same_and_no_other_can_have_those_records(
      boolean compacted,
      String liveLog,
      long from49,
      Long nextOfLive,
      boolean onOtherDisk,
      int flaws)
      throws InterruptedException {
    Partitions state =
        Partitions.partition("state", 0)
            .alive(1, liveLog)
            .killed(3, "0:100")
            .with(disk -> disk.withFlaw(new LogFlaw(LogFlaw.Kind.GAP, 50, 80, "a gap")))
            .with(disk -> disk.withLog(Replica.State.ON_DISK_DAMAGED, disk.log()));
    state = (onOtherDisk ? state.killed(2, "0:95") : state).isr(3);
    FakeCluster cluster = new FakeCluster(Clock.systemUTC()).put(state);
    cluster.logs((id, broker, offset, bytes) ->
        nextOfLive == null
            ? Observed.unknown(Observed.Reason.NOT_RESPONDING, "")
            : Observed.known(batchAt(offset == 49 ? from49 : nextOfLive)));
    TopicPolicy policy =
        new TopicPolicy(compacted, !compacted, false, OptionalLong.empty(), OptionalLong.empty());

    List<PartitionState> cleared =
        new CopiedGaps(cluster).clear(List.of(state.build()), Map.of("state", policy));

    Replica disk = cleared.get(0).replica(3).orElseThrow();
    assertThat(disk.flaws()).hasSize(flaws);
    assertThat(disk.damaged()).isEqualTo(flaws > 0);
  }

  @Test
  void the_answers_are_kept_until_the_partition_has_a_leader() throws InterruptedException {
    Partitions state =
        Partitions.partition("state", 0)
            .alive(1, "0:90")
            .killed(3, "0:100")
            .with(disk -> disk.withFlaw(new LogFlaw(LogFlaw.Kind.GAP, 50, 80, "a gap")))
            .isr(3);
    List<PartitionState> offline = List.of(state.build());
    FakeCluster cluster = new FakeCluster(Clock.systemUTC()).put(state);
    List<Long> asked = new ArrayList<>();
    cluster.logs((id, broker, offset, bytes) -> {
      asked.add(offset);
      return Observed.known(batchAt(offset == 49 ? 49 : 80));
    });
    Map<String, TopicPolicy> policies =
        Map.of(
            "state",
            new TopicPolicy(true, false, false, OptionalLong.empty(), OptionalLong.empty()));
    CopiedGaps gaps = new CopiedGaps(cluster);

    for (List<PartitionState> seen :
        List.of(offline, offline, List.of(state.leader(1).build()), offline)) {
      var unused = gaps.clear(seen, policies);
    }

    assertThat(asked).containsExactly(50L, 49L, 50L, 49L);
  }

  private static LogChunk batchAt(long offset) {
    return new LogChunk(ByteBuffer.allocate(Long.BYTES).putLong(0, offset), 0, Long.MAX_VALUE);
  }
}
