package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SavedBatches;
import dev.kafkarecovery.salvage.SavedRange;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.RecordBatch;

/** What the batch headers of one saved range say. */
final class RangeOutline {
  /** A transaction that has no marker in the range so far. */
  record Unfinished(Position first, short producerEpoch, int lastSequence) {}

  static final Comparator<RangeOutline> OLDEST_FIRST =
      Comparator.comparingInt(RangeOutline::lastEpoch)
          .thenComparingLong(range -> range.saved.range().to());

  final SavedRange saved;
  private final Path salvage;

  /** The offset after each leader epoch's last batch. */
  final TreeMap<Integer, Long> epochEnds = new TreeMap<>();

  private final Map<Long, Unfinished> unfinished = new HashMap<>();

  /** Those at the end of each leader epoch but the last. */
  private final Map<Integer, Map<Long, Unfinished>> unfinishedEarlier = new HashMap<>();

  private long maxTimestampMs = -1;
  private long firstTimestampMs = Long.MAX_VALUE;

  private boolean hasMarkers;
  private long end;

  RangeOutline(Path salvage, SavedRange saved) {
    this.saved = saved;
    this.salvage = salvage;
    forEachBatch(this::add);
    passGapsBefore(saved.range().to());
  }

  void forEachBatch(Consumer<RecordBatch> visitor) {
    SavedBatches.forEach(salvage, saved, visitor);
  }

  private void passGapsBefore(long offset) {
    if (saved.hasGapBetween(end, offset)) {
      unfinished.clear();
    }
  }

  private void add(RecordBatch batch) {
    passGapsBefore(batch.baseOffset());
    end = batch.nextOffset();
    int epoch = batch.partitionLeaderEpoch();
    if (epoch > lastEpoch() && !unfinished.isEmpty()) {
      unfinishedEarlier.put(lastEpoch(), Map.copyOf(unfinished));
    }
    epochEnds.put(epoch, batch.nextOffset());
    maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestamp());
    firstTimestampMs = Math.min(firstTimestampMs, batch.maxTimestamp());
    if (batch.isControlBatch()) {
      hasMarkers = true;
      unfinished.remove(batch.producerId());
    } else if (batch.isTransactional()) {
      Unfinished known = unfinished.get(batch.producerId());
      Position first =
          known != null
              ? known.first()
              : new Position(saved.range().partition(), epoch, batch.baseOffset());
      unfinished.put(
          batch.producerId(), new Unfinished(first, batch.producerEpoch(), batch.lastSequence()));
    }
  }

  /** Returns the transactions that are open at the end of one of its epochs, by producer. */
  Map<Long, Unfinished> unfinishedAfter(int epoch) {
    return epoch == lastEpoch() ? unfinished : unfinishedEarlier.getOrDefault(epoch, Map.of());
  }

  boolean hasMarkers() {
    return hasMarkers;
  }

  /** Whether some of its offsets have no record. */
  boolean cleaned() {
    return saved.records() < saved.range().to() - saved.range().from();
  }

  long firstTimestampMs() {
    return firstTimestampMs;
  }

  long endOf(int epoch) {
    return epochEnds.getOrDefault(epoch, 0L);
  }

  int firstEpoch() {
    return epochEnds.isEmpty() ? -1 : epochEnds.firstKey();
  }

  int lastEpoch() {
    return epochEnds.isEmpty() ? -1 : epochEnds.lastKey();
  }

  /** Returns when it was saved; empty if its manifest has no valid time. */
  OptionalLong savedAtMs() {
    try {
      return OptionalLong.of(Instant.parse(saved.savedAt()).toEpochMilli());
    } catch (DateTimeException e) {
      return OptionalLong.empty();
    }
  }

  /** A time that is not after the election. */
  long beforeElectionMs() {
    long savedAt = savedAtMs().orElse(maxTimestampMs);
    return saved.election().isPresent() && saved.abandonedFrom() >= saved.range().to()
        ? savedAt
        : Math.min(savedAt, maxTimestampMs);
  }
}
