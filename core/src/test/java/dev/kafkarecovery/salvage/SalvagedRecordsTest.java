package dev.kafkarecovery.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was saved is read again and merged. */
final class SalvagedRecordsTest {
  private static final TopicPartition P = new TopicPartition("payments", 3);

  @TempDir Path directory;
  private final FakeLogs logs = new FakeLogs();

  private static MemoryRecords batch(FakeLogs.Log log, int epoch, String... values) {
    SimpleRecord[] records = new SimpleRecord[values.length];
    for (int n = 0; n < values.length; n++) {
      records[n] = new SimpleRecord(1_000 + n, Utils.utf8("key"), Utils.utf8(values[n]));
    }
    return MemoryRecords.withRecords(log.end(), Compression.gzip().build(), epoch, records);
  }

  static MemoryRecords transactional(FakeLogs.Log log, long producer, String value) {
    SimpleRecord record = new SimpleRecord(1_000, Utils.utf8("key"), Utils.utf8(value));
    return MemoryRecords.withTransactionalRecords(
        log.end(), Compression.NONE, producer, (short) 0, 0, 0, record);
  }

  static MemoryRecords marker(FakeLogs.Log log, long producer, boolean abort) {
    ControlRecordType type = abort ? ControlRecordType.ABORT : ControlRecordType.COMMIT;
    return MemoryRecords.withEndTransactionMarker(
        log.end(), 1_000, 0, producer, (short) 0, new EndTransactionMarker(type, 0));
  }

  private SalvageContents save(long truncationOffset, int... brokers) throws InterruptedException {
    try (Salvager salvager = Salvager.open(directory, "c", logs)) {
      assertThat(
              salvager
                  .save(List.of(logs.election(P, truncationOffset, brokers)), () -> false)
                  .failed())
          .isEmpty();
    }
    return SalvageContents.read(directory);
  }

  private static String value(SalvagedRecord record) {
    return Utils.utf8(record.value().orElseThrow().duplicate());
  }

  private static List<String> values(SalvagedRecords records) {
    List<String> values = new ArrayList<>();
    records.forEachRemaining(record -> values.add(value(record)));
    return values;
  }

  @Test
  void replicas_are_merged_by_epoch_and_offset_without_duplicates() throws Exception {
    FakeLogs.Log two = logs.log(P, 2);
    FakeLogs.Log three = logs.log(P, 3);
    MemoryRecords common = batch(two, 4, "a", "b", "c");
    two.batch(common).batch(batch(two, 4, "d"));
    three.batch(common);
    three.batch(batch(three, 5, "x")).batch(batch(three, 5, "y"));

    SalvageContents salvage = save(1, 2, 3);
    SalvagedRecords records = new SalvagedRecords(salvage, salvage.ranges());
    assertThat(values(records)).containsExactly("a", "b", "c", "d", "x", "y");
    assertThat(records.duplicates()).isEqualTo(3);
  }

  @Test
  void transaction_ends_as_the_replica_says_that_has_its_marker() throws Exception {
    FakeLogs.Log two = logs.log(P, 2);
    FakeLogs.Log three = logs.log(P, 3);
    for (FakeLogs.Log log : List.of(two, three)) {
      log.batch(transactional(log, 7, "aborted")).batch(transactional(log, 8, "open"));
    }
    three.batch(marker(three, 7, /* abort= */ true));

    SalvageContents salvage = save(0, 2, 3);

    SalvagedRecords printed = new SalvagedRecords(salvage, salvage.ranges());
    assertThat(printed)
        .toIterable()
        .extracting(SalvagedRecord::kind)
        .containsExactly(Kind.ABORTED, Kind.OPEN, Kind.ABORT_MARKER);
  }

  @Test
  void nothing_is_read_of_a_range_with_a_damaged_file() throws Exception {
    FakeLogs.Log log = logs.log(P, 2);
    log.batch(batch(log, 4, "a"));
    SalvageContents salvage = save(0, 2);
    Path file = directory.resolve("broker-2/payments-3/00000000000000000000.log");
    byte[] content = Files.readAllBytes(file);
    content[content.length - 1] ^= 1;
    Files.write(file, content);
    assertThatThrownBy(() -> values(new SalvagedRecords(salvage, salvage.ranges())))
        .hasMessageContaining(file + " is damaged");
  }

  @Test
  void large_log_is_saved_byte_for_byte_while_it_is_read_ahead() throws Exception {
    FakeLogs.Log log = logs.log(P, 2);
    logs.chunkBytes = 1_000_000;
    while (log.end() < 400) {
      log.batch(1, 3, 100_000);
    }
    save(0, 2);

    assertThat(
            Arrays.mismatch(
                Files.readAllBytes(
                    directory.resolve("broker-2/payments-3/00000000000000000000.log")),
                log.bytesFrom(0)))
        .isEqualTo(-1);
  }

  @Test
  void a_commit_is_found_behind_batches_that_straddle_or_exceed_one_read() throws Exception {
    byte[] groupMetadata = {0, 2, 0, 1, 'g'};
    byte[] key = {0, 1, 0, 1, 'g', 0, 1, 't', 0, 0, 0, 7};
    FakeLogs.Log log = logs.log(P, 2);
    for (int size : List.of(200_000, 200_000, 600_000)) {
      SimpleRecord members = new SimpleRecord(groupMetadata, new byte[size]);
      log.batch(MemoryRecords.withRecords(log.end(), Compression.NONE, 1, members));
    }
    SimpleRecord commit = new SimpleRecord(key, new byte[] {0, 3, 0, 0, 0, 0, 0, 0, 0, 90});
    log.batch(MemoryRecords.withRecords(log.end(), Compression.NONE, 1, commit));
    save(0, 2);

    assertThat(new SalvagedEvidence(List.of(directory)).commits(P))
        .isEqualTo(Map.of("g", Map.of(new TopicPartition("t", 7), 90L)));
  }

  @Test
  void salvaged_commits_are_the_highest_of_each_group_without_tombstones() throws Exception {
    // Key version 1, group "g", topic "t", partition 7. Value version 3, then the offset.
    byte[] key = {0, 1, 0, 1, 'g', 0, 1, 't', 0, 0, 0, 7};
    byte[] groupMetadata = {0, 2, 0, 1, 'g'};
    logs.log(P, 2)
        .batch(
            MemoryRecords.withRecords(
                0L,
                Compression.NONE,
                1,
                new SimpleRecord(groupMetadata, new byte[12]),
                new SimpleRecord(key, null),
                new SimpleRecord(key, new byte[] {0, 3, 0, 0, 0, 0, 0, 0, 0, 90}),
                new SimpleRecord(key, new byte[] {0, 3, 0, 0, 0, 0, 0, 0, 0, 60})));
    save(0, 2);
    assertThat(new SalvagedEvidence(List.of(directory)).commits(P))
        .isEqualTo(Map.of("g", Map.of(new TopicPartition("t", 7), 90L)));
  }
}
