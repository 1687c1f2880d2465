package dev.kafkarecovery.cluster;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * A replica's log that was seen empty and without an epoch. As a follower it copies nothing before
 * its end, and looks afterwards as if retention had shortened it.
 *
 * @param ledFrom where the log of the latest leader began; {@code end} if that is unknown
 * @param ledIn the epoch of that leader
 * @param electableFrom where the earliest log began that an unclean election could have chosen in
 *     place of that leader
 */
public record EmptiedLog(
    TopicPartition id,
    String topicId,
    int broker,
    long end,
    long ledFrom,
    int ledIn,
    long electableFrom) {
  public EmptiedLog ledFrom(long offset, int leaderEpoch) {
    return new EmptiedLog(id, topicId, broker, end, offset, leaderEpoch, offset);
  }

  public EmptiedLog afterUncleanElection() {
    return ledFrom(electableFrom, ledIn);
  }

  /** Whether an unclean election would have made it skip more than the expected leader does. */
  public boolean dependsOnElection() {
    return electableFrom < ledFrom;
  }

  /**
   * Returns this with what a later log of the partition shows. One that begins early, and was
   * written since the outage, is that of a stale leader or its follower.
   */
  public EmptiedLog beside(long start, int lastEpoch) {
    boolean staleLeader = dependsOnElection() && start < ledFrom && lastEpoch >= ledIn;
    return staleLeader ? afterUncleanElection() : this;
  }

  /** Whether its leader has all that the same log could skip by an earlier reading. */
  public boolean covers(EmptiedLog earlier) {
    return broker == earlier.broker && ledFrom <= earlier.electableFrom;
  }

  /** Returns the flaw of a replica that has this log's late start, if an offset is such a start. */
  public Optional<FlawedReplica> skipped(int replica, long start, int intactIn) {
    if (start <= ledFrom || start > end) {
      return Optional.empty();
    }
    return Optional.of(
        new FlawedReplica(
            id,
            topicId,
            replica,
            intactIn,
            /* compacted= */ false,
            ledFrom,
            start,
            OptionalInt.empty()));
  }

  /**
   * Returns the flaw of a leader that begins here, if this log may have led meanwhile. All its
   * followers then take its start, and keep it after its broker has gone.
   */
  public Optional<FlawedReplica> passedOn(PartitionHealth partition, long leaderStart) {
    return mayHaveLed(broker, ledIn, partition.leader(), partition.leaderEpoch())
        ? skipped(partition.leader(), leaderStart, ReplicaLog.NO_EPOCH)
        : Optional.empty();
  }

  /** Whether the leader's log is this one, or may have been copied from it. */
  public boolean mayBeLeadersSource(PartitionHealth partition) {
    return broker == partition.leader()
        || mayHaveLed(broker, ledIn, partition.leader(), partition.leaderEpoch());
  }

  /** Whether the leader has changed often enough after an epoch for a broker to have led. */
  public static boolean mayHaveLed(int broker, int afterEpoch, int leader, int leaderEpoch) {
    return leaderEpoch - afterEpoch >= (leader == broker ? 1 : 2);
  }
}
