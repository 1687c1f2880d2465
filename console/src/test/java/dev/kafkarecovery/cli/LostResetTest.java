package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An earlier election has dropped the reset of group g from offset 9 to 2. */
final class LostResetTest {
  @TempDir private Path folder;

  @Test
  void the_group_is_named_although_it_is_ahead_of_its_saved_commit() throws IOException {
    OperationRig rig = new OperationRig(folder);
    rig.cluster.put(
        partition("t", 0).alive(1, "0:10").leader(1).isr(1),
        partition("__consumer_offsets", 0)
            .alive(1, "0:21")
            .alive(2, "0:20 2:30")
            .onDisk(3, "0:20 2:30")
            .isr(3));
    rig.cluster.repairs().committed("g", new TopicPartition("t", 0), 9);
    rig.cluster.repairs().committed("untouched", new TopicPartition("t", 0), 9);
    SimpleRecord reset =
        new SimpleRecord(
            new byte[] {0, 1, 0, 1, 'g', 0, 1, 't', 0, 0, 0, 0},
            new byte[] {0, 3, 0, 0, 0, 0, 0, 0, 0, 2});
    rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(
            new LogChunk(
                MemoryRecords.withRecords(20L, Compression.NONE, 0, reset).buffer(), 0, 21)));
    assertThat(rig.recover("--salvage-dir", "@saved").status()).isZero();

    assertThat(
            rig.console()
                .advice()
                .findings()
                .orElseThrow()
                .history()
                .affectedGroups()
                .lostCommits("t"))
        .containsExactly("g");
  }
}
