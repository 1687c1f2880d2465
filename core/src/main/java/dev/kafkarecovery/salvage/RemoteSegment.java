package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.List;

/**
 * A segment in remote storage, as {@code __remote_log_metadata} describes it.
 *
 * @param segmentId in Kafka's usual text form, like the topic ID
 * @param to exclusive
 * @param epochs those with records, oldest first; never empty
 * @param broker the leader that uploaded it
 */
public record RemoteSegment(
    TopicPartition id,
    String topicId,
    String segmentId,
    long from,
    long to,
    List<EpochRange> epochs,
    long bytes,
    long maxTimestampMs,
    int broker,
    State state) {

  /** In the order of Kafka's IDs for them, which is the order in which a segment has them. */
  public enum State {
    COPYING,
    COPIED,
    DELETING,
    DELETED
  }

  /** The same in another state, unless that is an earlier one. */
  public RemoteSegment reaching(State next) {
    return next.compareTo(state) <= 0
        ? this
        : new RemoteSegment(
            id, topicId, segmentId, from, to, epochs, bytes, maxTimestampMs, broker, next);
  }

  public Offsets offsets() {
    return new Offsets(from, to);
  }
}
