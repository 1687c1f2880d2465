package dev.kafkarecovery.cluster;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Something that keeps a broker from starting.
 *
 * @param fillers what takes the most room on a full volume
 */
public record StartFault(Cause cause, Map<Fact, String> facts, List<Filler> fillers) {
  /** In the order in which they are repaired. */
  public enum Cause {
    IO_ERROR("the disk fails or is read-only", "%s cannot be read or written"),
    FULL_VOLUME("its volume is full", "%s is full"),
    PERMISSIONS("it lacks a file permission", "no permission for %s"),
    LOCK("another process holds its lock", "another process has locked %s"),
    NODE_ID("its node ID differs from the disk's", "%s has another node ID"),
    CLUSTER_ID("its cluster ID differs from the cluster's", "%s has another cluster ID"),
    META_PROPERTIES("meta.properties is missing or corrupt", "%s has no usable meta.properties"),
    DIRECTORY_ID("two log directories have one ID", "%s repeats a directory ID"),
    METADATA_LOG("its metadata log is damaged", "%s is damaged"),
    FOREIGN_FOLDER("a log directory has a foreign folder", "%s is not a partition"),
    DUPLICATE_PARTITION("a partition is in two directories", "%s exists twice"),
    CHECKPOINT("a checkpoint is corrupt", "%s is corrupt"),
    EPOCH_CHECKPOINT("a leader epoch checkpoint is corrupt", "%s is corrupt"),
    PARTITION_METADATA("a partition.metadata is corrupt", "%s is corrupt or missing"),
    MAP_COUNT("it cannot map more segment files", ""),
    OPEN_FILES("it cannot open more files", ""),
    HEAP("it ran out of memory", ""),
    PORT("it cannot listen on its port", ""),
    KEYSTORE("it cannot load a keystore or its login", ""),
    CONFIGURATION("its configuration is invalid", ""),
    VERSION("its Kafka release does not fit", ""),
    ALREADY_REGISTERED("its ID is in use", ""),
    REGISTRATION("the controller fails when it registers", ""),
    NO_QUORUM("it cannot reach the controllers", ""),
    ZOOKEEPER("it cannot reach ZooKeeper", ""),
    KILLED("it was ended while it loaded its logs", ""),
    UNKNOWN("a fatal error of an unknown kind", "");

    private final String plain;
    private final String withPath;

    Cause(String plain, String withPath) {
      this.plain = plain;
      this.withPath = withPath;
    }
  }

  /** What can be known about a fault. */
  public enum Fact {
    PATH,
    /** The copy to keep, or the directory with the same ID. */
    OTHER_PATH,
    /** The right value. */
    CLUSTER_ID,
    /** The right value. */
    TOPIC_ID,
    /** The ID that is on the disk. */
    STORED_ID,
    /** The numeric user that most of the files belong to. */
    OWNER,
    /** Set if the topic IDs on the disk were compared with the cluster's: true if they match. */
    OWN_DATA,
    /** From the broker's log, without secrets. */
    LOG_LINE,
    /** What the disk or the log shows besides, as a sentence. */
    FINDING
  }

  /** A file or folder on a full volume. */
  public record Filler(String path, long bytes, Use use, Optional<TopicPartition> partition) {}

  /** Whether a broker can start without a {@link Filler}. */
  public enum Use {
    NOT_KAFKAS,
    /** Kafka has marked it for deletion. */
    DELETED,
    /** Its partition has a leader and enough in-sync replicas on other brokers. */
    IN_SYNC_ELSEWHERE,
    /** It may be the only copy. */
    NEEDED
  }

  public StartFault {
    facts = Map.copyOf(facts);
    fillers = List.copyOf(fillers);
  }

  /** The path may be empty. */
  public static StartFault of(Cause cause, String path) {
    return new StartFault(cause, Map.of(), List.of()).with(Fact.PATH, path);
  }

  /** Empty if it is not known. */
  public String fact(Fact fact) {
    return facts.getOrDefault(fact, "");
  }

  public String path() {
    return fact(Fact.PATH);
  }

  /** An empty value changes nothing. */
  public StartFault with(Fact fact, String value) {
    Map<Fact, String> more = new EnumMap<>(Fact.class);
    more.putAll(facts);
    more.put(fact, value);
    return value.isEmpty() ? this : new StartFault(cause, more, fillers);
  }

  public StartFault with(List<Filler> others) {
    return new StartFault(cause, facts, others);
  }

  /** Such as {@code /data/1 is full}. */
  public String clause() {
    return path().isEmpty() || cause.withPath.isEmpty()
        ? cause.plain
        : cause.withPath.formatted(path());
  }
}
