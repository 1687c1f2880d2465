package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * What a metadata log says about topics, and about the replicas of one node. The classes of these
 * records are not part of kafka-clients, so the few fields that are needed are read by position.
 */
public final class MetadataRecords {
  static final int TOPIC = 2;
  static final int REMOVE_TOPIC = 9;
  static final int PARTITION = 3;
  static final int PARTITION_CHANGE = 5;
  private static final int FEATURE_LEVEL = 12;
  private static final int PRODUCER_IDS = 15;
  private static final int SAME_LEADER = -2;
  private static final int LEADER_TAG = 1;
  private static final int REPLICAS_TAG = 2;
  private static final int DIRECTORIES_TAG = 8;

  private record Key(String topicId, int partition) {}

  /** The node's place among the replicas, and its directory; empty if none is assigned. */
  private record Assignment(int index, String directoryId) {}

  private final int node;
  private final Map<String, String> names = new HashMap<>();
  private final Map<String, String> ids = new HashMap<>();
  private final Map<Key, Assignment> replicas = new HashMap<>();
  private final Map<Key, List<Integer>> assignments = new HashMap<>();
  private final Map<Key, Integer> leaderEpochs = new HashMap<>();
  private long nextProducerId;
  private long lastTimestamp = RecordBatch.NO_TIMESTAMP;
  private int metadataVersion;
  private int epoch;
  private long endOffset;
  private long snapshotOffset;

  MetadataRecords(int node) {
    this.node = node;
  }

  /** Takes a record's value, from behind its type. */
  void take(int type, ByteBuffer value, long timestamp) {
    lastTimestamp = timestamp;
    int version = ByteUtils.readUnsignedVarint(value);
    switch (type) {
      case TOPIC -> {
        String name = string(value);
        String id = uuid(value).toString();
        names.put(id, name);
        ids.put(name, id);
      }
      case REMOVE_TOPIC -> {
        String id = uuid(value).toString();
        ids.remove(names.getOrDefault(id, ""), id);
      }
      case FEATURE_LEVEL -> {
        if (string(value).equals("metadata.version")) {
          metadataVersion = value.getShort();
        }
      }
      case PRODUCER_IDS -> {
        int unusedBroker = value.getInt();
        long unusedBrokerEpoch = value.getLong();
        nextProducerId = value.getLong();
      }
      case PARTITION -> partition(version, value);
      case PARTITION_CHANGE -> change(value);
      default -> {}
    }
  }

  private void partition(int version, ByteBuffer value) {
    Key key = key(value);
    int index = assignReplicas(key, value);
    // The ISR, and the replicas being removed and added.
    for (int i = 0; i < 3; i++) {
      var unused = brokers(value);
    }
    int unusedLeader = value.getInt();
    leaderEpochs.put(key, value.getInt());
    int unusedPartitionEpoch = value.getInt();
    assign(key, index, version >= 1 ? directory(value, index) : "");
  }

  private void change(ByteBuffer value) {
    Key key = key(value);
    Assignment before = replicas.getOrDefault(key, new Assignment(-1, ""));
    int index = before.index();
    String directory = before.directoryId();
    for (int fields = ByteUtils.readUnsignedVarint(value); fields > 0; fields--) {
      int tag = ByteUtils.readUnsignedVarint(value);
      int size = ByteUtils.readUnsignedVarint(value);
      int end = value.position() + size;
      if (tag == LEADER_TAG && value.getInt() != SAME_LEADER) {
        leaderEpochs.merge(key, 1, Integer::sum);
      } else if (tag == REPLICAS_TAG) {
        index = assignReplicas(key, value);
      } else if (tag == DIRECTORIES_TAG) {
        directory = directory(value, index);
      }
      value.position(end);
    }
    assign(key, index, directory);
  }

  private void assign(Key key, int index, String directory) {
    if (index < 0) {
      replicas.remove(key);
    } else {
      replicas.put(key, new Assignment(index, directory));
    }
  }

  private static Key key(ByteBuffer value) {
    int partition = value.getInt();
    return new Key(uuid(value).toString(), partition);
  }

  /** Gives the place of the node among them. */
  private int assignReplicas(Key key, ByteBuffer value) {
    List<Integer> brokers = brokers(value);
    assignments.put(key, brokers);
    return brokers.indexOf(node);
  }

  static List<Integer> brokers(ByteBuffer value) {
    Integer[] brokers = new Integer[length(value)];
    for (int i = 0; i < brokers.length; i++) {
      brokers[i] = value.getInt();
    }
    return List.of(brokers);
  }

  static String string(ByteBuffer value) {
    byte[] text = new byte[length(value)];
    value.get(text);
    return new String(text, StandardCharsets.UTF_8);
  }

  private static String directory(ByteBuffer value, int index) {
    String found = "";
    int count = length(value);
    for (int i = 0; i < count; i++) {
      Uuid id = uuid(value);
      // Kafka reserves the smallest IDs for "unassigned", "lost" and "migrating".
      if (i == index && id.getMostSignificantBits() != 0) {
        found = id.toString();
      }
    }
    return found;
  }

  static int length(ByteBuffer value) {
    int length = Math.max(0, ByteUtils.readUnsignedVarint(value) - 1);
    if (length > value.remaining()) {
      throw new BufferUnderflowException();
    }
    return length;
  }

  static Uuid uuid(ByteBuffer value) {
    return new Uuid(value.getLong(), value.getLong());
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
        .filter(id -> replicas.containsKey(new Key(id, partition.partition())));
  }

  /** The ID of the directory to which the node's replica was assigned, from Kafka 3.7 on. */
  public Optional<String> directoryId(String topicId, int partition) {
    return Optional.ofNullable(replicas.get(new Key(topicId, partition)))
        .map(Assignment::directoryId)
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
    values.forEach(
        (key, value) -> {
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
}
