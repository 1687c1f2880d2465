package dev.kafkarecovery.disk;

import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartFault.Cause;
import dev.kafkarecovery.cluster.StartFault.Fact;
import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a broker's directories show about its start.
 *
 * @param running a process holds their lock. Faults are not looked for then: the files change
 * @param unflushed for each directory, the sizes of each log's segments that a recovery reads
 * @param topicIds of its logs
 * @param fillers the largest entries of each directory
 * @param unread why some files could not be checked
 */
public record DiskCheck(
    List<StartFault> faults,
    boolean running,
    List<Map<TopicPartition, NavigableMap<Long, Long>>> unflushed,
    Map<TopicPartition, String> topicIds,
    Map<String, List<StartFault.Filler>> fillers,
    boolean metadataLog,
    List<String> unread) {
  /** Whether a process holds the lock of one of the directories. */
  public static boolean running(BrokerSite site) {
    try {
      for (Path directory : site.directories()) {
        if (BrokerDisk.locked(new DiskFile(site.host(), directory))) {
          return true;
        }
      }
    } catch (IOException e) {
      // The check of the directory reports it.
    }
    return false;
  }

  /**
   * Checks all directories for all faults. Blocks.
   *
   * @param clusterId empty if no cluster has answered
   */
  public static DiskCheck of(BrokerSite site, int broker, String clusterId) {
    boolean running = running(site);
    List<StartFault> faults = new ArrayList<>();
    List<String> unread = new ArrayList<>();
    Map<DirectoryCheck, Properties> metas = new LinkedHashMap<>();
    for (Path path : site.directories()) {
      try {
        DirectoryCheck one = new DirectoryCheck(site.host(), path);
        metas.put(one, BrokerDisk.meta(one.directory()));
        faults.addAll(running ? Set.of() : one.faults());
        unread.addAll(one.unread());
      } catch (IOException | UncheckedIOException e) {
        unread.add(BrokerDisk.reason(e));
      }
    }
    Map<TopicPartition, String> topicIds = new HashMap<>();
    Map<String, List<StartFault.Filler>> fillers = new HashMap<>();
    for (DirectoryCheck one : metas.keySet()) {
      topicIds.putAll(one.topicIds());
      fillers.put(one.directory().toString(), one.fillers());
    }
    if (!running) {
      faults.addAll(identities(metas, broker, clusterId));
      faults.addAll(duplicates(metas.keySet()));
    }
    faults.sort(Comparator.comparing(StartFault::cause).thenComparing(StartFault::path));
    return new DiskCheck(
        faults,
        running,
        metas.keySet().stream().map(DirectoryCheck::unflushed).toList(),
        topicIds,
        fillers,
        metas.keySet().stream().anyMatch(DirectoryCheck::hasMetadataLog),
        unread);
  }

  private static List<StartFault> identities(
      Map<DirectoryCheck, Properties> metas, int broker, String clusterId) {
    List<StartFault> faults = new ArrayList<>();
    Set<String> stored =
        metas.values().stream()
            .map(meta -> meta.getProperty("cluster.id", ""))
            .filter(id -> !id.isEmpty())
            .collect(Collectors.toSet());
    String right = clusterId.isEmpty() && stored.size() == 1 ? stored.iterator().next() : clusterId;
    boolean zooKeeper =
        metas.values().stream().anyMatch(meta -> meta.containsKey("broker.id"))
            && metas.values().stream().noneMatch(DiskCheck::ofKraft);
    Map<String, DirectoryCheck> byId = new HashMap<>();
    // Of two directories with one ID, the one with more logs keeps it.
    for (DirectoryCheck one :
        metas.keySet().stream()
            .sorted(Comparator.comparing(each -> -each.logs().size()))
            .toList()) {
      Properties meta = Objects.requireNonNull(metas.get(one));
      String path = one.directory().toString();
      Optional<Integer> node = BrokerDisk.nodeId(meta);
      String cluster = meta.getProperty("cluster.id", "");
      if (zooKeeper && meta.isEmpty()) {
        // Such a broker writes the file itself, and would refuse the one of the remedy.
        continue;
      }
      if (node.isEmpty() || (node.get() == broker && ofKraft(meta) && cluster.isEmpty())) {
        faults.add(StartFault.of(Cause.META_PROPERTIES, path).with(Fact.CLUSTER_ID, right));
      } else if (node.get() != broker) {
        faults.add(StartFault.of(Cause.NODE_ID, path).with(Fact.STORED_ID, node.get().toString()));
      } else if (!cluster.isEmpty() && !cluster.equals(right)) {
        faults.add(
            StartFault.of(Cause.CLUSTER_ID, path)
                .with(Fact.STORED_ID, cluster)
                .with(Fact.CLUSTER_ID, right));
      }
      if (ofKraft(meta)) {
        faults.addAll(one.logsWithoutTopicId());
      }
      Optional.ofNullable(meta.getProperty("directory.id"))
          .map(id -> byId.putIfAbsent(id, one))
          .ifPresent(
              first ->
                  faults.add(
                      StartFault.of(Cause.DIRECTORY_ID, path)
                          .with(Fact.OTHER_PATH, first.directory().toString())));
    }
    return faults;
  }

  private static boolean ofKraft(Properties meta) {
    return meta.getProperty("version", "").equals("1");
  }

  private static List<StartFault> duplicates(Collection<DirectoryCheck> directories) {
    List<StartFault> faults = new ArrayList<>();
    Map<TopicPartition, DiskFile> seen = new HashMap<>();
    for (DirectoryCheck directory : directories) {
      directory
          .logs()
          .forEach(
              (id, folder) ->
                  Optional.ofNullable(seen.putIfAbsent(id, folder))
                      .ifPresent(first -> faults.add(duplicate(id, first, folder))));
    }
    return faults;
  }

  private static StartFault duplicate(TopicPartition id, DiskFile first, DiskFile second) {
    DiskLog one = scanned(id, first);
    DiskLog other = scanned(id, second);
    Optional<ReplicaLog> a = one.log(DiskLog.NO_TOPIC_ID).asOptional();
    Optional<ReplicaLog> b = other.log(DiskLog.NO_TOPIC_ID).asOptional();
    if (a.isEmpty() || b.isEmpty() || !one.topicId().equals(other.topicId())) {
      return StartFault.of(Cause.DUPLICATE_PARTITION, second.toString())
          .with(Fact.OTHER_PATH, first.toString());
    }
    boolean firstIsOlder = a.get().endsBefore(b.get().lastEpoch(), b.get().endOffset());
    ReplicaLog older = (firstIsOlder ? a : b).get();
    ReplicaLog newer = (firstIsOlder ? b : a).get();
    return StartFault.of(Cause.DUPLICATE_PARTITION, (firstIsOlder ? first : second).toString())
        .with(Fact.OTHER_PATH, (firstIsOlder ? second : first).toString())
        .with(
            Fact.FINDING,
            "This copy has offsets %d to %d and ends in epoch %d; the other has %d to %d and ends in epoch %d."
                .formatted(
                    older.startOffset(),
                    older.endOffset(),
                    older.lastEpoch(),
                    newer.startOffset(),
                    newer.endOffset(),
                    newer.lastEpoch()));
  }

  private static DiskLog scanned(TopicPartition id, DiskFile folder) {
    DiskLog log = new DiskLog(id, folder, DiskLog.Role.CURRENT, DirectoryCheckpoints.NONE);
    log.scan(DiskLog.NO_TOPIC_ID, Optional.empty());
    return log;
  }
}
