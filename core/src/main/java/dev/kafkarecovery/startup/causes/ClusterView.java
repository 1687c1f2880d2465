package dev.kafkarecovery.startup.causes;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.disk.LogFolder;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What the cluster says about the partitions of one stopped node.
 *
 * @param partitions those of the snapshot, by name
 * @param sameRecords whether the node's log and a live replica have the same batch at an offset
 *     that both hold; empty if they cannot be compared
 */
public record ClusterView(
    ClusterSnapshot snapshot,
    Map<TopicPartition, PartitionState> partitions,
    Map<String, TopicPolicy> topicPolicies,
    Optional<Controllers> controllers,
    Function<PartitionState, Optional<Boolean>> sameRecords) {
  public ClusterView(
      ClusterSnapshot snapshot,
      Map<String, TopicPolicy> topicPolicies,
      Optional<Controllers> controllers,
      Function<PartitionState, Optional<Boolean>> sameRecords) {
    this(
        snapshot,
        snapshot.partitions().stream().collect(Collectors.toMap(PartitionState::id, one -> one)),
        topicPolicies,
        controllers,
        sameRecords);
  }

  /** The partition of a log, if the log has the topic's present ID. */
  public Optional<PartitionState> partitionOf(LogFolder folder) {
    return folder
        .partition()
        .map(partitions::get)
        .filter(partition -> folder.topicId().equals(Optional.of(partition.topicId())));
  }
}
