package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.RecordBatch;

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

  /** The ranges of saved batches. */
  public static List<EpochRange> of(Path salvage, SavedRange saved) {
    List<EpochRange> ranges = new ArrayList<>();
    SavedBatches.forEach(salvage, saved, batch -> extend(ranges, batch));
    return ranges;
  }

  static void extend(List<EpochRange> ranges, RecordBatch next) {
    int last = ranges.size() - 1;
    boolean sameEpoch = last >= 0 && ranges.get(last).epoch == next.partitionLeaderEpoch();
    long from = sameEpoch ? ranges.remove(last).from : next.baseOffset();
    ranges.add(new EpochRange(next.partitionLeaderEpoch(), from, next.nextOffset()));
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
