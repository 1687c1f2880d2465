package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The logs in a log directory that no broker serves from. Opening it reads no partition's folder,
 * so that an election waits only for the logs that it needs. A {@link StorageDirectory} checks
 * every file that a start depends on, and gives its logs in this form too.
 *
 * @param directory as it is now; the logs are read as they were when it was opened
 * @param clusterId empty if it is not recorded
 * @param logs of all partitions in it
 * @param ignored bad files of the directory itself
 * @param servedAtSecond when its high watermarks were last written; 0 if they are missing
 * @param running a process on its host holds its lock
 */
record DirectoryLogs(
    DiskFile directory,
    int broker,
    String clusterId,
    Map<TopicPartition, List<DiskLog>> logs,
    DirectoryCheckpoints checkpoints,
    List<String> ignored,
    Contents contents,
    boolean closedCleanly,
    boolean kraft,
    long servedAtSecond,
    boolean usesTieredStorage,
    boolean running) {
  /** Whether it is one of {@code log.dirs}, the {@code metadata.log.dir}, or both. */
  enum Contents {
    PARTITIONS,
    METADATA,
    BOTH
  }

  private static final Duration SILENCE = Duration.ofSeconds(30);

  DirectoryLogs {
    logs = Map.copyOf(logs);
  }

  /**
   * Looks at what is in a directory, not at the logs themselves.
   *
   * @param named the broker that the user says it belongs to
   * @throws ClusterException if it is none or cannot be read
   */
  static DirectoryLogs open(DiskFile directory, Optional<Integer> named, SegmentCaches caches) {
    try {
      boolean running = directory.locked();
      DiskFile listed = directory.tree();
      MetaProperties meta = MetaProperties.read(listed);
      Optional<Integer> written = meta.nodeId();
      Map<String, Checkpoint> files = new ConcurrentHashMap<>();
      listed
          .host()
          .batch(
              KafkaFiles.CHECKPOINTS,
              name -> files.put(name, Checkpoint.ofPartitions(listed.resolve(name))));
      DirectoryCheckpoints checkpoints =
          DirectoryCheckpoints.of(name -> files.getOrDefault(name, Checkpoint.ABSENT));
      Map<TopicPartition, List<DiskLog>> logs =
          logs(listed, checkpoints, caches.of(listed, written.or(() -> named).orElse(-1)));
      Contents contents = contents(listed, !logs.isEmpty());
      if (written.isEmpty() && logs.isEmpty() && contents == Contents.PARTITIONS) {
        throw new NoSuchFileException(MetaProperties.FILE);
      }
      if (written.isEmpty() && named.isEmpty()) {
        throw refused(
            directory,
            "its meta.properties is missing or corrupt: specify the broker ID, as in 3="
                + directory);
      }
      int broker = written.orElseGet(named::orElseThrow);
      if (named.orElse(broker) != broker) {
        throw refused(
            directory,
            "it belongs to broker %d. Broker %d does not start on it: correct the option, or the mount. Do not edit or delete meta.properties"
                .formatted(broker, named.orElse(broker)));
      }

      List<String> ignored = new ArrayList<>(checkpoints.faults().toList());
      if (written.isEmpty()) {
        ignored.add(
            "%s is missing or corrupt, so the broker ID is not verified"
                .formatted(directory.resolve(MetaProperties.FILE)));
      }
      return new DirectoryLogs(
          directory,
          broker,
          meta.clusterId(),
          logs,
          checkpoints,
          ignored,
          contents,
          listed.resolve(KafkaFiles.CLEAN_SHUTDOWN).exists(),
          meta.kraft(),
          servedAtSecond(listed),
          listed.resolve(KafkaFiles.REMOTE_INDEX_CACHE).exists(),
          running);
    } catch (NoSuchFileException e) {
      if (directory.path().toString().contains("{id}")) {
        throw refused(
            directory, "{id} needs --ssh or --broker-shell: write ID=DIR for each broker");
      }
      throw refused(
          directory,
          exists(directory)
              ? "it has no meta.properties: specify one of the broker's log.dirs"
              : "it does not exist: write DIR or ID=DIR, with one of the broker's log.dirs");
    } catch (IOException | UncheckedIOException e) {
      throw refused(directory, DiskFile.reason(e));
    }
  }

  /** Opens a directory of this machine, and refuses one that hangs. */
  static DirectoryLogs openLocal(Path path, Optional<Integer> broker, SegmentCaches caches) {
    DiskFile directory = new DiskFile(Host.local(), path);
    try {
      return new BackgroundTask<>("disk", () -> open(directory, broker, caches))
          .get(SILENCE)
          .orElseThrow(
              () -> refused(directory, "it did not respond within " + SILENCE.toSeconds() + " s"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw refused(directory, "reading it was interrupted");
    }
  }

  /**
   * Whether its broker seems to lead or follow from it. One that loads its logs writes no high
   * watermarks.
   */
  boolean mayServe() {
    ServingSigns signs = new ServingSigns(directory);
    if (running) {
      return signs.byHolder().orElseGet(() -> signs.recent(servedAtSecond));
    }
    return signs.recent(servedAtSecond) && lockHidden();
  }

  /** Whether a process in another container, or on another machine, could hold its lock unseen. */
  boolean lockHidden() {
    DiskFile lock = directory.resolve(KafkaFiles.LOCK);
    return !closedCleanly && lock.exists() && !lock.host().seesAllLocks(lock.path());
  }

  /** Whether its logs may have been written since it was opened. May wait for a few seconds. */
  boolean usedSince() {
    ServingSigns signs = new ServingSigns(directory);
    if (mayServe()) {
      var unused = signs.serves(servedAtSecond);
      return true;
    }
    return signs.changedFrom(servedAtSecond);
  }

  /** Whether its checkpoints show that a partition's log belongs in it. */
  boolean checkpointed(TopicPartition id) {
    // Kafka stops rewriting the high watermarks of a directory that was drained.
    return logs.isEmpty()
        ? checkpoints.recoveryPoints().offset(id).isPresent()
        : checkpoints.list(id);
  }

  static long servedAtSecond(DiskFile directory) {
    try {
      return directory.resolve(KafkaFiles.HIGH_WATERMARKS).stat().modified().getEpochSecond();
    } catch (IOException e) {
      return 0;
    }
  }

  private static Contents contents(DiskFile directory, boolean hasLogs) {
    if (!directory.resolve(MetadataFolder.NAME).exists()) {
      return Contents.PARTITIONS;
    }
    return hasLogs || directory.resolve(KafkaFiles.RECOVERY_POINTS).exists()
        ? Contents.BOTH
        : Contents.METADATA;
  }

  private static Map<TopicPartition, List<DiskLog>> logs(
      DiskFile directory, DirectoryCheckpoints checkpoints, SegmentCache cache) throws IOException {
    Map<TopicPartition, List<DiskLog>> logs = new HashMap<>();
    for (String entry : directory.names()) {
      Optional<DiskLog> log =
          KafkaFiles.PARTITION_FOLDER.matcher(entry).matches()
              ? DiskLog.in(directory.resolve(entry), checkpoints, cache)
              : Optional.empty();
      // The parent of log directories can hold names such as logs-1 too.
      if (log.isPresent() && !directory.resolve(entry).resolve(MetaProperties.FILE).exists()) {
        logs.computeIfAbsent(log.get().id(), any -> new ArrayList<>()).add(log.get());
      }
    }
    return logs;
  }

  static ClusterException refused(DiskFile directory, String why) {
    return new ClusterException(
        ClusterException.Kind.CONFIGURATION,
        "%s cannot be read as a stopped broker's log directory: %s".formatted(directory, why));
  }

  /** Whether a broker runs on a directory. Refuses one of which that cannot be found out. */
  static boolean locked(DiskFile directory) {
    try {
      return directory.locked();
    } catch (IOException e) {
      throw refused(directory, DiskFile.reason(e));
    }
  }

  /** Tells directories apart, also on different hosts. */
  String key() {
    return (directory.host().remote() ? broker + "=" : "")
        + directory.path().toAbsolutePath().normalize();
  }

  DirectoryLogs reopened(SegmentCaches caches) {
    return open(directory, Optional.of(broker), caches);
  }

  private static boolean exists(DiskFile directory) {
    try {
      return directory.host().stat(directory.path()).isPresent();
    } catch (IOException e) {
      return true;
    }
  }

  /** Whether each log has a topic ID, and some have one of these. Others are of deleted topics. */
  boolean hasTopicsOf(Set<String> topicIds) {
    boolean any = false;
    for (DiskLog log : logs.values().stream().flatMap(List::stream).toList()) {
      Optional<String> own;
      try {
        own = KafkaFiles.topicId(log.folder().resolve(LogFolder.TOPIC_FILE).text(256));
      } catch (IOException e) {
        return false;
      }
      if (own.isEmpty()) {
        return false;
      }
      any |= topicIds.contains(own.get());
    }
    return any;
  }
}
