package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A batch of a restore into a compacted partition, from before it is sent until the log shows that
 * it hides no newer value.
 *
 * @param from the end of the log that the batch was compared with
 * @param producerId with which restores have written since that offset
 * @param sequence the first of the last batch that was sent
 * @param tombstones how many of the batch's records delete their key
 * @param directory a salvage directory whose restore comes to this partition again
 * @param sourceTopic present if the restore was given another target topic
 * @param awaitedUntil present if a restore has settled all keys, but the last batch had not arrived
 *     and no other has taken its sequence
 */
public record UnverifiedWrite(
    TopicPartition id,
    String topicId,
    long from,
    long producerId,
    int sequence,
    int tombstones,
    String directory,
    Optional<String> sourceTopic,
    Optional<Instant> awaitedUntil) {
  /** Kafka sets no bound. By then, TCP has given up with Linux's defaults. */
  private static final Duration LONGEST_FLIGHT = Duration.ofMinutes(20);

  /** Covers one more batch. */
  public UnverifiedWrite followedBy(int nextSequence, int moreTombstones) {
    return new UnverifiedWrite(
        id,
        topicId,
        from,
        producerId,
        nextSequence,
        tombstones + moreTombstones,
        directory,
        sourceTopic,
        Optional.empty());
  }

  /** The same with only its last batch to wait for. A wait that has begun is not prolonged. */
  public UnverifiedWrite awaited(Instant now) {
    return new UnverifiedWrite(
        id,
        topicId,
        from,
        producerId,
        sequence,
        tombstones,
        directory,
        sourceTopic,
        Optional.of(awaitedUntil.orElse(now.plus(LONGEST_FLIGHT))));
  }

  /** Whether the wait for its last batch is over. */
  public boolean overdue(Instant now) {
    return awaitedUntil.isPresent() && now.isAfter(awaitedUntil.get());
  }
}
