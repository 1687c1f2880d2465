package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.Shells;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MetadataTracesTest {
  @TempDir private Path disk;
  @TempDir private Path links;
  private DiskFolder.Log log;

  @BeforeEach
  void write() throws IOException {
    log = new DiskFolder(disk, 3, "c").log(new TopicPartition("orders", 0)).fill(2, 10);
  }

  private MetadataTraces.Log trace() throws IOException {
    return MetadataTraces.of(LocalDisks.read(3, List.of(disk))).logs().get(0);
  }

  private void append(long offset, long producer) throws IOException {
    MemoryRecords batch =
        MemoryRecords.withIdempotentRecords(
            offset,
            Compression.NONE,
            producer,
            (short) 0,
            0,
            2,
            new SimpleRecord(new byte[100_000]));
    Files.write(log.segment(), Utils.toArray(batch.buffer()), StandardOpenOption.APPEND);
  }

  @Test
  void an_epoch_without_records_counts() throws IOException {
    log.fill(7, 10);
    assertThat(trace().leaderEpoch()).isEqualTo(7);
    assertThat(trace().producerId()).isEqualTo(-1);
  }

  @Test
  void a_producer_that_did_not_write_last_is_found_here_and_through_a_shell() throws Exception {
    for (int offset = 10; offset < 60; offset++) {
      append(offset, offset == 30 ? 4_000 : 5);
    }
    assertThat(trace().producerId()).isEqualTo(4_000);

    try (BrokerShells shells = Shells.of(Shells.busyBox(links))) {
      BrokerDisks disks =
          new BrokerDisks(
              List.of("3=" + disk),
              BrokerDisks.WrongIdentity.REFUSED,
              shells,
              List.of(),
              Optional.empty());
      BrokerSite site = disks.site(new Broker(3, "b3", 9092, "", Broker.State.FENCED)).get();
      NodeDisk remote =
          NodeDisk.read(site.host(), 3, NodeLayout.of(site, 3, List.of()), Optional.empty(), disks);
      assertThat(MetadataTraces.of(remote).logs())
          .extracting(MetadataTraces.Log::producerId)
          .containsExactly(4_000L);
    }
  }

  @Test
  void a_producer_snapshot_counts_only_with_its_checksum() throws IOException {
    Path file = log.folder.resolve("00000000000000000010.snapshot");
    ByteBuffer snapshot =
        ByteBuffer.allocate(102)
            .putShort(0, (short) 1)
            .putInt(6, 2)
            .putLong(10, 5)
            .putLong(56, 3_000);
    Files.write(file, snapshot.array());
    assertThat(trace().producerId()).isEqualTo(-1);

    CRC32C checksum = new CRC32C();
    checksum.update(snapshot.array(), 6, 96);
    Files.write(file, snapshot.putInt(2, (int) checksum.getValue()).array());
    assertThat(trace().producerId()).isEqualTo(3_000);
  }
}
