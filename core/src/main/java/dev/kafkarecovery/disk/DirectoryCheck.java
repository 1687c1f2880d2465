package dev.kafkarecovery.disk;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartFault.Cause;
import dev.kafkarecovery.cluster.StartFault.Fact;
import dev.kafkarecovery.cluster.StartFault.Filler;
import dev.kafkarecovery.cluster.StartFault.Use;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Looks at one log directory for what would stop its broker. */
final class DirectoryCheck {
  /** Kafka writes its checkpoints and indexes before it deletes anything. */
  private static final long LEAST_ROOM = 16L << 20;

  private static final String TOPIC_FILE = "partition.metadata";
  private static final int FILLERS = 20;
  private static final int MAX_TEXT = 32 << 20;

  private final DiskFile directory;
  private final Map<String, Host.Stat> top;
  private final Map<String, Map<String, Host.Stat>> folders = new TreeMap<>();
  private final Map<TopicPartition, DiskFile> logs = new TreeMap<>();
  private final Map<TopicPartition, String> topicIds = new ConcurrentSkipListMap<>();
  private final Set<StartFault> faults = ConcurrentHashMap.newKeySet();
  private final Set<String> unread = new ConcurrentSkipListSet<>();

  DirectoryCheck(Host host, Path path) throws IOException {
    directory = new DiskFile(host.tree(path), path);
    top = directory.list();
    for (Map.Entry<String, Host.Stat> entry : top.entrySet()) {
      Matcher name = BrokerDisk.PARTITION.matcher(entry.getKey());
      if (entry.getValue().directory() && !KafkaFiles.folder(entry.getKey())) {
        faults.add(StartFault.of(Cause.FOREIGN_FOLDER, path + "/" + entry.getKey()));
      } else if (entry.getValue().directory()) {
        DiskFile folder = directory.resolve(entry.getKey());
        try {
          folders.put(entry.getKey(), folder.list());
        } catch (IOException e) {
          unread.add(BrokerDisk.reason(e));
        }
        if (name.matches()
            && name.group(3) == null
            && !entry.getKey().equals(MetadataLogScan.FOLDER)) {
          logs.put(new TopicPartition(name.group(1), Integer.parseInt(name.group(2))), folder);
        }
      }
    }
  }

  DiskFile directory() {
    return directory;
  }

  Map<TopicPartition, DiskFile> logs() {
    return logs;
  }

  Map<TopicPartition, String> topicIds() {
    return topicIds;
  }

  /** Why files could not be checked. */
  Set<String> unread() {
    return unread;
  }

  boolean hasMetadataLog() {
    return top.containsKey(MetadataLogScan.FOLDER);
  }

  /** The sizes of each log's segments from its recovery point on, by base offset. */
  Map<TopicPartition, NavigableMap<Long, Long>> unflushed() {
    Checkpoint points = Checkpoint.ofPartitions(directory.resolve(KafkaFiles.CHECKPOINTS.get(0)));
    Map<TopicPartition, NavigableMap<Long, Long>> all = new HashMap<>();
    logs.forEach(
        (id, folder) -> {
          NavigableMap<Long, Long> sizes = new TreeMap<>();
          folders
              .getOrDefault(folder.name(), Map.of())
              .forEach(
                  (name, stat) -> {
                    if (name.length() == 24
                        && name.startsWith("00")
                        && name.endsWith(".log")
                        && name.chars().limit(20).allMatch(Character::isDigit)) {
                      sizes.put(Long.valueOf(name.substring(0, 20)), stat.size());
                    }
                  });
          sizes
              .headMap(Objects.requireNonNullElse(sizes.floorKey(points.offset(id).orElse(0L)), 0L))
              .clear();
          all.put(id, sizes);
        });
    return all;
  }

  /** The faults that need no other directory to be seen. */
  Set<StartFault> faults() throws IOException {
    checkRoom();
    checkPermissions();
    folders.forEach(this::checkNames);
    List<DiskFile> files = new ArrayList<>();
    KafkaFiles.CHECKPOINTS.stream()
        .filter(top::containsKey)
        .map(directory::resolve)
        .forEach(files::add);
    // Kafka also loads the logs that are stray, on the move or marked for deletion.
    folders.forEach(
        (name, inner) ->
            Stream.of(DiskLog.EPOCH_FILE, TOPIC_FILE)
                .filter(inner::containsKey)
                .map(directory.resolve(name)::resolve)
                .forEach(files::add));
    Map<DiskFile, TopicPartition> owners = new HashMap<>();
    logs.forEach((id, folder) -> owners.put(folder.resolve(TOPIC_FILE), id));
    directory.host().batch(files, file -> checkFile(file, Optional.ofNullable(owners.get(file))));
    if (hasMetadataLog()) {
      checkMetadataLog(directory.resolve(MetadataLogScan.FOLDER));
    }
    return faults;
  }

  private void checkNames(String folder, Map<String, Host.Stat> files) {
    files.forEach(
        (name, stat) -> {
          if (!stat.directory() && KafkaFiles.misnamed(name)) {
            faults.add(
                StartFault.of(Cause.FOREIGN_FOLDER, directory + "/" + folder + "/" + name)
                    .with(
                        Fact.FINDING,
                        "Kafka takes it for a file of a segment, but its name is no offset."));
          }
        });
  }

  private void checkFile(DiskFile file, Optional<TopicPartition> owner) {
    try {
      String text = file.text(MAX_TEXT);
      boolean ofEpochs = file.name().equals(DiskLog.EPOCH_FILE);
      if (file.name().equals(TOPIC_FILE)) {
        KafkaFiles.topicId(text)
            .ifPresentOrElse(
                id -> owner.ifPresent(log -> topicIds.put(log, id)),
                () -> corrupt(Cause.PARTITION_METADATA, file));
      } else if (!KafkaFiles.checkpoint(text, ofEpochs)) {
        corrupt(ofEpochs ? Cause.EPOCH_CHECKPOINT : Cause.CHECKPOINT, file);
      }
    } catch (IOException e) {
      unread.add(BrokerDisk.reason(e));
    }
  }

  private void corrupt(Cause cause, DiskFile file) {
    Path metadataLog = directory.resolve(MetadataLogScan.FOLDER).path();
    faults.add(
        file.path().startsWith(metadataLog)
            ? StartFault.of(Cause.METADATA_LOG, metadataLog.toString())
                .with(Fact.FINDING, "On the disk, %s is corrupt.".formatted(file.name()))
            : StartFault.of(cause, file.toString()));
  }

  /** A KRaft broker takes a log without a topic ID for a stray, and begins the partition anew. */
  List<StartFault> logsWithoutTopicId() {
    return logs.values().stream()
        .filter(
            folder -> {
              Map<String, Host.Stat> files = folders.getOrDefault(folder.name(), Map.of());
              return !files.containsKey(TOPIC_FILE)
                  && files.entrySet().stream()
                      .anyMatch(one -> one.getKey().endsWith(".log") && one.getValue().size() > 0);
            })
        .map(
            folder ->
                StartFault.of(Cause.PARTITION_METADATA, folder.resolve(TOPIC_FILE).toString())
                    .with(
                        Fact.FINDING,
                        "It is missing. Kafka may start all the same, set the log aside as a stray, and serve the partition empty."))
        .toList();
  }

  private void checkMetadataLog(DiskFile folder) {
    Optional<String> damage = MetadataLogScan.fatalDamage(folder);
    try {
      DiskFile state = folder.resolve("quorum-state");
      if (state.exists() && !state.text(MAX_TEXT).strip().matches("(?s)\\{.*data_version.*}")) {
        damage = Optional.of("quorum-state is corrupt");
      }
    } catch (IOException e) {
      unread.add(BrokerDisk.reason(e));
    }
    damage.ifPresent(
        what ->
            faults.add(
                StartFault.of(Cause.METADATA_LOG, folder.toString())
                    .with(Fact.FINDING, "On the disk, %s.".formatted(what))));
  }

  private void checkRoom() throws IOException {
    Host.Space space = directory.host().space(directory.path());
    if (space.outOfInodes()
        || space.usableBytes() < Math.min(LEAST_ROOM, space.totalBytes() / 50)) {
      faults.add(
          StartFault.of(Cause.FULL_VOLUME, directory.toString())
              .with(fillers())
              .with(
                  Fact.FINDING,
                  space.outOfInodes()
                      ? "The volume has no free inode."
                      : "The volume has %d KiB of free space, of %d MiB."
                          .formatted(space.usableBytes() >> 10, space.totalBytes() >> 20)));
    }
  }

  /** The largest entries. */
  List<Filler> fillers() {
    Map<String, TopicPartition> partitions = new HashMap<>();
    logs.forEach((id, folder) -> partitions.put(folder.name(), id));
    List<Filler> fillers = new ArrayList<>();
    top.forEach(
        (name, stat) -> {
          String path = directory + "/" + name;
          if (folders.containsKey(name)) {
            fillers.add(
                new Filler(
                    path,
                    folders.get(name).values().stream().mapToLong(Host.Stat::size).sum(),
                    name.endsWith("-delete") ? Use.DELETED : Use.NEEDED,
                    Optional.ofNullable(partitions.get(name))));
          } else if (!stat.directory() && !KafkaFiles.file(name)) {
            fillers.add(new Filler(path, stat.size(), Use.NOT_KAFKAS, Optional.empty()));
          }
        });
    return fillers.stream()
        .filter(one -> one.bytes() > 0)
        .sorted(Comparator.comparingLong(Filler::bytes).reversed())
        .limit(FILLERS)
        .toList();
  }

  /** The broker's user is taken to be the owner of most folders. Its groups are not known. */
  private void checkPermissions() throws IOException {
    Host.Stat root = directory.stat();
    long owner =
        top.entrySet().stream()
            .filter(one -> one.getValue().directory() && KafkaFiles.folder(one.getKey()))
            .map(one -> one.getValue().owner())
            .filter(user -> user != 0)
            .collect(Collectors.groupingBy(user -> user, Collectors.counting()))
            .entrySet()
            .stream()
            .max(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .orElse(root.owner());
    if (owner == 0) {
      return;
    }
    List<String> denied = new ArrayList<>();
    if (denies(root, ".", owner)) {
      denied.add(directory.toString());
    }
    top.forEach(
        (name, stat) -> {
          if ((stat.directory() ? KafkaFiles.folder(name) : KafkaFiles.file(name))
              && denies(stat, name, owner)) {
            denied.add(directory + "/" + name);
          }
          folders
              .getOrDefault(name, Map.of())
              .forEach(
                  (file, inner) -> {
                    if (!inner.directory() && denies(inner, file, owner)) {
                      denied.add(directory + "/" + name + "/" + file);
                    }
                  });
        });
    // A broker that runs as root has written to such a directory, and needs no permission.
    long rootsFolders =
        folders.keySet().stream()
            .filter(name -> Objects.requireNonNull(top.get(name)).owner() == 0)
            .count();
    boolean runsAsRoot = !folders.isEmpty() && rootsFolders == folders.size();
    if (!denied.isEmpty() && !runsAsRoot) {
      faults.add(
          StartFault.of(Cause.PERMISSIONS, directory.toString())
              .with(Fact.OWNER, Long.toString(owner))
              .with(
                  Fact.FINDING,
                  "User %d owns the logs, but cannot use %s%s."
                      .formatted(
                          owner,
                          denied.get(0),
                          denied.size() == 1 ? "" : " and %d more".formatted(denied.size() - 1))));
    }
  }

  private static boolean denies(Host.Stat stat, String name, long user) {
    // Kafka replaces its small files, and writes in place only to these.
    int needed =
        stat.directory()
            ? 7
            : name.equals(".lock") || name.endsWith(".log") || name.endsWith("index") ? 6 : 4;
    int granted = stat.owner() == user ? stat.mode() >> 6 : stat.mode() | (stat.mode() >> 3);
    return (granted & needed) != needed;
  }
}
