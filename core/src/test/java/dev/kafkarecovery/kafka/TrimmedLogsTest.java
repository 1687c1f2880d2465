package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrimmedLogsTest {
  private static final TopicPolicy UNLIMITED =
      new TopicPolicy(false, false, false, OptionalLong.empty(), OptionalLong.empty());

  /** The leader's log begins at offset 105, and has one batch that ends at 110. */
  @ParameterizedTest
  @CsvSource({"105, 0, false", "105, 70, true", "103, 0, true"})
  void a_log_is_trimmed_if_its_files_have_more_than_its_offsets(
      long batchStart, long otherBytes, boolean trimmed) throws InterruptedException {
    SimpleRecord[] records = new SimpleRecord[(int) (110 - batchStart)];
    Arrays.fill(records, new SimpleRecord(new byte[1]));
    MemoryRecords batch = MemoryRecords.withRecords(batchStart, Compression.NONE, 0, records);
    FakeCluster cluster = new FakeCluster(Clock.systemUTC());
    cluster.logs(
        (id, broker, offset, most) -> Observed.known(new LogChunk(batch.buffer(), 105, 110)));
    PartitionState partition =
        Partitions.partition("t", 0)
            .alive(1, 105, "0:110")
            .with(leader ->
                leader.withStorage(
                    Optional.of(new Replica.Storage("/d", batch.sizeInBytes() + otherBytes))))
            .onDisk(3, "0:100")
            .with(disk ->
                disk.withStorage(
                    disk.storage()
                        .map(place ->
                            place.onDisk(
                                OptionalLong.of(1),
                                new Replica.Dated(0, 0),
                                /* clean= */ true,
                                OptionalLong.empty()))))
            .leader(1)
            .isr(1)
            .passedOn(4)
            .build();

    PartitionState marked =
        new TrimmedLogs(cluster)
            .mark(List.of(partition), Map.of("t", UNLIMITED), Instant.EPOCH)
            .get(0);

    assertThat(
            marked
                .replica(1)
                .flatMap(Replica::storage)
                .flatMap(Replica.Storage::trimmed)
                .isPresent())
        .isEqualTo(trimmed);
  }
}
