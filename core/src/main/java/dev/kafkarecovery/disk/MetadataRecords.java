package dev.kafkarecovery.disk;

import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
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
  private static final int REPLICAS_TAG = 2;
  private static final int DIRECTORIES_TAG = 8;

  private record Key(String topicId, int partition) {}

  /** The node's place among the replicas, and its directory; empty if none is assigned. */
  private record Assignment(int index, String directoryId) {}

  private final int node;
  private final Map<String, String> names = new HashMap<>();
  private final Map<String, String> ids = new HashMap<>();
  private final Map<Key, Assignment> replicas = new HashMap<>();
  private int epoch;
  private long endOffset;

  MetadataRecords(int node) {
    this.node = node;
  }

  /** Takes a record's value, from behind its type. */
  void take(int type, ByteBuffer value) {
    int version = ByteUtils.readUnsignedVarint(value);
    switch (type) {
      case TOPIC -> {
        byte[] name = new byte[length(value)];
        value.get(name);
        String id = uuid(value).toString();
        names.put(id, new String(name, StandardCharsets.UTF_8));
        ids.put(new String(name, StandardCharsets.UTF_8), id);
      }
      case REMOVE_TOPIC -> {
        String id = uuid(value).toString();
        ids.remove(names.getOrDefault(id, ""), id);
      }
      case PARTITION -> partition(version, value);
      case PARTITION_CHANGE -> change(value);
      default -> {}
    }
  }

  private void partition(int version, ByteBuffer value) {
    Key key = key(value);
    int index = indexOfNode(value);
    // The ISR, the replicas being removed and added, the leader and two epochs.
    for (int i = 0; i < 3; i++) {
      var unused = indexOfNode(value);
    }
    value.position(value.position() + 3 * Integer.BYTES);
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
      if (tag == REPLICAS_TAG) {
        index = indexOfNode(value);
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

  private int indexOfNode(ByteBuffer value) {
    int index = -1;
    int count = length(value);
    for (int i = 0; i < count; i++) {
      if (value.getInt() == node) {
        index = i;
      }
    }
    return index;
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
    Set<TopicPartition> partitions = new TreeSet<>();
    for (Key key : replicas.keySet()) {
      String topic = names.get(key.topicId());
      if (topic != null && key.topicId().equals(ids.get(topic))) {
        partitions.add(new TopicPartition(topic, key.partition()));
      }
    }
    return partitions;
  }
}
