package dev.kafkarecovery.journal;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.ledger.PartitionReading;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EmptiedLogsTest {
  @ParameterizedTest
  @CsvSource({"'', 1", "0:10, 1", "0:10 2:40, 0"})
  void only_a_log_with_newer_records_was_copied_again(String later, int readings) {
    PartitionState first = partition("pay", 0).alive(1, "0:10").onDisk(2, 20, "").isr(2).build();
    PartitionState second = partition("pay", 0).dead(1).alive(2, later).isr(1).build();
    EmptiedLogs logs = new EmptiedLogs();

    logs.take(PartitionReading.ofOffline(first, ElectionSources.NONE).orElseThrow());
    logs.take(PartitionReading.ofOffline(second, ElectionSources.NONE).orElseThrow());

    assertThat(logs.of(first.id())).hasSize(readings);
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
