package dev.kafkarecovery.salvage;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Joins a partition's records, in their order, into ranges. Beyond {@link #LIMIT} ranges the last
 * one of each fate is widened instead, so memory is bounded and counts stay exact.
 */
public final class FateRanges {
  static final int LIMIT = 256;

  private final List<FateRange> ranges = new ArrayList<>();

  /** The index of each fate's last range. */
  private final Map<Fate, Integer> latest = new EnumMap<>(Fate.class);

  private @Nullable Fate previous;

  public void add(Fate fate, int broker, int epoch, long from, long to, long records) {
    Integer index = latest.get(fate);
    boolean adjacent = fate == previous;
    previous = fate;
    if (index != null) {
      FateRange last = ranges.get(index);
      if (last.leaderEpoch() == epoch
          && ((adjacent && last.broker() == broker) || ranges.size() >= LIMIT)) {
        ranges.set(
            index,
            new FateRange(
                fate,
                last.broker(),
                epoch,
                last.fromOffset(),
                to,
                last.records() + records,
                last.mixed() || !adjacent));
        return;
      }
    }
    latest.put(fate, ranges.size());
    ranges.add(new FateRange(fate, broker, epoch, from, to, records, /* mixed= */ false));
  }

  /** Keeps the next record out of the last range. */
  public void split() {
    previous = null;
  }

  public List<FateRange> toList() {
    return List.copyOf(ranges);
  }
}
