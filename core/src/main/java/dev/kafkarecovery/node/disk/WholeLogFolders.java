package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Sorts the folders with records, stray ones included, into those that can be saved whole and the
 * rest. A log is read by its partition and topic ID, which finds only the newest such folder.
 *
 * @param savable the log in each folder that can be saved
 * @param refused why each of the rest cannot be saved
 * @param damaged folders that may hold more than can be read
 * @param flaws finds those of a savable log, by reading the ends of its closed segments
 */
public record WholeLogFolders(
    Map<Path, LogTail> savable,
    Map<Path, String> refused,
    List<Path> damaged,
    Function<LogTail, List<LogFlaw>> flaws) {
  public List<LogTail> logs() {
    return List.copyOf(savable.values());
  }

  /** Reads the ends of the logs of the wanted topics. */
  public static WholeLogFolders of(NodeDisk disk, Predicate<String> topics) {
    Map<TopicPartition, List<LogFolder>> byPartition = new TreeMap<>();
    for (StorageDirectory directory : disk.directories()) {
      for (LogFolder folder : directory.folders()) {
        Optional<TopicPartition> id = folder.anyPartition();
        if (id.isPresent() && folder.hasRecords() && topics.test(id.get().topic())) {
          byPartition.computeIfAbsent(id.get(), any -> new ArrayList<>()).add(folder);
        }
      }
    }
    Map<Path, LogTail> logs = new LinkedHashMap<>();
    Map<Path, String> refused = new TreeMap<>();
    List<Path> damaged = new ArrayList<>();
    Map<LogTail, DiskLog> sources = new HashMap<>();
    for (List<LogFolder> folders : byPartition.values()) {
      for (LogFolder folder : folders) {
        boolean unfinishedCopy = folder.diskLog().orElseThrow().role() == DiskLog.Role.FUTURE;
        if (folder.topicId().isEmpty()) {
          refused.put(folder.path(), "it has no valid partition.metadata");
        } else if (folders.stream().noneMatch(other -> hides(other, folder))) {
          LogTail log = whole(folder, disk.node());
          logs.put(folder.path(), log);
          sources.put(log, folder.diskLog().orElseThrow());
          if (folder.damaged()) {
            damaged.add(folder.path());
          }
        } else if (!unfinishedCopy) {
          refused.put(folder.path(), "only the newest folder of a partition can be saved");
        }
      }
    }
    logs.values().removeIf(log -> log.from() >= log.to());
    return new WholeLogFolders(
        logs, refused, damaged, log -> flawsOf(Objects.requireNonNull(sources.get(log))));
  }

  private static List<LogFlaw> flawsOf(DiskLog log) {
    log.folder().host().batch(List.copyOf(log.plain().uncheckedSegments()), Runnable::run);
    return log.plain().flaws(/* mayBeTiered= */ true);
  }

  private static boolean hides(LogFolder other, LogFolder folder) {
    boolean sameTopic = other.topicId().isEmpty() || other.topicId().equals(folder.topicId());
    Optional<ReplicaLog> own = folder.log();
    Optional<ReplicaLog> rival = other.log();
    return sameTopic
        && own.isPresent()
        && rival.isPresent()
        && own.get().endsBefore(rival.get().lastEpoch(), rival.get().endOffset());
  }

  private static LogTail whole(LogFolder folder, int node) {
    long start = folder.segments().firstKey();
    // A log whose end cannot be read must not pass for an empty one.
    long end = folder.log().map(ReplicaLog::endOffset).orElse(Long.MAX_VALUE);
    return new LogTail(
        folder.anyPartition().orElseThrow(),
        folder.topicId().orElseThrow(),
        node,
        Math.max(start, folder.log().map(ReplicaLog::startOffset).orElse(start)),
        end);
  }
}
