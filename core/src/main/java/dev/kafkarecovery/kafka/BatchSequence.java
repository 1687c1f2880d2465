package dev.kafkarecovery.kafka;

import java.util.OptionalLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/**
 * Verifies the consecutive batches of a log: their checksums, and the offsets that those leave out.
 */
final class BatchSequence {
  private long next;

  /**
   * Where the last batch was expected; empty before the first, which may begin before the start.
   */
  private OptionalLong last = OptionalLong.empty();

  BatchSequence(long from) {
    next = from;
  }

  /** The offset after the batches that were intact. */
  long next() {
    return next;
  }

  /** Takes the answer to a consumer's fetch at {@link #next}. */
  OptionalLong firstCorrupt(Records records, long highWatermark) {
    try {
      for (RecordBatch batch : records.batches()) {
        if (batch.baseOffset() >= highWatermark) {
          return OptionalLong.of(next);
        }
        if (!batch.isValid()) {
          // In a compacted log, a batch can begin after the offset that was expected.
          return OptionalLong.of(Math.max(next, batch.baseOffset()));
        }
        if (last.isPresent() && batch.baseOffset() < next) {
          // Either this batch or the one before it has a wrong offset.
          return last;
        }
        last = OptionalLong.of(next);
        next = batch.nextOffset();
      }
      return OptionalLong.empty();
    } catch (KafkaException | IllegalArgumentException damaged) {
      return OptionalLong.of(next);
    }
  }
}
