package dev.kafkarecovery.journal;

import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.StatusRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Combines several accounts of a partition's records. The first to cover an offset decides. */
final class StatusLayers {
  /** Stands for any epoch in events that name none. */
  static final int ANY_EPOCH = -1;

  private final List<StatusRange> ranges = new ArrayList<>();

  /** Adds the parts of an account that the earlier ones do not cover. */
  void addBelow(List<StatusRange> layer) {
    ranges.addAll(layer.stream().flatMap(range -> uncovered(range).stream()).toList());
  }

  private Optional<StatusRange> uncovered(StatusRange range) {
    List<Offsets> covered = new ArrayList<>();
    long records = range.records();
    for (StatusRange above : ranges) {
      long overlap = overlap(range, above);
      if (overlap > 0) {
        covered.add(new Offsets(above.fromOffset(), above.toOffset()));
        boolean same =
            above.status() == range.status()
                || (range.status() == RecordStatus.PENDING
                    && above.status() == RecordStatus.RESTORED);
        records -= !range.mixed() || same ? Math.min(overlap, above.records()) : 0;
      }
    }
    List<Offsets> left =
        new ArrayList<>(new Offsets(range.fromOffset(), range.toOffset()).without(covered));
    if (records <= 0 || range.mixed()) {
      // Holes inside are markers or compacted offsets, but both ends are records.
      left.removeIf(hole -> hole.from() > range.fromOffset() && hole.to() < range.toOffset());
    }
    if (left.isEmpty()) {
      return Optional.empty();
    }
    long room = left.stream().mapToLong(part -> part.to() - part.from()).sum();
    return Optional.of(
        new StatusRange(
            range.status(),
            range.broker(),
            range.leaderEpoch(),
            left.get(0).from(),
            left.get(left.size() - 1).to(),
            Math.max(1, Math.min(room, records)),
            range.mixed() || left.size() > 1));
  }

  /** How many offsets two ranges have in common. */
  static long overlap(StatusRange one, StatusRange other) {
    boolean sameEpoch =
        one.leaderEpoch() == other.leaderEpoch()
            || one.leaderEpoch() == ANY_EPOCH
            || other.leaderEpoch() == ANY_EPOCH;
    long shared =
        Math.min(one.toOffset(), other.toOffset()) - Math.max(one.fromOffset(), other.fromOffset());
    return sameEpoch ? Math.max(0, shared) : 0;
  }

  List<StatusRange> toList() {
    return ranges.stream()
        .sorted(
            Comparator.comparingInt(StatusRange::leaderEpoch)
                .thenComparingLong(StatusRange::fromOffset))
        .toList();
  }
}
