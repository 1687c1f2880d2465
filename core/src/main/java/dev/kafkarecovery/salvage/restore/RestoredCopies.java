package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.salvage.RestoredCopy;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Joins the places of a partition's restored records into runs. Beyond {@link #LIMIT} runs the last
 * one of the same two epochs is widened instead, so memory and the journal are bounded.
 */
final class RestoredCopies {
  static final int LIMIT = 256;

  private record Epochs(int original, int copy) {}

  private final List<RestoredCopy> runs = new ArrayList<>();

  /** The index of the last run of each pair of epochs. */
  private final Map<Epochs, Integer> latest = new HashMap<>();

  /** Notes that the target has a copy of a record at this leader epoch and offset. */
  void add(Position original, int epoch, long offset) {
    add(
        new RestoredCopy(
            new EpochRange(original.leaderEpoch(), original.offset(), original.offset() + 1),
            new EpochRange(epoch, offset, offset + 1),
            /* exact= */ true));
  }

  void add(RestoredCopy next) {
    Epochs epochs = new Epochs(next.original().epoch(), next.copy().epoch());
    Integer index = latest.get(epochs);
    if (index != null) {
      RestoredCopy last = runs.get(index);
      boolean continues =
          last.exact()
              && next.exact()
              && last.original().to() == next.original().from()
              && last.copy().to() == next.copy().from();
      if (continues || runs.size() >= LIMIT) {
        runs.set(
            index,
            new RestoredCopy(
                span(last.original(), next.original()), span(last.copy(), next.copy()), continues));
        return;
      }
    }
    latest.put(epochs, runs.size());
    runs.add(next);
  }

  private static EpochRange span(EpochRange one, EpochRange other) {
    return new EpochRange(
        one.epoch(), Math.min(one.from(), other.from()), Math.max(one.to(), other.to()));
  }

  List<RestoredCopy> toList() {
    return List.copyOf(runs);
  }
}
