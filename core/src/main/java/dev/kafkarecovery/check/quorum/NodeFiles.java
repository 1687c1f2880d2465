package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.MetadataTraces;
import dev.kafkarecovery.node.disk.NodeConfig;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a node's configuration and directories show.
 *
 * @param config empty if only directories were given, which may be copies
 * @param log empty if it has no metadata log, or a damaged one
 * @param hasLogFolder whether it has {@code __cluster_metadata-0}, in whatever state
 * @param hasDirectories whether all its directories exist
 * @param identities the {@code meta.properties} of each directory, that of the metadata log first.
 *     A directory without one has no node ID
 * @param replicas the topic ID of each current log; empty if the log has none
 * @param topics the name of each topic ID of which a current log has records
 * @param traces not read of a running node while the quorum has a leader
 * @param brokerRoleRemoved whether an earlier step has made it a controller only
 */
public record NodeFiles(
    Optional<NodeConfig> config,
    Optional<MetadataCopy> log,
    boolean hasLogFolder,
    boolean hasDirectories,
    Optional<MetadataFolder.Election> election,
    List<MetaProperties> identities,
    Map<TopicPartition, String> replicas,
    Map<String, String> topics,
    MetadataTraces traces,
    boolean brokerRoleRemoved) {
  /**
   * How far the epoch of a rebuilt voter is ahead of all that are known. The lost voters may have
   * gone on for some epochs, and no node must ever see two different records in one of those.
   */
  static final int EPOCH_MARGIN = 1_000;

  private static final MetaProperties UNFORMATTED =
      new MetaProperties(/* kraft= */ false, Optional.empty(), "", "");

  static NodeFiles of(NodeDisk disk, MetadataTraces traces) throws IOException {
    Optional<NodeConfig> config = disk.layout().config();
    Optional<StorageDirectory> holder = metadataDirectory(disk);
    Optional<MetadataFolder> folder = holder.flatMap(StorageDirectory::metadata);
    List<MetaProperties> identities =
        new ArrayList<>(List.of(holder.map(StorageDirectory::meta).orElse(UNFORMATTED)));
    disk.layout().missing().forEach(any -> identities.add(UNFORMATTED));
    Map<TopicPartition, String> replicas = new HashMap<>();
    Map<String, String> topics = new HashMap<>();
    for (StorageDirectory directory : disk.directories()) {
      identities.add(directory.meta());
      directory
          .logs()
          .forEach((id, log) -> {
            replicas.put(id, log.topicId().orElse(""));
            if (log.hasRecords() && log.topicId().isPresent()) {
              topics.put(log.topicId().get(), id.topic());
            }
          });
    }
    boolean roleRemoved =
        config.isPresent()
            && !config.get().broker()
            && disk.host().stat(withBrokerRole(config.get())).isPresent();
    return new NodeFiles(
        config,
        folder.flatMap(metadataFolder -> copy(disk.node(), identities.get(0), metadataFolder)),
        folder.isPresent(),
        disk.layout().missing().isEmpty(),
        folder.flatMap(MetadataFolder::election),
        identities,
        replicas,
        topics,
        traces,
        roleRemoved);
  }

  /**
   * The directory that holds the node's metadata log, or is to hold it; empty if it does not exist.
   */
  public static Optional<StorageDirectory> metadataDirectory(NodeDisk disk) throws IOException {
    if (disk.layout().config().isEmpty()) {
      return disk.directories().stream()
          .filter(directory -> directory.metadataFiles().isPresent())
          .findFirst();
    }
    return disk.host()
        .locate(disk.layout().config().get().metadataDirectory())
        .flatMap(real -> disk.directoryOf(real.path()));
  }

  /** Where a combined node's own configuration is kept while it runs as a controller only. */
  static Path withBrokerRole(NodeConfig config) {
    return config.file().resolveSibling(config.file().getFileName() + ".with-broker-role");
  }

  private static Optional<MetadataCopy> copy(int node, MetaProperties meta, MetadataFolder folder) {
    if (folder.damage().isPresent()) {
      return Optional.empty();
    }
    return folder
        .records()
        .filter(records -> records.endOffset() > 0)
        .map(records ->
            new MetadataCopy(
                node,
                meta.clusterId(),
                records.epoch(),
                records.snapshotOffset(),
                records.endOffset(),
                records.metadataVersion(),
                records.topicIds(),
                records.existingTopicIds(),
                records.assignments(),
                records.leaderEpochs(),
                records.nextProducerId(),
                records.lastAppend(),
                folder.voters()));
  }

  /** Whether it is set up to start as a broker. */
  public boolean broker() {
    return config.filter(NodeConfig::broker).isPresent();
  }

  /** Whether its verdict is that of a broker: it may be one now, or gets that role back. */
  boolean judgedAsBroker() {
    return brokerRoleRemoved || config.map(NodeConfig::broker).orElse(true);
  }

  boolean combined() {
    return brokerRoleRemoved || (broker() && config.orElseThrow().controller());
  }

  /** Whether its log is a copy that has not been part of a working quorum on this node. */
  boolean copied() {
    if (log.isEmpty() || election.isEmpty()) {
      return hasLogFolder;
    }
    return !election.get().hasLeader()
        && election.get().epoch() >= log.get().epoch() + EPOCH_MARGIN;
  }

  /** A log of another topic with the same name does not count. */
  boolean hasLog(TopicPartition id, MetadataCopy metadata) {
    return metadata.existingTopicIds().contains(replicas.getOrDefault(id, ""));
  }

  /** The partitions that a metadata log assigns to this node, and of which it has no log. */
  Set<TopicPartition> lacks(int node, MetadataCopy metadata) {
    Set<TopicPartition> missing = new TreeSet<>();
    metadata
        .assignments()
        .forEach((id, brokers) -> {
          if (brokers.contains(node) && !hasLog(id, metadata)) {
            missing.add(id);
          }
        });
    return missing;
  }
}
