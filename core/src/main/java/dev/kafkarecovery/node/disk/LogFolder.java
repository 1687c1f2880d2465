package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A folder that Kafka loads as a log, or that holds segments under another name.
 *
 * @param files by name
 * @param content what was read of them
 */
public record LogFolder(Path path, Host.Stat stat, Map<String, Host.Stat> files, Content content) {
  public static final String TOPIC_FILE = "partition.metadata";
  public static final String EPOCH_FILE = "leader-epoch-checkpoint";
  private static final int MAX_TEXT = 32 << 20;

  /** What stays the same as long as the files do, so that it is read once. */
  public static final class Content {
    private final Optional<TopicPartition> partition;
    private final Optional<DiskLog> log;
    private final List<String> misnamed = new ArrayList<>();
    private final List<String> unexpected = new ArrayList<>();
    private final NavigableMap<Long, Long> segments = new TreeMap<>();

    private volatile Optional<String> topicId = Optional.empty();
    private volatile boolean corruptEpochs;
    private volatile OptionalLong firstEpochStart = OptionalLong.empty();
    private volatile OptionalInt lastEpoch = OptionalInt.empty();
    private volatile String unread = "";

    Content(
        Optional<TopicPartition> partition, Optional<DiskLog> log, Map<String, Host.Stat> files) {
      this.partition = partition;
      this.log = log;
      files.forEach((name, stat) -> {
        if (KafkaFiles.segment(name)) {
          segments.merge(KafkaFiles.offset(name), stat.size(), Math::max);

        } else if (!stat.directory() && !KafkaFiles.ofLog(name)) {
          (KafkaFiles.misnamed(name) ? misnamed : unexpected).add(name);
        }
      });
    }

    /** Reads the side files. It may be abandoned and repeated, as {@link Host#batch} demands. */
    void read(DiskFile folder, Map<String, Host.Stat> files) {
      try {
        if (files.containsKey(TOPIC_FILE)) {
          topicId = KafkaFiles.topicId(folder.resolve(TOPIC_FILE).text(MAX_TEXT));
        }
        if (files.containsKey(EPOCH_FILE)) {
          String epochs = folder.resolve(EPOCH_FILE).text(MAX_TEXT);
          corruptEpochs = !KafkaFiles.checkpoint(epochs, /* ofEpochs= */ true);
          List<String> lines = epochs.lines().limit(3).toList();
          if (!corruptEpochs && lines.size() == 3) {
            String last = epochs.strip().lines().reduce("", (earlier, later) -> later).strip();
            lastEpoch = OptionalInt.of(Integer.parseInt(last.split("\\s+", -1)[0]));
            String entry = lines.get(2).strip();
            firstEpochStart =
                OptionalLong.of(Long.parseLong(entry.substring(entry.lastIndexOf(' ') + 1)));
          }
        }
      } catch (IOException e) {
        unread = DiskFile.reason(e);
      } catch (NumberFormatException e) {
        corruptEpochs = true;
      }
    }
  }

  /** Whether two listings have the same files with the same content, whoever owns them. */
  static boolean sameFiles(Map<String, Host.Stat> files, Map<String, Host.Stat> other) {
    if (files.size() != other.size()) {
      return false;
    }
    for (Map.Entry<String, Host.Stat> file : files.entrySet()) {
      if (!sameFile(file.getValue(), other.get(file.getKey()))) {
        return false;
      }
    }
    return true;
  }

  static boolean sameFile(Host.@Nullable Stat stat, Host.@Nullable Stat other) {
    if (stat == null || other == null) {
      return stat == null && other == null;
    }
    return stat.inode() == other.inode()
        && stat.size() == other.size()
        && stat.modified().equals(other.modified());
  }

  public String name() {
    return String.valueOf(path.getFileName());
  }

  /** Empty for the metadata log, and for a log that is stray, on the move or being deleted. */
  public Optional<TopicPartition> partition() {
    return content.partition;
  }

  /** The same, also for a log that is stray or on the move. */
  public Optional<TopicPartition> anyPartition() {
    return content.log.map(DiskLog::id);
  }

  public boolean stray() {
    return content.log.filter(log -> log.role() == DiskLog.Role.STRAY).isPresent();
  }

  /** Empty if its {@code partition.metadata} is missing or corrupt. */
  public Optional<String> topicId() {
    return content.topicId;
  }

  public boolean corruptTopicFile() {
    return files.containsKey(TOPIC_FILE) && content.topicId.isEmpty() && unread().isEmpty();
  }

  /** The last leader epoch in its checkpoint; empty if that has none, or is corrupt. */
  public OptionalInt lastEpoch() {
    return content.lastEpoch;
  }

  public boolean corruptEpochs() {
    return content.corruptEpochs;
  }

  /** Files in whose names Kafka looks for an offset, and finds none. */
  public List<String> misnamed() {
    return content.misnamed;
  }

  /** Files that Kafka neither wrote nor reads. */
  public List<String> unexpected() {
    return content.unexpected;
  }

  /** Why its side files could not be read; empty if they were. */
  public String unread() {
    return content.unread;
  }

  /** The size of each segment, by base offset. */
  public NavigableMap<Long, Long> segments() {
    return Collections.unmodifiableNavigableMap(content.segments);
  }

  /**
   * Whether segments before its first are gone, and not by retention: Kafka then moves the first
   * entry of the epoch checkpoint too. So it is with a log whose start is in tiered storage.
   */
  private boolean lacksOldestSegments() {
    return !content.segments.isEmpty()
        && content.firstEpochStart.orElse(Long.MAX_VALUE) < content.segments.firstKey();
  }

  /** Whether it has each segment of a copy of its log, but for those that have expired. */
  public boolean hasSegmentsOf(LogFolder copy) {
    for (Map.Entry<Long, Long> segment : copy.content.segments.entrySet()) {
      boolean expired =
          content.segments.floorKey(segment.getKey()) == null
              && content.firstEpochStart.isPresent()
              && !lacksOldestSegments();
      if (!expired && content.segments.getOrDefault(segment.getKey(), 0L) < segment.getValue()) {
        return false;
      }
    }
    return true;
  }

  public boolean hasRecords() {
    for (long size : content.segments.values()) {
      if (size > 0) {
        return true;
      }
    }
    return false;
  }

  public long bytes() {
    return files.values().stream().mapToLong(Host.Stat::size).sum();
  }

  Optional<DiskLog> diskLog() {
    return content.log;
  }

  /**
   * What it holds, of whatever topic. Reads it unless that was done. Empty if it cannot be read.
   */
  public Optional<ReplicaLog> log() {
    if (content.log.isEmpty()) {
      return Optional.empty();
    }
    content.log.get().scan(DiskLog.NO_TOPIC_ID, Optional.empty());
    return content.log.get().log(DiskLog.NO_TOPIC_ID).asOptional();
  }

  /** Whether it may hold more than {@link #log} shows. */
  public boolean damaged() {
    return content.log.filter(log -> !log.damage().isEmpty()).isPresent();
  }
}
