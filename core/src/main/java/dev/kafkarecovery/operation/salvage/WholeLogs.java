package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.UnsavedFolder;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.BrokerSite;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.NodeLayout;
import dev.kafkarecovery.node.disk.StorageDirectory;
import dev.kafkarecovery.node.disk.WholeLogFolders;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TruncatedRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Saves whole logs from stopped brokers' disks. It asks no cluster, because it is for topics that
 * the cluster does not know.
 */
public final class WholeLogs {
  /**
   * What was saved.
   *
   * @param failed why each of the others is not
   * @param refused each folder that is not among the logs, with the reason
   * @param gaps what saved logs may lack
   */
  public record Result(
      List<LogTail> logs, Map<LogTail, String> failed, List<String> refused, List<String> gaps) {}

  private WholeLogs() {}

  /**
   * Blocks.
   *
   * @param topics empty for all
   * @param write false to only list the logs, and check the directory
   * @param journal takes a cluster ID and an event for its journal, before and after the copying
   * @throws SalvageException if the directory cannot be used
   */
  public static Result save(
      List<NodeDisk> read,
      Set<String> topics,
      Path directory,
      boolean write,
      BiConsumer<String, IncidentEvent> journal,
      BooleanSupplier stop)
      throws InterruptedException {

    List<LogTail> logs = new ArrayList<>();
    List<WholeLogFolders> sorted = new ArrayList<>();
    List<UnsavedFolder> refused = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    String clusterId = "";
    for (NodeDisk disk : read) {

      WholeLogFolders folders =
          WholeLogFolders.of(disk, topic -> topics.isEmpty() || topics.contains(topic));
      logs.addAll(folders.logs());
      sorted.add(folders);
      folders
          .refused()
          .forEach(
              (path, why) -> refused.add(new UnsavedFolder(disk.node(), path.toString(), why)));
      for (Path path : folders.damaged()) {
        gaps.add(
            "%s on broker %d is damaged, and may hold more than is saved"
                .formatted(path, disk.node()));
      }
      for (StorageDirectory logDir : disk.directories()) {
        clusterId = clusterId.isEmpty() ? logDir.meta().clusterId() : clusterId;
      }
    }
    try (Salvager salvager = new Salvager(directory, clusterId, BrokerDisks.of(read)::readLog)) {
      if (write) {
        salvager.check();
        journal.accept(
            clusterId,
            event(directory, sorted, refused, log -> Optional.of("its save did not finish")));
        for (WholeLogFolders folders : sorted) {
          for (LogTail log : folders.logs()) {
            if (!stop.getAsBoolean()) {
              salvager.noteGaps(rangeOf(log), folders.flaws().apply(log));
            }
          }
        }
      }
      Result copied = copy(logs, salvager, write, stop);
      if (write) {
        journal.accept(
            clusterId,
            event(
                directory, sorted, refused, log -> Optional.ofNullable(copied.failed().get(log))));
      }
      gaps.addAll(copied.gaps());
      return new Result(
          logs, copied.failed(), refused.stream().map(UnsavedFolder::withReason).toList(), gaps);
    }
  }

  private static IncidentEvent event(
      Path directory,
      List<WholeLogFolders> disks,
      List<UnsavedFolder> refused,
      Function<LogTail, Optional<String>> whyUnsaved) {
    List<String> saved = new ArrayList<>();
    List<TopicPartition> partitions = new ArrayList<>();
    List<UnsavedFolder> unsaved = new ArrayList<>(refused);
    for (WholeLogFolders disk : disks) {
      for (Map.Entry<Path, LogTail> folder : disk.savable().entrySet()) {
        int broker = folder.getValue().broker();
        String path = folder.getKey().toString();
        Optional<String> why = whyUnsaved.apply(folder.getValue());
        if (why.isPresent()) {
          unsaved.add(new UnsavedFolder(broker, path, why.get()));
        } else {
          saved.add(UnsavedFolder.subject(broker, path));
          partitions.add(folder.getValue().id());
        }
      }
    }
    return new IncidentEvent.WholeLogsSaved(
        directory.toAbsolutePath().toString(), saved, unsaved, Optional.of(partitions));
  }

  public static Result copy(
      List<LogTail> logs, Salvager salvager, boolean write, BooleanSupplier stop)
      throws InterruptedException {
    Map<LogTail, String> failed = new LinkedHashMap<>();
    Map<TruncatedRange, LogTail> ranges = new LinkedHashMap<>();
    Queue<String> gaps = new ConcurrentLinkedQueue<>();
    salvager.check();
    for (LogTail log : write ? logs : List.<LogTail>of()) {
      if (log.to() == Long.MAX_VALUE) {
        failed.put(log, "its end cannot be read");
      } else {
        TruncatedRange range = rangeOf(log);
        ranges.put(range, log);
        salvager.estimate(range, log.bytes());
        // A lost segment can hide a transaction's marker from a restore, which skips internal
        // topics.
        if (log.gaps().isPresent() && !log.id().internal()) {
          salvager.noteGaps(range, log.gaps().get());
        }
      }
    }

    Map<TruncatedRange, String> unsaved = salvager.save(List.copyOf(ranges.keySet()), stop, gaps);
    ranges.forEach((range, log) ->
        Optional.ofNullable(unsaved.get(range)).ifPresent(why -> failed.put(log, why)));
    return new Result(logs, failed, List.of(), gaps.stream().sorted().toList());
  }

  private static TruncatedRange rangeOf(LogTail log) {
    return new TruncatedRange(
        log.id(), log.topicId(), log.broker(), log.broker(), log.from(), log.to(), log.from());
  }

  /**
   * Reads a disk for {@link #save}.
   *
   * @throws SalvageException if a process runs on it, or a part of it cannot be read
   */
  public static NodeDisk readStopped(BrokerDisks disks, Broker node) throws InterruptedException {
    NodeDisk disk = read(disks, node);
    if (disk.running() || !disk.unread().isEmpty()) {
      throw unreadable(node, disk.running() ? "a process runs on it" : disk.unread().get(0));
    }
    return disk;
  }

  public static NodeDisk read(BrokerDisks disks, Broker node) throws InterruptedException {
    return Activity.during(BrokerDisks.reading(node.id()), () -> readDisk(disks, node));
  }

  private static NodeDisk readDisk(BrokerDisks disks, Broker node) throws InterruptedException {
    try {
      BrokerSite site = disks.awaitSite(node);
      NodeLayout layout = NodeLayout.of(site, node.id(), List.of());
      for (Path named :
          layout.named() && !layout.configured() ? site.directories() : List.<Path>of()) {
        if (site.host().locate(named).isEmpty()) {
          throw unreadable(node, named + " does not exist");
        }
      }
      NodeDisk disk = NodeDisk.read(site.host(), node.id(), layout, Optional.empty(), disks);
      if (disk.directories().isEmpty()) {
        throw unreadable(
            node, disk.unread().stream().findFirst().orElse("no directory of it was found"));
      }
      return disk;
    } catch (ExecutionException | IOException | HostException e) {
      throw unreadable(
          node, String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
    }
  }

  private static SalvageException unreadable(Broker node, String problem) {
    return new SalvageException(
        "the disk of broker %d cannot be read: %s".formatted(node.id(), problem));
  }

  /**
   * For each of these disks, the IDs of the topics of which the directory has all that can be
   * saved.
   */
  public static Map<Integer, Set<String>> saved(Path directory, Collection<NodeDisk> disks) {
    List<TruncatedRange> ranges;
    try {
      ranges = SalvageContents.read(directory).ranges().stream().map(SavedRange::range).toList();
    } catch (SalvageException e) {
      // Records in a directory that is missing or damaged count as not saved.
      return Map.of();
    }
    Map<Integer, Set<String>> saved = new HashMap<>();
    for (NodeDisk disk : disks) {
      Set<LogTail> held = new HashSet<>();
      for (TruncatedRange range : ranges) {
        if (range.broker() == disk.node()) {
          held.add(
              new LogTail(
                  range.partition(), range.topicId(), range.broker(), range.from(), range.to()));
        }
      }
      Set<String> topicIds =
          held.stream().map(LogTail::topicId).collect(Collectors.toCollection(HashSet::new));
      Set<String> topics = held.stream().map(log -> log.id().topic()).collect(Collectors.toSet());
      WholeLogFolders.of(disk, topics::contains).logs().stream()
          .filter(log -> !held.contains(log))
          .forEach(log -> topicIds.remove(log.topicId()));
      saved.put(disk.node(), topicIds);
    }
    return Collections.unmodifiableMap(saved);
  }
}
