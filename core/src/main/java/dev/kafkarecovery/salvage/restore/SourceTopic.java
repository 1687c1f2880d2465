package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * What tells topics of one name apart.
 *
 * @param clusterId empty if unknown
 * @param topicId empty if unknown
 */
record SourceTopic(String clusterId, String topicId) {

  /** Returns the topic of each source partition of a task. */
  static Map<TopicPartition, SourceTopic> of(RestoreTask task) {
    Map<TopicPartition, SourceTopic> topics = new HashMap<>();
    for (RestoreTask.Source source : task.sources()) {
      String topicId = source.salvage().ranges().get(0).range().topicId();
      topics.put(
          source.id(),
          new SourceTopic(
              source.salvage().clusterId(),
              topicId.equals(Uuid.ZERO_UUID.toString()) ? "" : topicId));
    }
    return topics;
  }

  /** Returns the value of the header {@link OriginHeaders#SOURCE}. */
  String header() {
    return clusterId + "/" + topicId;
  }

  /** Whether such a header names another topic for certain. */
  boolean differsFrom(String header) {
    int slash = header.lastIndexOf('/');
    return slash >= 0
        && (differ(clusterId, header.substring(0, slash))
            || differ(topicId, header.substring(slash + 1)));
  }

  private static boolean differ(String one, String other) {
    return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
  }
}
