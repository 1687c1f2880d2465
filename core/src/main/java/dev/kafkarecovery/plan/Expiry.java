package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Whether retention explains why one replica's log begins later than another's.
 *
 * @param retention empty if the topic's settings are unknown
 */
record Expiry(Optional<TopicPolicy> retention, Instant now) {
  static final Expiry UNKNOWN = new Expiry(Optional.empty(), Instant.EPOCH);

  /** By how much the brokers' clocks may be ahead. */
  private static final Duration SKEW = Duration.ofMinutes(15);

  /** Whether a log that ends before the later one begins would be deleted by now. */
  boolean proven(Replica older, Replica later) {
    return tooOld(older) || (retention.isPresent() && bySize(later));
  }

  /** Whether even the newest record that was read of a log is past its retention time. */
  boolean tooOld(Replica replica) {
    long newest =
        Math.max(
            replica.log().asOptional().orElseThrow().lastTimestampMs().orElse(-1),
            deletedTimestamp(replica).orElse(-1));
    return retention.isPresent() && newest >= 0 && byAge(newest);
  }

  /** Whether a disk has records that a live replica has deleted before their time. */
  boolean refuted(Replica older, Replica later) {
    long newest = deletedTimestamp(older).orElse(-1);
    if (retention.isEmpty() || newest < 0 || !later.online()) {
      return false;
    }
    boolean sizeUnknown = retention.get().tiered() || later.storage().isEmpty();
    boolean mayBeBySize =
        bySize(later) || (sizeUnknown && retention.get().retentionBytes().isPresent());
    return !byAge(newest - SKEW.toMillis()) && !mayBeBySize;
  }

  private static OptionalLong deletedTimestamp(Replica replica) {
    return replica.storage().map(Replica.Storage::deletedTimestampMs).orElse(OptionalLong.empty());
  }

  private boolean byAge(long timestampMs) {
    return now.toEpochMilli() - timestampMs
        > retention.orElseThrow().retentionMs().orElse(Long.MAX_VALUE);
  }

  private boolean bySize(Replica later) {
    return later.storage().map(Replica.Storage::sizeBytes).orElse(-1L)
        >= retention.orElseThrow().retentionBytes().orElse(Long.MAX_VALUE);
  }
}
