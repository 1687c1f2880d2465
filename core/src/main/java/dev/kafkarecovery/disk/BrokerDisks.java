package dev.kafkarecovery.disk;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.DiskContents;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.MetadataLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.time.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * Log directories of stopped brokers that can be read here: what a broker would answer for its
 * replicas if it ran. Once it is live its own answers count.
 */
public final class BrokerDisks {
  /** A disk, above all one behind a network, serves many at once better than one by one. */
  private static final int THREADS = 16;

  private static final int DAMAGES_SHOWN = 5;

  private static final Duration OPENING = Duration.ofSeconds(30);

  private static final Pattern NAMED = Pattern.compile("(\\d{1,9})=(.*)");

  /** The log directories of one broker. One that hangs keeps their threads, and no others. */
  private static final class Disks {
    private final ForkJoinPool threads = new ForkJoinPool(THREADS);
    private volatile StoppedBroker all = new StoppedBroker(List.of());

    /** The broker was live since they were looked at. */
    private volatile boolean outdated;

    private Future<?> reading = CompletableFuture.completedFuture(null);

    /** The last reading did not end in its time, and is not waited for again. */
    private boolean hangs;

    /** Begins to read logs that were not read before. */
    void read(List<PartitionState> partitions, DiskHints hints) {
      hangs = !reading.isDone();
      if (!hangs) {
        reading =
            threads.submit(
                () -> {
                  if (outdated) {
                    all = all.reopened();
                    outdated = false;
                  }
                  partitions.parallelStream()
                      .forEach(one -> all.scan(one.id(), one.topicId(), hints));
                });
      }
    }
  }

  private final Map<Integer, Disks> byBroker = new ConcurrentSkipListMap<>();
  private final Map<Path, BrokerDisk> withMetadata = new ConcurrentSkipListMap<>();
  private final MetadataLogs metadataLogs = new MetadataLogs();
  private final AtomicInteger revision = new AtomicInteger();

  /**
   * Opens directories. Which broker's they are is written there.
   *
   * @param directories one can have its broker before it, to be checked: {@code 3=/mnt/kafka-logs}
   * @throws ClusterException if one is no log directory, cannot be read, or its broker runs
   */
  public BrokerDisks(List<String> directories) {
    directories.forEach(named -> put(open(named).requireStopped()));
  }

  /** Like the constructor, but accepts a running node's directory for the metadata log in it. */
  public static BrokerDisks includingRunning(List<String> directories) {
    BrokerDisks disks = new BrokerDisks(List.of());
    for (String named : directories) {
      BrokerDisk disk = open(named);
      disks.put(disk.contents() == BrokerDisk.Contents.PARTITIONS ? disk.requireStopped() : disk);
    }
    return disks;
  }

  private static BrokerDisk open(String named) {
    Matcher parts = NAMED.matcher(named);
    Path directory = Path.of(parts.matches() ? parts.group(2) : named);
    return openInTime(
        directory,
        parts.matches() ? Optional.of(Integer.valueOf(parts.group(1))) : Optional.empty());
  }

  private static BrokerDisk openInTime(Path directory, Optional<Integer> broker) {
    try {
      return CompletableFuture.supplyAsync(
              () -> BrokerDisk.open(directory, broker), BrokerDisks::startInBackground)
          .orTimeout(OPENING.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw BrokerDisk.refused(
          directory, "it did not respond within " + OPENING.toSeconds() + " s");
    }
  }

  static void startInBackground(Runnable task) {
    Thread thread = new Thread(task, "disk");
    thread.setDaemon(true);
    thread.start();
  }

  private synchronized void put(BrokerDisk disk) {
    if (disk.contents() != BrokerDisk.Contents.PARTITIONS) {
      withMetadata.put(disk.directory().toAbsolutePath().normalize(), disk);
    }
    if (disk.contents() != BrokerDisk.Contents.METADATA) {
      Disks disks = byBroker.computeIfAbsent(disk.broker(), id -> new Disks());
      disks.all = disks.all.with(disk);
      if (disk.running()) {
        disks.outdated = true;
      }
    }
    revision.incrementAndGet();
  }

  /** Changes whenever a directory is added. */
  public int revision() {
    return revision.get();
  }

  /**
   * The KRaft metadata logs in the directories, newest first.
   *
   * @throws ClusterException if they belong to different clusters
   */
  public List<MetadataLog> metadataLogs(Duration timeLimit) throws InterruptedException {
    withMetadata.values().stream()
        .map(BrokerDisk::clusterId)
        .filter(id -> !id.isEmpty())
        .findFirst()
        .ifPresent(this::check);
    return metadataLogs.rank(List.copyOf(withMetadata.values()), timeLimit);
  }

  /**
   * Opens one more directory; gives the broker whose it is.
   *
   * @throws ClusterException as the constructor, and if it is of another cluster
   */
  public int add(String directory, String clusterId) {
    BrokerDisk disk = open(directory).requireStopped();
    if (disk.contents() == BrokerDisk.Contents.METADATA) {
      throw BrokerDisk.refused(
          disk.directory(), "it holds only the metadata log; specify one of the broker's log.dirs");
    }
    check(disk, clusterId);
    put(disk);
    return disk.broker();
  }

  /** The broker of each directory, by its absolute path. */
  public Map<String, Integer> directories() {
    return disks()
        .collect(
            Collectors.toMap(
                disk -> disk.directory().toAbsolutePath().normalize().toString(),
                BrokerDisk::broker,
                (one, same) -> one,
                TreeMap::new));
  }

  public Set<Integer> brokers() {
    return new TreeSet<>(byBroker.keySet());
  }

  /** What each broker's directories contain, by their listings. */
  public Map<Integer, DiskContents> contents() {
    Map<Integer, DiskContents> contents = new TreeMap<>();
    byBroker.forEach(
        (broker, supplied) -> {
          List<BrokerDisk> own = supplied.all.disks();
          Map<TopicPartition, Long> folders = new HashMap<>();
          own.forEach(
              disk ->
                  disk.logs()
                      .forEach((id, logs) -> folders.merge(id, (long) logs.size(), Long::sum)));
          contents.put(
              broker,
              new DiskContents(
                  folders,
                  own.stream()
                      .anyMatch(disk -> disk.contents() != BrokerDisk.Contents.PARTITIONS)));
        });
    return contents;
  }

  /** All partitions that have a log on one of them. */
  public Set<TopicPartition> partitions() {
    return disks().flatMap(disk -> disk.logs().keySet().stream()).collect(Collectors.toSet());
  }

  private Stream<BrokerDisk> disks() {
    return byBroker.values().stream().flatMap(disks -> disks.all.disks().stream());
  }

  /**
   * Refuses disks of another cluster.
   *
   * @throws ClusterException if there is one
   */
  public void check(String clusterId) {
    Stream.concat(disks(), withMetadata.values().stream()).forEach(disk -> check(disk, clusterId));
  }

  private static void check(BrokerDisk disk, String clusterId) {
    if (!disk.clusterId().isEmpty() && !disk.clusterId().equals(clusterId)) {
      throw BrokerDisk.refused(
          disk.directory(),
          "it belongs to cluster %s, but this is cluster %s"
              .formatted(disk.clusterId(), clusterId));
    }
  }

  /**
   * The partitions with the logs that the disks hold. A partition with a leader gets a replica for
   * each disk that has a log of it, also where it was moved away from that broker: what is there
   * may have been lost.
   *
   * @param timeLimit after which a disk that hangs is not waited for
   */
  public synchronized List<PartitionState> addLogs(
      List<PartitionState> partitions,
      Set<Integer> live,
      DiskHints hints,
      List<Gap> gaps,
      Duration timeLimit)
      throws InterruptedException {
    Deadline end = Deadline.after(timeLimit);
    Map<Integer, Disks> stopped = new TreeMap<>();
    byBroker.forEach(
        (broker, disks) -> {
          if (live.contains(broker)) {
            disks.outdated = true;
            gaps.add(gap(broker, "it is live and is queried directly"));
          } else {
            stopped.put(broker, disks);
            disks.read(partitions, hints);
          }
        });
    for (Map.Entry<Integer, Disks> one : List.copyOf(stopped.entrySet())) {
      int broker = one.getKey();
      try {
        long left = one.getValue().hangs ? 0 : end.remainingMs();
        one.getValue().reading.get(left, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        // What was read of it counts.
        gaps.add(gap(broker, "it is not responding"));
      } catch (ExecutionException e) {
        gaps.add(
            gap(broker, Optional.ofNullable(e.getCause()).map(Throwable::getMessage).orElse("")));
        stopped.remove(broker);
      }
      gaps.addAll(gaps(Gap.Kind.LOG_DIRS, broker, one.getValue().all.damage()));
      gaps.addAll(gaps(Gap.Kind.LOG_FILE, broker, one.getValue().all.ignored()));
    }
    stopped.values().removeIf(disks -> disks.outdated);
    return stopped.isEmpty()
        ? partitions
        : partitions.stream().map(partition -> withLogs(partition, stopped, hints)).toList();
  }

  private static Gap gap(int broker, String detail) {
    return new Gap(Gap.Kind.LOG_DIRS, "" + broker, detail);
  }

  /** The first few of these faults, and how many more there are. */
  private static List<Gap> gaps(Gap.Kind kind, int broker, Stream<String> faults) {
    List<String> all = faults.distinct().sorted().toList();
    Stream<String> more =
        all.size() > DAMAGES_SHOWN
            ? Stream.of("%d more files are affected".formatted(all.size() - DAMAGES_SHOWN))
            : Stream.empty();
    return Stream.concat(all.stream().limit(DAMAGES_SHOWN), more)
        .map(fault -> new Gap(kind, "" + broker, fault))
        .toList();
  }

  private static PartitionState withLogs(
      PartitionState partition, Map<Integer, Disks> stopped, DiskHints hints) {
    List<Replica> replicas = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      Disks disks = stopped.get(replica.broker());
      replicas.add(disks == null ? replica : disks.all.describe(replica, partition, hints));
    }
    stopped.forEach(
        (broker, disks) -> {
          if (!partition.offline() && partition.replica(broker).isEmpty()) {
            Replica former =
                new Replica(broker, Replica.State.NOT_LIVE, Observed.unknown(Reason.NOT_LIVE, ""));
            Optional.of(disks.all.describe(former, partition, hints))
                .filter(Replica::onDisk)
                .ifPresent(replicas::add);
          }
        });
    return partition.withReplicas(replicas);
  }

  /** Reads a part of a log; see {@link dev.kafkarecovery.cluster.Cluster#readLog}. */
  public Observed<LogChunk> readLog(
      TopicPartition partition,
      String topicId,
      int broker,
      long offset,
      int maxBytes,
      Duration timeLimit)
      throws InterruptedException {
    Disks disks = byBroker.get(broker);
    if (disks == null || disks.outdated) {
      return Observed.unknown(Reason.NOT_LIVE, "");
    }
    try {
      return disks
          .threads
          .submit(
              () -> {
                disks.all.scan(partition, topicId, DiskHints.NONE);
                return chunk(disks.all.newest(partition, topicId), topicId, offset, maxBytes);
              })
          .get(timeLimit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return Observed.unknown(Reason.NOT_RESPONDING, "its disk is not responding");
    } catch (ExecutionException e) {
      throw new IllegalStateException("a disk could not be read", e);
    }
  }

  private static Observed<LogChunk> chunk(
      Optional<DiskLog> log, String topicId, long offset, int maxBytes) {
    if (log.isEmpty()) {
      return Observed.unknown(Reason.NOT_LIVE, "");
    }
    DiskLog known = log.get();
    return known
        .log(topicId)
        .flatMap(
            all -> {
              try {
                return Observed.known(known.chunk(all, offset, maxBytes));
              } catch (IOException | UncheckedIOException | KafkaException e) {
                return Observed.unknown(Reason.FAILED, BrokerDisk.reason(e));
              }
            });
  }
}
