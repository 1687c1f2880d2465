package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicClient.Failure;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.AbstractIterator;

/** The batches of a leader's log between two offsets. */
final class LeaderBatches extends AbstractIterator<RecordBatch> {
  private final RetryingClient client;
  private final TopicPartition partition;
  private final long end;
  private final Predicate<RecordBatch> mustBeCommitted;
  private long position;
  private long logStart;
  private Iterator<? extends RecordBatch> batches = Collections.emptyIterator();

  /**
   * @param mustBeCommitted batches to wait for while they are above the high watermark, where a
   *     leader change could still remove them
   */
  LeaderBatches(
      RetryingClient client,
      TopicPartition partition,
      long from,
      long end,
      Predicate<RecordBatch> mustBeCommitted) {
    this.client = client;
    this.partition = partition;
    this.position = from;
    this.end = end;
    this.mustBeCommitted = mustBeCommitted;
  }

  /** Where the log began if retention overtook the reading; otherwise 0. */
  long overtakenAt() {
    return logStart;
  }

  @Override
  protected RecordBatch makeNext() {
    while (position < end && !batches.hasNext()) {
      client.checkStop();
      TopicClient.Fetched fetched = client.call(this::fetch);
      batches = MemoryRecords.readableRecords(fetched.batches()).batches().iterator();
      if (!batches.hasNext()) {
        if (fetched.logStart() <= position) {
          return allDone();
        }
        logStart = fetched.logStart();
        position = logStart;
      }
    }
    if (position >= end) {
      return allDone();
    }
    RecordBatch batch = batches.next();
    position = batch.nextOffset();
    return batch.baseOffset() < end ? batch : allDone();
  }

  private TopicClient.Fetched fetch(TopicClient topics) throws InterruptedException {
    TopicClient.Fetched fetched = topics.fetch(partition, position);
    for (RecordBatch batch : MemoryRecords.readableRecords(fetched.batches()).batches()) {
      if (batch.lastOffset() >= fetched.highWatermark() && mustBeCommitted.test(batch)) {
        throw new Failure(
            Answer.Status.NOT_TAKEN,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND.name(),
            "restored records at offset %d are not replicated yet".formatted(batch.baseOffset()));
      }
    }
    return fetched;
  }
}
