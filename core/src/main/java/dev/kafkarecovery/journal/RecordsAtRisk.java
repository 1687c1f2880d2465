package dev.kafkarecovery.journal;

import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.salvage.RecordStatus;

/**
 * What electing a leader for every offline partition would add to the totals.
 *
 * @param unsaved offsets of the current history
 * @param internal those of them that are saved, but belong to Kafka's own topics
 * @param abandoned unsaved offsets that an earlier election had dropped
 * @param saved the records that were saved ahead of that, and can be put back; negative if the
 *     leaders bring back more
 * @param leftOut the others that were saved
 * @param upperBound whether the unsaved offsets may hold fewer records
 * @param unknown whether there may be more
 */
public record RecordsAtRisk(
    long unsaved,
    long internal,
    long abandoned,
    long saved,
    long leftOut,
    boolean upperBound,
    boolean unknown) {
  /** For elections that truncate nothing which the journals know. */
  public static RecordsAtRisk of(DataLoss loss) {
    return new RecordsAtRisk(
        loss.lost().orElse(0),
        0,
        loss.abandoned(),
        0,
        0,
        loss.upperBound().isPresent(),
        loss.lost().isEmpty() || !loss.unreadBrokers().isEmpty());
  }

  /**
   * Returns by how much an election changes a partition's totals. Records of internal topics stay
   * at risk when they are saved.
   *
   * @param most how many offsets of the newest log the elected one lacks. What earlier elections of
   *     the incident have dropped is restored too, but no choice of a leader loses it
   */
  static RecordsAtRisk between(RecordTotals before, RecordTotals after, DataLoss loss, long most) {
    long all = after.atRisk() + after.lost() - before.atRisk() - before.lost();
    long current = all - (after.abandonedUnsaved() - before.abandonedUnsaved());
    long unsaved = Math.max(0, Math.min(current, most));
    return new RecordsAtRisk(
        unsaved,
        Math.max(
            0,
            Math.min(
                unsaved, after.saved(RecordStatus.INTERNAL) - before.saved(RecordStatus.INTERNAL))),
        Math.max(0, all - unsaved),
        after.restorable() - before.restorable(),
        after.leftOut() - before.leftOut(),
        after.upperBound(),
        of(loss).unknown());
  }

  public RecordsAtRisk plus(RecordsAtRisk other) {
    return new RecordsAtRisk(
        unsaved + other.unsaved,
        internal + other.internal,
        abandoned + other.abandoned,
        saved + other.saved,
        leftOut + other.leftOut,
        upperBound || other.upperBound,
        unknown || other.unknown);
  }
}
