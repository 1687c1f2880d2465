package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.causes.ClusterView;
import dev.kafkarecovery.node.causes.ProbeInput;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.MetadataRecords;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the signs that a node would run with metadata that are older than its disk, as under
 * controllers from a backup. {@link MetadataComparison} supplies those in its metadata log.
 */
final class MetadataAge {

  private MetadataAge() {}

  /**
   * Compares the disk with the active controllers, or without them with a voter's own metadata log.
   */
  static Optional<StartRisk> risk(ProbeInput evidence) {
    NodeDisk disk = evidence.disk();
    Optional<MetadataRecords> own = intactLog(disk);
    // A rehearsed remedy may have set the log aside.
    Optional<StartRisk> gap = own.flatMap(any -> evidence.metadataGap()).map(MetadataAge::ofGap);
    Optional<ClusterView> active =
        evidence.cluster().filter(view -> !view.snapshot().has(MissingEvidence.Kind.CONTROLLER));
    if (active.isEmpty()) {
      return own.filter(any -> evidence.voter().orElse(false))
          .flatMap(log ->
              newerLogs(disk, log.existingTopicIds(), log.leaderEpochs(), "its own metadata log"))
          .or(() -> gap);
    }
    return newerLogs(disk, active.get()).or(() -> gap);
  }

  static Optional<MetadataRecords> intactLog(NodeDisk disk) {
    return disk.metadata().filter(log -> log.damage().isEmpty()).flatMap(MetadataFolder::records);
  }

  static Optional<StartRisk> newerLogs(NodeDisk disk, ClusterView cluster) {
    Set<String> topicIds = new HashSet<>();
    Map<TopicPartition, Integer> epochs = new HashMap<>();
    for (PartitionState partition : cluster.snapshot().partitions()) {
      topicIds.add(partition.topicId());
      epochs.put(partition.id(), partition.leaderEpoch());
    }
    return newerLogs(disk, topicIds, epochs, "the cluster's metadata");
  }

  /** While a topic exists, it loses no partition, and no leader epoch goes back. */
  private static Optional<StartRisk> newerLogs(
      NodeDisk disk, Set<String> topicIds, Map<TopicPartition, Integer> epochs, String metadata) {
    Set<TopicPartition> newer = new TreeSet<>();
    for (StorageDirectory directory : disk.directories()) {
      directory
          .logs()
          .forEach((id, log) -> {
            Integer epoch = epochs.get(id);
            boolean unknown =
                epoch == null || (epoch >= 0 && log.lastEpoch().orElse(epoch) > epoch);
            if (unknown && log.topicId().filter(topicIds::contains).isPresent()) {
              newer.add(id);
            }
          });
    }
    return newer.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new StartRisk(StartRisk.Kind.METADATA_OLDER, List.copyOf(newer), List.of(), metadata));
  }

  private static StartRisk ofGap(MetadataGap gap) {
    String seen =
        "the controllers were seen to lack offset %d of its metadata log (epoch %d)"
            .formatted(gap.missing().offset(), gap.missing().epoch());
    return StartRisk.of(
        StartRisk.Kind.METADATA_OLDER,
        seen
            + (gap.state() == MetadataGap.State.PROVEN
                ? ", which no failover explains"
                : ", and it is not shown that a failover explains that"));
  }
}
