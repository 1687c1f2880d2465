package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.salvage.BatchRecords;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SavedBatches;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TransactionHeads;
import dev.kafkarecovery.salvage.TransactionOutcomes;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Committed transactions that an election cut in two. The leader kept their first records and lost
 * the commit marker. Once such a transaction is aborted there, those records are invisible. They
 * are restored from {@link TransactionHeads}, or else from the leader's own log.
 */
final class SplitTransactions {
  private record Marker(Kind kind, int leaderEpoch) {}

  private RetryingClient client;
  private final TruncatedRange range;
  private final Path salvage;
  private final SavedRange saved;
  private final Position firstSaved;

  // Each of these has the first offset of a transaction, by producer ID.
  private final Map<Long, Long> hidden = new HashMap<>();

  private final Map<Long, Long> copied = new HashMap<>();

  private final OptionalLong blockedFrom;

  /**
   * The first offset of the range that the leader lacks. A save before the election can begin
   * earlier.
   */
  private final long cut;

  /** The offset after the last of the copied batches. */
  private long end;

  /**
   * @param outline of a range that continues the leader's log without a gap
   */
  SplitTransactions(RetryingClient client, Path salvage, RangeOutline outline) {
    this.client = client;
    saved = outline.saved;
    range = saved.range();
    this.salvage = salvage;
    firstSaved = new Position(range.partition(), outline.firstEpoch(), range.from());
    cut = sharedEnd(outline);
    Map<Long, TopicClient.ProducerState> producers =
        client.call(topics -> topics.producers(range.partition()));
    hidden.putAll(client.call(topics -> topics.abortedAt(range.partition(), cut)));
    Map<Long, Marker> firstMarkers = new HashMap<>();
    Set<Long> endedBeforeCut = new HashSet<>();
    SavedBatches.forEach(
        salvage,
        saved,
        batch -> {
          if (batch.isControlBatch() && batch.baseOffset() < cut) {
            endedBeforeCut.add(batch.producerId());
          } else if (batch.isControlBatch()) {
            firstMarkers.computeIfAbsent(
                batch.producerId(),
                id -> new Marker(TransactionOutcomes.marker(batch), batch.partitionLeaderEpoch()));
          }
        });
    firstMarkers.values().removeIf(marker -> marker.kind() != Kind.COMMIT_MARKER);
    hidden.keySet().retainAll(firstMarkers.keySet());
    boolean anyCommitCut =
        !hidden.isEmpty() || !Collections.disjoint(producers.keySet(), firstMarkers.keySet());

    // Any open transaction also keeps the leader from listing the aborted ones behind it.
    blockedFrom =
        producers.values().stream()
            .flatMapToLong(state -> state.openTransaction().stream())
            .filter(first -> first <= cut && anyCommitCut)
            .min();

    forEachCopied(batch -> {
      end = Math.max(end, batch.nextOffset());
      if (batch.baseOffset() < range.from()) {
        copied.putIfAbsent(batch.producerId(), batch.baseOffset());
      }
    });
    // The cleaner removes an aborted transaction together with the note of it.
    Map<Long, Long> cleaned = new HashMap<>(copied);
    leaderBatches(copied)
        .forEachRemaining(batch -> {
          if (belongs(batch, copied) && batch.iterator().hasNext()) {
            cleaned.remove(batch.producerId());
          }
        });
    cleaned.keySet().removeAll(endedBeforeCut);
    cleaned.forEach(hidden::putIfAbsent);
    firstMarkers.keySet().retainAll(hidden.keySet());
    hidden.keySet().removeAll(endedEarlier(firstMarkers));
  }

  /**
   * Returns the producers whose marker on the leader is older than their saved one, which then
   * belongs to a later transaction.
   */
  private Set<Long> endedEarlier(Map<Long, Marker> markers) {
    Set<Long> ended = new HashSet<>();
    int last = markers.values().stream().mapToInt(Marker::leaderEpoch).max().orElse(-1);
    if (last < 0) {
      return ended;
    }
    long to = client.call(topics -> topics.epochEnd(range.partition(), last)).orElse(0);
    LeaderBatches batches = new LeaderBatches(client, range.partition(), cut, to, batch -> false);
    while (ended.size() < markers.size() && batches.hasNext()) {
      RecordBatch batch = batches.next();
      Marker savedMarker = markers.get(batch.producerId());
      if (savedMarker != null
          && batch.isControlBatch()
          && batch.partitionLeaderEpoch() <= savedMarker.leaderEpoch()) {
        ended.add(batch.producerId());
      }
    }
    return ended;
  }

  private long sharedEnd(RangeOutline outline) {
    long end = range.from();
    for (Map.Entry<Integer, Long> own : outline.epochEnds.entrySet()) {
      if (own.getKey() < 0) {
        continue;
      }
      long led = client.call(topics -> topics.epochEnd(range.partition(), own.getKey())).orElse(0);
      long shared = Math.min(led, own.getValue());
      if (shared > end && continuesInEpoch(end, shared, own.getKey())) {
        end = shared;
      }
    }
    return end;
  }

  /** Whether the leader has this epoch. If not, it answers with the end of an older one. */
  private boolean continuesInEpoch(long from, long to, int epoch) {
    LeaderBatches batches = new LeaderBatches(client, range.partition(), from, to, batch -> false);
    return batches.hasNext() && batches.peek().partitionLeaderEpoch() == epoch;
  }

  void continueWith(RetryingClient other) {
    client = other;
  }

  /** Throws while such a transaction may hang, because its first records must come first. */
  void requireEnded() {
    requireEnded(blockedFrom);
  }

  static void requireEnded(OptionalLong openSince) {
    if (openSince.isPresent()) {
      throw new RestoreBlocker.BlockedException(
          Cause.HANGING_TRANSACTION,
          "a transaction is open since offset %d, and the election truncated a commit marker"
              .formatted(openSince.getAsLong()));
    }
  }

  /** The offset of the first record; the truncation offset if there is none. */
  long start() {
    return Math.min(first(hidden), first(copied));
  }

  long end() {
    return end;
  }

  /** Whether one of the first records lies before the range, where both logs are the same. */
  boolean shares(SalvagedRecord record) {
    return record.position().offset() < range.from();
  }

  /** Whether the first records belong before this saved one. */
  boolean precedes(SalvagedRecord record) {
    return record.position().compareTo(firstSaved) >= 0;
  }

  /** Whether a record of the leader's own history comes after the first records in that log. */
  boolean continuesWith(SalvagedRecord original) {
    return hidden.containsKey(original.producerId()) && original.position().offset() >= cut;
  }

  /**
   * Whether consumers miss one of the first records. The leader may have committed it after all.
   */
  boolean hides(SalvagedRecord record) {
    long offset = record.position().offset();
    return hidden.getOrDefault(record.producerId(), Long.MAX_VALUE) <= offset && offset < cut;
  }

  /** Visits them in the order of their offsets. */
  void forEachFirstRecord(Consumer<SalvagedRecord> visitor) {
    Map<Long, Long> uncopied = new HashMap<>(hidden);
    uncopied
        .entrySet()
        .removeIf(entry -> entry.getValue() >= copied.getOrDefault(entry.getKey(), Long.MAX_VALUE));
    LeaderBatches leader = leaderBatches(uncopied);
    try (BatchRecords records = new BatchRecords(range.partition(), range.broker(), 0)) {
      Consumer<RecordBatch> visit =
          batch -> {
            records.open(batch, Kind.COMMITTED);
            while (records.hasNext()) {
              visitor.accept(records.next());
            }
          };
      LongConsumer visitLeaderBefore =
          offset -> {
            while (leader.hasNext() && leader.peek().baseOffset() < offset) {
              Optional.of(leader.next())
                  .filter(batch -> belongs(batch, uncopied) && !belongs(batch, copied))
                  .ifPresent(visit);
            }
          };
      forEachCopied(batch -> {
        visitLeaderBefore.accept(batch.baseOffset());
        visit.accept(batch);
      });
      visitLeaderBefore.accept(range.from());
    }
  }

  private static boolean belongs(RecordBatch batch, Map<Long, Long> transactions) {
    return !batch.isControlBatch()
        && batch.baseOffset() >= transactions.getOrDefault(batch.producerId(), Long.MAX_VALUE);
  }

  private long first(Map<Long, Long> transactions) {
    return transactions.values().stream().reduce(range.from(), Math::min);
  }

  private LeaderBatches leaderBatches(Map<Long, Long> transactions) {
    return new LeaderBatches(
        client, range.partition(), first(transactions), range.from(), batch -> false);
  }

  private void forEachCopied(Consumer<RecordBatch> visitor) {
    TransactionHeads.forEach(salvage, saved, visitor);
  }
}
