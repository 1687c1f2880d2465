package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.DiskContents;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the stopped brokers' directories contain, by their listings and checkpoints. Never blocks.
 */
public final class DiskListing {
  private final Map<Integer, DiskReader> byBroker;

  DiskListing(Map<Integer, DiskReader> byBroker) {
    this.byBroker = byBroker;
  }

  /** What each broker's directories contain. */
  public Map<Integer, DiskContents> contents() {
    Map<Integer, DiskContents> contents = new TreeMap<>();
    for (DiskReader reader : byBroker.values()) {
      Map<TopicPartition, Long> folders = new HashMap<>();
      boolean hasMetadata = false;
      for (DirectoryLogs disk : reader.stopped().disks()) {
        disk.logs().forEach((id, logs) -> folders.merge(id, (long) logs.size(), Long::sum));
        hasMetadata |= disk.contents() != DirectoryLogs.Contents.PARTITIONS;
      }
      contents.put(
          reader.broker(),
          new DiskContents(
              folders,
              hasMetadata,
              reader.stopped().disks().stream().anyMatch(DirectoryLogs::running)));
    }
    return contents;
  }

  /** The brokers with a log of each partition, other than a stray one. */
  public Map<TopicPartition, Set<Integer>> holders() {
    Map<TopicPartition, Set<Integer>> holders = new TreeMap<>();
    for (DiskReader reader : byBroker.values()) {
      for (DiskLog log : reader.stopped().logs().toList()) {
        if (log.role() != DiskLog.Role.STRAY) {
          holders.computeIfAbsent(log.id(), id -> new TreeSet<>()).add(reader.broker());
        }
      }
    }
    return holders;
  }

  /** The brokers whose directories hold the log of any partition. */
  public Set<Integer> withLogs() {
    return disks()
        .filter(disk -> !disk.logs().isEmpty())
        .map(DirectoryLogs::broker)
        .collect(Collectors.toSet());
  }

  /** The cluster ID that is written in each directory with logs. */
  public List<String> writtenClusterIds() {
    return disks().filter(disk -> !disk.logs().isEmpty()).map(DirectoryLogs::clusterId).toList();
  }

  /** The topic ID of a log that {@link BrokerDisks#addLogs} has read; all zero if it has none. */
  public String topicId(int broker, TopicPartition id) {
    return Optional.ofNullable(byBroker.get(broker))
        .flatMap(reader -> reader.stopped().newest(id, DiskLog.NO_TOPIC_ID))
        .map(DiskLog::topicId)
        .orElse(DiskLog.NO_TOPIC_ID);
  }

  /** Whether any of the brokers has run with tiered storage. */
  public boolean usesTieredStorage() {
    return disks().anyMatch(DirectoryLogs::usesTieredStorage);
  }

  /** When a broker last wrote its high watermarks. */
  public Optional<Instant> lastCheckpoint(int broker) {
    return disks()
        .filter(disk -> disk.broker() == broker)
        .flatMap(disk -> disk.checkpoints().highWatermarks().written().stream())
        .max(Instant::compareTo);
  }

  /** What a broker's checkpoint has for a log on its disks. */
  public OptionalLong checkpointedHighWatermark(int broker, TopicPartition id) {
    return disks()
        .filter(disk -> disk.broker() == broker && disk.logs().containsKey(id))
        .flatMap(disk -> disk.checkpoints().highWatermarks().offset(id).stream())
        .mapToLong(Long::longValue)
        .min();
  }

  /**
   * Whether a log is gone from the directory whose checkpoints name it, and so is on no unread
   * volume.
   */
  public boolean removed(int broker, TopicPartition id) {
    boolean named = false;
    for (DirectoryLogs disk : disks().filter(one -> one.broker() == broker).toList()) {
      if (disk.logs().containsKey(id)) {
        return false;
      }
      named |= disk.checkpointed(id);
    }
    return named;
  }

  /** All partitions that have a log on one of them. */
  public Set<TopicPartition> partitions() {
    return disks().flatMap(disk -> disk.logs().keySet().stream()).collect(Collectors.toSet());
  }

  /** The broker of each directory on this machine, by its absolute path. */
  public Map<String, Integer> localDirectories() {
    return disks()
        .filter(disk -> !disk.directory().host().remote())
        .collect(
            Collectors.toMap(
                DirectoryLogs::key, DirectoryLogs::broker, (first, same) -> first, TreeMap::new));
  }

  Stream<DirectoryLogs> disks() {
    return byBroker.values().stream().flatMap(reader -> reader.stopped().disks().stream());
  }
}
