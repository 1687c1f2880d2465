package dev.kafkarecovery.salvage;

import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Finds the markers of a saved range that a truncation can separate from their transactions. */
final class RangeMarkers {
  /** Further aborted transactions extend the last entry, so that a journal line stays small. */
  private static final int MOST_ABORTS = 64;

  private final long start;

  /** The producers that have begun or ended a transaction in the range. */
  private final Set<Long> bounded = new HashSet<>();

  /** The first offset of each open transaction that is known to begin in the range. */
  private final Map<Long, Long> open = new HashMap<>();

  private final Map<Long, Short> firstCommits = new HashMap<>();
  private final List<Offsets> aborts = new ArrayList<>();

  RangeMarkers(long start) {
    this.start = start;
  }

  /** No transaction reaches back beyond its producer's previous marker or first sequence. */
  static boolean isBoundary(RecordBatch batch) {
    return (batch.isTransactional() && batch.isControlBatch()) || beginsTransaction(batch);
  }

  /**
   * Whether a batch is certain to be the first of a transaction. If an earlier one of its producer
   * has no marker, the next marker ends both, but tells only how the later one was decided.
   */
  static boolean beginsTransaction(RecordBatch batch) {
    return batch.isTransactional() && !batch.isControlBatch() && batch.baseSequence() == 0;
  }

  /** Takes the range's next batch. */
  void add(RecordBatch batch) {
    long producer = batch.producerId();
    boolean firstBoundary = isBoundary(batch) && bounded.add(producer);
    if (!batch.isControlBatch()) {
      if (batch.isTransactional() && bounded.contains(producer)) {
        open.putIfAbsent(producer, batch.baseOffset());
      }
      return;
    }
    Long first = open.remove(producer);
    Kind marker = TransactionOutcomes.marker(batch);
    if (marker == Kind.COMMIT_MARKER && firstBoundary) {
      firstCommits.put(producer, batch.producerEpoch());
    } else if (marker == Kind.ABORT_MARKER && (firstBoundary || first != null)) {
      addAbort(first == null ? start : first + 1, batch.nextOffset());
    }
  }

  private void addAbort(long from, long to) {
    long lowest = from;
    while (!aborts.isEmpty()
        && (aborts.get(aborts.size() - 1).to() >= lowest || aborts.size() == MOST_ABORTS)) {
      lowest = Math.min(lowest, aborts.remove(aborts.size() - 1).from());
    }
    aborts.add(new Offsets(lowest, to));
  }

  /**
   * Returns the producer epoch of each commit marker whose transaction may begin before the range.
   */
  Map<Long, Short> firstCommits() {
    return firstCommits;
  }

  /** Returns the truncation offsets that may leave aborted records without their marker. */
  List<Offsets> aborts() {
    return List.copyOf(aborts);
  }
}
