package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.Utils;

/**
 * A file that may be a copy of a remote segment, by its batch headers.
 *
 * @param epochs of its whole batches; empty if it does not begin like a segment
 * @param whole whether it ends with the end of a batch
 */
public record SegmentCopy(
    Path file, long bytes, List<EpochRange> epochs, long maxTimestampMs, boolean whole) {

  static SegmentCopy read(Path file) throws IOException {
    List<EpochRange> epochs = new ArrayList<>();
    long maxTimestampMs = -1;
    long position = 0;
    long bytes = Files.size(file);
    try (FileChannel channel = FileChannel.open(file)) {
      ByteBuffer header = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
      while (bytes - position >= header.capacity()) {
        Utils.readFullyOrFail(channel, header.clear(), position, "a batch header");
        long size = Records.LOG_OVERHEAD + (long) header.getInt(Records.SIZE_OFFSET);
        if (header.get(Records.MAGIC_OFFSET) != RecordBatch.MAGIC_VALUE_V2
            || size < header.capacity()
            || size > bytes - position) {
          break;
        }
        // As a batch without records, Kafka's class reads the header alone.
        header.putInt(Records.SIZE_OFFSET, header.capacity() - Records.LOG_OVERHEAD);
        RecordBatch batch =
            MemoryRecords.readableRecords(header.flip()).batches().iterator().next();
        if (batch.baseOffset() < (epochs.isEmpty() ? 0 : epochs.get(epochs.size() - 1).to())
            || batch.lastOffset() < batch.baseOffset()) {
          break;
        }
        SavedBatches.extend(epochs, batch);
        maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestamp());
        position += size;
      }
    }
    return new SegmentCopy(file, bytes, epochs, maxTimestampMs, position == bytes);
  }

  Offsets offsets() {
    return new Offsets(epochs.get(0).from(), epochs.get(epochs.size() - 1).to());
  }

  /** Whether this log can have held its batches. */
  boolean within(List<EpochRange> log) {
    return !epochs.isEmpty() && epochs.stream().allMatch(range -> range.within(log));
  }

  /** Whether it agrees with all that the metadata says of a segment's content. */
  boolean fits(RemoteSegment segment) {
    // Without timestamps, Kafka notes when the file was written.
    boolean sameTime = maxTimestampMs < 0 || maxTimestampMs == segment.maxTimestampMs();
    return whole && bytes == segment.bytes() && sameTime && within(segment.epochs());
  }

  /** The first offset of the first batch that fails Kafka's checksum. */
  OptionalLong firstDamage() throws IOException {
    FileRecords records = FileRecords.open(file.toFile(), /* mutable= */ false);
    try {
      for (RecordBatch batch : records.batches()) {
        if (!batch.isValid()) {
          return OptionalLong.of(batch.baseOffset());
        }
      }
      return OptionalLong.empty();
    } finally {
      // FileRecords.close would force the file to disk first.
      records.channel().close();
    }
  }
}
