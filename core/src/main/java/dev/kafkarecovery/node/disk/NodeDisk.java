package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * All directories of one node, as they were read or as a remedy would leave them.
 *
 * @param running a process holds the lock of one, so their files may change
 * @param unreadable why whole directories could not be read
 * @param verifiedInFull the operator has asked to verify all that a start would recover
 */
public record NodeDisk(
    int node,
    Host host,
    NodeLayout layout,
    List<StorageDirectory> directories,
    boolean running,
    List<String> unreadable,
    boolean verifiedInFull,
    LastUses lastUses) {
  /** Only root can list it, and a file system check gives no file there the name of a segment. */
  public static final String LOST_AND_FOUND = "lost+found";

  private static final int NESTING = 4;
  private static final Pattern COPY = Pattern.compile("([\\w.-]+)-(\\d{1,9})\\D.*");

  /**
   * Reads the listings and the small files. Blocks.
   *
   * @param known has the logs that were read already, for elections
   */
  public static NodeDisk read(
      Host host, int node, NodeLayout layout, Optional<NodeDisk> previous, BrokerDisks known) {
    return read(host, node, layout, previous, known, /* withMetadata= */ true);
  }

  /**
   * Reads a node's directories. Blocks.
   *
   * @param withMetadata false to leave out the records of its metadata log
   */
  public static NodeDisk read(
      Host host,
      int node,
      NodeLayout layout,
      Optional<NodeDisk> previous,
      BrokerDisks known,
      boolean withMetadata) {
    boolean running = DiskCheck.running(host, layout.directories());
    Map<Path, DiskLog> scanned = known.remoteLogs(node);
    List<StorageDirectory> directories = new ArrayList<>();
    List<String> unreadable = new ArrayList<>();
    for (Path path : layout.directories()) {
      try {
        DiskFile listed = new DiskFile(host, path).tree();
        directories.add(
            new StorageDirectory(
                listed,
                node,
                previous.flatMap(before -> before.directoryOf(path)),
                scanned,
                known.caches().of(listed, node),
                withMetadata));
      } catch (IOException | UncheckedIOException e) {
        unreadable.add(DiskFile.reason(e));
      }
    }
    known.layouts().saw(node, layout);
    NodeLayout judged = known.oldCopy(node).map(layout::inDoubt).orElse(layout);
    return new NodeDisk(
        node,
        host,
        judged,
        directories,
        running,
        unreadable,
        known.verification().verifiesInFull(node),
        known.lastUses());
  }

  /**
   * The disk as these operations would leave it. Nothing is written.
   *
   * @throws IOException if one of them could not be carried out
   */
  public NodeDisk after(List<FileOperation> operations) throws IOException {
    List<StorageDirectory> changed = new ArrayList<>();
    try {
      for (StorageDirectory directory : directories) {
        changed.add(directory.after(operations));
      }
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
    return new NodeDisk(node, host, layout, changed, running, unreadable, verifiedInFull, lastUses);
  }

  /** The directory that is or contains this path. */
  public Optional<StorageDirectory> directoryOf(Path path) {
    return directories.stream()
        .filter(directory -> KafkaFiles.within(directory.path(), path))
        .max(Comparator.comparingInt(directory -> directory.path().getNameCount()));
  }

  /**
   * Whether a path, which need not exist and may lead through links, is in one of the directories.
   */
  public boolean contains(Path path) throws IOException {
    for (Path folder = path; folder != null; folder = folder.getParent()) {
      Optional<Host.Location> real;
      try {
        real = host.locate(folder);
      } catch (AccessDeniedException e) {
        continue;
      }
      if (real.isPresent()) {
        return directoryOf(real.get().path()).isPresent();
      }
    }
    return false;
  }

  /** A file or folder in one of the directories; empty if there is none. */
  public Optional<Host.Stat> stat(Path path) throws IOException {
    Optional<StorageDirectory> directory = directoryOf(path);
    return directory.isPresent() ? directory.get().file().host().stat(path) : host.stat(path);
  }

  /** Why directories or files could not be read. */
  public List<String> unread() {
    List<String> all = new ArrayList<>(unreadable);
    directories.forEach(directory -> all.addAll(directory.unread()));
    return all;
  }

  /** Whether another reading has other files at the top of a directory or in a log. */
  public boolean differsFrom(NodeDisk other) {
    if (!layout.directories().equals(other.layout.directories())
        || directories.size() != other.directories.size()) {
      return true;
    }
    for (int i = 0; i < directories.size(); i++) {
      if (!LogFolder.sameFiles(directories.get(i).entries(), other.directories.get(i).entries())
          || !contents(directories.get(i)).equals(contents(other.directories.get(i)))) {
        return true;
      }
    }
    return false;
  }

  private static List<LogFolder.Content> contents(StorageDirectory directory) {
    return directory.folders().stream().map(LogFolder::content).toList();
  }

  /** Its metadata log; the first, if it has several. */
  public Optional<MetadataFolder> metadata() {
    return directories.stream().flatMap(directory -> directory.metadata().stream()).findFirst();
  }

  /** The current logs of a partition: more than one only if it is in several directories. */
  public List<LogFolder> logs(TopicPartition id) {
    List<LogFolder> logs = new ArrayList<>(1);
    for (StorageDirectory directory : directories) {
      LogFolder folder = directory.logs().get(id);
      if (folder != null) {
        logs.add(folder);
      }
    }
    return logs;
  }

  /** The partitions that have a folder, stray and future ones included. */
  public Set<TopicPartition> partitions() {
    Set<TopicPartition> partitions = new HashSet<>();
    for (StorageDirectory directory : directories) {
      directory
          .folders()
          .forEach(folder -> folder.diskLog().ifPresent(log -> partitions.add(log.id())));
    }
    return partitions;
  }

  /** Whether its broker leads or follows. May wait for a few seconds. */
  public boolean serves() {
    return stopped().disks().stream()
        .filter(disk -> !disk.logs().isEmpty())
        .anyMatch(disk ->
            new ServingSigns(new DiskFile(host, disk.directory().path()))
                .serves(disk.servedAtSecond()));
  }

  /** Whether its broker has led or followed since the directories were listed. Does not wait. */
  public boolean servedSinceListed() {
    for (StorageDirectory directory : directories) {
      Host.Stat listed = directory.entries().get(KafkaFiles.HIGH_WATERMARKS);
      long written = listed == null ? 0 : listed.modified().getEpochSecond();
      if (!directory.logs().isEmpty()
          && new ServingSigns(new DiskFile(host, directory.path())).changedFrom(written)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a process in another container, or on another machine, could hold one of its locks
   * unseen.
   */
  public boolean lockHidden() {
    return stopped().disks().stream()
        .filter(disk -> !disk.logs().isEmpty())
        .anyMatch(DirectoryLogs::lockHidden);
  }

  public DiskCheck check() {
    List<Map<TopicPartition, NavigableMap<Long, Long>>> unflushed = new ArrayList<>();
    List<Instant> lastServed = new ArrayList<>();
    for (StorageDirectory directory : directories) {
      Map<TopicPartition, NavigableMap<Long, Long>> sizes = new HashMap<>();
      directory.logs().forEach((id, folder) -> sizes.put(id, directory.unflushed(id, folder)));
      unflushed.add(sizes);
      Host.Stat highWatermarks = directory.entries().get(KafkaFiles.HIGH_WATERMARKS);
      if (highWatermarks != null && !sizes.isEmpty()) {
        lastServed.add(highWatermarks.modified());
      }
    }
    return new DiskCheck(running, unflushed, lastServed);
  }

  /** Drops what earlier runs have read of its segments, since its log tells of a disk error. */
  public void forgetSegments() {
    stopped().logs().map(DiskLog::cache).distinct().forEach(SegmentCache::forget);
  }

  /** Has this run and later ones take damage for possible, since its log tells of some. */
  public void suspectDamage() {
    stopped().logs().map(DiskLog::cache).distinct().forEach(SegmentCache::sawDamage);
  }

  /** Verifies the segments of these partitions that a start would recover. Blocks. */
  public RecoveryDamage recoveryDamage(Collection<TopicPartition> partitions) {
    List<DiskLog> logs = stopped().current(partitions);
    return verifiedInFull
        ? RecoveryDamage.inFull(node, logs, () -> false)
        : RecoveryDamage.of(logs);
  }

  StoppedBroker stopped() {
    return new StoppedBroker(
        directories.stream()
            .filter(directory -> !directory.onlyMetadata())
            .map(StorageDirectory::directoryLogs)
            .toList());
  }

  /**
   * The partitions with the node's replicas as this disk has them. Reads the ends of the logs that
   * were not read yet.
   */
  public List<PartitionState> describe(List<PartitionState> partitions) {
    return describe(partitions, Map.of());
  }

  /** The same where the settings of topics are known. */
  public List<PartitionState> describe(
      List<PartitionState> partitions, Map<String, TopicPolicy> policies) {
    Map<String, Boolean> tiered = new HashMap<>();
    if (directories.stream().noneMatch(StorageDirectory::usesTieredStorage)) {
      partitions.forEach(partition -> tiered.put(partition.id().topic(), false));
    }
    StoppedBroker stopped = stopped();
    DiskHints hints = new DiskHints(tiered, 0).with(policies).with(lastUses.flaws(stopped));
    stopped.scan(partitions, hints);
    List<PartitionState> described = new ArrayList<>(partitions.size());
    for (PartitionState partition : partitions) {
      described.add(describe(stopped, partition, hints));
    }
    return described;
  }

  /** Why the directories seem to be older than the node's last run. */
  public Optional<String> outdated(List<PartitionState> described) {

    LastOutage outage = LastOutage.of(node, described);
    return LastUse.oldCopies(
            stopped(),
            disk -> lastUses.judge(disk, outage),
            disk -> layout.named(),
            layout::configured)
        .stream()
        .findFirst()
        .map(LastUse::uncertainty)
        .filter(why -> !why.equals(layout.uncertainty()));
  }

  private PartitionState describe(
      StoppedBroker stopped, PartitionState partition, DiskHints hints) {
    Replica own = stopped.describe(node, partition, hints);
    if (own.log().isUnknown(Reason.NOT_SUPPLIED) && layout.complete()) {
      own =
          own.withLog(Observed.unknown(Reason.NO_REPLICA, "none of its directories has this log"));
    }
    own = own.withLog(own.log().map(log -> withOlderEpochs(log, partition)));
    List<Replica> replicas = new ArrayList<>(partition.replicas());
    int index = partition.assignment().indexOf(node);
    if (index >= 0) {
      replicas.set(index, own);
    } else if (!partition.offline() && own.onDisk()) {
      replicas.add(own);
    }
    return partition.withReplicas(replicas);
  }

  /**
   * A disk has all its epochs, so a log that ends in an older one diverges from it where it begins.
   */
  private static ReplicaLog withOlderEpochs(ReplicaLog log, PartitionState partition) {
    if (log.epochs().isEmpty()) {
      return log;
    }
    int oldest = log.epochs().get(log.epochs().size() - 1).epoch();
    TreeSet<Integer> older = new TreeSet<>();
    for (Replica other : partition.replicas()) {
      int last = other.latestLog().map(ReplicaLog::lastEpoch).orElse(ReplicaLog.NO_EPOCH);
      if (last != ReplicaLog.NO_EPOCH && last < oldest) {
        older.add(last);
      }
    }
    List<EpochEnd> epochs = new ArrayList<>(log.epochs());
    older.descendingSet().forEach(epoch -> epochs.add(new EpochEnd(epoch, log.startOffset())));
    return log.withEpochs(epochs);
  }

  /**
   * The folders with segments in or below a folder, such as one that Kafka does not load. Each is
   * taken for a log of the partition with which its name begins.
   */
  public List<LogFolder> logsIn(Path folder) throws IOException {
    List<LogFolder> found = new ArrayList<>();
    Host view = directoryOf(folder).map(directory -> directory.file().host()).orElse(host);
    collect(new DiskFile(view, folder), NESTING, found);
    return found;
  }

  private static void collect(DiskFile folder, int depth, List<LogFolder> found)
      throws IOException {
    if (folder.name().equals(LOST_AND_FOUND)) {
      return;
    }
    Map<String, Host.Stat> files = folder.list();
    if (files.keySet().stream().anyMatch(KafkaFiles::segment)) {
      Optional<TopicPartition> id = partitionIn(folder.name());
      LogFolder.Content content =
          new LogFolder.Content(
              id,
              id.map(partition ->
                  new DiskLog(
                      partition,
                      folder,
                      DiskLog.Role.CURRENT,
                      DirectoryCheckpoints.NONE,
                      SegmentCache.unshared())),
              files);
      content.read(folder, files);
      found.add(new LogFolder(folder.path(), folder.stat(), files, content));
    }
    for (Map.Entry<String, Host.Stat> entry : files.entrySet()) {
      if (entry.getValue().directory()) {
        if (depth == 0) {
          throw new IOException(folder + " has more levels of folders than are searched");
        }
        collect(folder.resolve(entry.getKey()), depth - 1, found);
      }
    }
  }

  /**
   * Whether the time index of a log's active segment ends in zeros. The log must have a segment.
   */
  public boolean hasPaddedIndex(LogFolder log) throws IOException {
    Map.Entry<Long, Long> active = log.segments().lastEntry();
    String base = "%020d".formatted(active.getKey());
    Host.Stat times = log.files().get(base + ".timeindex");
    Host.Stat offsets = log.files().get(base + ".index");
    return times != null
        && offsets != null
        && active.getValue() > 0
        && TimeIndex.padded(
            file(log.path().resolve(base + ".timeindex")),
            times.size(),
            offsets.size(),
            active.getValue());
  }

  private DiskFile file(Path at) {
    return new DiskFile(directoryOf(at).map(directory -> directory.file().host()).orElse(host), at);
  }

  /** The offsets in a file that begins with a batch of records; empty for any other file. */
  public Optional<Offsets> recordsIn(Path path) throws IOException {
    DiskFile file = file(path);
    byte[] head = file.host().head(path, Long.BYTES);
    if (head.length < Long.BYTES || head[0] != 0) {
      return Optional.empty();
    }
    try (Segment segment = new Segment(ByteBuffer.wrap(head).getLong(), file)) {
      Segment.ValidBatch first = segment.first();
      Segment.ValidBatch last = segment.last();
      return first == null || last == null
          ? Optional.empty()
          : Optional.of(new Offsets(first.batch().baseOffset(), last.batch().nextOffset()));
    }
  }

  /** From the first offset to the one behind the last. */
  public record Offsets(long from, long to) {}

  /** Of a name such as {@code orders-0} or {@code orders-0.bak}. */
  private static Optional<TopicPartition> partitionIn(String name) {
    Matcher parts = KafkaFiles.PARTITION_FOLDER.matcher(name);
    if (!parts.matches()) {
      parts = COPY.matcher(name);
    }
    return parts.matches() && !parts.group(1).equals("__cluster_metadata")
        ? Optional.of(new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2))))
        : Optional.empty();
  }
}
