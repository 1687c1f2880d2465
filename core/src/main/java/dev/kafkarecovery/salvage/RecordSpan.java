package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Records of one replica that were saved or restored.
 *
 * @param toOffset the offset after the last record
 * @param records without transaction markers
 * @param firstWrite the lowest timestamp found; empty for records without one
 * @param lastWrite the highest timestamp
 */
public record RecordSpan(
    TopicPartition partition,
    int broker,
    long fromOffset,
    long toOffset,
    long records,
    Optional<Instant> firstWrite,
    Optional<Instant> lastWrite) {
  static RecordSpan of(
      TopicPartition partition, int broker, long from, long to, long records, long timestampMs) {
    Optional<Instant> time =
        Optional.of(timestampMs).filter(ms -> ms >= 0).map(Instant::ofEpochMilli);
    return new RecordSpan(partition, broker, from, to, records, time, time);
  }

  /** Reads the first batch of a saved range and the headers of the others. */
  static Optional<RecordSpan> of(SavedRange saved, Path folder) throws IOException {
    TruncatedRange range = saved.range();
    RecordSpan span = null;
    for (SavedRange.SavedFile file : saved.files()) {
      try (FileRecords batches =
          FileRecords.open(folder.resolve(file.name()).toFile(), /* mutable= */ false)) {
        for (RecordBatch batch : batches.batches()) {
          Integer count = batch.countOrNull();
          if (batch.isControlBatch()
              || batch.lastOffset() < range.from()
              || batch.baseOffset() >= range.to()) {
            continue;
          }
          if (span != null && count != null) {
            span =
                span.plus(
                    of(
                        range.partition(),
                        range.broker(),
                        batch.baseOffset(),
                        batch.nextOffset(),
                        count,
                        batch.maxTimestamp()));
            continue;
          }
          for (Record record : batch) {
            if (record.offset() >= range.from()) {
              RecordSpan one =
                  of(
                      range.partition(),
                      range.broker(),
                      record.offset(),
                      record.offset() + 1,
                      1,
                      record.timestamp());
              span = span == null ? one : span.plus(one);
            }
          }
        }
      }
    }
    return Optional.ofNullable(span);
  }

  RecordSpan plus(RecordSpan other) {
    return new RecordSpan(
        partition,
        broker,
        Math.min(fromOffset, other.fromOffset),
        Math.max(toOffset, other.toOffset),
        records + other.records,
        other.firstWrite.orElse(Instant.MAX).isBefore(firstWrite.orElse(Instant.MAX))
            ? other.firstWrite
            : firstWrite,
        other.lastWrite.orElse(Instant.MIN).isAfter(lastWrite.orElse(Instant.MIN))
            ? other.lastWrite
            : lastWrite);
  }
}
