package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * Offsets of a log that were written in one leader epoch.
 *
 * @param to exclusive
 */
public record EpochRange(int epoch, long from, long to) {

  /** The ranges of a log that knows all its epochs, as one on a disk does. */
  public static List<EpochRange> of(ReplicaLog log) {
    List<EpochRange> ranges = new ArrayList<>();
    long from = log.startOffset();
    for (int i = log.epochs().size() - 1; i >= 0; i--) {
      EpochEnd end = log.epochs().get(i);
      if (end.endOffset() > from) {
        ranges.add(new EpochRange(end.epoch(), from, end.endOffset()));
        from = end.endOffset();
      }
    }
    return ranges;
  }

  public long size() {
    return to - from;
  }

  /** Whether no log can hold both, because its epochs rise with its offsets. */
  public boolean contradicts(EpochRange other) {
    return (epoch < other.epoch && to > other.from) || (epoch > other.epoch && from < other.to);
  }

  /** Whether a log with these ranges holds it. */
  public boolean within(List<EpochRange> log) {
    return log.stream()
        .anyMatch(range -> range.epoch == epoch && range.from <= from && to <= range.to);
  }
}
