package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TransactionOutcomes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Finds in the leader's log, and in what later outages have cut from it, how the transactions ended
 * that are open in the salvage.
 */
final class LateMarkers {
  private record Ended(Position first, Position marker, Kind kind) {}

  private final Map<Long, RangeOutline.Unfinished> open = new HashMap<>();
  private final Set<Long> continued = new HashSet<>();
  private final Set<Long> awaited = new HashSet<>();
  private final Map<Long, List<Ended>> ended = new HashMap<>();

  /**
   * The newest range of each outage that the leader's batches have not passed yet, oldest first.
   */
  private final Deque<RangeOutline> ahead = new ArrayDeque<>();

  LateMarkers(List<RangeOutline> ranges) {
    for (RangeOutline range :
        ranges.stream().sorted(RangeOutline.OLDEST_FIRST.reversed()).toList()) {
      if (ahead.isEmpty() || range.lastEpoch() < ahead.getFirst().firstEpoch()) {
        ahead.addFirst(range);
      }
    }
  }

  /** Takes the leader's next batch. */
  void add(RecordBatch batch) {
    passEpochsBefore(batch.partitionLeaderEpoch());
    follow(batch);
  }

  /** Takes the saved ranges that were written before this epoch. */
  void passEpochsBefore(int epoch) {
    while (!ahead.isEmpty() && ahead.getFirst().lastEpoch() < epoch) {
      RangeOutline range = ahead.removeFirst();
      if (!open.isEmpty()) {
        range.forEachBatch(this::follow);
      }
      continued.clear();
      // The transaction of a lagging replica may have ended in a log that was not saved.
      if (range.saved.election().map(SavedRange.Election::inSync).orElse(true)) {
        range.unfinished.forEach(open::putIfAbsent);
      } else {
        open.clear();
      }
    }
  }

  private void follow(RecordBatch batch) {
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
        Position at =
            new Position(
                transaction.first().partition(), batch.partitionLeaderEpoch(), batch.baseOffset());
        ended
            .computeIfAbsent(batch.producerId(), any -> new ArrayList<>())
            .add(
                new Ended(
                    transaction.first(),
                    at,
                    marker == Kind.ABORT_MARKER ? Kind.ABORTED : Kind.COMMITTED));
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
    if (record.kind() == Kind.OPEN) {
      for (Ended end : ended.getOrDefault(record.producerId(), List.of())) {
        if (end.first().compareTo(record.position()) <= 0
            && record.position().compareTo(end.marker()) < 0) {
          return record.withKind(end.kind());
        }
      }
    }
    return record;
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
