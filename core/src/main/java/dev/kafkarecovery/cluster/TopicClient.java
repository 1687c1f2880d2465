package dev.kafkarecovery.cluster;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Reads and appends record batches at partition leaders. Each call is one attempt, so the caller
 * decides what is repeated. For one thread at a time; every method can throw {@link Failure}.
 */
public interface TopicClient extends AutoCloseable {
  /** A request that was refused or not answered. The message is a clause for users. */
  final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Answer answer;

    public Failure(Answer answer) {
      super(answer.message());
      this.answer = answer;
    }

    /**
     * Builds the answer from its parts.
     *
     * @param error the name of Kafka's error code
     */
    public Failure(Answer.Status status, String error, String message) {
      this(new Answer(status, error, message));
    }

    public Answer answer() {
      return answer;
    }
  }

  /**
   * A topic as this user sees it.
   *
   * @param partitions by number
   * @param denied those of READ, WRITE and DESCRIBE_CONFIGS that the user lacks
   */
  record TopicInfo(
      String topicId,
      List<PartitionInfo> partitions,
      Map<String, String> config,
      List<String> denied,
      boolean capsMinIsr) {}

  /** The leader of a partition, and how many replicas it has. */
  record PartitionInfo(OptionalInt leader, int replicas, int inSync) {}

  /**
   * A part of the leader's log, including records above the high watermark.
   *
   * @param batches empty at the log end, and for an offset before the log start
   */
  record Fetched(ByteBuffer batches, long logStart, long highWatermark) {}

  /** The first batch that a {@code read_committed} consumer fetches, and whether it drops that. */
  record StableBatch(
      long baseOffset, int leaderEpoch, long producerId, boolean marker, boolean aborted) {}

  /** What a leader remembers of a producer. */
  record ProducerState(int lastSequence, OptionalLong openTransaction) {}

  /**
   * A batch that all in-sync replicas have.
   *
   * @param leaderEpoch the one that the client knew. The same leader may have written in a later
   *     one
   * @param throttle how long a quota makes this client wait
   */
  record Appended(long baseOffset, int leaderEpoch, Duration throttle) {}

  /** A value in the user's client properties. */
  Optional<String> property(String name);

  /** A topic that does not exist, or may not be described, is missing. */
  Map<String, TopicInfo> describe(Set<String> topics) throws InterruptedException;

  long logStart(TopicPartition partition) throws InterruptedException;

  long logEnd(TopicPartition partition) throws InterruptedException;

  /** Where the first epoch above this one begins in the leader's log; empty if it cannot tell. */
  OptionalLong epochEnd(TopicPartition partition, int leaderEpoch) throws InterruptedException;

  Fetched fetch(TopicPartition partition, long offset) throws InterruptedException;

  /** The first offsets of aborted transactions that span this offset, by producer ID. */
  Map<Long, Long> abortedAt(TopicPartition partition, long offset) throws InterruptedException;

  /** Empty before the log start, from the last stable offset on, and for a damaged batch. */
  Optional<StableBatch> stableBatch(TopicPartition partition, long offset)
      throws InterruptedException;

  Map<Long, ProducerState> producers(TopicPartition partition) throws InterruptedException;

  /** Returns those of the producers whose coordinators are seen to owe this partition a marker. */
  Set<Long> inTransaction(TopicPartition partition, Set<Long> producers)
      throws InterruptedException;

  /** An ID for an idempotent producer, whose epoch is 0. */
  long newProducerId() throws InterruptedException;

  /** Produces one batch with {@code acks=all}. */
  Appended append(TopicPartition partition, ByteBuffer batch) throws InterruptedException;

  @Override
  void close();
}
