package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A node's metadata log that could be read to its end.
 *
 * @param topicIds of all topics in it, deleted ones too
 * @param lastAppend by the clock of the quorum's leader; empty if it ends with a snapshot
 * @param voters each with its directory ID if the quorum is dynamic; empty if the node names none
 */
public record MetadataCopy(
    int node,
    String clusterId,
    int epoch,
    long snapshotOffset,
    long endOffset,
    int metadataVersion,
    Set<String> topicIds,
    Set<String> existingTopicIds,
    Map<TopicPartition, List<Integer>> assignments,
    Map<TopicPartition, Integer> leaderEpochs,
    long nextProducerId,
    Optional<Instant> lastAppend,
    Map<Integer, String> voters) {
  /** Raft's order: the higher last epoch, then the higher end offset. */
  static final Comparator<MetadataCopy> OLDEST_FIRST =
      Comparator.comparingInt(MetadataCopy::epoch).thenComparingLong(MetadataCopy::endOffset);

  boolean olderThan(MetadataCopy other) {
    return OLDEST_FIRST.compare(this, other) < 0;
  }

  /**
   * Whether it has one of these topics, and the other log proves that it never had that topic. So
   * it is when voters have run from a backup: their epoch is higher, and their log is no
   * continuation of this one.
   */
  boolean forksFrom(MetadataCopy other, Set<String> inUse) {
    return other.snapshotOffset <= endOffset
        && existingTopicIds.stream()
            .anyMatch(id -> inUse.contains(id) && !other.topicIds.contains(id));
  }

  public boolean dynamic() {
    return voters.values().stream().anyMatch(directory -> !directory.isEmpty());
  }

  /** The names of the topics that exist at its end. */
  public Set<String> topics() {
    return assignments.keySet().stream()
        .map(TopicPartition::topic)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
