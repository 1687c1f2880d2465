package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Whether retention explains why one replica's log begins later than another's.
 *
 * @param retention empty if the topic's settings are unknown
 */
public record Expiry(Optional<TopicPolicy> retention, Instant now) {
  static final Expiry UNKNOWN = new Expiry(Optional.empty(), Instant.EPOCH);

  /** By how much the brokers' clocks may be ahead. */
  private static final Duration SKEW = Duration.ofMinutes(15);

  /**
   * Leaves out of an offline partition's disks what retention has deleted from a live replica.
   * Retention goes on during an outage, and no election loses those records.
   */
  public PartitionState applyToDisks(PartitionState partition) {
    boolean applies =
        partition.offline()
            && retention.filter(topic -> !topic.tiered()).isPresent()
            && partition.replicas().stream()
                .anyMatch(replica -> deletedTimestamp(replica).isPresent());
    return applies
        ? partition.mapReplicas(replica -> withoutExpired(partition, replica))
        : partition;
  }

  private Replica withoutExpired(PartitionState partition, Replica disk) {
    long newest = deletedTimestamp(disk).orElse(-1);
    if (!disk.onDisk() || disk.damaged() || !disk.flaws().isEmpty() || newest < 0) {
      return disk;
    }
    ReplicaLog log = disk.log().asOptional().orElseThrow();
    List<Replica> live =
        partition.replicas().stream()
            .filter(replica -> replica.online() && replica.log().isKnown())
            .toList();
    boolean allEmpty = live.stream().allMatch(replica -> replica.latestLog().orElseThrow().empty());
    long start = log.startOffset();
    for (Replica replica : live) {
      ReplicaLog later = replica.latestLog().orElseThrow();
      // The live broker has judged these very records, so only a newer timestamp that was read
      // refutes it, as in a start verdict.
      boolean expiredInPart =
          (byAge(newest) || bySize(replica))
              && later.startOffset() < ReplicaDifferences.sharedEnd(later, log);
      // An empty log is elected only if no live replica has records.
      boolean expiredWhole =
          allEmpty
              && tooOldBefore(disk, later.startOffset())
              && later.startOffset() <= log.endOffset();
      if (expiredInPart || expiredWhole) {
        start = Math.max(start, later.startOffset());
      }
    }
    return start == log.startOffset() ? disk : disk.withLog(Observed.known(log.startingAt(start)));
  }

  /** Whether a log that ends before the later one begins would be deleted by now. */
  boolean proven(Replica older, Replica later) {
    return tooOld(older) || (retention.isPresent() && bySize(later));
  }

  /** Whether all records of a log are past their retention time. */
  boolean tooOld(Replica replica) {
    return tooOldBefore(replica, Long.MAX_VALUE);
  }

  /**
   * Whether a log's records before an offset are past their retention time. On a disk, those whose
   * timestamps were not read count as new as its last write. A live broker tells only the time of
   * its last record.
   */
  boolean tooOldBefore(Replica replica, long offset) {
    ReplicaLog log = replica.log().asOptional().orElseThrow();
    Optional<Replica.Dated> dated = replica.storage().flatMap(Replica.Storage::dated);
    long newest = deletedTimestamp(replica).orElse(-1);
    if (dated.isEmpty() || dated.get().before() < Math.min(offset, log.endOffset())) {
      newest = Math.max(newest, log.lastTimestampMs().orElse(-1));
      newest = Math.max(newest, dated.map(Replica.Dated::writtenAtMs).orElse(-1L));
    }
    return retention.isPresent() && newest >= 0 && byAge(newest);
  }

  /** Whether a disk has records that a live replica has deleted before their time. */
  boolean refuted(Replica older, Replica later) {
    return deletedEarly(deletedTimestamp(older).orElse(-1), later);
  }

  /**
   * Whether retention can have deleted from a live replica what a disk has before that log start.
   * Records of unknown age count as new, so that they are saved.
   */
  public boolean mayExplain(Replica disk, Replica later) {
    return tooOld(disk) || !deletedEarly(deletedTimestamp(disk).orElse(now.toEpochMilli()), later);
  }

  /** Whether retention would have kept a record of this time, which a live replica has deleted. */
  public boolean deletedEarly(long newest, Replica later) {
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
