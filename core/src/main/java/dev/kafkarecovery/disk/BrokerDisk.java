package dev.kafkarecovery.disk;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A log directory of a stopped broker.
 *
 * @param clusterId empty if it is not recorded
 * @param logs of all partitions in it
 * @param ignored bad files of the directory itself
 * @param running a process on this machine holds its lock
 */
record BrokerDisk(
    Path directory,
    int broker,
    String clusterId,
    Map<TopicPartition, List<DiskLog>> logs,
    DirectoryCheckpoints checkpoints,
    List<String> ignored,
    Contents contents,
    boolean running) {
  /** Whether it is one of {@code log.dirs}, the {@code metadata.log.dir}, or both. */
  enum Contents {
    PARTITIONS,
    METADATA,
    BOTH
  }

  private static final String META = "meta.properties";

  /** Folders that end in {@code -delete} are not read. */
  private static final Pattern PARTITION =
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
  static BrokerDisk open(Path directory, Optional<Integer> named) {
    try {
      Properties meta = meta(directory);
      // With ZooKeeper it is broker.id.
      Optional<Integer> written =
          Optional.ofNullable(meta.getProperty("node.id", meta.getProperty("broker.id")))
              .map(String::strip)
              .filter(id -> id.matches("\\d{1,9}"))
              .map(Integer::valueOf);
      DirectoryCheckpoints checkpoints = DirectoryCheckpoints.read(directory);
      Map<TopicPartition, List<DiskLog>> logs = logs(directory, checkpoints);
      Contents contents = contents(directory, !logs.isEmpty());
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
        throw refused(directory, "it belongs to broker " + broker);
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
          locked(directory));
    } catch (NoSuchFileException e) {
      throw refused(directory, "it has no meta.properties: specify one of the broker's log.dirs");
    } catch (IOException | UncheckedIOException e) {
      throw refused(directory, reason(e));
    }
  }

  /** Returns this disk, or throws a {@link ClusterException} if its broker is running. */
  BrokerDisk requireStopped() {
    if (running) {
      throw refused(
          directory, "broker %d is running on it and is queried directly".formatted(broker));
    }
    return this;
  }

  private static Contents contents(Path directory, boolean hasLogs) {
    if (!Files.isDirectory(directory.resolve(MetadataLogScan.FOLDER))) {
      return Contents.PARTITIONS;
    }
    return hasLogs || Files.exists(directory.resolve("recovery-point-offset-checkpoint"))
        ? Contents.BOTH
        : Contents.METADATA;
  }

  private static Properties meta(Path directory) throws IOException {
    Properties meta = new Properties();
    try (InputStream in = Files.newInputStream(directory.resolve(META))) {
      meta.load(in);
      return meta;
    } catch (NoSuchFileException | IllegalArgumentException e) {
      return new Properties();
    }
  }

  private static Map<TopicPartition, List<DiskLog>> logs(
      Path directory, DirectoryCheckpoints checkpoints) throws IOException {
    Map<TopicPartition, List<DiskLog>> logs = new HashMap<>();
    try (Stream<Path> folders = Files.list(directory)) {
      for (Path folder : folders.toList()) {
        Matcher name = PARTITION.matcher(String.valueOf(folder.getFileName()));
        // The parent of log directories can hold names such as logs-1 too.
        if (name.matches()
            && !name.group(1).equals("__cluster_metadata")
            && !Files.exists(folder.resolve(META))) {
          TopicPartition id = new TopicPartition(name.group(1), Integer.parseInt(name.group(2)));
          DiskLog.Role role =
              name.group(3) == null
                  ? DiskLog.Role.CURRENT
                  : DiskLog.Role.valueOf(name.group(3).toUpperCase(Locale.ROOT));
          logs.computeIfAbsent(id, any -> new ArrayList<>())
              .add(new DiskLog(id, folder, role, checkpoints));
        }
      }
    }
    return logs;
  }

  static ClusterException refused(Path directory, String why) {
    return new ClusterException(
        ClusterException.Kind.CONFIGURATION,
        "%s cannot be read as a stopped broker's log directory: %s".formatted(directory, why));
  }

  /** Whether a broker on this machine holds Kafka's lock. Makes no file, and keeps no lock. */
  private static boolean locked(Path directory) throws IOException {
    try (FileChannel file = FileChannel.open(directory.resolve(".lock"))) {
      try (FileLock lock = file.tryLock(0, Long.MAX_VALUE, /* shared= */ true)) {
        return lock == null;
      } catch (OverlappingFileLockException e) {
        return true;
      } catch (IOException e) {
        // A file system without locks. Whether the broker is live is known to the cluster as well.
        return false;
      }
    } catch (NoSuchFileException | AccessDeniedException e) {
      return false;
    }
  }

  static String reason(Exception failure) {
    // The message of many of these is the path alone.
    return failure instanceof AccessDeniedException denied
        ? "no permission to read %s".formatted(denied.getFile())
        : "%s (%s)".formatted(failure.getMessage(), failure.getClass().getSimpleName());
  }
}
