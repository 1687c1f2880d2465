package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.salvage.RestoredCopy;
import java.util.Collection;

/**
 * Follows restored records through later elections. A copy has a new position, and must not count
 * beside its original.
 *
 * @param back the originals of which the leader has a copy
 * @param cut the originals whose copies were all truncated, or may have been
 * @param redundant the truncated copies whose originals are counted, and the originals whose copies
 *     are
 * @param exact false if it is unknown which records of a range were cut
 */
public record CutCopies(OffsetSet back, OffsetSet cut, OffsetSet redundant, boolean exact) {
  /**
   * Compares the copies with what the leader lacks.
   *
   * @param available the originals that are in a salvage file or in the leader's log
   */
  public static CutCopies of(
      Collection<RestoredCopy> copies, OffsetSet dropped, OffsetSet available) {
    OffsetSet back = OffsetSet.EMPTY;
    OffsetSet cut = OffsetSet.EMPTY;
    boolean exact = true;
    for (RestoredCopy copy : copies) {
      OffsetSet gone = OffsetSet.of(copy.copy()).intersect(dropped);
      OffsetSet originals = OffsetSet.of(copy.original());
      OffsetSet ofGone =
          copy.exact() || gone.isEmpty() ? moved(gone, copy.copy(), copy.original()) : originals;
      exact &= copy.exact() || gone.isEmpty();
      cut = cut.union(ofGone);
      back = back.union(originals.minus(ofGone));
    }
    OffsetSet redundant = OffsetSet.EMPTY;
    for (RestoredCopy copy : copies) {
      OffsetSet gone = OffsetSet.of(copy.copy()).intersect(dropped);
      if (copy.exact() && !gone.isEmpty()) {
        OffsetSet originals = moved(gone, copy.copy(), copy.original());
        OffsetSet replaced = originals.minus(back).minus(available);
        redundant =
            redundant
                .union(replaced)
                .union(moved(originals.minus(replaced), copy.original(), copy.copy()));
      }
    }
    return new CutCopies(back, cut.minus(back), redundant, exact);
  }

  /** Returns the same part of another range. */
  private static OffsetSet moved(OffsetSet part, EpochRange from, EpochRange to) {
    long shift = to.from() - from.from();
    return new OffsetSet(
        part.ranges().stream()
            .map(range -> new EpochRange(to.epoch(), range.from() + shift, range.to() + shift))
            .toList());
  }
}
