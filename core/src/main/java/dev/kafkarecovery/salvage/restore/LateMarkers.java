package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TransactionOutcomes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Finds in the leader's log how the transactions ended that are open in the salvage. */
final class LateMarkers {
  private record Ended(Position first, Kind kind) {}

  private final Map<Long, RangeOutline.Unfinished> open = new HashMap<>();
  private final Set<Long> continued = new HashSet<>();
  private final Set<Long> awaited = new HashSet<>();
  private final Map<Long, Ended> ended = new HashMap<>();

  LateMarkers(List<RangeOutline> ranges) {
    ranges.stream()
        .max(
            Comparator.comparingInt(RangeOutline::lastEpoch)
                .thenComparingLong(range -> range.saved.range().to()))

        // The transaction of a lagging replica may have ended in a log that was not saved.
        .filter(newest -> newest.saved.election().map(SavedRange.Election::inSync).orElse(true))
        .ifPresent(newest -> open.putAll(newest.unfinished));
  }

  /** Takes the leader's next batch. */
  void add(RecordBatch batch) {
    RangeOutline.Unfinished transaction = open.get(batch.producerId());
    if (transaction == null || batch.partitionLeaderEpoch() <= transaction.lastLeaderEpoch()) {
      return;
    }
    open.remove(batch.producerId());
    int bumps = batch.producerEpoch() - transaction.producerEpoch();
    if (batch.isControlBatch()) {
      Kind marker = TransactionOutcomes.marker(batch);
      // Ending a transaction raises the producer's epoch by at most one.
      if ((bumps == 0 || bumps == 1) && marker != Kind.OTHER_MARKER) {
        ended.put(
            batch.producerId(),
            new Ended(
                transaction.first(), marker == Kind.ABORT_MARKER ? Kind.ABORTED : Kind.COMMITTED));
      }
    } else if (bumps == 0 && batch.baseSequence() <= transaction.lastSequence() + 1L) {
      continued.add(batch.producerId());
      // After a gap, the next marker could belong to a later transaction.
      open.put(
          batch.producerId(),
          new RangeOutline.Unfinished(
              transaction.first(),
              transaction.lastLeaderEpoch(),
              transaction.producerEpoch(),
              Math.max(transaction.lastSequence(), batch.lastSequence())));
    }
  }

  SalvagedRecord resolve(SalvagedRecord record) {
    Ended end = record.kind() == Kind.OPEN ? ended.get(record.producerId()) : null;
    return end != null && end.first().compareTo(record.position()) <= 0
        ? record.withKind(end.kind())
        : record;
  }

  /** The producers whose transactions have not ended in what was read. */
  Set<Long> unended() {
    return Set.copyOf(open.keySet());
  }

  /** Takes the producers whose coordinators owed a marker before the log was last read. */
  void await(Set<Long> producers) {
    awaited.clear();
    awaited.addAll(producers);
    awaited.retainAll(open.keySet());
  }

  /** Whether a coordinator is still to decide about this record. */
  boolean awaited(SalvagedRecord record) {
    return awaited.contains(record.producerId());
  }

  /** Whether that holds, or its transaction went on at the leader and has not ended. */
  boolean running(SalvagedRecord record) {
    return awaited(record)
        || (continued.contains(record.producerId()) && open.containsKey(record.producerId()));
  }
}
