package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Offsets of one partition of one topic ID, by the leader epoch that wrote them. An epoch has one
 * leader, so the two identify a record.
 *
 * <p>Offsets whose epoch is unknown or does not matter have {@link ReplicaLog#NO_EPOCH}.
 *
 * @param ranges by epoch and then by offset; none is empty, and none touches another of its epoch
 */
public record OffsetSet(List<EpochRange> ranges) {
  private static final Comparator<EpochRange> ORDER =
      Comparator.comparingInt(EpochRange::epoch).thenComparingLong(EpochRange::from);

  public static final OffsetSet EMPTY = new OffsetSet(List.of());

  public OffsetSet {
    boolean inOrder = ranges.isEmpty() || (ranges.size() == 1 && ranges.get(0).size() > 0);
    ranges = List.copyOf(inOrder ? ranges : joined(ranges));
  }

  private static List<EpochRange> joined(List<EpochRange> ranges) {
    List<EpochRange> sorted = new ArrayList<>(ranges);
    sorted.removeIf(range -> range.size() <= 0);
    sorted.sort(ORDER);
    List<EpochRange> joined = new ArrayList<>(sorted.size());
    for (EpochRange next : sorted) {
      EpochRange last = joined.isEmpty() ? null : joined.get(joined.size() - 1);
      if (last != null && last.epoch() == next.epoch() && next.from() <= last.to()) {
        joined.set(
            joined.size() - 1,
            new EpochRange(last.epoch(), last.from(), Math.max(last.to(), next.to())));
      } else {
        joined.add(next);
      }
    }
    return joined;
  }

  public static OffsetSet of(int epoch, long from, long to) {
    return of(new EpochRange(epoch, from, to));
  }

  public static OffsetSet of(EpochRange range) {
    return new OffsetSet(List.of(range));
  }

  /** Returns offsets without an epoch. */
  public static OffsetSet plain(long from, long to) {
    return of(ReplicaLog.NO_EPOCH, from, to);
  }

  public OffsetSet union(OffsetSet other) {
    if (isEmpty() || other.isEmpty()) {
      return isEmpty() ? other : this;
    }
    List<EpochRange> all = new ArrayList<>(ranges);
    all.addAll(other.ranges);
    return new OffsetSet(all);
  }

  public OffsetSet minus(OffsetSet other) {
    return without(other, /* inEveryEpoch= */ false);
  }

  public OffsetSet intersect(OffsetSet other) {
    return other.isEmpty() ? EMPTY : minus(minus(other));
  }

  /** Returns this set without the offsets of the other, whatever their epochs. */
  public OffsetSet minusOffsets(OffsetSet other) {
    return without(other.withoutEpochs(), /* inEveryEpoch= */ true);
  }

  /** Returns the part at the offsets of the other, whatever their epochs. */
  public OffsetSet atOffsets(OffsetSet other) {
    return minus(minusOffsets(other));
  }

  private OffsetSet without(OffsetSet other, boolean inEveryEpoch) {
    if (isEmpty() || other.isEmpty()) {
      return this;
    }
    List<EpochRange> left = new ArrayList<>();
    for (EpochRange range : ranges) {
      long at = range.from();
      for (EpochRange hole : other.ranges) {
        if ((inEveryEpoch || hole.epoch() == range.epoch()) && hole.from() < range.to()) {
          if (at < hole.from()) {
            left.add(new EpochRange(range.epoch(), at, hole.from()));
          }
          at = Math.max(at, hole.to());
        }
      }
      if (at < range.to()) {
        left.add(new EpochRange(range.epoch(), at, range.to()));
      }
    }
    return new OffsetSet(left);
  }

  /** Returns the part from this offset on. */
  public OffsetSet from(long offset) {
    return isEmpty() ? this : without(plain(0, offset), /* inEveryEpoch= */ true);
  }

  /** Returns the part before this offset. */
  public OffsetSet before(long offset) {
    return isEmpty() ? this : without(plain(offset, Long.MAX_VALUE), /* inEveryEpoch= */ true);
  }

  public OffsetSet inEpochs(IntPredicate wanted) {
    if (isEmpty()) {
      return this;
    }
    List<EpochRange> chosen = new ArrayList<>(ranges);
    return chosen.removeIf(range -> !wanted.test(range.epoch())) ? new OffsetSet(chosen) : this;
  }

  /** Returns each offset once, however many epochs have written it. */
  public OffsetSet withoutEpochs() {
    if (isEmpty()) {
      return this;
    }
    List<EpochRange> plain = new ArrayList<>(ranges);
    plain.replaceAll(range -> new EpochRange(ReplicaLog.NO_EPOCH, range.from(), range.to()));
    return new OffsetSet(plain);
  }

  public boolean contains(int epoch, long offset) {
    for (EpochRange range : ranges) {
      if (range.epoch() == epoch && range.from() <= offset && offset < range.to()) {
        return true;
      }
    }
    return false;
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** Returns the last range of the newest epoch. */
  public Optional<EpochRange> newest() {
    return isEmpty() ? Optional.empty() : Optional.of(ranges.get(ranges.size() - 1));
  }

  /** Counts offsets, of which transaction markers and compaction leave some without a record. */
  public long size() {
    long size = 0;
    for (EpochRange range : ranges) {
      size += range.size();
    }
    return size;
  }
}
