package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads a replica's log batch by batch.
 *
 * @param skipped takes each run of offsets between two batches, but none that retention has deleted
 * @param intact takes each batch whose checksum is right
 */
record LogWalk(ReadAhead.Reader log, Consumer<Offsets> skipped, Consumer<RecordBatch> intact) {
  /**
   * Walks until an offset or the present log end, and returns where a corrupt batch has stopped it.
   */
  OptionalLong run(long from, long to) throws InterruptedException {
    long next = from;
    long end = to;
    while (next < end) {
      LogChunk chunk = log.read(next);
      // Producers must not keep the end out of reach.
      end = to == Long.MAX_VALUE ? Math.min(end, chunk.endOffset()) : to;
      if (chunk.startOffset() > next) {
        next = chunk.startOffset();
      } else if (!chunk.batches().hasRemaining()) {
        skipped.accept(new Offsets(next, end));
        next = end;
      } else {
        long reached = take(chunk, next, end);
        if (reached == next) {
          return OptionalLong.of(next);
        }
        next = reached;
      }
    }
    return OptionalLong.empty();
  }

  /** Returns the offset after the intact batches with which a chunk begins. */
  private long take(LogChunk chunk, long from, long end) {
    long next = from;
    try {
      for (RecordBatch batch : MemoryRecords.readableRecords(chunk.batches()).batches()) {
        if (next >= end || !batch.isValid() || batch.nextOffset() <= next) {
          break;
        }
        if (batch.baseOffset() > next) {
          skipped.accept(new Offsets(next, batch.baseOffset()));
        }
        if (batch.baseOffset() < end) {
          intact.accept(batch);
        }
        next = batch.nextOffset();
      }
    } catch (KafkaException | IllegalArgumentException damaged) {
      // The next chunk begins with the damaged batch, and gets no further.
    }
    return next;
  }
}
