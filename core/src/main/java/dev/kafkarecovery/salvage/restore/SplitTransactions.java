package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.salvage.BatchRecords;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SavedBatches;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TransactionOutcomes;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.salvage.restore.Obstacle.Cause;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Committed transactions that an election cut in two. The leader kept their first records and lost
 * the commit marker. Once such a transaction is aborted there, those records are invisible, and
 * have to be restored from the leader's own log.
 */
final class SplitTransactions {
  private final RetryingClient client;
  private final TruncatedRange range;

  /** The first offset of each producer's hidden records. */
  private final Map<Long, Long> hidden = new HashMap<>();

  /**
   * @param saved a range that continues the leader's log without a gap
   * @throws Obstacle.Met while such a transaction hangs, because its first records must come first
   */
  SplitTransactions(RetryingClient client, Path salvage, SavedRange saved) {
    this.client = client;
    range = saved.range();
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
    // Any hanging transaction also keeps the leader from listing the aborted ones behind it.
    OptionalLong hanging =
        producers.values().stream()
            .flatMapToLong(state -> state.openTransaction().stream())
            .filter(first -> first < range.from())
            .min();
    if (hanging.isPresent() && !firstMarkers.isEmpty()) {
      throw new Obstacle.Met(
          Cause.HANGING_TRANSACTION,
          "a transaction is open since offset %d, and the election truncated a commit marker"
              .formatted(hanging.getAsLong()));
    }
  }

  /** The offset of the first hidden record; the truncation offset if there is none. */
  long start() {
    return hidden.values().stream().reduce(range.from(), Math::min);
  }

  /** Whether this is a hidden record. */
  boolean hides(SalvagedRecord record) {
    long offset = record.position().offset();
    return offset < range.from()
        && offset >= hidden.getOrDefault(record.producerId(), Long.MAX_VALUE);
  }

  void forEachHidden(Consumer<SalvagedRecord> visitor) {
    try (BatchRecords records = new BatchRecords(range.partition(), range.broker(), 0)) {
      new LeaderBatches(client, range.partition(), start(), range.from(), batch -> false)
          .forEachRemaining(
              batch -> {
                if (!batch.isControlBatch()
                    && batch.baseOffset()
                        >= hidden.getOrDefault(batch.producerId(), Long.MAX_VALUE)) {
                  records.open(batch, Kind.COMMITTED);
                  while (records.hasNext()) {
                    visitor.accept(records.next());
                  }
                }
              });
    }
  }
}
