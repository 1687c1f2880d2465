package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicClient.Failure;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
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
  private Optional<Activity> progress = Optional.empty();
  private BooleanSupplier enough = () -> false;
  private OptionalLong endedEarlyAt = OptionalLong.empty();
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

  /** Makes the offsets that are left to read a stage of this activity. */
  void reportTo(Activity activity) {
    activity.expect(end - position, "offsets");
    progress = Optional.of(activity);
  }

  /** Makes the batches end before any fetch at which this condition holds. */
  void endEarlyIf(BooleanSupplier condition) {
    enough = condition;
  }

  /** The first offset that {@link #endEarlyIf} has left unread. */
  OptionalLong endedEarlyAt() {
    return endedEarlyAt;
  }

  /** Where the log began if retention overtook the reading; otherwise 0. */
  long overtakenAt() {
    return logStart;
  }

  @Override
  protected RecordBatch makeNext() {
    while (position < end && !batches.hasNext()) {
      if (enough.getAsBoolean()) {
        endedEarlyAt = OptionalLong.of(position);
        return allDone();
      }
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
    progress.ifPresent(activity -> activity.advance(batch.nextOffset() - position));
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
            "the records at offset %d are not replicated yet".formatted(batch.baseOffset()));
      }
    }
    return fetched;
  }
}
