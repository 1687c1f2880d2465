package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.salvage.BatchRecords;
import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.FateRange;
import dev.kafkarecovery.salvage.FateRanges;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SavedBatches;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TransactionOutcomes;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.salvage.restore.Obstacle.Cause;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Committed transactions that an election cut in two. The leader kept their first records and lost
 * the commit marker. Once such a transaction is aborted there, those records are invisible. They
 * are restored from a copy made before the abort, or else from the leader's own log.
 */
final class SplitTransactions {
  private final RetryingClient client;
  private final TruncatedRange range;
  private final Path copy;

  // Each of these has the first offset of a transaction, by producer ID.
  private final Map<Long, Long> hidden = new HashMap<>();
  private final Map<Long, Long> hanging = new HashMap<>();
  private final Map<Long, Long> copied = new HashMap<>();

  private final OptionalLong blockedFrom;

  /**
   * @param saved a range that continues the leader's log without a gap
   */
  SplitTransactions(RetryingClient client, Path salvage, SavedRange saved) {
    this.client = client;
    range = saved.range();
    copy = saved.directory(salvage).resolve("before-" + range.from() + ".transactions");
    Map<Long, TopicClient.ProducerState> producers =
        client.call(topics -> topics.producers(range.partition()));
    hidden.putAll(client.call(topics -> topics.abortedAt(range.partition(), range.from())));
    Map<Long, Kind> firstMarkers = new HashMap<>();
    SavedBatches.forEach(
        salvage,
        saved,
        batch -> {
          if (batch.isControlBatch()
              && (hidden.containsKey(batch.producerId())
                  || producers.containsKey(batch.producerId()))) {
            firstMarkers.computeIfAbsent(
                batch.producerId(), id -> TransactionOutcomes.marker(batch));
          }
        });
    firstMarkers.values().removeIf(marker -> marker != Kind.COMMIT_MARKER);
    hidden.keySet().retainAll(firstMarkers.keySet());
    producers.forEach(
        (id, state) -> state.openTransaction().ifPresent(first -> hanging.put(id, first)));
    // Any open transaction also keeps the leader from listing the aborted ones behind it.
    blockedFrom =
        hanging.values().stream()
            .mapToLong(Long::longValue)
            .filter(first -> first <= range.from() && !firstMarkers.isEmpty())
            .min();
    hanging
        .entrySet()
        .removeIf(one -> one.getValue() >= range.from() || !firstMarkers.containsKey(one.getKey()));
    forEachCopied(batch -> copied.putIfAbsent(batch.producerId(), batch.baseOffset()));
    // The cleaner removes an aborted transaction together with the note of it.
    Map<Long, Long> cleaned = new HashMap<>(copied);
    leaderBatches(copied)
        .forEachRemaining(
            batch -> {
              if (belongs(batch, copied) && batch.iterator().hasNext()) {
                cleaned.remove(batch.producerId());
              }
            });
    hidden.putAll(cleaned);
  }

  /** Throws while such a transaction may hang, because its first records must come first. */
  void requireEnded() {
    if (blockedFrom.isPresent()) {
      throw new Obstacle.Met(
          Cause.HANGING_TRANSACTION,
          "a transaction is open since offset %d, and the election truncated a commit marker"
              .formatted(blockedFrom.getAsLong()));
    }
  }

  /** Copies the first records of those that hang, beside the saved range; returns their ranges. */
  List<FateRange> save() throws IOException {
    if (hanging.isEmpty()) {
      return List.of();
    }
    if (copied.isEmpty()) {
      Path unfinished = copy.resolveSibling(copy.getFileName() + ".tmp");
      try (FileOutputStream out = new FileOutputStream(unfinished.toFile())) {
        for (LeaderBatches batches = leaderBatches(hanging); batches.hasNext(); ) {
          RecordBatch batch = batches.next();
          if (belongs(batch, hanging)) {
            ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
            batch.writeTo(bytes);
            out.write(bytes.array());
          }
        }
        out.getFD().sync();
      }
      Utils.atomicMoveWithFallback(unfinished, copy);
    }
    FateRanges ranges = new FateRanges();
    forEachCopied(
        batch ->
            ranges.add(
                Fate.PENDING,
                range.broker(),
                batch.partitionLeaderEpoch(),
                batch.baseOffset(),
                batch.nextOffset(),
                batch.countOrNull()));
    return ranges.toList();
  }

  /** The offset of the first record; the truncation offset if there is none. */
  long start() {
    return Math.min(first(hidden), first(copied));
  }

  boolean precedesSalvage(SalvagedRecord record) {
    return record.position().offset() < range.from();
  }

  /**
   * Whether consumers miss one of the first records. The leader may have committed it after all.
   */
  boolean hides(SalvagedRecord record) {
    return hidden.containsKey(record.producerId());
  }

  /** Visits them in the order of their offsets. */
  void forEachFirstRecord(Consumer<SalvagedRecord> visitor) {
    Map<Long, Long> uncopied = new HashMap<>(hidden);
    uncopied.keySet().removeAll(copied.keySet());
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
              Optional.of(leader.next()).filter(batch -> belongs(batch, uncopied)).ifPresent(visit);
            }
          };
      forEachCopied(
          batch -> {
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
    if (Files.exists(copy)) {
      try (FileRecords file = FileRecords.open(copy.toFile(), /* mutable= */ false)) {
        file.batches().forEach(visitor);
      } catch (IOException e) {
        throw new SalvageException("%s cannot be read".formatted(copy), e);
      }
    }
  }
}
