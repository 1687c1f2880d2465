package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.MetadataRecords;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What the data in one directory proves about the cluster, the node and the directory that it
 * belongs to. The node's other directories prove nothing: any one volume can be a stranger's.
 */
record Ownership(ProbeInput evidence, StorageDirectory directory) {
  /**
   * The cluster's ID, if the directory's logs and its metadata log have the cluster's topic IDs.
   */
  Optional<String> clusterId() {
    if (evidence.cluster().isEmpty()) {
      return Optional.empty();
    }
    ClusterView cluster = evidence.cluster().get();
    boolean hasLogs = !directory.logs().isEmpty();
    boolean hasMetadata = directory.metadataFiles().isPresent();
    boolean logsMatch = !partitions().isEmpty() || inOwnMetadataLog(cluster);
    Set<String> inMetadata =
        directory
            .metadata()
            .flatMap(MetadataFolder::records)
            .map(MetadataRecords::topicIds)
            .orElse(Set.of());
    boolean metadataMatches =
        cluster.snapshot().partitions().stream()
            .anyMatch(partition -> inMetadata.contains(partition.topicId()));
    boolean proven =
        (hasLogs || hasMetadata) && (!hasLogs || logsMatch) && (!hasMetadata || metadataMatches);
    return proven ? Optional.of(cluster.snapshot().clusterId()) : Optional.empty();
  }

  /** Whether a metadata log that is labelled as this cluster's knows the topics, deleted or not. */
  private boolean inOwnMetadataLog(ClusterView cluster) {
    for (StorageDirectory other : evidence.directories()) {
      Optional<MetadataRecords> records = other.metadata().flatMap(MetadataFolder::records);
      if (records.isPresent()
          && !other.path().equals(directory.path())
          && other.meta().clusterId().equals(cluster.snapshot().clusterId())) {
        return directory.logs().values().stream()
            .allMatch(log -> log.topicId().filter(records.get().topicIds()::contains).isPresent());
      }
    }
    return false;
  }

  /** Why {@link #clusterId} is empty, and what to do. */
  String whyNotThisCluster() {
    if (evidence.cluster().isEmpty()) {
      return "No broker answers, so the topic IDs in this directory cannot be compared with the cluster's.";
    }
    return directory.folders().isEmpty()
        ? "The directory has no logs, so its volume is probably not mounted, or another one is. Mount the volume of broker %d. Only if that is lost for good, format the new one with kafka-storage.sh, and run this again before any start."
            .formatted(evidence.node())
        : "The data in this directory does not have this cluster's topic IDs. Check that the right volume is mounted, and that the broker is pointed at the controllers or the ZooKeeper that it had.";
  }

  /**
   * Whether the data is this node's. Each of its partitions must be assigned to the node, and any
   * other node that has them all must be ruled out, since the directory could be a copy of its.
   */
  boolean ofNode() {
    boolean mayVote = directory.metadataFiles().isPresent() && evidence.voter().orElse(true);
    List<PartitionState> partitions = partitions();
    if (partitions.isEmpty()) {
      // The metadata log of a plain broker is the same on each, and nobody serves deleted topics.
      return !mayVote;
    }
    Set<Integer> owners = new TreeSet<>(partitions.get(0).assignment());
    partitions.forEach(partition -> owners.retainAll(partition.assignment()));
    if (!owners.remove(evidence.node())) {
      return false;
    }
    // A follower's logs are replaced by the leaders', whoever wrote them.
    if (!mayVote && partitions.stream().noneMatch(PartitionState::offline)) {
      return true;
    }
    return owners.stream()
        .allMatch(other -> partitions.stream().anyMatch(partition -> aheadOf(partition, other)));
  }

  /** Whether the node would lead with none of these logs, or one of those was written to lately. */
  boolean isRecent() {
    boolean anyOffline = false;
    for (PartitionState partition : partitions()) {
      if (!partition.offline()) {
        continue;
      }
      anyOffline = true;
      int lastEpoch = log(partition).map(ReplicaLog::lastEpoch).orElse(ReplicaLog.NO_EPOCH);
      // Losing the leader began an epoch of its own.
      if (lastEpoch >= partition.leaderEpoch() - 1
          || partition.brokers(Replica::online).stream()
              .anyMatch(other -> aheadOf(partition, other))) {
        return true;
      }
    }
    return !anyOffline;
  }

  private Optional<ReplicaLog> log(PartitionState partition) {
    return Objects.requireNonNull(directory.logs().get(partition.id())).log();
  }

  private boolean aheadOf(PartitionState partition, int other) {
    Optional<ReplicaLog> theirs = partition.log(other);
    Optional<ReplicaLog> here = log(partition);
    return partition.offline()
        && theirs.isPresent()
        && here.isPresent()
        && theirs.get().endsBefore(here.get().lastEpoch(), here.get().endOffset());
  }

  /** The directory ID to which the metadata log assigns the node's replicas in this directory. */
  Optional<String> directoryId() {
    Set<String> ids = new HashSet<>();
    if (evidence.records().isPresent()) {
      MetadataRecords records = evidence.records().get();
      directory
          .logs()
          .forEach((id, folder) ->
              folder
                  .topicId()
                  .flatMap(topic -> records.directoryId(topic, id.partition()))
                  .ifPresent(ids::add));
    }
    return ids.size() == 1 ? ids.stream().findFirst() : Optional.empty();
  }

  /** Whether another directory of the node has this ID. */
  boolean takenElsewhere(String directoryId) {
    return evidence.directories().stream()
        .anyMatch(other ->
            !other.path().equals(directory.path())
                && other.meta().directoryId().equals(directoryId));
  }

  /** The partitions whose logs here have their topics' present IDs. */
  private List<PartitionState> partitions() {
    List<PartitionState> partitions = new ArrayList<>();
    if (evidence.cluster().isPresent()) {
      for (LogFolder folder : directory.logs().values()) {
        evidence.cluster().get().partitionOf(folder).ifPresent(partitions::add);
      }
    }
    return partitions;
  }

  FileOperation write(MetaProperties meta) throws IOException {
    return evidence.write(directory.path().resolve(MetaProperties.FILE), meta.lines());
  }
}
