package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.SnapshotFooterRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MetadataLogsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final TopicPartition METADATA = new TopicPartition("__cluster_metadata", 0);
  @TempDir private Path folder;
  private final List<String> directories = new ArrayList<>();

  private DiskFolder.Log log(int node) throws IOException {
    directories.add(folder.resolve("n" + node).toString());
    return new DiskFolder(folder.resolve("n" + node), node, "c").log(METADATA);
  }

  private static List<String> rank(BrokerDisks disks) throws InterruptedException {
    return disks.metadataLogs(LIMIT).stream()
        .map(log ->
            log.node()
                + " "
                + log.content()
                    .asOptional()
                    .map(one -> one.epoch() + "/" + one.endOffset() + "/" + one.topics())
                    .orElseGet(() -> log.content().why().orElseThrow().detail()))
        .toList();
  }

  @Test
  void epoch_beats_length_and_a_damaged_log_is_never_first() throws Exception {
    log(1).fill(3, 50);
    log(2).fill(3, 20).roll().fill(4, 30);
    log(3).fill(9, 90).damage(100);
    log(4).fill(3, 70).damage(-1);
    assertThat(rank(LocalDisks.open(directories)))
        .containsExactly(
            "2 4/30/0", "4 3/60/0", "1 3/50/0", "3 offsets 0 to 9 are damaged or missing");
  }

  @Test
  void snapshot_counts_once_it_is_complete() throws Exception {
    Path snapshot = log(1).fill(1, 10).folder.resolve("%020d-%010d.checkpoint".formatted(500, 7));
    SimpleRecord topic = new SimpleRecord(new byte[] {1, 2, 0});
    Files.write(
        snapshot,
        Utils.toArray(
            MemoryRecords.withRecords(
                    Compression.NONE, topic, topic, new SimpleRecord(new byte[] {1, 9, 0}))
                .buffer()));
    BrokerDisks disks = LocalDisks.open(directories);
    assertThat(rank(disks).get(0)).endsWith("is damaged");
    Files.write(
        snapshot,
        Utils.toArray(
            MemoryRecords.withSnapshotFooterRecord(
                    3, 0, 7, ByteBuffer.allocate(256), new SnapshotFooterRecord())
                .buffer()),
        StandardOpenOption.APPEND);
    assertThat(rank(disks)).containsExactly("1 7/500/1");
  }

  @Test
  void metadata_directory_is_no_evidence_that_partition_logs_are_gone() throws Exception {
    log(1).fill(1, 10);
    assertThat(LocalDisks.open(directories).brokers()).isEmpty();
  }

  @Test
  void log_of_a_running_node_is_followed_as_it_grows() throws Exception {
    DiskFolder.Log log = log(1).fill(1, 10);
    try (FileChannel lock =
        FileChannel.open(
            log.folder.resolveSibling(".lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      assertThat(lock.lock().isValid()).isTrue();

      BrokerDisks disks = LocalDisks.open(directories);
      assertThat(disks.anyRunning()).isTrue();
      assertThat(rank(disks)).containsExactly("1 1/10/0");
      log.fill(1, 20);
      assertThat(rank(disks)).containsExactly("1 1/20/0");
    }
  }

  @Test
  void logs_of_two_clusters_are_not_compared() throws Exception {
    log(1);
    new DiskFolder(folder.resolve("other"), 2, "x").log(METADATA);
    directories.add(folder.resolve("other").toString());
    assertThatThrownBy(() -> rank(LocalDisks.open(directories)))
        .hasMessageContaining("belongs to cluster x");
  }

  @Test
  void a_directory_with_only_the_metadata_log_can_be_added_later() throws Exception {
    log(3).fill(1, 10);
    BrokerDisks disks = BrokerDisks.none();

    assertThat(disks.add(directories.get(0), "c")).isEqualTo(3);
    assertThat(disks.metadataSites()).containsOnlyKeys(3);
    assertThat(disks.brokers()).isEmpty();
  }
}
