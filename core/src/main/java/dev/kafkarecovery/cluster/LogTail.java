package dev.kafkarecovery.cluster;

import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The end of a log that the start of a stopped broker may remove: its own, or another replica's.
 *
 * @param from the first offset that may be removed
 * @param to the log end offset
 * @param epoch that of its last record; present if the next leader may keep these records
 * @param bytes an estimate of its size
 */
public record LogTail(
    TopicPartition id,
    String topicId,
    int broker,
    long from,
    long to,
    OptionalInt epoch,
    OptionalLong bytes) {
  public LogTail(TopicPartition id, String topicId, int broker, long from, long to) {
    this(id, topicId, broker, from, to, OptionalInt.empty(), OptionalLong.empty());
  }

  /** Of a replica whose log is known. */
  public static LogTail of(
      PartitionState partition, Replica replica, long from, OptionalInt epoch) {
    ReplicaLog log = replica.log().asOptional().orElseThrow();
    long local = log.endOffset() - log.localStartOffset().orElse(log.startOffset());
    double share = Math.min(1, (double) (log.endOffset() - from) / Math.max(1, local));
    OptionalLong bytes =
        replica
            .storage()
            .map(storage -> OptionalLong.of(Math.round(share * storage.sizeBytes())))
            .orElse(OptionalLong.empty());
    return new LogTail(
        partition.id(), partition.topicId(), replica.broker(), from, log.endOffset(), epoch, bytes);
  }

  /** Only the log and the offsets, by which tails from different sources are compared. */
  public LogTail range() {
    return new LogTail(id, topicId, broker, from, to);
  }

  /** Its name in findings and in dismissals. */
  public String subject() {
    return "%s on broker %d, offsets %d to %d".formatted(id, broker, from, to - 1);
  }
}
