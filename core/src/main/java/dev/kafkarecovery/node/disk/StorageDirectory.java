package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * One of a node's {@code log.dirs}, or its {@code metadata.log.dir}, as it was read. What has not
 * changed since an earlier reading is taken from that.
 */
public final class StorageDirectory {

  private static final int MAX_TEXT = 32 << 20;

  /**
   * @param loadable Kafka accepts the file
   */
  private record CheckpointFile(Checkpoint parsed, boolean loadable) {}

  private final DiskFile directory;
  private final int node;
  private final Host.Stat stat;
  private final Map<String, Host.Stat> entries;
  private final Host.Space space;
  private final MetaProperties meta;
  private final Map<String, CheckpointFile> checkpointFiles = new ConcurrentSkipListMap<>();
  private final DirectoryCheckpoints checkpoints;
  private final SegmentCache cache;
  private final Map<String, LogFolder> folders = new TreeMap<>();
  private final Map<TopicPartition, LogFolder> logs = new HashMap<>();
  private final List<String> unexpectedFolders = new ArrayList<>();
  private final Set<String> unread = new ConcurrentSkipListSet<>();
  private final Optional<MetadataFolder> metadata;

  /**
   * Reads the listing and the small files, not the segments.
   *
   * @param scanned logs that were read elsewhere, by folder
   */
  StorageDirectory(
      DiskFile directory,
      int node,
      Optional<StorageDirectory> previous,
      Map<Path, DiskLog> scanned,
      SegmentCache cache,
      boolean withMetadata)
      throws IOException {
    this.cache = cache;
    this.directory = directory;
    this.node = node;
    stat = directory.stat();
    entries = directory.list();
    space = directory.host().space(directory.path());
    meta =
        unchanged(previous, MetaProperties.FILE)
            ? previous.orElseThrow().meta
            : MetaProperties.read(directory);
    directory.host().batch(KafkaFiles.CHECKPOINTS, name -> readCheckpoint(name, previous));
    checkpoints = DirectoryCheckpoints.of(this::checkpoint);
    readFolders(previous, scanned);
    metadata = withMetadata ? readMetadata(previous) : Optional.empty();
  }

  private boolean unchanged(Optional<StorageDirectory> previous, String name) {
    return previous.isPresent()
        && LogFolder.sameFile(previous.get().entries.get(name), entries.get(name));
  }

  private void readCheckpoint(String name, Optional<StorageDirectory> previous) {
    if (!entries.containsKey(name)) {
      return;
    }
    CheckpointFile known =
        unchanged(previous, name) ? previous.orElseThrow().checkpointFiles.get(name) : null;
    try {
      if (known == null) {
        DiskFile file = directory.resolve(name);
        known =
            new CheckpointFile(
                Checkpoint.ofPartitions(file),
                KafkaFiles.checkpoint(file.text(MAX_TEXT), /* ofEpochs= */ false));
      }
      checkpointFiles.put(name, known);
    } catch (IOException e) {
      unread.add(DiskFile.reason(e));
    }
  }

  private Checkpoint checkpoint(String name) {
    CheckpointFile file = checkpointFiles.get(name);
    return file == null || file.parsed().fault().isPresent() ? Checkpoint.ABSENT : file.parsed();
  }

  private void readFolders(Optional<StorageDirectory> previous, Map<Path, DiskLog> scanned) {
    Map<String, LogFolder> known =
        previous
            .filter(before -> before.checkpoints.equals(checkpoints) && before.cache.equals(cache))
            .map(before -> before.folders)
            .orElse(Map.of());
    List<LogFolder> fresh = new ArrayList<>();
    for (Map.Entry<String, Host.Stat> entry : entries.entrySet()) {
      String name = entry.getKey();
      if (!entry.getValue().directory()
          || name.equals(KafkaFiles.REMOTE_INDEX_CACHE)
          || name.startsWith(KafkaFiles.SET_ASIDE)) {
        continue;
      }
      LogFolder before = known.get(name);
      if (before == null && !KafkaFiles.folder(name)) {
        unexpectedFolders.add(name);
        continue;
      }
      try {
        DiskFile folder = directory.resolve(name);
        Map<String, Host.Stat> files = folder.list();
        if (before != null && before.files().equals(files)) {
          // A large disk's listing takes much memory, so readings share it.
          files = before.files();
        }
        boolean same =
            before != null
                && before.unread().isEmpty()
                && LogFolder.sameFiles(before.files(), files);
        LogFolder now =
            new LogFolder(
                folder.path(),
                entry.getValue(),
                files,
                before != null && same ? before.content() : content(folder, files, scanned));
        if (!same) {
          fresh.add(now);
        }
        folders.put(name, now);
        now.partition().ifPresent(id -> logs.put(id, now));
      } catch (IOException e) {
        unread.add(DiskFile.reason(e));
      }
    }
    Host host = directory.host();
    host.batch(
        fresh, folder -> folder.content().read(new DiskFile(host, folder.path()), folder.files()));
    for (LogFolder folder : fresh) {
      if (!folder.unread().isEmpty()) {
        unread.add(folder.unread());
      }
    }
  }

  private LogFolder.Content content(
      DiskFile folder, Map<String, Host.Stat> files, Map<Path, DiskLog> scanned)
      throws IOException {
    DiskLog shared = scanned.get(folder.path());
    Optional<DiskLog> log =
        shared != null
                && shared.cache().equals(cache)
                && LogFolder.sameFiles(shared.folder().list(), files)
            ? Optional.of(shared)
            : DiskLog.in(folder, checkpoints, cache);
    return new LogFolder.Content(
        log.filter(diskLog -> diskLog.role() == DiskLog.Role.CURRENT).map(DiskLog::id), log, files);
  }

  private Optional<MetadataFolder> readMetadata(Optional<StorageDirectory> previous) {
    LogFolder folder = folders.get(MetadataFolder.NAME);
    if (folder == null) {
      return Optional.empty();
    }
    LogFolder before =
        previous.map(directory -> directory.folders.get(MetadataFolder.NAME)).orElse(null);
    if (before != null
        && previous.orElseThrow().metadata.isPresent()
        && LogFolder.sameFiles(before.files(), folder.files())) {
      return previous.orElseThrow().metadata;
    }
    try {
      return Optional.of(MetadataFolder.read(directory.resolve(MetadataFolder.NAME), node));
    } catch (IOException e) {
      unread.add(DiskFile.reason(e));
      return Optional.empty();
    }
  }

  /** The directory as these operations would leave it. Nothing is written. */
  StorageDirectory after(List<FileOperation> operations) throws IOException {
    Map<Path, Map<String, Host.Stat>> listings = new HashMap<>();
    listings.put(path(), entries);
    folders.values().forEach(folder -> listings.put(folder.path(), folder.files()));
    RehearsedHost view = new RehearsedHost(directory.host(), path(), stat, space, listings);
    boolean touched = false;
    for (FileOperation operation : operations) {
      if (operation.path().startsWith(path())) {
        touched = true;
        var unused = operation.accept(view);
      }
    }
    return touched
        ? new StorageDirectory(
            new DiskFile(view, path()),
            node,
            Optional.of(this),
            Map.of(),
            cache,
            /* withMetadata= */ true)
        : this;
  }

  /** Its logs for comparisons with the cluster, whatever cluster and node it says it belongs to. */
  DirectoryLogs directoryLogs() {
    Map<TopicPartition, List<DiskLog>> all = new HashMap<>();
    for (LogFolder folder : folders.values()) {
      folder
          .diskLog()
          .ifPresent(log -> all.computeIfAbsent(log.id(), any -> new ArrayList<>()).add(log));
    }
    return new DirectoryLogs(
        directory,
        node,
        "",
        all,
        checkpoints,
        List.of(),
        DirectoryLogs.Contents.PARTITIONS,
        closedCleanly(),
        meta().kraft(),
        DirectoryLogs.servedAtSecond(directory),
        usesTieredStorage(),
        /* running= */ false);
  }

  public Path path() {
    return directory.path();
  }

  public Host.Stat stat() {
    return stat;
  }

  /** All files and folders at its top, by name. */
  public Map<String, Host.Stat> entries() {
    return entries;
  }

  public Host.Space space() {
    return space;
  }

  public MetaProperties meta() {
    return meta;
  }

  /** The folders that Kafka loads, the metadata log among them. */
  public Collection<LogFolder> folders() {
    return folders.values();
  }

  /** The current log of each partition. */
  public Map<TopicPartition, LogFolder> logs() {
    return Collections.unmodifiableMap(logs);
  }

  /** The names of the folders at which Kafka stops. */
  public List<String> unexpectedFolders() {
    return unexpectedFolders;
  }

  /** The names of the files at its top that Kafka neither wrote nor reads. */
  public List<String> unexpectedFiles() {
    List<String> names = new ArrayList<>();
    entries.forEach((name, file) -> {
      if (!file.directory() && !KafkaFiles.file(name)) {
        names.add(name);
      }
    });
    return names;
  }

  /** The names of the checkpoints at its top that Kafka refuses. */
  public List<String> corruptCheckpoints() {
    return checkpointFiles.entrySet().stream()
        .filter(file -> !file.getValue().loadable())
        .map(Map.Entry::getKey)
        .toList();
  }

  public Optional<MetadataFolder> metadata() {
    return metadata;
  }

  public Optional<LogFolder> metadataFiles() {
    return Optional.ofNullable(folders.get(MetadataFolder.NAME));
  }

  /** Whether it is a {@code metadata.log.dir} and nothing else. */
  boolean onlyMetadata() {
    return folders.size() == 1
        && folders.containsKey(MetadataFolder.NAME)
        && !entries.containsKey(KafkaFiles.RECOVERY_POINTS);
  }

  /** Why files could not be read. */
  Set<String> unread() {
    return unread;
  }

  /** Whether the next start recovers no segment that has its offset index. */
  public boolean closedCleanly() {
    return entries.containsKey(KafkaFiles.CLEAN_SHUTDOWN);
  }

  /** Whether its recovery points name this partition. */
  public boolean held(TopicPartition id) {
    return checkpoints.recoveryPoints().offset(id).isPresent();
  }

  /** Whether the broker has run with tiered storage. It marks only its first directory. */
  public boolean usesTieredStorage() {
    return entries.containsKey(KafkaFiles.REMOTE_INDEX_CACHE);
  }

  /** Whether a log may begin in tiered storage, by its log start checkpoint. */
  public boolean beginsBeforeSegments(TopicPartition id, LogFolder folder) {
    return !folder.segments().isEmpty()
        && checkpoints
            .logStarts()
            .offset(id)
            .filter(start -> start < folder.segments().firstKey())
            .isPresent();
  }

  /** The partitions that it held when Kafka last wrote its recovery points. */
  public Set<TopicPartition> checkpointed() {
    Set<TopicPartition> partitions = new TreeSet<>();
    for (String entry : checkpoints.recoveryPoints().offsets().keySet()) {
      int space = entry.lastIndexOf(' ');
      partitions.add(
          new TopicPartition(
              entry.substring(0, space), Integer.parseInt(entry.substring(space + 1))));
    }
    partitions.removeIf(id -> id.toString().startsWith(KafkaFiles.SET_ASIDE));
    return partitions;
  }

  /** The sizes of a log's segments from its recovery point on, by base offset. */
  NavigableMap<Long, Long> unflushed(TopicPartition id, LogFolder folder) {
    return checkpoints.unflushed(id, folder.segments());
  }

  DiskFile file() {
    return directory;
  }
}
