package dev.kafkarecovery.plan;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExpiryTest {
  @ParameterizedTest
  @CsvSource({"61, 100", "59, 0"})
  void records_that_retention_took_from_a_live_replica_are_no_difference(
      int ageSeconds, long from) {
    PartitionState partition =
        partition("t", 0).alive(1, 100, "").onDisk(3, "0:120").isr(3).build();
    Instant written =
        Instant.ofEpochMilli(partition.log(3).orElseThrow().lastTimestampMs().orElseThrow());
    TopicPolicy oneMinute =
        new TopicPolicy(false, false, false, OptionalLong.of(60_000), OptionalLong.empty());

    List<LogTail> tails =
        ReplicaDifferences.of(
                partition, new Expiry(Optional.of(oneMinute), written.plusSeconds(ageSeconds)))
            .tails();

    assertThat(tails).extracting(LogTail::from).containsExactly(from);
  }
}
