package dev.kafkarecovery.node.disk;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** What the start of a batch says about it, and where the batch is in its segment. */
record BatchHeader(
    int position,
    int size,
    long baseOffset,
    long nextOffset,
    int epoch,
    long maxTimestamp,
    boolean transactional,
    long checksum) {
  /** Of message format v2. The older formats do not have all of this before their records. */
  static final int BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

  private static final int EPOCH = 12;
  private static final int CRC = 17;
  private static final int LAST_OFFSET_DELTA = 23;
  private static final int MAX_TIMESTAMP = 35;
  private static final int TRANSACTIONAL = 0x10;

  static @Nullable BatchHeader of(Segment.@Nullable ValidBatch valid) {
    if (valid == null) {
      return null;
    }
    RecordBatch batch = valid.batch();
    return new BatchHeader(
        valid.position(),
        batch.sizeInBytes(),
        batch.baseOffset(),
        batch.nextOffset(),
        batch.partitionLeaderEpoch(),
        batch.maxTimestamp(),
        batch.isTransactional(),
        batch.checksum());
  }

  /** Null unless the bytes begin like a batch of format v2. No checksum is verified. */
  static @Nullable BatchHeader parse(ByteBuffer bytes, int position) {
    if (bytes.limit() < BYTES || bytes.get(Segment.MAGIC) != RecordBatch.MAGIC_VALUE_V2) {
      return null;
    }
    int size = Segment.BODY + bytes.getInt(Segment.LENGTH);
    int delta = bytes.getInt(LAST_OFFSET_DELTA);
    if (size < BYTES || delta < 0) {
      return null;
    }
    return new BatchHeader(
        position,
        size,
        bytes.getLong(0),
        bytes.getLong(0) + delta + 1,
        bytes.getInt(EPOCH),
        bytes.getLong(MAX_TIMESTAMP),
        (bytes.getShort(Segment.V2_ATTRIBUTES) & TRANSACTIONAL) != 0,
        Integer.toUnsignedLong(bytes.getInt(CRC)));
  }

  int end() {
    return position + size;
  }

  /** For the {@link SegmentCache}. */
  long[] toNumbers() {
    return new long[] {
      position, size, baseOffset, nextOffset, epoch, maxTimestamp, transactional ? 1 : 0, checksum
    };
  }

  static BatchHeader ofNumbers(long[] numbers) {
    return new BatchHeader(
        (int) numbers[0],
        (int) numbers[1],
        numbers[2],
        numbers[3],
        (int) numbers[4],
        numbers[5],
        numbers[6] == 1,
        numbers[7]);
  }
}
