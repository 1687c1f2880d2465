package dev.kafkarecovery.salvage.topics;

import java.util.List;
import java.util.Optional;

/**
 * What a topic was taken for, and why.
 *
 * @param group the ID of its Kafka Streams application, if that is known
 */
public record Recognition(String topic, TopicKind kind, List<Sign> signs, Optional<String> group) {
  /** A reason for a guess. */
  public enum Sign {
    OPERATOR,
    RECORDS,
    NAME,
    SETTINGS,
    GROUP
  }

  public static Recognition ordinary(String topic) {
    return new Recognition(topic, TopicKind.ORDINARY, List.of(), Optional.empty());
  }
}
