package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Log directories with the stale, empty and missing files that a crash or an operator leaves. */
class CrashedDiskTest {
  private static final TopicPartition P = new TopicPartition("t", 0);
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String STARTS = "log-start-offset-checkpoint";
  private static final String EPOCHS = "t-0/leader-epoch-checkpoint";
  private static final String COMMITTED = "replication-offset-checkpoint";

  @TempDir Path folder;
  private DiskFolder disk;
  private DiskHints hints = DiskHints.NONE;
  private String topicId = DiskFolder.TOPIC_ID;
  private final List<MissingEvidence> gaps = new ArrayList<>();

  @BeforeEach
  void make_a_disk() throws IOException {
    disk = new DiskFolder(folder.resolve("logs"), 3, "c");
  }

  private BrokerDisks open() throws InterruptedException {
    return open("3=" + disk.directory);
  }

  BrokerDisks open(String directory) throws InterruptedException {
    return LocalDisks.open(List.of(directory));
  }

  int mutations() {
    return 400;
  }

  private Replica replica() throws InterruptedException {
    gaps.clear();
    PartitionState partition =
        new PartitionState(
            P,
            topicId,
            OptionalInt.empty(),
            false,
            2,
            List.of(new Replica(3, Replica.State.FENCED, Observed.unknown(Reason.NOT_LIVE, ""))),
            List.of(3),
            Observed.known(List.of()),
            List.of(),
            Observed.known(Reassignment.NONE));
    return open()
        .addLogs(List.of(partition), Set.of(), hints, gaps, DiskWait.of(LIMIT))
        .get(0)
        .replicas()
        .get(0);
  }

  private ReplicaLog sound(long start, long end) throws InterruptedException {
    Replica replica = replica();
    assertThat(replica.state()).as("%s %s", replica, gaps).isEqualTo(Replica.State.ON_DISK);
    ReplicaLog log = replica.log().asOptional().orElseThrow();
    assertThat(List.of(log.startOffset(), log.endOffset())).containsExactly(start, end);
    return log;
  }

  private void write(String name, String text, int secondsFromNow) throws IOException {
    Files.setLastModifiedTime(
        Files.writeString(disk.directory.resolve(name), text),
        FileTime.from(Instant.now().plusSeconds(secondsFromNow)));
  }

  /** The base offsets of the batches that a salvage from offset 0 gets. */
  private List<Long> batches() throws InterruptedException {
    BrokerDisks disks = open();
    List<Long> found = new ArrayList<>();
    long position = 0;
    for (long before = -1; position > before; ) {
      before = position;
      LogChunk chunk =
          disks.readLog(P, topicId, 3, position, 900, LIMIT).asOptional().orElseThrow();
      position = Math.max(position, chunk.startOffset());
      for (RecordBatch batch : MemoryRecords.readableRecords(chunk.batches()).batches()) {
        assertThat(batch.isValid()).isTrue();
        found.add(batch.baseOffset());
        position = batch.nextOffset();
      }
    }
    return found;
  }

  @Test
  void deleted_records_do_not_count_while_the_log_start_checkpoint_is_stale() throws Exception {
    disk.log(P).fill(0, 100).fill(1, 130);
    write(STARTS, "0\n0\n", -30);
    write(EPOCHS, "0\n1\n1 110\n", 0);

    sound(110, 130);
    assertThat(batches()).containsExactly(110L, 120L);
  }

  @Test
  void rebuilt_epoch_checkpoint_hides_no_records() throws Exception {
    disk.log(P).fill(0, 100).roll().fill(1, 130);
    write(EPOCHS, "0\n1\n1 100\n", -3600);
    write(STARTS, "0\n0\n", 0);

    assertThat(sound(0, 130).epochs()).containsExactly(new EpochEnd(1, 130), new EpochEnd(0, 100));
  }

  @ParameterizedTest
  @CsvSource({
    "110, true, false, 0, -1",
    "110, false, true, 0, 110",
    "100, false, false, 0, 100",
    "110, false, false, 110, -1"
  })
  void a_recent_first_epoch_entry_is_no_certain_purge_where_the_broker_may_have_started(
      long entry, boolean clean, boolean snapshot, long start, long doubtful) throws Exception {
    DiskFolder.Log log = disk.log(P).fill(0, 100).fill(1, 130);
    if (snapshot) {
      Files.createFile(log.folder.resolve("%020d.snapshot".formatted(110)));
    }
    write(EPOCHS, "0\n1\n1 " + entry + "\n", -5);
    write(STARTS, "0\n0\n", 0);
    if (clean) {
      write(".kafka_cleanshutdown", "", 0);
    }

    ReplicaLog read = replica().log().asOptional().orElseThrow();

    assertThat(List.of(read.startOffset(), read.mayBePurgedBefore().orElse(-1)))
        .containsExactly(start, doubtful);
  }

  @ParameterizedTest
  @CsvSource({"0, false, false", "120, true, true", "130, false, true", "130, true, true"})
  void a_log_has_lost_epochs_if_its_first_entry_comes_after_its_first_batch(
      long entry, boolean clean, boolean lost) throws Exception {
    disk.log(P).fill(0, 130);
    write(EPOCHS, "0\n1\n1 " + entry + "\n", -5);
    write(STARTS, "0\n0\n", 0);
    if (clean) {
      write(".kafka_cleanshutdown", "", 0);
    }

    assertThat(replica().log().asOptional().orElseThrow().epochsLost().isPresent()).isEqualTo(lost);
    assertThat(flaws()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"49, false, false", "49, true, true", "50, false, true"})
  void an_epoch_file_is_rebuilt_only_from_the_segments_that_are_recovered(
      long recoveryPoint, boolean clean, boolean lost) throws Exception {
    disk.log(P).fill(4, 50).roll().fill(4, 130);
    write("recovery-point-offset-checkpoint", "0\n1\nt 0 " + recoveryPoint + "\n", 0);
    write(EPOCHS, "0\n0\n", 0);
    if (clean) {
      write(".kafka_cleanshutdown", "", 0);
    }

    assertThat(replica().log().asOptional().orElseThrow().epochsLost().isPresent()).isEqualTo(lost);
    assertThat(flaws()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"t, false, 100", "other, false, -1", "other, true, 100"})
  void a_cleaner_may_have_read_all_closed_segments_of_a_log_that_is_listed_or_compacted(
      String topic, boolean compacted, long before) throws Exception {
    TopicPolicy policy =
        new TopicPolicy(compacted, false, false, OptionalLong.empty(), OptionalLong.empty());
    hints = DiskHints.NONE.with(Map.of("t", policy));
    disk.log(P).fill(0, 50).roll().fill(0, 100).roll().fill(0, 130);
    write("cleaner-offset-checkpoint", "0\n1\n" + topic + " 0 50\n", 0);

    assertThat(sound(0, 130).mayBeCleanedBefore().orElse(-1)).isEqualTo(before);
  }

  @Test
  void checkpoints_from_before_a_truncation_move_no_offset() throws Exception {
    disk.log(P).fill(4, 130);
    write(STARTS, "0\n1\nt 0 110\n", -30);
    write(COMMITTED, "0\n1\nt 0 500\n", -3);

    ReplicaLog log = replica().log().asOptional().orElseThrow();
    assertThat(List.of(log.startOffset(), log.endOffset())).containsExactly(0L, 130L);
    assertThat(flaws()).containsExactly("DAMAGE 0", "DAMAGE 130");
  }

  @ParameterizedTest
  @CsvSource({
    COMMITTED + ", t 0 500, 20, true",
    COMMITTED + ", t 0 500, -3, false",
    "recovery-point-offset-checkpoint, t 0 500, -3, true",
    EPOCHS + ", 5 500, -3, false"
  })
  void log_that_ends_before_a_checkpoint_is_flawed_and_its_file_only_if_not_truncated(
      String file, String entry, int secondsFromNow, boolean fileDamaged) throws Exception {
    Path segment = disk.log(P).fill(4, 130).segment();
    write(file, "0\n1\n" + entry + "\n", secondsFromNow);

    assertThat(replica().state()).isEqualTo(Replica.State.ON_DISK_DAMAGED);
    assertThat(gaps)
        .hasSize(fileDamaged ? 1 : 0)
        .allSatisfy(gap -> assertThat(gap.detail()).contains(segment.toString(), "500"));
    assertThat(flaws()).containsExactly("DAMAGE 130");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        STARTS,
        EPOCHS,
        COMMITTED,
        "recovery-point-offset-checkpoint",
        "meta.properties",
        "t-0/partition.metadata"
      })
  void bad_side_file_costs_no_record_and_is_named(String name) throws Exception {
    disk.log(P).fill(0, 20).fill(3, 40);
    for (String content : List.of("\0\0\0\0", "0\n1\nt 0 1", "")) {
      write(name, content, 0);
      assertThat(sound(0, 40).epochs()).containsExactly(new EpochEnd(3, 40), new EpochEnd(0, 20));
      if (!content.isEmpty()) {
        assertThat(gaps)
            .singleElement()
            .matches(
                gap -> gap.kind() == MissingEvidence.Kind.LOG_FILE && gap.detail().contains(name));
      }
    }
    Files.delete(disk.directory.resolve(name));
    assertThat(replica().storage().orElseThrow().notLoadable().isPresent())
        .isEqualTo(name.endsWith("partition.metadata"));
    assertThat(batches()).containsExactly(0L, 10L, 20L, 30L);
  }

  @Test
  void preallocated_segments_and_foreign_files_are_sound() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(0, 20);
    for (Path segment : List.of(log.segment(), log.roll().segment())) {
      try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
        file.setLength(16 << 20);
      }
    }
    write("t-0/dump.log", "text", 0);

    sound(0, 20);
    assertThat(gaps).isEmpty();
    assertThat(batches()).containsExactly(0L, 10L);
  }

  @Test
  void interrupted_compaction_is_read_from_its_swap_file() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(0, 20);
    Files.move(log.segment(), Path.of(log.segment() + ".swap"));
    log.roll().fill(0, 30);

    sound(0, 30);
    assertThat(batches()).containsExactly(0L, 10L, 20L);
  }

  private List<String> flaws() throws InterruptedException {
    return replica().flaws().stream().map(flaw -> flaw.kind() + " " + flaw.from()).toList();
  }

  @Test
  void gap_between_segments_is_plain_only_where_the_cleaner_has_been() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(0, 20).roll().fill(0, 40);
    Files.delete(log.segment());
    Files.delete(log.index());
    log.roll().fill(0, 60);
    assertThat(flaws()).containsExactly("GAP 20");

    write("cleaner-offset-checkpoint", "0\n1\nt 0 20\n", 0);
    assertThat(flaws()).containsExactly("GAP 20");

    write("cleaner-offset-checkpoint", "0\n1\nt 0 40\n", 0);
    sound(0, 60);
  }

  @Test
  void torn_write_is_plain_only_at_the_end_of_a_killed_log() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(0, 30);
    try (RandomAccessFile file = new RandomAccessFile(log.segment().toFile(), "rw")) {
      file.setLength(file.length() - 10);
    }
    assertThat(flaws()).isEmpty();

    write(".kafka_cleanshutdown", "", 0);
    assertThat(flaws()).containsExactly("DAMAGE 20");

    Files.delete(disk.directory.resolve(".kafka_cleanshutdown"));
    log.roll().fill(0, 40);
    assertThat(flaws()).containsExactly("DAMAGE 20");
  }

  @Test
  void swap_file_that_would_replace_records_is_not_read_in_their_place() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(0, 10);
    Files.copy(log.segment(), Path.of(log.segment() + ".swap"));
    log.fill(0, 20).roll().fill(0, 30);

    assertThat(flaws()).containsExactly("DAMAGE 0");
    assertThat(batches()).containsExactly(0L, 10L, 20L);
  }

  @Test
  void whole_log_begins_with_its_swap_file() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(0, 20);
    Files.move(log.segment(), Path.of(log.segment() + ".swap"));
    log.roll().fill(0, 30);

    assertThat(
            WholeLogFolders.of(LocalDisks.read(3, List.of(disk.directory)), topic -> true).logs())
        .containsExactly(new LogTail(P, topicId, 3, 0, 30));
  }

  @Test
  void unfinished_copy_is_no_plain_log() throws Exception {
    Path copy = disk.log(P).fill(0, 30).folder;
    Files.move(copy, Path.of(copy + "." + "0".repeat(32) + "-future"));
    assertThat(flaws()).containsExactly("FOLDER 0");

    DiskFolder.Log current = disk.log(P).fill(0, 10);
    assertThat(batches()).containsExactly(0L, 10L, 20L);

    current.fill(0, 50);
    assertThat(flaws()).containsExactly("FOLDER 30");
  }

  @Test
  void side_files_count_where_no_recovery_rebuilds_them() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(0, 20).roll().fill(0, 40).roll().fill(0, 60);
    Files.write(log.folder.resolve("00000000000000000020.timeindex"), new byte[24]);
    Files.write(log.index(), new byte[] {0, 0, 0, 19, 1, 0, 0, 0});
    assertThat(flaws()).isEmpty();

    write(".kafka_cleanshutdown", "", 0);
    assertThat(flaws()).containsExactly("DAMAGE 20", "DAMAGE 40");
  }

  @Test
  void deleted_segment_is_named() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(0, 20).roll().fill(0, 30);
    Files.delete(log.segment());

    assertThat(replica().state()).isEqualTo(Replica.State.ON_DISK_DAMAGED);
    assertThat(gaps)
        .extracting(MissingEvidence::detail)
        .containsExactly("missing: " + log.segment());
  }

  @Test
  void offloaded_range_belongs_to_the_log_only_in_a_tiered_topic() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(0, 50).fill(2, 80);
    Files.delete(log.segment());
    log.roll();
    assertThat(sound(0, 80).lastEpoch()).isEqualTo(2);

    log.fill(2, 100);
    assertThat(sound(0, 100).localStartOffset()).hasValue(80);
    assertThat(batches()).containsExactly(80L, 90L);

    hints = new DiskHints(Map.of("t", false), 1);
    assertThat(replica().log().asOptional().orElseThrow().startOffset()).isEqualTo(80);
    assertThat(flaws()).containsExactly("HOLE 0");

    hints = new DiskHints(Map.of("t", true), 1);
    write(EPOCHS, "", 0);
    assertThat(replica().state()).isEqualTo(Replica.State.ON_DISK_DAMAGED);
  }

  @Test
  void topic_without_an_id_in_message_format_v1_is_read() throws Exception {
    DiskFolder.Log log = disk.log(P);
    Files.delete(log.folder.resolve("partition.metadata"));
    topicId = Uuid.ZERO_UUID.toString();
    SimpleRecord record = new SimpleRecord(1_000, new byte[3]);
    Files.write(
        log.segment(),
        Utils.toArray(
            MemoryRecords.withRecords(
                    RecordBatch.MAGIC_VALUE_V1, Compression.gzip().build(), record, record, record)
                .buffer()));

    assertThat(sound(0, 3).legacyFormat()).isTrue();
    assertThat(gaps).isEmpty();
    assertThat(batches()).containsExactly(0L);
  }

  @Test
  void batch_larger_than_any_buffer_is_read() throws Exception {
    Files.write(
        disk.log(P).segment(),
        Utils.toArray(
            MemoryRecords.withRecords(0, Compression.NONE, 1, new SimpleRecord(new byte[3 << 20]))
                .buffer()));

    sound(0, 1);
  }

  @Test
  void log_that_is_gone_is_told_from_one_in_another_directory() throws Exception {
    assertThat(replica().log().isUnknown(Reason.NO_REPLICA)).as("new disk").isTrue();

    hints = new DiskHints(Map.of(), 2);
    assertThat(replica().log().isUnknown(Reason.NOT_SUPPLIED)).as("one of two").isTrue();

    write(COMMITTED, "0\n1\nt 0 5\n", 0);
    assertThat(replica().log().isUnknown(Reason.NOT_SUPPLIED)).as("drained").isTrue();

    disk.log(new TopicPartition("other", 0));
    assertThat(replica().log().isUnknown(Reason.NO_REPLICA)).as("folder deleted").isTrue();

    Files.delete(disk.log(P).segment());
    assertThat(replica().log().isUnknown(Reason.NO_REPLICA)).as("segments deleted").isTrue();
  }

  @Test
  void any_mutation_of_a_segment_and_its_index_leaves_the_untouched_batches_readable()
      throws Exception {
    DiskFolder.Log log = disk.log(P).fill(1, 10).roll().fill(1, 90);
    byte[] whole = Files.readAllBytes(log.segment());
    byte[] index = Files.readAllBytes(log.index());
    int batch = whole.length / 8;
    for (int seed = 0; seed < mutations(); seed++) {
      Random random = new Random(seed);
      int from =
          random.nextBoolean()
              ? random.nextInt(whole.length)
              : random.nextInt(8) * batch + random.nextInt(21);
      byte[] noise =
          new byte
              [Math.min(whole.length - from, 1 + random.nextInt(random.nextBoolean() ? 2 : 600))];
      if (random.nextBoolean()) {
        random.nextBytes(noise);
      }
      Files.write(log.segment(), ByteBuffer.wrap(whole.clone()).put(from, noise).array());
      Files.write(log.index(), seed % 3 == 0 ? noise : index);

      assertThat(batches())
          .as("seed %d", seed)
          .isSorted()
          .doesNotHaveDuplicates()
          .containsAll(
              LongStream.range(0, 8)
                  .filter(n -> (n + 1) * batch <= from || n * batch >= from + noise.length)
                  .map(n -> 10 + 10 * n)
                  .boxed()
                  .toList());
    }
  }
}
