package dev.kafkarecovery.incident;

import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.lab.EpochCheckpoint;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LogBatch;
import dev.kafkarecovery.lab.TieredStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** What the replicas of a random incident hold, read without the product. */
final class RandomLogs {

  /** An offset, whether its record is local, offloaded or compacted away, and who wrote it. */
  record Entry(long offset, int epoch) {}

  /**
   * A replica's log, whether its broker runs or not.
   *
   * @param localRecords how many records its segment files hold
   * @param epochsLost its epoch checkpoint is empty although it has records. That happens when a
   *     broker crashes right after deleting all of them, and it then answers no epoch lookup
   * @param belowCheckpoint it ends before its checkpointed high watermark. A crash right after a
   *     truncation leaves that, and so does a segment that has lost its end
   */
  record DiskLog(
      long start,
      long end,
      List<Entry> entries,
      long localRecords,
      boolean epochsLost,
      boolean belowCheckpoint) {
    /** The newest log first; one without records is the oldest. */
    static final Comparator<DiskLog> NEWEST_FIRST =
        Comparator.comparingInt(DiskLog::lastEpoch)
            .thenComparingLong(log -> log.entries.isEmpty() ? 0 : log.end)
            .reversed();

    private int lastEpoch() {
      return entries.isEmpty() ? -1 : entries.get(entries.size() - 1).epoch();
    }

    /**
     * Whether its broker reports offsets of which it has neither a record nor an epoch: all were
     * deleted from a tiered log, and it crashed before it wrote the log start checkpoint.
     */
    boolean phantom() {
      return start < end && entries.isEmpty();
    }

    boolean is(ReplicaLog seen) {
      boolean purged = seen.mayBePurgedBefore().equals(OptionalLong.of(start));
      // A disk that leaves a purge of all records in doubt is described with their epochs.
      boolean allPurged = purged && start == end;
      return (seen.startOffset() == start || purged || (phantom() && seen.empty()))
          && seen.endOffset() == end
          && (seen.empty() || allPurged || seen.lastEpoch() == lastEpoch());
    }

    /**
     * With these entries of an earlier log put back before its start. Remote segments are deleted
     * for all replicas, but a stale one moves its log start only once it leads.
     */
    DiskLog withDeleted(DiskLog earlier, Predicate<Entry> deleted) {
      List<Entry> all = new ArrayList<>(earlier.entries);
      all.removeIf(entry -> entry.offset() >= start || !deleted.test(entry));
      all.addAll(entries);
      return new DiskLog(start, end, all, localRecords, epochsLost, belowCheckpoint);
    }

    /** Such as {@code 0-120, 20 local, epochs from {0=0, 4=100}}. */
    @Override
    public String toString() {
      Map<Integer, Long> epochs = new TreeMap<>();
      entries.forEach(entry -> epochs.putIfAbsent(entry.epoch(), entry.offset()));
      return "%d-%d, %d local, epochs from %s".formatted(start, end, localRecords, epochs);
    }
  }

  private final Lab lab;

  /** By leader epoch: the last entry of its leader's log when that was elected. */
  private final Map<TopicPartition, Map<Integer, Entry>> parents = new HashMap<>();

  RandomLogs(Lab lab) {
    this.lab = lab;
  }

  /**
   * Notes where epochs began; to be called after each write. A follower that copies a compacted log
   * later sees them begin too late.
   */
  void noteEpochs(TopicPartition id) {
    Map<Integer, Entry> known = parents.computeIfAbsent(id, any -> new HashMap<>());
    for (int broker : lab.brokerIds()) {
      int previous = -1;
      for (var start : epochs(broker, id).entrySet()) {
        if (previous >= 0) {
          known.merge(
              start.getValue(),
              new Entry(start.getKey() - 1, previous),
              (first, other) -> other.offset() < first.offset() ? other : first);
        }
        previous = start.getValue();
      }
    }
  }

  /** The logs by partition and broker. */
  Map<TopicPartition, Map<Integer, DiskLog>> read(Set<TopicPartition> partitions, Set<Integer> up)
      throws IOException, JMException {
    Map<TopicPartition, Map<Integer, DiskLog>> all = new TreeMap<>();
    partitions.forEach(id -> all.put(id, new TreeMap<>()));
    for (int broker : RandomHistory.BROKERS) {
      var held = partitions.stream().filter(id -> folder(broker, id).isPresent()).toList();
      var starts = up.contains(broker) ? liveStarts(broker, held) : diskStarts(broker, held);
      starts.forEach((id, start) ->
          lab.replicaLog(broker, id.topic(), id.partition())
              .ifPresent(log ->
                  all.get(id).put(broker, log(broker, id, start, log, up.contains(broker)))));
    }
    return all;
  }

  /** The records that exist in remote storage or in a segment file of one of these brokers. */
  Set<Entry> stored(TopicPartition id, List<Integer> brokers) {
    List<LogBatch> batches = new ArrayList<>();
    brokers.forEach(
        broker -> batches.addAll(lab.replicaBatches(broker, id.topic(), id.partition())));
    batches.addAll(TieredStorage.batches(lab, id.topic(), id.partition()));
    Set<Entry> stored = new HashSet<>();
    for (LogBatch batch : batches) {
      for (long offset = batch.baseOffset(); offset <= batch.lastOffset(); offset++) {
        stored.add(new Entry(offset, batch.leaderEpoch()));
      }
    }
    return stored;
  }

  /** From the broker's metrics, because its checkpoint can be a minute old. */
  @SuppressWarnings("BanJNDI") // The address is that of the lab's own broker on loopback.
  private Map<TopicPartition, Long> liveStarts(int broker, List<TopicPartition> partitions)
      throws IOException, JMException {
    String url = "service:jmx:rmi:///jndi/rmi://127.0.0.1:%d/jmxrmi".formatted(lab.jmxPort(broker));
    Map<TopicPartition, Long> starts = new HashMap<>();
    try (JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(url))) {
      MBeanServerConnection server = connector.getMBeanServerConnection();
      for (TopicPartition id : partitions) {
        String name =
            "kafka.log:type=Log,name=LogStartOffset,topic=%s,partition=%d"
                .formatted(id.topic(), id.partition());
        try {
          starts.put(id, (Long) server.getAttribute(new ObjectName(name), "Value"));
        } catch (InstanceNotFoundException e) {
          // Deleting an earlier log of the partition removes the metric of the present one.
          starts.putAll(diskStarts(broker, List.of(id)));
        }
      }
    }
    return starts;
  }

  /** DeleteRecords moves the epoch checkpoint at once, and the log start checkpoint later. */
  private Map<TopicPartition, Long> diskStarts(int broker, List<TopicPartition> partitions)
      throws IOException {
    Map<Path, Long> noted = checkpoint(broker, "log-start-offset-checkpoint");
    Map<TopicPartition, Long> starts = new HashMap<>();
    for (TopicPartition id : partitions) {
      var epochs = epochs(broker, id);
      long first = epochs.isEmpty() ? Long.MAX_VALUE : epochs.firstKey();
      List<LogBatch> batches = lab.replicaBatches(broker, id.topic(), id.partition());
      Optional<Path> folder = folder(broker, id);
      // A follower that copied a compacted log has its first epoch entry behind the first gap.
      // A broker that was killed after a purge serves those records again, without their epochs.
      if (!batches.isEmpty()
          && (batches.get(0).baseOffset() >= first || startIsCheckpointed(folder.orElseThrow()))) {
        first = Math.min(first, firstSegment(folder.orElseThrow()));
      }
      starts.put(id, Math.max(first, folder.map(noted::get).orElse(0L)));
    }
    return starts;
  }

  /** Whether the log start checkpoint is newer than any purge that has moved the first epoch. */
  private static boolean startIsCheckpointed(Path folder) throws IOException {
    Path starts = folder.resolveSibling("log-start-offset-checkpoint");
    Path epochs = folder.resolve("leader-epoch-checkpoint");
    return Files.exists(starts)
        && Files.exists(epochs)
        && Files.getLastModifiedTime(starts).compareTo(Files.getLastModifiedTime(epochs)) > 0;
  }

  long checkpointedHighWatermark(int broker, TopicPartition id) {
    try {
      Map<Path, Long> noted = checkpoint(broker, "replication-offset-checkpoint");
      return folder(broker, id).map(noted::get).orElse(0L);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The offsets in a broker's checkpoint files of this name, by the logs' folders. */
  private Map<Path, Long> checkpoint(int broker, String name) throws IOException {
    Map<Path, Long> noted = new HashMap<>();
    for (Path dir : lab.logDirs(broker)) {
      Path file = dir.resolve(name);
      for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        String[] fields = line.split(" ", -1);
        if (fields.length == 3) {
          noted.put(dir.resolve(fields[0] + "-" + fields[1]), Long.valueOf(fields[2]));
        }
      }
    }
    return noted;
  }

  private static long firstSegment(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".log"))
          .mapToLong(name -> Long.parseLong(name.replace(".log", "")))
          .min()
          .orElse(0);
    }
  }

  private DiskLog log(
      int broker,
      TopicPartition id,
      long start,
      dev.kafkarecovery.lab.ReplicaLog files,
      boolean live) {
    Map<Long, Integer> written = new HashMap<>();
    long records = 0;
    for (LogBatch batch : lab.replicaBatches(broker, id.topic(), id.partition())) {
      written.put(batch.lastOffset(), batch.leaderEpoch());
      records += batch.records();
    }
    List<Entry> entries = new ArrayList<>();
    // After a truncation to a log start within a batch, the files end before that start.
    long end = live ? Math.max(start, files.logEndOffset()) : files.logEndOffset();
    int epoch = files.lastWrittenEpoch();
    for (long offset = end - 1; offset >= start && epoch >= 0; offset--) {
      Entry parent = parents.getOrDefault(id, Map.of()).get(epoch);
      if (parent != null && offset <= parent.offset()) {
        epoch = parent.epoch();
      }
      epoch = written.getOrDefault(offset, epoch);
      entries.add(new Entry(offset, epoch));
    }
    Collections.reverse(entries);
    return new DiskLog(
        Math.min(start, end),
        end,
        entries,
        records,
        !entries.isEmpty() && epochs(broker, id).isEmpty(),
        end < checkpointedHighWatermark(broker, id));
  }

  private NavigableMap<Long, Integer> epochs(int broker, TopicPartition id) {
    return folder(broker, id).map(EpochCheckpoint::read).orElseGet(TreeMap::new);
  }

  private Optional<Path> folder(int broker, TopicPartition id) {
    return lab.logDirs(broker).stream()
        .map(dir -> dir.resolve(id.toString()))
        .filter(Files::isDirectory)
        .findFirst();
  }
}
