package dev.kafkarecovery.lab;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/**
 * One batch of records as it stands in a broker's file.
 *
 * @param baseOffset the offset of its first record, also after compaction
 * @param lastOffset the offset of its last record, also after compaction
 * @param leaderEpoch the epoch of the leader that wrote it
 * @param checksum of all that is in it but the offset and the epoch: of a copy it is the same
 * @param records how many records it still holds
 */
public record LogBatch(
    long baseOffset, long lastOffset, int leaderEpoch, int checksum, int records) {

  /**
   * The batches of a segment file, up to a half-written one or the zeros of a preallocated file. A
   * broker may append to the file or trim it meanwhile.
   */
  static List<LogBatch> in(Path segment) throws IOException {
    List<LogBatch> batches = new ArrayList<>();
    try (InputStream in = new BufferedInputStream(Files.newInputStream(segment))) {
      while (true) {
        byte[] head = in.readNBytes(Records.LOG_OVERHEAD);
        int size =
            head.length < Records.LOG_OVERHEAD
                ? 0
                : ByteBuffer.wrap(head).getInt(Records.SIZE_OFFSET);
        byte[] rest = in.readNBytes(Math.max(0, size));
        if (size <= 0 || rest.length < size) {
          return batches;
        }
        ByteBuffer whole = ByteBuffer.allocate(head.length + size).put(head).put(rest).flip();
        RecordBatch batch = MemoryRecords.readableRecords(whole).batchIterator().next();
        batches.add(
            new LogBatch(
                batch.baseOffset(),
                batch.lastOffset(),
                batch.partitionLeaderEpoch(),
                (int) batch.checksum(),
                batch.countOrNull()));
      }
    }
  }
}
