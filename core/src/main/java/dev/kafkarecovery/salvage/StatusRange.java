package dev.kafkarecovery.salvage;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.OffsetSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Salvaged records of one leader epoch that share a status, by their original offsets.
 *
 * @param toOffset the offset after the last record
 * @param mixed whether records with other statuses lie between them
 */
public record StatusRange(
    @JsonProperty("fate") RecordStatus status,
    int broker,
    int leaderEpoch,
    long fromOffset,
    long toOffset,
    long records,
    boolean mixed) {
  public StatusRange withStatus(RecordStatus other) {
    return new StatusRange(other, broker, leaderEpoch, fromOffset, toOffset, records, mixed);
  }

  public OffsetSet offsets() {
    return OffsetSet.of(leaderEpoch, fromOffset, toOffset);
  }

  /**
   * Splits the range by a set. If not every offset has a record, the part in the set gets as many
   * as it can hold.
   */
  public List<StatusRange> split(OffsetSet set, RecordStatus inside, RecordStatus outside) {
    OffsetSet within = offsets().intersect(set);
    long count = Math.min(records, within.size());
    List<StatusRange> parts = parts(within, inside, count);
    parts.addAll(parts(offsets().minus(set), outside, records - count));
    parts.sort(Comparator.comparingLong(StatusRange::fromOffset));
    return parts;
  }

  private List<StatusRange> parts(OffsetSet offsets, RecordStatus given, long count) {
    List<StatusRange> parts = new ArrayList<>();
    long left = count;
    for (EpochRange range : offsets.ranges()) {
      long share = Math.min(left, range.size());
      if (share > 0) {
        parts.add(
            new StatusRange(given, broker, leaderEpoch, range.from(), range.to(), share, mixed));
      }
      left -= share;
    }
    return parts;
  }
}
