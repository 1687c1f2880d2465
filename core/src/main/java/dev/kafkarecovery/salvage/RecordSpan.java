package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.Optional;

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
