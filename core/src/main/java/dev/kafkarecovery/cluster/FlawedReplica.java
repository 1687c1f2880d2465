package dev.kafkarecovery.cluster;

import java.util.ArrayList;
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
 * @param assumed present if nothing shows which of two differing replicas is the flawed one
 */
public record FlawedReplica(
    TopicPartition id,
    String topicId,
    int broker,
    int leaderEpoch,
    boolean compacted,
    long from,
    long to,
    OptionalInt ownEpoch,
    Optional<Boolean> assumed) {
  private static final int HOLES_TESTED = 10;

  public FlawedReplica(
      TopicPartition id,
      String topicId,
      int broker,
      int leaderEpoch,
      boolean compacted,
      long from,
      long to,
      OptionalInt ownEpoch) {
    this(id, topicId, broker, leaderEpoch, compacted, from, to, ownEpoch, Optional.empty());
  }

  /** Returns those of a log's holes that checks keep testing. Each costs a fetch per replica. */
  public static <T> List<T> latest(List<T> holes) {
    return holes.subList(Math.max(0, holes.size() - HOLES_TESTED), holes.size());
  }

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

  /** One replica's batches, as runs of one epoch in the order of their offsets. */
  public record Batches(int broker, List<EpochRange> epochs) {
    /** Returns the parts of its runs at whose offsets the other log has another epoch. */
    public List<EpochRange> differingFrom(Batches other) {
      List<EpochRange> parts = new ArrayList<>();
      for (EpochRange mine : epochs) {
        for (EpochRange theirs : other.epochs) {
          long from = Math.max(mine.from(), theirs.from());
          long to = Math.min(mine.to(), theirs.to());
          if (mine.epoch() != theirs.epoch() && from < to) {
            parts.add(new EpochRange(mine.epoch(), from, to));
          }
        }
      }
      return parts;
    }

    /**
     * Whether it has joined an epoch of the other log halfway, behind records of its own. That
     * epoch's leader had the other log's records there.
     */
    public boolean failedToTruncate(Batches other) {
      for (EpochRange missed : other.differingFrom(this)) {
        for (EpochRange mine : epochs) {
          if (mine.epoch() == missed.epoch() && mine.from() >= missed.to()) {
            return true;
          }
        }
      }
      return false;
    }
  }

  /**
   * Returns the flaw of a follower or of its leader, if they have different records at an offset.
   * Unless one is {@link DecidedRecords#wrong}, it is assumed on the side that has the older epoch
   * at their last difference.
   */
  public static Optional<FlawedReplica> diverged(
      TopicPartition id,
      String topicId,
      int leaderEpoch,
      Batches leader,
      Batches follower,
      DecidedRecords decided) {
    List<EpochRange> ofFollower = follower.differingFrom(leader);
    if (ofFollower.isEmpty()) {
      return Optional.empty();
    }
    List<EpochRange> led = leader.differingFrom(follower);
    int last = led.size() - 1;
    Optional<Batches> wrong = decided.wrong(leader, follower);
    boolean ofLeader =
        wrong.map(leader::equals).orElse(led.get(last).epoch() < ofFollower.get(last).epoch());
    List<EpochRange> differing = ofLeader ? led : ofFollower;
    EpochRange own = differing.get(0);
    // The flaw must outlast the deletion of its first batch.
    long to = own.to();
    for (EpochRange run : differing) {
      if (run.epoch() == own.epoch()) {
        to = Math.max(to, run.to());
      }
    }
    return Optional.of(
        new FlawedReplica(
            id,
            topicId,
            (ofLeader ? leader : follower).broker(),
            ofLeader ? ReplicaLog.NO_EPOCH : leaderEpoch,
            /* compacted= */ false,
            own.from(),
            to,
            OptionalInt.of(own.epoch()),
            wrong.isPresent() ? Optional.empty() : Optional.of(true)));
  }

  /** Returns the same flaw on another replica, which has copied it. */
  public FlawedReplica on(int other) {
    return new FlawedReplica(
        id, topicId, other, leaderEpoch, compacted, from, to, ownEpoch, assumed);
  }

  /** Whether both are of one replica's same offsets, in whichever epoch they were found. */
  public boolean samePlace(FlawedReplica other) {
    return id.equals(other.id) && broker == other.broker && from == other.from && to == other.to;
  }

  public FlawedReplica startingAt(long offset) {
    return new FlawedReplica(
        id, topicId, broker, leaderEpoch, compacted, offset, to, ownEpoch, assumed);
  }

  /** Returns the same flaw, once the leader of this epoch was seen to have its records. */
  public FlawedReplica intactIn(int epoch) {
    return new FlawedReplica(id, topicId, broker, epoch, compacted, from, to, ownEpoch, assumed);
  }

  LogFlaw asHole() {
    return new LogFlaw(
        LogFlaw.Kind.HOLE, from, to, "records were found to be missing from offset " + from);
  }

  /** Returns an offline partition with this flaw, if it is that of a live replica. */
  public PartitionState mark(PartitionState partition) {
    if (!partition.offline() || !partition.topicId().equals(topicId)) {
      return partition;
    }
    return partition.mapReplicas(replica ->
        replica.broker() == broker && replica.online() && replica.storage().isPresent()
            ? replica.withFlaw(asHole())
            : replica);
  }
}
