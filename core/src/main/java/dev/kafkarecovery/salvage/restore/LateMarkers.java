package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.TransactionDoubt;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TransactionOutcomes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Finds how the saved transactions ended that a leader epoch left open. A transaction's own marker
 * is its producer's next one in time, whichever log has it. A log that lacks that marker continues
 * with an abort by an operator, or with the marker of a later transaction.
 */
final class LateMarkers {
  private record Ended(Position first, Position marker, Kind kind) {}

  private final Map<Long, RangeOutline.Unfinished> open = new HashMap<>();
  private final Set<Long> continued = new HashSet<>();
  private final Set<Long> awaited = new HashSet<>();
  private final Map<Long, List<Ended>> ended = new HashMap<>();

  private final Set<RangeOutline> inSync = new HashSet<>();

  /** By producer, the transactions that may have been committed before they were aborted. */
  private final Map<Long, List<TransactionDoubt>> inDoubt;

  /** For each leader epoch that is not passed yet, the range that has most of it. */
  private final TreeMap<Integer, RangeOutline> ahead = new TreeMap<>();

  /** The outages that are not passed yet, and whose truncated records are in none of the ranges. */
  private final TreeSet<Integer> unsavedOutages = new TreeSet<>();

  /** The offset of the leader's first batch. */
  private long firstRead = Long.MAX_VALUE;

  /**
   * @param home the source of the ranges; empty if there are none
   */
  LateMarkers(List<RangeOutline> ranges, Optional<RestoreTask.Source> home) {
    inDoubt =
        home.map(source -> source.known().inDoubt()).orElse(List.of()).stream()
            .collect(Collectors.groupingBy(doubt -> doubt.transaction().producerId()));
    NavigableSet<Integer> outages =
        home.map(RestoreTask.Source::lossyOutages).orElseGet(TreeSet::new);
    ranges.stream().filter(range -> home.orElseThrow().inSync(range)).forEach(inSync::add);
    unsavedOutages.addAll(outages);
    for (RangeOutline range : ranges) {
      range
          .saved
          .election()
          .map(SavedRange.Election::offlineEpoch)
          .or(() -> Optional.ofNullable(outages.ceiling(range.lastEpoch())))
          .ifPresent(unsavedOutages::remove);
      for (int epoch : range.epochEnds.keySet()) {
        Comparator<RangeOutline> best =
            Comparator.<RangeOutline>comparingLong(outline -> outline.endOf(epoch))
                .thenComparing(inSync::contains)
                .thenComparingInt(outline -> outline.unfinishedAfter(epoch).size());
        ahead.merge(epoch, range, BinaryOperator.maxBy(best));
      }
    }
  }

  /** Takes the leader's next batch. */
  void add(RecordBatch batch) {
    int epoch = batch.partitionLeaderEpoch();
    passEpochsBefore(epoch);
    firstRead = Math.min(firstRead, batch.baseOffset());
    RangeOutline shorter = ahead.get(epoch);
    if (shorter != null && batch.baseOffset() >= shorter.endOf(epoch)) {
      // The leader continues that range's epoch, unless retention has left a gap between them.
      ahead.remove(epoch);
      if (firstRead <= shorter.endOf(epoch)) {
        shorter.unfinishedAfter(epoch).forEach(open::putIfAbsent);
      }
    }
    boolean doubtfulAbort =
        batch.isControlBatch()
            && inDoubt.containsKey(batch.producerId())
            && TransactionOutcomes.marker(batch) == Kind.ABORT_MARKER;
    if (doubtfulAbort) {
      open.remove(batch.producerId());
    } else {
      follow(batch);
    }
  }

  /** Takes the saved batches that were written before this epoch. */
  void passEpochsBefore(int limit) {
    while (!unsavedOutages.isEmpty() && unsavedOutages.first() < limit) {
      passSavedBefore(unsavedOutages.pollFirst() + 1);
      // A marker takes no sequence number, so its loss leaves no gap.
      open.clear();
    }
    passSavedBefore(limit);
  }

  private void passSavedBefore(int limit) {
    while (!ahead.isEmpty() && ahead.firstKey() < limit) {
      int first = ahead.firstKey();
      RangeOutline range = ahead.firstEntry().getValue();
      int last = first;
      while (!ahead.isEmpty()
          && ahead.firstKey() < limit
          && range.equals(ahead.firstEntry().getValue())) {
        last = ahead.pollFirstEntry().getKey();
      }
      pass(range, first, last);
    }
  }

  private void pass(RangeOutline range, int firstEpoch, int lastEpoch) {
    if (!open.isEmpty()) {
      range.forEachBatch(batch -> {
        int epoch = batch.partitionLeaderEpoch();
        if (firstEpoch <= epoch && epoch <= lastEpoch) {
          follow(batch);
        }
      });
    }
    continued.clear();
    // The transaction of a lagging replica may have ended in a log that was not saved.
    if (inSync.contains(range)) {
      range.unfinishedAfter(lastEpoch).forEach(open::putIfAbsent);
    } else {
      open.clear();
    }
  }

  private void follow(RecordBatch batch) {
    RangeOutline.Unfinished transaction = open.get(batch.producerId());
    if (transaction == null) {
      return;
    }
    open.remove(batch.producerId());
    if (batch.isControlBatch()) {
      Kind marker = TransactionOutcomes.marker(batch);
      if (TransactionOutcomes.mayEnd(transaction.producerEpoch(), batch.producerEpoch())
          && marker != Kind.OTHER_MARKER) {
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
    } else if (continues(transaction, batch)) {
      continued.add(batch.producerId());
      // After a gap, the next marker could belong to a later transaction.
      open.put(
          batch.producerId(),
          new RangeOutline.Unfinished(
              transaction.first(),
              transaction.producerEpoch(),
              Math.max(transaction.lastSequence(), batch.lastSequence())));
    }
  }

  /** Sequence 0 may begin another session, to which a set-back coordinator gave the same epoch. */
  private static boolean continues(RangeOutline.Unfinished transaction, RecordBatch batch) {
    return batch.producerEpoch() == transaction.producerEpoch()
        && batch.baseSequence() > 0
        && batch.baseSequence() <= transaction.lastSequence() + 1L;
  }

  SalvagedRecord resolve(SalvagedRecord record) {
    SalvagedRecord resolved = withLateMarker(record);
    if (resolved.kind() == Kind.ABORTED) {
      Position at = record.position();
      for (TransactionDoubt doubt : inDoubt.getOrDefault(record.producerId(), List.of())) {
        if (!doubt.among(OffsetSet.of(at.leaderEpoch(), at.offset(), at.offset() + 1)).isEmpty()) {
          return record.withKind(Kind.OPEN);
        }
      }
    }
    return resolved;
  }

  private SalvagedRecord withLateMarker(SalvagedRecord record) {
    if (record.kind() != Kind.PLAIN) {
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
