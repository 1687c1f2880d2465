package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three batches of one record each, at offsets 10, 11 and 20 of a compacted log. */
final class BatchSequenceTest {
  private static final int LAST_BYTE_OF_OFFSET = 7;
  private static final int IN_RECORD = 65;

  @ParameterizedTest
  @CsvSource({
    "0, " + LAST_BYTE_OF_OFFSET + ", 10, -1",
    "1, " + IN_RECORD + ", 99, 11",
    "2, " + IN_RECORD + ", 99, 20",
    "1, " + LAST_BYTE_OF_OFFSET + ", 3, 10",
    "1, " + LAST_BYTE_OF_OFFSET + ", 25, 11",
    "2, " + LAST_BYTE_OF_OFFSET + ", 99, 12"
  })
  void finds_a_wrong_checksum_or_offset(int batch, int position, byte value, long corrupt) {
    ByteBuffer log = ByteBuffer.allocate(1024);
    for (long offset : List.of(10L, 11L, 20L)) {
      log.put(
          MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(new byte[8]))
              .buffer());
    }
    log.flip();
    log.put(batch * log.limit() / 3 + position, value);
    assertThat(
            new BatchSequence(10).firstCorrupt(MemoryRecords.readableRecords(log), 30).orElse(-1))
        .isEqualTo(corrupt);
  }
}
