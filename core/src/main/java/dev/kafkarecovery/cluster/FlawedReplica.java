package dev.kafkarecovery.cluster;

/**
 * A live replica that a full read has found to lack records which another had.
 *
 * @param leaderEpoch in which a leader had the records; negative if only a follower had them
 * @param compacted whether the cleaner may remove them from every replica
 * @param to {@link Long#MAX_VALUE} if a corrupt batch is at {@code from}
 */
public record FlawedReplica(
    TopicPartition id,
    String topicId,
    int broker,
    int leaderEpoch,
    boolean compacted,
    long from,
    long to) {
  /** Returns a flaw that was just found in a partition with a leader. */
  public static FlawedReplica of(
      PartitionState partition, int broker, boolean compacted, long from, long to) {
    int intactIn =
        partition.leader().orElseThrow() == broker ? ReplicaLog.NO_EPOCH : partition.leaderEpoch();
    return new FlawedReplica(
        partition.id(), partition.topicId(), broker, intactIn, compacted, from, to);
  }

  /** Returns the same flaw on another replica, which has copied it. */
  public FlawedReplica on(int other) {
    return new FlawedReplica(id, topicId, other, leaderEpoch, compacted, from, to);
  }

  /** Whether both are of one replica's same offsets, in whichever epoch they were found. */
  public boolean samePlace(FlawedReplica other) {
    return id.equals(other.id) && broker == other.broker && from == other.from && to == other.to;
  }

  public FlawedReplica startingAt(long offset) {
    return new FlawedReplica(id, topicId, broker, leaderEpoch, compacted, offset, to);
  }

  /** Returns an offline partition with this flaw, if it is that of a live replica. */
  public PartitionState mark(PartitionState partition) {
    if (!partition.offline() || !partition.topicId().equals(topicId)) {
      return partition;
    }
    LogFlaw flaw =
        new LogFlaw(
            LogFlaw.Kind.HOLE,
            from,
            to,
            "a verification found records missing from offset " + from);
    return partition.mapReplicas(
        replica ->
            replica.broker() == broker && replica.online() && replica.storage().isPresent()
                ? replica.withFlaw(flaw)
                : replica);
  }
}
