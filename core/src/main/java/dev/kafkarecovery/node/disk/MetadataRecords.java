package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.RecordBatch;

/** What a metadata log says about topics, and about the replicas of one node. */
public final class MetadataRecords {
  private record Key(String topicId, int partition) {}

  private final int node;
  private final Map<String, String> names = new HashMap<>();
  private final Map<String, String> ids = new HashMap<>();

  /** Of each of the node's replicas; empty if it is assigned to no directory. */
  private final Map<Key, String> directoryIds = new HashMap<>();

  private final Map<Key, List<Integer>> assignments = new HashMap<>();
  private final Map<Key, Integer> leaderEpochs = new HashMap<>();
  private final Set<Integer> brokers = new TreeSet<>();
  private long nextProducerId;
  private long lastTimestamp = RecordBatch.NO_TIMESTAMP;
  private int metadataVersion;
  private int epoch;
  private long endOffset;
  private long snapshotOffset;
  private final MetadataTail tail = new MetadataTail();

  MetadataRecords(int node) {
    this.node = node;
  }

  void take(MetadataDecoder record, long timestamp) {
    lastTimestamp = timestamp;
    switch (record.type()) {
      case MetadataDecoder.TOPIC -> {
        MetadataDecoder.Topic topic = record.topic();
        String id = topic.id().toString();
        names.put(id, topic.name());
        ids.put(topic.name(), id);
      }
      case MetadataDecoder.REMOVE_TOPIC -> {
        String id = record.removedTopicId().toString();
        ids.remove(names.getOrDefault(id, ""), id);
      }
      case MetadataDecoder.FEATURE_LEVEL ->
          metadataVersion = record.featureLevel("metadata.version").orElse(metadataVersion);
      case MetadataDecoder.REGISTER_BROKER -> brokers.add(record.brokerId());
      case MetadataDecoder.UNREGISTER_BROKER -> brokers.remove(record.brokerId());
      case MetadataDecoder.PRODUCER_IDS -> nextProducerId = record.nextProducerId();
      case MetadataDecoder.PARTITION -> apply(record.partition());
      case MetadataDecoder.PARTITION_CHANGE -> apply(record.partitionChange());
      default -> {}
    }
  }

  private void apply(MetadataDecoder.PartitionFields fields) {
    Key key = new Key(fields.key.topicId().toString(), fields.key.partition());
    if (fields.leaderEpoch.isPresent()) {
      leaderEpochs.put(key, fields.leaderEpoch.get());
    } else if (fields.leader.isPresent()) {
      leaderEpochs.merge(key, 1, Integer::sum);
    }
    fields.replicas.ifPresent(brokers -> assignments.put(key, brokers));
    int index = assignments.getOrDefault(key, List.of()).indexOf(node);
    if (index < 0) {
      directoryIds.remove(key);
    } else if (fields.directories.isPresent()) {
      List<Uuid> directories = fields.directories.get();
      // Kafka reserves the smallest IDs for "unassigned", "lost" and "migrating".
      boolean assigned =
          index < directories.size() && directories.get(index).getMostSignificantBits() != 0;
      directoryIds.put(key, assigned ? directories.get(index).toString() : "");
    } else {
      directoryIds.putIfAbsent(key, "");
    }
  }

  void beginsAt(long offset) {
    snapshotOffset = offset;
  }

  /** Topics that were deleted before this offset have left no trace. */
  public long snapshotOffset() {
    return snapshotOffset;
  }

  /** The IDs of the topics that exist at the end of the log. */
  public Set<String> existingTopicIds() {
    return Set.copyOf(ids.values());
  }

  void endsAt(int lastEpoch, long offset) {
    epoch = lastEpoch;
    endOffset = offset;
  }

  public int epoch() {
    return epoch;
  }

  public long endOffset() {
    return endOffset;
  }

  /** The IDs of all topics in it, deleted ones too. */
  public Set<String> topicIds() {
    return Collections.unmodifiableSet(names.keySet());
  }

  /**
   * The ID that the topic had at the end of the log, if the node had a replica of the partition.
   */
  public Optional<String> topicId(TopicPartition partition) {
    return Optional.ofNullable(ids.get(partition.topic()))
        .filter(id -> directoryIds.containsKey(new Key(id, partition.partition())));
  }

  /** The ID of the directory to which the node's replica was assigned, from Kafka 3.7 on. */
  public Optional<String> directoryId(String topicId, int partition) {
    return Optional.ofNullable(directoryIds.get(new Key(topicId, partition)))
        .filter(id -> !id.isEmpty());
  }

  /** The partitions of which the node had a replica at the end of the log. */
  public Set<TopicPartition> partitions() {
    Map<TopicPartition, List<Integer>> own = assignments();
    own.values().removeIf(brokers -> !brokers.contains(node));
    return new TreeSet<>(own.keySet());
  }

  /** The replicas of every partition at the end of the log. */
  public Map<TopicPartition, List<Integer>> assignments() {
    return ofExistingTopics(assignments);
  }

  /** The leader epoch of every partition at the end of the log. */
  public Map<TopicPartition, Integer> leaderEpochs() {
    return ofExistingTopics(leaderEpochs);
  }

  public Optional<Integer> leaderEpoch(String topicId, int partition) {
    return Optional.ofNullable(leaderEpochs.get(new Key(topicId, partition)));
  }

  /** The first producer ID that no broker was given. */
  public long nextProducerId() {
    return nextProducerId;
  }

  /** When its last record was appended; empty if it ends with a snapshot. */
  public Optional<Instant> lastAppend() {
    return lastTimestamp < 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(lastTimestamp));
  }

  private <T> Map<TopicPartition, T> ofExistingTopics(Map<Key, T> values) {
    Map<TopicPartition, T> all = new HashMap<>();
    values.forEach((key, value) -> {
      String topic = names.get(key.topicId());
      if (topic != null && key.topicId().equals(ids.get(topic))) {
        all.put(new TopicPartition(topic, key.partition()), value);
      }
    });
    return all;
  }

  /** The feature level of {@code metadata.version}; 0 if the log has none. */
  public int metadataVersion() {
    return metadataVersion;
  }

  /** The brokers that are registered at the end of the log, also those without replicas. */
  public Set<Integer> brokers() {
    return Collections.unmodifiableSet(brokers);
  }

  public MetadataTail tail() {
    return tail;
  }
}
