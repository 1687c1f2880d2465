package dev.kafkarecovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.fake.Partitions;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LostWritesTest {
  private static Optional<LostWrites> at(long nowMs, int laterEpochs) {
    PartitionState partition =
        Partitions.partition("t", 0)
            .alive(1, "0:10")
            .writtenAt(5_000)
            .dead(3)
            .isr(3)
            .passedOn(laterEpochs)
            .build();
    return LostWrites.before(
        Instant.ofEpochMilli(nowMs), partition, 1, DataLoss.of(partition, 1, Set.of()));
  }

  @ParameterizedTest
  @CsvSource({"0, false", "2, true"})
  void an_unread_log_may_have_earlier_writes_if_others_have_led(
      int laterEpochs, boolean orEarlier) {
    assertThat(at(5_000, laterEpochs))
        .contains(new LostWrites(Instant.ofEpochMilli(5_000), orEarlier));
  }

  @Test
  void a_time_in_the_future_bounds_nothing() {
    assertThat(at(4_999, 0)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0:50, 2, 55", "0:50, 0, 0", "0:50 2:105, 2, 0", "0:50 4:60, 2, 0"})
  void a_last_leader_that_wrote_nothing_may_have_led_without_the_elected_records(
      String disk, int laterEpochs, long mayRevive) {
    PartitionState partition =
        Partitions.partition("t", 0)
            .alive(1, "0:50 2:105")
            .highWatermark(1, 105)
            .onDisk(3, disk)
            .isr(3)
            .passedOn(laterEpochs)
            .build();

    DataLoss loss = DataLoss.of(partition, 1, Set.of());
    assertThat(loss.mayRevive(partition, 1)).isEqualTo(mayRevive);
    assertThat(Impact.of(partition, 1, loss, AffectedClients.UNKNOWN).mayRevive().orElse(0))
        .isEqualTo(mayRevive);
  }
}
