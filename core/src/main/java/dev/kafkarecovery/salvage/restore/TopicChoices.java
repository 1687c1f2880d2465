package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.topics.TopicKind;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the operator has said about applications' topics.
 *
 * @param named their positions or derived state are restored too
 * @param corrections replace the guesses about these topics
 */
public record TopicChoices(Set<String> named, Map<String, TopicKind> corrections) {
  public static final TopicChoices NONE = new TopicChoices(Set.of(), Map.of());

  public TopicChoices naming(Set<String> topics) {
    return new TopicChoices(topics, corrections);
  }

  public TopicChoices correcting(String topic, TopicKind kind) {
    Map<String, TopicKind> more = new TreeMap<>(corrections);
    more.put(topic, kind);
    return new TopicChoices(named, more);
  }
}
