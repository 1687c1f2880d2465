package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Decides whether a directory belongs to a cluster. Thread-safe. */
final class ClusterMembership {
  static final ClusterMembership BY_CLUSTER_ID = new ClusterMembership(Optional.empty());

  private final Optional<Function<Set<TopicPartition>, Set<String>>> topicIds;
  private final Map<Path, Boolean> mislabelled = new ConcurrentHashMap<>();

  /**
   * @param topicIds see {@link BrokerDisks#trustTopicIds}
   */
  ClusterMembership(Optional<Function<Set<TopicPartition>, Set<String>>> topicIds) {
    this.topicIds = topicIds;
  }

  boolean belongs(DirectoryLogs disk, String clusterId) {
    if (disk.clusterId().isEmpty() || disk.clusterId().equals(clusterId)) {
      return true;
    }
    return topicIds.isPresent()
        && mislabelled.computeIfAbsent(
            disk.directory().path(),
            any -> disk.hasTopicsOf(topicIds.get().apply(disk.logs().keySet())));
  }

  /** Refuses a directory of another cluster. */
  void require(DirectoryLogs disk, String clusterId) {
    if (!belongs(disk, clusterId)) {
      throw DirectoryLogs.refused(
          disk.directory(),
          "it belongs to cluster %s, but this is cluster %s"
              .formatted(disk.clusterId(), clusterId));
    }
  }
}
