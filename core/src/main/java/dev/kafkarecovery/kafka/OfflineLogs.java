package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the last batches of one broker's offline partitions showed. Nothing is written to them
 * without a new leader epoch. It belongs to one connection, so a restart of the broker ends it.
 */
final class OfflineLogs {
  private record Seen(String topicId, int leaderEpoch, ReplicaLog log) {}

  private final Map<TopicPartition, Seen> logs = new HashMap<>();

  void remember(PartitionState partition, Optional<ReplicaLog> log) {
    if (partition.offline() && log.isPresent()) {
      logs.put(partition.id(), new Seen(partition.topicId(), partition.leaderEpoch(), log.get()));
    } else {
      logs.remove(partition.id());
    }
  }

  /** The log as it was read in this outage, if it still ends there. */
  Optional<ReplicaLog> endingAt(PartitionState partition, long endOffset) {
    Seen seen = logs.get(partition.id());
    if (seen == null || !partition.offline()) {
      return Optional.empty();
    }
    boolean sameOutage =
        seen.topicId().equals(partition.topicId()) && seen.leaderEpoch() == partition.leaderEpoch();
    return sameOutage && seen.log().endOffset() == endOffset
        ? Optional.of(seen.log())
        : Optional.empty();
  }
}
