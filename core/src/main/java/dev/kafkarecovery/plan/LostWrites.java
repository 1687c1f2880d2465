package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import java.time.Instant;
import java.util.Optional;

/**
 * When the records were written that a new leader lacks, by the producers' timestamps.
 *
 * @param after the time of the leader's last record
 * @param orEarlier whether an unread log may part from the leader's before that record
 */
public record LostWrites(Instant after, boolean orEarlier) {
  /** Empty unless all that the leader is known to lack follows its last record. */
  public static Optional<LostWrites> of(PartitionState partition, int leader, DataLoss loss) {
    boolean othersLed =
        partition
            .log(leader)
            .filter(log -> othersLed(log.lastEpoch(), partition.leaderEpoch()))
            .isPresent();
    return Impact.writesAfter(partition, leader, loss)
        .map(last -> new LostWrites(last, othersLed && !loss.unreadBrokers().isEmpty()));
  }

  /**
   * Returns the same for a journalled impact.
   *
   * @param mayDiverge false if the journalled epochs rule out a divergence
   */
  public static Optional<LostWrites> of(Impact impact, boolean mayDiverge) {
    return impact
        .writesAfter()
        .filter(any -> impact.loss().older() == 0)
        .map(last -> new LostWrites(last, mayDiverge && !impact.loss().unreadBrokers().isEmpty()));
  }

  /** Returns the same for a decision, which a time in the future would make look harmless. */
  public static Optional<LostWrites> before(
      Instant now, PartitionState partition, int leader, DataLoss loss) {
    return of(partition, leader, loss).filter(writes -> !writes.after.isAfter(now));
  }

  /** Whether several brokers may have led between a log's last record and the outage. */
  public static boolean othersLed(int lastEpoch, int offlineEpoch) {
    return PartitionState.hadLeaderBetween(lastEpoch + 1, offlineEpoch);
  }
}
