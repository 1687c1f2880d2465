package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import org.apache.kafka.common.protocol.Errors;

/** What Kafka's errors mean for reading a replica's log. */
final class ReadErrors {
  private ReadErrors() {}

  /** What an error leaves unknown, for a request that needs this right on the topic. */
  static <T> Observed<T> unknown(Errors error, String right, String topic) {
    return switch (error) {
      case TOPIC_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED ->
          Observed.unknown(
              Reason.NOT_AUTHORIZED, "missing %s permission on topic %s".formatted(right, topic));
      case KAFKA_STORAGE_ERROR, LOG_DIR_NOT_FOUND -> Observed.unknown(Reason.LOG_DIR_OFFLINE, "");
      case UNKNOWN_TOPIC_ID, INCONSISTENT_TOPIC_ID ->
          Observed.unknown(Reason.NO_REPLICA, "its log belongs to an earlier topic of that name");
      // A live broker that does not know of its replica yet may have its log.
      case UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER, REPLICA_NOT_AVAILABLE ->
          Observed.unknown(Reason.RECOVERING, "");
      default -> Observed.unknown(Reason.FAILED, "the broker returned " + error.name());
    };
  }
}
