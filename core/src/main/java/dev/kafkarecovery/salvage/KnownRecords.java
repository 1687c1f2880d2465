package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.OffsetSet;
import java.util.Set;

/**
 * What the journals show of a partition's saved records, and a restore could not tell from the logs
 * as they are now.
 *
 * @param current records that were in the partition's history at an outage of this incident
 * @param abandoned records that are proved not to have been. Of all others, the saved logs decide
 * @param served records that a leader was shown to have, and none to lack since
 * @param revived current records that one election dropped and a later one brought back, so that
 *     their producers may have sent them again
 * @param holes offsets that a leader was found to lack, although no cleaner removed them
 * @param mayBePurged records that the in-sync replicas had deleted, or may have
 * @param unreadOutages the leader epochs of the outages at which an unread log may have had more
 */
public record KnownRecords(
    OffsetSet current,
    OffsetSet abandoned,
    OffsetSet served,
    OffsetSet revived,
    OffsetSet holes,
    OffsetSet mayBePurged,
    Set<Integer> unreadOutages) {
  public static final KnownRecords NONE =
      new KnownRecords(
          OffsetSet.EMPTY,
          OffsetSet.EMPTY,
          OffsetSet.EMPTY,
          OffsetSet.EMPTY,
          OffsetSet.EMPTY,
          OffsetSet.EMPTY,
          Set.of());

  /** A log that was purged forgets its earlier epochs, so their offsets count for a later one. */
  public boolean mayBePurged(int epoch, long offset) {
    for (EpochRange range : mayBePurged.ranges()) {
      if (epoch <= range.epoch() && range.from() <= offset && offset < range.to()) {
        return true;
      }
    }
    return false;
  }
}
