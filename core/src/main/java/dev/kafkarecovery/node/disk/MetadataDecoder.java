package dev.kafkarecovery.node.disk;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Decodes one record of a KRaft metadata log. The classes of these records are not part of
 * kafka-clients, so the few fields that are needed are read by position, whatever the record's
 * version. Call only the method for its {@link #type}, and only once.
 */
final class MetadataDecoder {
  static final int REGISTER_BROKER = 0;
  static final int UNREGISTER_BROKER = 1;
  static final int TOPIC = 2;
  static final int PARTITION = 3;
  static final int PARTITION_CHANGE = 5;
  static final int REMOVE_TOPIC = 9;
  static final int FEATURE_LEVEL = 12;
  static final int PRODUCER_IDS = 15;

  private static final int SAME_LEADER = -2;
  private static final int RECOVERING = 1;

  record Topic(String name, Uuid id) {}

  record Registration(int broker, Set<Uuid> directories) {}

  record PartitionKey(Uuid topicId, int partition) {}

  /** What a PartitionRecord or a PartitionChangeRecord sets. What it leaves as it is, is empty. */
  static final class PartitionFields {
    final PartitionKey key;
    Optional<List<Integer>> replicas = Optional.empty();
    Optional<List<Integer>> isr = Optional.empty();
    Optional<List<Integer>> elr = Optional.empty();
    Optional<List<Integer>> lastKnownElr = Optional.empty();
    Optional<List<Uuid>> directories = Optional.empty();
    Optional<Integer> leader = Optional.empty();
    Optional<Integer> leaderEpoch = Optional.empty();
    Optional<Boolean> recovering = Optional.empty();

    private PartitionFields(ByteBuffer value) {
      int partition = value.getInt();
      key = new PartitionKey(uuid(value), partition);
    }
  }

  private final ByteBuffer value;
  private final int type;
  private final int version;

  MetadataDecoder(ByteBuffer value) {
    this.value = value;
    int unusedFrameVersion = ByteUtils.readUnsignedVarint(value);
    type = ByteUtils.readUnsignedVarint(value);
    version = ByteUtils.readUnsignedVarint(value);
  }

  int type() {
    return type;
  }

  Topic topic() {
    return new Topic(string(), uuid(value));
  }

  Uuid removedTopicId() {
    return uuid(value);
  }

  /** Empty if the record sets another feature. */
  OptionalInt featureLevel(String feature) {
    return string().equals(feature) ? OptionalInt.of(value.getShort()) : OptionalInt.empty();
  }

  /** The broker that a record registers or unregisters. */
  int brokerId() {
    return value.getInt();
  }

  long nextProducerId() {
    int unusedBroker = value.getInt();
    long unusedBrokerEpoch = value.getLong();
    return value.getLong();
  }

  /** Empty for the versions that have no log directories. */
  Optional<Registration> registration() {
    if (version < 3) {
      return Optional.empty();
    }
    int broker = value.getInt();
    byte unusedMigrating = value.get();
    var unusedIncarnation = uuid(value);
    long unusedEpoch = value.getLong();
    for (int endpoints = length(value); endpoints > 0; endpoints--) {
      var unusedName = string();
      var unusedHost = string();
      int unusedPortAndProtocol = value.getInt();
      var unusedTags = tags();
    }
    for (int features = length(value); features > 0; features--) {
      var unusedName = string();
      int unusedVersions = value.getInt();
      var unusedTags = tags();
    }
    var unusedRack = string();
    short unusedFencedAndStopping = value.getShort();
    ByteBuffer field = tags().get(0);
    return Optional.of(
        new Registration(broker, field == null ? Set.of() : Set.copyOf(uuids(field))));
  }

  /** Without the tagged fields, which a newer version may have moved. */
  PartitionFields partition() {
    PartitionFields fields = new PartitionFields(value);
    fields.replicas = Optional.of(brokers(value));
    fields.isr = Optional.of(brokers(value));
    var unusedRemoving = brokers(value);
    var unusedAdding = brokers(value);
    fields.leader = Optional.of(value.getInt());
    fields.leaderEpoch = Optional.of(value.getInt());
    int unusedPartitionEpoch = value.getInt();
    fields.directories = Optional.of(version >= 1 ? uuids(value) : List.of());
    return fields;
  }

  PartitionFields partitionWithTags() {
    PartitionFields fields = partition();
    for (Map.Entry<Integer, ByteBuffer> tag : tags().entrySet()) {
      ByteBuffer field = tag.getValue();
      switch (tag.getKey()) {
        case 0 -> fields.recovering = Optional.of(field.get() == RECOVERING);
        case 1 -> fields.elr = Optional.of(brokers(field));
        case 2 -> fields.lastKnownElr = Optional.of(brokers(field));
        default -> {}
      }
    }
    return fields;
  }

  PartitionFields partitionChange() {
    PartitionFields fields = new PartitionFields(value);
    for (Map.Entry<Integer, ByteBuffer> tag : tags().entrySet()) {
      ByteBuffer field = tag.getValue();
      switch (tag.getKey()) {
        case 0 -> fields.isr = Optional.of(brokers(field));
        case 1 -> {
          int leader = field.getInt();
          fields.leader = leader == SAME_LEADER ? Optional.empty() : Optional.of(leader);
        }
        case 2 -> fields.replicas = Optional.of(brokers(field));
        case 5 -> fields.recovering = Optional.of(field.get() == RECOVERING);
        case 6 -> fields.elr = Optional.of(brokers(field));
        case 7 -> fields.lastKnownElr = Optional.of(brokers(field));
        case 8 -> fields.directories = Optional.of(uuids(field));
        default -> {}
      }
    }
    return fields;
  }

  private Map<Integer, ByteBuffer> tags() {
    Map<Integer, ByteBuffer> fields = new HashMap<>();
    for (int left = ByteUtils.readUnsignedVarint(value); left > 0; left--) {
      int tag = ByteUtils.readUnsignedVarint(value);
      int size = ByteUtils.readUnsignedVarint(value);
      int start = value.position();
      value.position(start + size);
      fields.put(tag, value.slice(start, size));
    }
    return fields;
  }

  private static List<Integer> brokers(ByteBuffer value) {
    Integer[] brokers = new Integer[length(value)];
    for (int i = 0; i < brokers.length; i++) {
      brokers[i] = value.getInt();
    }
    return List.of(brokers);
  }

  private String string() {
    byte[] text = new byte[length(value)];
    value.get(text);
    return new String(text, StandardCharsets.UTF_8);
  }

  private static int length(ByteBuffer value) {
    int length = Math.max(0, ByteUtils.readUnsignedVarint(value) - 1);
    if (length > value.remaining()) {
      throw new BufferUnderflowException();
    }
    return length;
  }

  private static Uuid uuid(ByteBuffer value) {
    return new Uuid(value.getLong(), value.getLong());
  }

  private static List<Uuid> uuids(ByteBuffer value) {
    List<Uuid> ids = new ArrayList<>();
    for (int left = length(value); left > 0; left--) {
      ids.add(uuid(value));
    }
    return ids;
  }
}
