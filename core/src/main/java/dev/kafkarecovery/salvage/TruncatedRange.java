package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.apache.kafka.common.internals.Topic;

/**
 * The records that a replica removes when it follows a newly elected leader.
 *
 * @param topicId Kafka's topic id in its usual text form
 * @param broker whose replica it is
 * @param leader the broker that is elected
 * @param from the truncation offset: the first that is removed
 * @param to the end offset of the replica's log
 * @param leaderEnd the end offset of the elected log; empty if the manifest lacks it
 */
public record TruncatedRange(
    TopicPartition partition,
    String topicId,
    int broker,
    int leader,
    long from,
    long to,
    OptionalLong leaderEnd) {
  public TruncatedRange {
    if (from < 0 || to <= from || !Topic.isValid(partition.topic())) {
      throw new IllegalArgumentException("no range of %s: %d to %d".formatted(partition, from, to));
    }
  }

  public TruncatedRange(
      TopicPartition partition,
      String topicId,
      int broker,
      int leader,
      long from,
      long to,
      long leaderEnd) {
    this(partition, topicId, broker, leader, from, to, OptionalLong.of(leaderEnd));
  }

  /** True if both are of the same replica and have an offset in common. */
  boolean overlaps(TruncatedRange other) {
    return broker == other.broker
        && partition.equals(other.partition)
        && from < other.to
        && other.from < to;
  }

  /** Where the files of this replica are in a salvage directory. */
  public Path directory(Path salvage) {
    return salvage.resolve("broker-" + broker).resolve(partition.toString());
  }

  /** Returns other offsets of this partition, to be read from one broker as if it led. */
  public TruncatedRange on(int replica, long first, long end) {
    return new TruncatedRange(partition, topicId, replica, replica, first, end, leaderEnd);
  }
}
