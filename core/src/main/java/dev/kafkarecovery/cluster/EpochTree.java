package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which leader epoch of a partition continues which. Two logs with a record of the same epoch agree
 * up to that record (KIP-101), so what one log shows of an epoch's past holds for all.
 *
 * <p>A live replica tells only some of its epochs. Offsets between two known ones are given the
 * newer epoch, in every log alike, until a disk, a save or a leader shows more.
 */
public final class EpochTree {
  /**
   * For each epoch, the newest one that is known to precede it, and where that ends in its history.
   */
  private final Map<Integer, EpochEnd> parents = new HashMap<>();

  /** The epochs that are known to begin where their parent ends. */
  private final Set<Integer> exact = new HashSet<>();

  /** Pairs of a newer and an older epoch that two logs had beyond their divergence. */
  private final Set<List<Integer>> apart = new HashSet<>();

  /**
   * Takes the epochs of one log, newest first.
   *
   * @param start its log start. A broker gives that as the end of any epoch which it has forgotten
   * @param complete whether none is left out between them
   */
  public void add(List<EpochEnd> epochs, long start, boolean complete) {
    for (int i = 1; i < epochs.size() && epochs.get(i).endOffset() > start; i++) {
      link(epochs.get(i - 1).epoch(), epochs.get(i));
      if (complete) {
        exact.add(epochs.get(i - 1).epoch());
      }
    }
  }

  private void link(int epoch, EpochEnd ancestor) {
    int child = epoch;
    EpochEnd next = ancestor;
    while (next != null && next.epoch() >= 0 && next.epoch() < child) {
      EpochEnd known = parents.get(child);
      if (known == null || known.epoch() < next.epoch()) {
        parents.put(child, next);
        child = next.epoch();
        next = known;
      } else {
        // Compaction or a failed truncation lets a log show a later end, so the earliest counts.
        if (known.epoch() == next.epoch() && next.endOffset() < known.endOffset()) {
          parents.put(child, next);
        }
        child = known.epoch();
      }
    }
  }

  /** Takes the epochs of two logs that were compared, and differ from this offset on. */
  public void addDivergence(List<EpochEnd> one, List<EpochEnd> other, long offset) {
    for (EpochEnd left : one) {
      for (EpochEnd right : other) {
        if (left.endOffset() > offset && right.endOffset() > offset) {
          apart.add(
              List.of(
                  Math.max(left.epoch(), right.epoch()), Math.min(left.epoch(), right.epoch())));
        }
      }
    }
  }

  /** Returns these offsets of a log whose last record is of this epoch. */
  public OffsetSet history(int lastEpoch, long from, long to) {
    List<EpochRange> ranges = new ArrayList<>(2);
    int epoch = lastEpoch;
    long end = to;
    for (EpochEnd parent = parents.get(epoch);
        parent != null && parent.endOffset() > from;
        parent = parents.get(epoch)) {
      ranges.add(new EpochRange(epoch, parent.endOffset(), end));
      epoch = parent.epoch();
      end = Math.min(end, parent.endOffset());
    }
    ranges.add(new EpochRange(epoch, from, end));
    return new OffsetSet(ranges);
  }

  /** Whether offsets that {@link #history} gives to an epoch may really be of an older one. */
  public boolean mayHide(int epoch, int older) {
    EpochEnd parent = parents.get(epoch);
    boolean between = older < epoch && (parent == null || parent.epoch() < older);
    return between && !exact.contains(epoch) && !apart.contains(List.of(epoch, older));
  }

  /** Returns those records of one set that the other may hold under a newer epoch. */
  public OffsetSet hiddenIn(OffsetSet records, OffsetSet others) {
    OffsetSet hidden = OffsetSet.EMPTY;
    for (EpochRange newer : others.ranges()) {
      hidden =
          hidden.union(
              records
                  .inEpochs(epoch -> mayHide(newer.epoch(), epoch))
                  .from(newer.from())
                  .before(newer.to()));
    }
    return hidden;
  }
}
