package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.Controllers;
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
 * controllers from a backup. It uses only what a verdict has read anyway, so it searches no batches
 * for producer IDs.
 */
final class MetadataAge {

  private MetadataAge() {}

  /**
   * Compares the disk with the active controllers, or without them with a voter's own metadata log.
   */
  static Optional<StartRisk> risk(ProbeInput evidence) {
    NodeDisk disk = evidence.disk();
    Optional<MetadataRecords> own =
        disk.metadata().filter(log -> log.damage().isEmpty()).flatMap(MetadataFolder::records);
    Optional<ClusterView> active =
        evidence.cluster().filter(view -> !view.snapshot().has(MissingEvidence.Kind.CONTROLLER));
    if (active.isEmpty()) {
      return own.filter(any -> evidence.voter().orElse(false))
          .flatMap(
              log ->
                  newerLogs(
                      disk, log.existingTopicIds(), log.leaderEpochs(), "its own metadata log"));
    }
    Set<String> topicIds = new HashSet<>();
    Map<TopicPartition, Integer> epochs = new HashMap<>();
    for (PartitionState partition : active.get().snapshot().partitions()) {
      topicIds.add(partition.topicId());
      epochs.put(partition.id(), partition.leaderEpoch());
    }
    return newerLogs(disk, topicIds, epochs, "the cluster's metadata")
        .or(() -> own.flatMap(log -> aheadOfLeader(evidence, log)));
  }

  /** While a topic exists, it loses no partition, and no leader epoch goes back. */
  private static Optional<StartRisk> newerLogs(
      NodeDisk disk, Set<String> topicIds, Map<TopicPartition, Integer> epochs, String metadata) {
    Set<TopicPartition> newer = new TreeSet<>();
    for (StorageDirectory directory : disk.directories()) {
      directory
          .logs()
          .forEach(
              (id, log) -> {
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

  private static Optional<StartRisk> aheadOfLeader(ProbeInput evidence, MetadataRecords own) {
    Controllers quorum = evidence.controllers().orElse(null);
    if (quorum == null || evidence.disk().running()) {
      return Optional.empty();
    }
    // A voter may have led without a majority, so only its snapshot is known to be committed.
    long reached =
        quorum.voters().containsKey(evidence.disk().node())
            ? own.snapshotOffset()
            : own.endOffset();
    return quorum.members().stream()
        .filter(
            voter ->
                voter.id() == quorum.leader()
                    && voter.endOffset() > 0
                    && voter.endOffset() < reached)
        .findFirst()
        .map(
            leader ->
                StartRisk.of(
                    StartRisk.Kind.METADATA_OLDER,
                    "its metadata log reaches offset %d, and the active controller's ends at %d"
                        .formatted(reached, leader.endOffset())));
  }
}
