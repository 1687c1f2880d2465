package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A live replica that was found to lack records which another had.
 *
 * @param leaderEpoch in which a leader had the records; negative if only a follower had them
 * @param compacted whether the cleaner may remove them from every replica
 * @param to {@link Long#MAX_VALUE} if a corrupt batch is at {@code from}
 * @param ownEpoch present if it has records of this leader epoch in their place. It may differ
 *     beyond {@code to} as well
 */
public record FlawedReplica(
    TopicPartition id,
    String topicId,
    int broker,
    int leaderEpoch,
    boolean compacted,
    long from,
    long to,
    OptionalInt ownEpoch) {
  /** Returns a flaw that was just found in a partition with a leader. */
  public static FlawedReplica of(
      PartitionState partition, int broker, boolean compacted, long from, long to) {
    int intactIn =
        partition.leader().orElseThrow() == broker ? ReplicaLog.NO_EPOCH : partition.leaderEpoch();
    return new FlawedReplica(
        partition.id(),
        partition.topicId(),
        broker,
        intactIn,
        compacted,
        from,
        to,
        OptionalInt.empty());
  }

  /** One live replica's batches, by epoch. */
  public record Batches(int broker, List<EpochRange> epochs) {}

  /**
   * Returns the flaw of a follower or of its leader, if they have different records at an offset.
   * It is on the side whose records an election has dropped, or else on that of the older epoch.
   */
  public static Optional<FlawedReplica> diverged(
      TopicPartition id,
      String topicId,
      int leaderEpoch,
      Batches leader,
      Batches follower,
      OffsetSet dropped) {
    EpochRange followed = firstDifference(follower.epochs(), leader.epochs()).orElse(null);
    if (followed == null) {
      return Optional.empty();
    }
    EpochRange led = firstDifference(leader.epochs(), follower.epochs()).orElseThrow();
    boolean ofLeader =
        dropped.contains(led.epoch(), led.from())
            || (!dropped.contains(followed.epoch(), followed.from())
                && led.epoch() < followed.epoch());
    EpochRange own = ofLeader ? led : followed;
    return Optional.of(
        new FlawedReplica(
            id,
            topicId,
            (ofLeader ? leader : follower).broker(),
            ofLeader ? ReplicaLog.NO_EPOCH : leaderEpoch,
            /* compacted= */ false,
            own.from(),
            own.to(),
            OptionalInt.of(own.epoch())));
  }

  /** Returns the first of a log's own records at whose offsets another log has another epoch. */
  private static Optional<EpochRange> firstDifference(
      List<EpochRange> own, List<EpochRange> other) {
    for (EpochRange mine : own) {
      for (EpochRange theirs : other) {
        long from = Math.max(mine.from(), theirs.from());
        if (mine.epoch() != theirs.epoch() && from < Math.min(mine.to(), theirs.to())) {
          return Optional.of(new EpochRange(mine.epoch(), from, mine.to()));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the same flaw on another replica, which has copied it. */
  public FlawedReplica on(int other) {
    return new FlawedReplica(id, topicId, other, leaderEpoch, compacted, from, to, ownEpoch);
  }

  /** Whether both are of one replica's same offsets, in whichever epoch they were found. */
  public boolean samePlace(FlawedReplica other) {
    return id.equals(other.id) && broker == other.broker && from == other.from && to == other.to;
  }

  public FlawedReplica startingAt(long offset) {
    return new FlawedReplica(id, topicId, broker, leaderEpoch, compacted, offset, to, ownEpoch);
  }

  /** Returns an offline partition with this flaw, if it is that of a live replica. */
  public PartitionState mark(PartitionState partition) {
    if (!partition.offline() || !partition.topicId().equals(topicId)) {
      return partition;
    }
    LogFlaw flaw =
        new LogFlaw(
            LogFlaw.Kind.HOLE, from, to, "records were found to be missing from offset " + from);
    return partition.mapReplicas(
        replica ->
            replica.broker() == broker && replica.online() && replica.storage().isPresent()
                ? replica.withFlaw(flaw)
                : replica);
  }
}
