package dev.kafkarecovery.cluster;

/**
 * The end of a stopped broker's log, which the broker removes when it starts.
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
