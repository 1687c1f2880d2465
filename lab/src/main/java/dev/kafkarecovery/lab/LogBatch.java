package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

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

  /** The batches of a segment file; one that was only half written is left out. */
  static List<LogBatch> in(Path segment) throws IOException {
    List<LogBatch> batches = new ArrayList<>();
    try (FileRecords records = FileRecords.open(segment.toFile(), false)) {
      for (RecordBatch batch : records.batches()) {
        batches.add(
            new LogBatch(
                batch.baseOffset(),
                batch.lastOffset(),
                batch.partitionLeaderEpoch(),
                (int) batch.checksum(),
                batch.countOrNull()));
      }
    } catch (CorruptRecordException e) {
      // A preallocated segment goes on with zeros, which read as a batch of size 0.
      if (!String.valueOf(e.getMessage()).contains("size 0 ")) {
        throw e;
      }
    }
    return batches;
  }
}
