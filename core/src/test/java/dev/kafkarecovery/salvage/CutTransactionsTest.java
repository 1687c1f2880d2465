package dev.kafkarecovery.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CutTransactionsTest {
  private static final TopicPartition PAY = new TopicPartition("pay", 0);
  private static final long PRODUCER = 7;

  @TempDir private Path folder;

  private static MemoryRecords record(long offset, int sequence) {
    return MemoryRecords.withTransactionalRecords(
        offset, Compression.NONE, PRODUCER, (short) 0, sequence, 0, new SimpleRecord(new byte[1]));
  }

  private static MemoryRecords marker(long offset, ControlRecordType type) {
    return MemoryRecords.withEndTransactionMarker(
        offset, 0, 2, PRODUCER, (short) 0, new EndTransactionMarker(type, 0));
  }

  /** Reads a range from offset 10, with r for a record, C for a commit and A for an abort. */
  private static RangeMarkers markers(String batches) {
    RangeMarkers markers = new RangeMarkers(10);
    for (int i = 0; i < batches.length(); i++) {
      MemoryRecords batch =
          switch (batches.charAt(i)) {
            case 'C' -> marker(10L + i, ControlRecordType.COMMIT);
            case 'A' -> marker(10L + i, ControlRecordType.ABORT);
            default -> record(10L + i, 5 + i);
          };
      markers.add(batch.firstBatch());
    }
    return markers;
  }

  @Test
  void only_a_truncation_inside_an_aborted_transaction_cuts_its_marker_off() {
    assertThat(markers("rArCrrA").aborts())
        .containsExactly(new Offsets(10, 12), new Offsets(15, 17));
    assertThat(markers("rCA").aborts()).isEmpty();
  }

  @Test
  void many_aborts_are_joined_and_none_is_left_out() {
    List<Offsets> aborts = markers("rArC".repeat(100)).aborts();

    assertThat(aborts).hasSize(64).endsWith(new Offsets(263, 408));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 50_000})
  void the_open_transaction_of_a_long_older_history_is_found_without_reading_all_of_it(
      long writtenSince) throws Exception {
    FakeLogs logs = new FakeLogs();
    long leaderEnd = 50_002 + writtenSince;
    logs.log(PAY, 1)
        .fill(0, 50_000)
        .batch(record(50_000, 0))
        .batch(record(50_001, 1))
        .fill(4, leaderEnd);
    logs.log(PAY, 3).fill(0, 10).batch(marker(10, ControlRecordType.COMMIT));
    List<String> notes = new ArrayList<>();
    TruncatedRange range = new TruncatedRange(PAY, FakeLogs.TOPIC_ID, 3, 1, 10, 11, leaderEnd);

    try (Salvager salvager = Salvager.open(folder, "cluster", logs)) {
      assertThat(salvager.save(range, Optional.empty(), () -> false, notes::add)).isEmpty();
    }
    List<Long> heads = new ArrayList<>();
    TransactionHeads.forEach(
        folder,
        SalvageContents.read(folder).ranges().get(0),
        batch -> heads.add(batch.baseOffset()));
    assertThat(heads).containsExactly(50_000L, 50_001L);
    assertThat(notes).isEmpty();
    assertThat(logs.reads.get()).isLessThan(50);
  }
}
