package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.HostException;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A log directory of a stopped broker.
 *
 * @param directory as it is now; the logs are read as they were when it was opened
 * @param clusterId empty if it is not recorded
 * @param logs of all partitions in it
 * @param ignored bad files of the directory itself
 * @param running a process on its host holds its lock
 */
record BrokerDisk(
    DiskFile directory,
    int broker,
    String clusterId,
    Map<TopicPartition, List<DiskLog>> logs,
    DirectoryCheckpoints checkpoints,
    List<String> ignored,
    Contents contents,
    boolean closedCleanly,
    boolean usesTieredStorage,
    boolean running) {
  /** Whether it is one of {@code log.dirs}, the {@code metadata.log.dir}, or both. */
  enum Contents {
    PARTITIONS,
    METADATA,
    BOTH
  }

  static final String META = "meta.properties";

  /** Folders that end in {@code -delete} are not read. */
  static final Pattern PARTITION =
      Pattern.compile("([\\w.-]+)-(\\d{1,9})(?:\\.[0-9a-f]{32}-(stray|future))?");

  BrokerDisk {
    logs = Map.copyOf(logs);
  }

  /**
   * Looks at what is in a directory, not at the logs themselves.
   *
   * @param named the broker that the user says it belongs to
   * @throws ClusterException if it is none or cannot be read
   */
  static BrokerDisk open(DiskFile directory, Optional<Integer> named) {
    try {
      boolean running = locked(directory);
      DiskFile listed = new DiskFile(directory.host().tree(directory.path()), directory.path());
      Properties meta = meta(listed);
      Optional<Integer> written = nodeId(meta);
      DirectoryCheckpoints checkpoints = DirectoryCheckpoints.read(listed);
      Map<TopicPartition, List<DiskLog>> logs = logs(listed, checkpoints);
      Contents contents = contents(listed, !logs.isEmpty());
      if (written.isEmpty() && logs.isEmpty() && contents == Contents.PARTITIONS) {
        throw new NoSuchFileException(META);
      }
      int broker =
          written
              .or(() -> named)
              .orElseThrow(
                  () ->
                      refused(
                          directory,
                          "its meta.properties is missing or corrupt: specify the"
                              + " broker ID, as in 3="
                              + directory));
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
                .formatted(directory.resolve(META)));
      }
      return new BrokerDisk(
          directory,
          broker,
          meta.getProperty("cluster.id", ""),
          logs,
          checkpoints,
          ignored,
          contents,
          listed.resolve(StorageDirectory.CLEAN_SHUTDOWN).exists(),
          listed.resolve(StorageDirectory.REMOTE_INDEX_CACHE).exists(),
          running);
    } catch (NoSuchFileException e) {
      throw refused(
          directory,
          exists(directory)
              ? "it has no meta.properties: specify one of the broker's log.dirs"
              : "it does not exist: write DIR or ID=DIR, with one of the broker's log.dirs");
    } catch (IOException | UncheckedIOException e) {
      throw refused(directory, reason(e));
    }
  }

  /** Returns this disk, or throws a {@link ClusterException} if its broker is running. */
  BrokerDisk requireStopped() {
    if (running) {
      throw refused(
          directory,
          "broker %d is running on it, and its files may change: leave it out. If it keeps restarting, stop it, or check it with its --broker-log"
              .formatted(broker));
    }
    return this;
  }

  private static Contents contents(DiskFile directory, boolean hasLogs) {
    if (!directory.resolve(MetadataLogScan.FOLDER).exists()) {
      return Contents.PARTITIONS;
    }
    return hasLogs || directory.resolve("recovery-point-offset-checkpoint").exists()
        ? Contents.BOTH
        : Contents.METADATA;
  }

  /** Empty if the file is missing or corrupt. */
  static Properties meta(DiskFile directory) throws IOException {
    Properties meta = new Properties();
    try {
      meta.load(new StringReader(directory.resolve(META).text(64 * 1024)));
      return meta;
    } catch (NoSuchFileException | IllegalArgumentException e) {
      return new Properties();
    }
  }

  /** With ZooKeeper it is broker.id. */
  static Optional<Integer> nodeId(Properties meta) {
    return Optional.ofNullable(meta.getProperty("node.id", meta.getProperty("broker.id")))
        .map(String::strip)
        .filter(id -> id.matches("\\d{1,9}"))
        .map(Integer::valueOf);
  }

  private static Map<TopicPartition, List<DiskLog>> logs(
      DiskFile directory, DirectoryCheckpoints checkpoints) throws IOException {
    Map<TopicPartition, List<DiskLog>> logs = new HashMap<>();
    for (String entry : directory.names()) {
      Optional<DiskLog> log =
          PARTITION.matcher(entry).matches()
              ? DiskLog.in(directory.resolve(entry), checkpoints)
              : Optional.empty();
      // The parent of log directories can hold names such as logs-1 too.
      if (log.isPresent() && !directory.resolve(entry).resolve(META).exists()) {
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

  /** Whether a broker holds Kafka's lock. */
  static boolean locked(DiskFile directory) throws IOException {
    return directory.host().locked(directory.path().resolve(".lock"));
  }

  /** Tells directories apart, also on different hosts. */
  String key() {
    return (directory.host().remote() ? broker + "=" : "")
        + directory.path().toAbsolutePath().normalize();
  }

  /** Opens it again, unless its broker runs. */
  BrokerDisk reopened() {
    try {
      if (locked(directory)) {
        throw refused(directory, "broker %d is starting on it".formatted(broker));
      }
    } catch (IOException e) {
      throw refused(directory, reason(e));
    }
    return open(directory, Optional.of(broker)).requireStopped();
  }

  static String reason(Exception failure) {
    // The message of many of these is the path alone.
    if (failure instanceof HostException) {
      return String.valueOf(failure.getMessage());
    }
    return failure instanceof AccessDeniedException denied
        ? "no permission to read %s".formatted(denied.getFile())
        : "%s (%s)".formatted(failure.getMessage(), failure.getClass().getSimpleName());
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
