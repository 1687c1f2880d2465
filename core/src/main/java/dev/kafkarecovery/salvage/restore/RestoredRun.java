package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.salvage.BatchRecords;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.StatusRange;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Finds how far a group can move over restored records that it had read before the election. */
public final class RestoredRun {
  /** A check reads the records, so a longer run is not looked for. */
  public static final long MAX_RECORDS = 1_000_000;

  private RestoredRun() {}

  /**
   * Reads the leader's log from a group's commit.
   *
   * @param readUpTo the group's commit in the lost history
   * @param restored the journal's account of what was restored
   * @return the offset after all restored records that it had read; empty if any other record lies
   *     before one of them, or if there are none or too many
   * @throws RestoreBlocker.Met if the log cannot be read
   */
  public static OptionalLong end(
      RetryingClient client,
      TopicPartition id,
      String topicId,
      long commit,
      long readUpTo,
      List<StatusRange> restored) {
    long atMost =
        restored.stream()
            .filter(range -> range.fromOffset() < readUpTo)
            .mapToLong(StatusRange::records)
            .sum();
    if (atMost == 0 || atMost > MAX_RECORDS) {
      return OptionalLong.empty();
    }
    long passed = 0;
    long previous = -1;
    LeaderBatches batches =
        new LeaderBatches(
            client,
            id,
            commit,
            client.call(topics -> topics.logEnd(id)),
            batch -> !OriginHeaders.positions(batch).isEmpty());
    try (BatchRecords records = new BatchRecords(id, -1, commit);
        Activity reading = Activity.begin("Reading the restored records of " + id)) {
      reading.expect(atMost, "records");
      while (batches.hasNext()) {
        RecordBatch batch = batches.next();
        records.open(batch, SalvagedRecord.Kind.PLAIN);
        while (!batch.isControlBatch() && records.hasNext()) {
          SalvagedRecord record = records.next();
          long origin = origin(record, id, topicId);
          if (!record.truncated() || origin <= previous) {
            return OptionalLong.empty();
          }
          if (origin >= readUpTo) {
            // Only the range that holds the commit may have records left.
            boolean allPassed = passed > 0 && passed >= before(restored, readUpTo);
            return allPassed ? OptionalLong.of(record.position().offset()) : OptionalLong.empty();
          }
          previous = origin;
          reading.advance(1);
          if (++passed == atMost) {
            return OptionalLong.of(record.position().offset() + 1);
          }
        }
      }
    }
    return OptionalLong.empty();
  }

  private static long before(List<StatusRange> restored, long offset) {
    return restored.stream()
        .filter(range -> range.toOffset() <= offset)
        .mapToLong(StatusRange::records)
        .sum();
  }

  /**
   * Its original offset; -1 if it was not restored, or if a read_committed consumer never saw it.
   */
  private static long origin(SalvagedRecord record, TopicPartition id, String topicId) {
    List<SalvagedRecord.Position> origins =
        OriginHeaders.read(record, Map.of(id, new SourceTopic("", topicId)));
    boolean uncommitted =
        record.headers().stream().anyMatch(header -> header.key().equals("salvage.transaction"));
    if (origins.isEmpty() || uncommitted) {
      return -1;
    }
    SalvagedRecord.Position last = origins.get(origins.size() - 1);
    return last.partition().equals(id) ? last.offset() : -1;
  }
}
