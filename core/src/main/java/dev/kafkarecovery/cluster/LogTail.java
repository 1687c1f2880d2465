package dev.kafkarecovery.cluster;

/**
 * The end of a log that is removed when a stopped broker starts: its own, or that of a replica
 * which then follows it.
 *
 * @param from the first offset that is removed
 * @param to the log end offset
 */
public record LogTail(TopicPartition id, String topicId, int broker, long from, long to) {
  /** Its name in findings and in dismissals. */
  public String subject() {
    return "%s on broker %d, offsets %d to %d".formatted(id, broker, from, to - 1);
  }
}
