package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tells which records of a stopped replica its leader has deleted on purpose, as with
 * DeleteRecords. That needs two proofs: the leader has not merely lost its first segments, and it
 * once had these very records.
 *
 * @param policy of the topic, if it is known
 */
public record Purge(PartitionState partition, Optional<TopicPolicy> policy) {

  /** Returns the offset up to which a stopped replica's records were purged; empty if unproven. */
  public OptionalLong end(Replica stopped) {
    OptionalLong shared = sharedEnd(stopped);
    return shared.isPresent() && deliberate(stopped) ? shared : OptionalLong.empty();
  }

  /** Whether a look at the leader's first segment could spare a disk from being saved. */
  public boolean needsProof(Instant now) {
    for (Replica stopped : partition.replicas()) {
      if (sharedEnd(stopped).isPresent()
          && !deliberate(stopped)
          && new Expiry(policy, now).refuted(stopped, leader())) {
        return true;
      }
    }
    return false;
  }

  /** Returns up to where the leader had the disk's records that lie before its log start. */
  private OptionalLong sharedEnd(Replica stopped) {
    if (!stopped.onDisk() || partition.offline()) {
      return OptionalLong.empty();
    }
    ReplicaLog led = partition.log(partition.leader().orElse(-1)).orElse(null);
    ReplicaLog own = stopped.log().asOptional().orElse(null);
    if (led == null
        || own == null
        || !leader().online()
        || own.epochs().isEmpty()
        || led.startOffset() <= own.startOffset()
        || epochsSince(own) < 0) {
      return OptionalLong.empty();
    }
    long deleted = Math.min(led.startOffset(), own.endOffset());
    if (epochsSince(own) == 0
        || (!led.epochs().isEmpty() && ReplicaDifferences.sharedEnd(led, own) >= deleted)) {
      return OptionalLong.of(deleted);
    }
    // The leader has forgotten where the disk's last epoch ended, which can hide a truncation.
    return new Failover(partition, policy).controlled(stopped, leader())
        ? OptionalLong.of(Math.min(deleted, own.highWatermark()))
        : OptionalLong.empty();
  }

  /**
   * Whether the leader's log start was moved by a deletion. Lost files move it only when a broker
   * starts, which is before its leader epoch begins, and only to the beginning of a segment.
   */
  private boolean deliberate(Replica stopped) {
    ReplicaLog led = leader().log().asOptional().orElseThrow();
    ReplicaLog own = stopped.log().asOptional().orElseThrow();
    boolean onlyPresentEpochLeft =
        epochsSince(own) == 1
            && (led.empty()
                || led.epochs().contains(new EpochEnd(own.lastEpoch(), led.startOffset())));
    return epochsSince(own) == 0
        || onlyPresentEpochLeft
        || leader().storage().flatMap(Replica.Storage::trimmed).isPresent();
  }

  private int epochsSince(ReplicaLog own) {
    return partition.leaderEpoch() - own.lastEpoch();
  }

  private Replica leader() {
    return partition.replica(partition.leader().orElseThrow()).orElseThrow();
  }
}
