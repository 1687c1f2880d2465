package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.RestoredCopy;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Appends batches to one partition, each only after the one before is acknowledged.
 *
 * <p>A run continues the producer ID and sequence of the run before it. If a request of a killed
 * run is still on its way, it competes with this run's first batch for one sequence number, and the
 * broker writes only one of the two.
 */
final class SequencedWriter {
  private final RetryingClient client;
  private final TopicPartition partition;
  private final long producerId;
  private int sequence;

  /** The next batch cannot be written before this offset. */
  private long floor;

  private boolean contested;
  private boolean unanswered;

  SequencedWriter(
      RetryingClient client,
      TopicPartition partition,
      RestoreLock.Producer producer,
      int lastSequence,
      long logEnd) {
    this.client = client;
    this.partition = partition;
    producerId = producer.id();
    contested = producer.reused();
    sequence = DefaultRecordBatch.incrementSequence(lastSequence, 1);
    floor = logEnd;
  }

  long producerId() {
    return producerId;
  }

  /** Whether a request of an earlier run or attempt may still take the next sequence. */
  boolean contested() {
    return contested;
  }

  int sequence() {
    return sequence;
  }

  /**
   * Writes a batch that begins with {@link #sequence}, once.
   *
   * @param beforeRetry throws if the batch has become outdated
   */
  TopicClient.Appended append(ByteBuffer bytes, Runnable beforeRetry) {
    RecordBatch batch = MemoryRecords.readableRecords(bytes).firstBatch();
    TopicClient.Appended appended = client.call(topics -> attempt(topics, bytes, beforeRetry));
    unanswered = false;
    long offset = appended.baseOffset();
    Optional<RecordBatch> found = contested ? find(offset, offset + 1) : Optional.empty();
    if (found
        .filter(written -> !OriginHeaders.positions(written).equals(OriginHeaders.positions(batch)))
        .isPresent()) {
      throw new RestoreBlocker.BlockedException(
          Cause.LOG_CHANGED, "another restore wrote to it at offset " + offset);
    }
    if (offset < floor) {
      throw new RestoreBlocker.BlockedException(
          Cause.LOG_CHANGED, "its log was truncated to offset " + offset);
    }
    contested = false;
    floor = offset + batch.nextOffset();
    sequence = DefaultRecordBatch.incrementSequence(batch.lastSequence(), 1);
    return new TopicClient.Appended(
        offset,
        found.map(RecordBatch::partitionLeaderEpoch).orElse(appended.leaderEpoch()),
        appended.throttle());
  }

  /** Returns the copies with their true epochs, or unchanged if the leader no longer answers. */
  List<RestoredCopy> withTrueEpochs(List<RestoredCopy> written) {
    return client
        .once(topics -> new WrittenEpochs(topics, partition, producerId).correct(written))
        .orElse(written);
  }

  private TopicClient.Appended attempt(TopicClient topics, ByteBuffer bytes, Runnable beforeRetry)
      throws InterruptedException {
    if (unanswered) {
      // A broker expires producers by their records' timestamps, so it may not know a repetition.
      long end = topics.logEnd(partition);
      if (end < floor) {
        throw new RestoreBlocker.BlockedException(
            Cause.LOG_CHANGED, "its log was truncated to offset " + end);
      }
      Optional<RecordBatch> written = find(floor, end);
      if (written.isPresent()) {
        return new TopicClient.Appended(
            written.get().baseOffset(), written.get().partitionLeaderEpoch(), Duration.ZERO);
      }
      beforeRetry.run();
    }
    unanswered = true;
    return topics.append(partition, bytes.duplicate());
  }

  /** The committed batch with the present sequence. */
  private Optional<RecordBatch> find(long from, long to) {
    Predicate<RecordBatch> wanted =
        batch -> batch.producerId() == producerId && batch.baseSequence() == sequence;
    LeaderBatches batches = new LeaderBatches(client, partition, from, to, wanted);
    while (batches.hasNext()) {
      RecordBatch batch = batches.next();
      if (wanted.test(batch)) {
        return Optional.of(batch);
      }
    }
    return Optional.empty();
  }
}
