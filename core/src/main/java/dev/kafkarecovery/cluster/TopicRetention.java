package dev.kafkarecovery.cluster;

import java.time.Instant;
import java.util.OptionalLong;

/**
 * How Kafka removes the records of a topic.
 *
 * @param ms {@code retention.ms}; empty if age deletes nothing
 * @param bytes {@code retention.bytes}; empty if size deletes nothing
 */
public record TopicRetention(
    boolean compacted, boolean tiered, OptionalLong ms, OptionalLong bytes) {
  /** Whether a log that ends before the start of another replica's would be deleted by now. */
  public boolean expired(ReplicaLog log, Replica later, Instant now) {
    OptionalLong written = log.lastTimestampMs();
    boolean byAge =
        ms.isPresent()
            && written.isPresent()
            && now.toEpochMilli() - written.getAsLong() > ms.getAsLong();
    boolean bySize =
        bytes.isPresent()
            && later.storage().isPresent()
            && later.storage().get().sizeBytes() >= bytes.getAsLong();
    return byAge || bySize;
  }
}
