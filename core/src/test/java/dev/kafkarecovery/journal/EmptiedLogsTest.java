package dev.kafkarecovery.journal;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.ledger.PartitionReading;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EmptiedLogsTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "0:10", "0:20 2:40"})
  void a_reading_stays_although_the_log_begins_early_again(String later) {
    PartitionState first = partition("pay", 0).alive(1, "0:10").onDisk(2, 20, "").isr(2).build();
    PartitionState second = partition("pay", 0).dead(1).alive(2, later).isr(1).build();
    EmptiedLogs logs = new EmptiedLogs();

    logs.take(PartitionReading.ofOffline(first, ElectionSources.NONE).orElseThrow());
    logs.take(PartitionReading.ofOffline(second, ElectionSources.NONE).orElseThrow());

    assertThat(logs.of(first.id())).map(EmptiedLog::end).containsExactly(20L);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "15, 2"})
  void a_reading_stays_if_a_later_leader_may_have_taken_the_start(long leaderStart, int readings) {
    PartitionState offline = partition("pay", 0).alive(1, "0:10").onDisk(2, 20, "").isr(2).build();
    PartitionState led =
        partition("pay", 0)
            .alive(1, leaderStart, "2:40")
            .onDisk(2, 15, "")
            .leader(1)
            .isr(1)
            .build();
    EmptiedLogs logs = new EmptiedLogs();

    logs.take(PartitionReading.ofOffline(offline, ElectionSources.NONE).orElseThrow());
    logs.take(PartitionReading.besideLeader(led, ElectionSources.NONE));

    assertThat(logs.of(led.id())).hasSize(readings).map(EmptiedLog::electableFrom).contains(0L);
  }
}
