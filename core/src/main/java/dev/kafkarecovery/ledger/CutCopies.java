package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.salvage.RestoredCopy;
import java.util.Collection;
import java.util.function.UnaryOperator;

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
   * @param available the records that are in a salvage file or in the leader's log
   * @param onDisks the records that stopped brokers still have
   */
  public static CutCopies of(
      Collection<RestoredCopy> copies, OffsetSet dropped, OffsetSet available, OffsetSet onDisks) {
    OffsetSet back = OffsetSet.EMPTY;
    OffsetSet cut = OffsetSet.EMPTY;
    boolean exact = true;
    for (RestoredCopy copy : copies) {
      OffsetSet gone = OffsetSet.of(copy.copy()).intersect(dropped);
      OffsetSet originals = OffsetSet.of(copy.original());
      OffsetSet ofGone = mapped(gone, copy::originalOf);
      exact &= copy.exact() || gone.isEmpty();
      cut = cut.union(ofGone);
      back = back.union(originals.minus(ofGone));
    }
    OffsetSet redundant = OffsetSet.EMPTY;
    for (RestoredCopy copy : copies) {
      OffsetSet gone = OffsetSet.of(copy.copy()).intersect(dropped);
      if (copy.exact() && !gone.isEmpty()) {
        OffsetSet originals = mapped(gone, copy::originalOf);
        OffsetSet withSavedCopy = mapped(gone.intersect(available), copy::originalOf);
        OffsetSet replaced =
            originals.minus(back).minus(available).minus(onDisks.minus(withSavedCopy));
        redundant =
            redundant.union(replaced).union(mapped(originals.minus(replaced), copy::copyOf));
      }
    }
    return new CutCopies(back, cut.minus(back), redundant, exact);
  }

  private static OffsetSet mapped(OffsetSet records, UnaryOperator<EpochRange> mapping) {
    return new OffsetSet(records.ranges().stream().map(mapping).toList());
  }
}
