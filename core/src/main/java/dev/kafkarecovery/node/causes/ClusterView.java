package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.NodeDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * What the cluster says about the partitions of one stopped node.
 *
 * @param partitions those of the snapshot, by name
 * @param sameRecords whether the node's log and a live replica have the same batch at an offset
 *     that both hold; empty if they cannot be compared
 * @param withHoles marks which gaps of the node's logs are holes, by the live replicas' records
 */
public record ClusterView(
    ClusterSnapshot snapshot,
    Map<TopicPartition, PartitionState> partitions,
    Map<String, TopicPolicy> topicPolicies,
    Optional<Controllers> controllers,
    Function<PartitionState, Optional<Boolean>> sameRecords,
    UnaryOperator<List<PartitionState>> withHoles) {
  public ClusterView(
      ClusterSnapshot snapshot,
      Map<String, TopicPolicy> topicPolicies,
      Optional<Controllers> controllers,
      Function<PartitionState, Optional<Boolean>> sameRecords,
      UnaryOperator<List<PartitionState>> withHoles) {
    this(
        snapshot,
        snapshot.partitions().stream()
            .collect(Collectors.toMap(PartitionState::id, partition -> partition)),
        topicPolicies,
        controllers,
        sameRecords,
        withHoles);
  }

  /** The partition of a log, if the log has the topic's present ID. */
  public Optional<PartitionState> partitionOf(LogFolder folder) {
    return folder
        .partition()
        .map(partitions::get)
        .filter(partition -> folder.topicId().equals(Optional.of(partition.topicId())));
  }

  /**
   * The same with the logs on these disks, and without those that other nodes have lost for good.
   * Nobody has to read those or wait for them.
   */
  public ClusterView among(List<NodeDisk> stopped, int node, Set<Integer> lost) {
    List<PartitionState> described = snapshot.partitions();
    for (NodeDisk disk : stopped) {
      described = disk.describe(described);
    }
    List<PartitionState> kept = new ArrayList<>();
    for (PartitionState partition : described) {
      List<Replica> left = new ArrayList<>(partition.replicas());
      left.removeIf(replica ->
          replica.broker() != node
              && lost.contains(replica.broker())
              && !replica.online()
              && !replica.log().isKnown());
      kept.add(left.isEmpty() ? partition : partition.withReplicas(left));
    }
    return new ClusterView(
        snapshot.with(kept), topicPolicies, controllers, any -> Optional.empty(), withHoles);
  }
}
