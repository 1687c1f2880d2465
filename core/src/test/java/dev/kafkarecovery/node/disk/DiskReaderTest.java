package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskReaderTest {
  @Test
  void a_second_reading_of_one_partition_leaves_the_others_known(@TempDir Path folder)
      throws IOException {
    PartitionState elected = Partitions.partition("t", 0).dead(3).isr(3).build();
    PartitionState other = Partitions.partition("t", 1).dead(3).isr(3).build();
    DiskFolder disk = new DiskFolder(folder, 3, "cluster");
    disk.log(elected).fill(0, 10);
    disk.log(other).fill(0, 20);
    SegmentCaches caches = new SegmentCaches();
    DiskReader reader =
        new DiskReader(
            3,
            new StoppedBroker(List.of(DirectoryLogs.openLocal(folder, Optional.of(3), caches))),
            caches);
    reader.stopped().scan(List.of(elected, other), DiskHints.NONE);

    reader.readAgain(List.of(elected), DiskHints.NONE);

    assertThat(
            reader
                .describe(other.replicas().get(0), other, DiskHints.NONE)
                .latestLog()
                .map(ReplicaLog::endOffset))
        .contains(20L);
  }
}
