package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StorageTraces;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the logs that a ZooKeeper-mode broker created for partitions which it had before its start,
 * and did not copy from a leader. ZooKeeper itself keeps no trace of a new disk.
 */
final class RecreatedLogs {
  private static final String PARTITION = "([\\w.-]{1,249})-(\\d{1,9}) ";
  private static final Pattern STARTED = Pattern.compile("\\[KafkaServer id=\\d+] started");
  private static final Pattern CREATED =
      Pattern.compile("Created log for partition " + PARTITION + "in (.*?) with properties");
  private static final Pattern FOLLOWED =
      Pattern.compile("Truncating partition " + PARTITION + ".*local high watermark 0");
  private static final Pattern NEW_TOPIC =
      Pattern.compile("Creating (?:topic |\\d+ partitions for ')([\\w.-]{1,249})");

  /** The controller sends a broker all its partitions as soon as it has registered. */
  private static final double PAUSE_SECONDS = 5;

  private record Created(String folder, Instant at) {}

  private final Map<TopicPartition, Created> created = new HashMap<>();
  private final Set<String> newTopics = new HashSet<>();
  private boolean zooKeeper;
  private boolean emptyDirectory;

  /** Until this time of the log, a new log belongs to the start. */
  private double startEnds;

  void take(LogLine line) {
    if (line.contains("Loading logs from log dirs")) {
      emptyDirectory = false;
      newTopics.clear();
      startEnds = Double.MAX_VALUE;
    }
    emptyDirectory |=
        line.contains("Loaded 0 logs in") || line.contains("No logs found to be loaded");
    if (line.contains("created /controller_epoch with initial epoch")) {
      // The cluster is as new as the disk.
      emptyDirectory = false;
      created.clear();
    }
    if (line.find("] started", STARTED).isPresent()) {
      zooKeeper = true;
      startEnds = second(line) + PAUSE_SECONDS;
    }
    line.find("Creating ", NEW_TOPIC).ifPresent(found -> newTopics.add(found.group(1)));
    line.find("Created log for", CREATED)
        .ifPresent(found -> created(partition(found), found.group(3), second(line)));
    line.find("Truncating partition", FOLLOWED)
        .ifPresent(found -> created.remove(partition(found)));
  }

  /** Takes a log that a later start has found. One in another folder is not the empty one. */
  void loaded(TopicPartition id, String folder) {
    Created empty = created.get(id);
    if (empty != null && !empty.folder().equals(folder)) {
      created.remove(id);
    }
  }

  private void created(TopicPartition id, String folder, double second) {
    if (emptyDirectory && second <= startEnds && !newTopics.contains(id.topic())) {
      created.put(id, new Created(folder, Instant.ofEpochSecond((long) second)));
      startEnds = Math.max(startEnds, second + PAUSE_SECONDS);
    } else {
      created.remove(id);
    }
  }

  StorageTraces traces(int broker) {
    List<StorageTraces.NewDisk> disks = new ArrayList<>();
    if (zooKeeper) {
      created.forEach((id, log) ->
          disks.add(new StorageTraces.NewDisk(id, "", broker, ReplicaLog.NO_EPOCH, log.at())));
    }
    return new StorageTraces(disks, Set.of(), /* sinceCreation= */ false, List.of(), Set.of());
  }

  private static double second(LogLine line) {
    return LogTime.in(line.text()).map(LogTime::second).orElse(0.0);
  }

  private static TopicPartition partition(MatchResult found) {
    return new TopicPartition(found.group(1), Integer.parseInt(found.group(2)));
  }
}
