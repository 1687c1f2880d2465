package dev.kafkarecovery.salvage;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Joins a partition's records, in their order, into ranges. Beyond {@link #LIMIT} ranges the last
 * one of each status is widened instead, so memory is bounded and counts stay exact.
 */
public final class StatusRanges {
  static final int LIMIT = 256;

  private final List<StatusRange> ranges = new ArrayList<>();

  /** The index of each status's last range. */
  private final Map<RecordStatus, Integer> latest = new EnumMap<>(RecordStatus.class);

  private @Nullable RecordStatus previous;

  public void add(RecordStatus status, int broker, int epoch, long from, long to, long records) {
    Integer index = latest.get(status);
    boolean adjacent = status == previous;
    previous = status;
    if (index != null) {
      StatusRange last = ranges.get(index);
      if (last.leaderEpoch() == epoch
          && ((adjacent && last.broker() == broker) || ranges.size() >= LIMIT)) {
        ranges.set(
            index,
            new StatusRange(
                status,
                last.broker(),
                epoch,
                last.fromOffset(),
                to,
                last.records() + records,
                last.mixed() || !adjacent));
        return;
      }
    }
    latest.put(status, ranges.size());
    ranges.add(new StatusRange(status, broker, epoch, from, to, records, /* mixed= */ false));
  }

  /** Keeps the next record out of the last range. */
  public void split() {
    previous = null;
  }

  public List<StatusRange> toList() {
    return List.copyOf(ranges);
  }
}
