package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.TransactionDoubt;
import java.util.List;
import java.util.Map;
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
 * @param emptiedAt the offsets at which logs were empty, each with a leader epoch of that time
 * @param inDoubt the transactions that may have been committed without a marker
 */
public record KnownRecords(
    OffsetSet current,
    OffsetSet abandoned,
    OffsetSet served,
    OffsetSet revived,
    OffsetSet holes,
    OffsetSet mayBePurged,
    Set<Integer> unreadOutages,
    Map<Long, Integer> emptiedAt,
    List<TransactionDoubt> inDoubt) {
  public static final KnownRecords NONE =
      new KnownRecords(
          OffsetSet.EMPTY,
          OffsetSet.EMPTY,
          OffsetSet.EMPTY,
          OffsetSet.EMPTY,
          OffsetSet.EMPTY,
          OffsetSet.EMPTY,
          Set.of(),
          Map.of(),
          List.of());

  /**
   * Whether a leader's log begins behind a record without having deleted it, because an emptied log
   * ended there before the record was written. Such a log goes on at an earlier offset if its
   * leader's was shorter, which only a verification tells from a purge.
   */
  public boolean skipped(int epoch, long offset, long logStart) {
    if (offset >= logStart) {
      return false;
    }
    for (Map.Entry<Long, Integer> emptied : emptiedAt.entrySet()) {
      long end = emptied.getKey();
      if (epoch > emptied.getValue()
          && (end == logStart || (end > logStart && isHole(offset, logStart)))) {
        return true;
      }
    }
    return false;
  }

  private boolean isHole(long from, long to) {
    return holes.from(from).before(to).size() == to - from;
  }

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
