package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.DiskContents;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.MetadataLog;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.host.kubernetes.Pods;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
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

  /** What is done with a directory whose lock is held. */
  public enum Running {
    REFUSED,
    /** Its metadata log is read at once, and its other logs once it has stopped. */
    DEFERRED,
    /** The same, and a wrong identity is shown as a cause. */
    ACCEPTED
  }

  private record Named(Optional<Integer> broker, String directory) {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})=(.*)");

    static Named of(String text) {
      Matcher parts = FORM.matcher(text);
      return parts.matches()
          ? new Named(Optional.of(Integer.valueOf(parts.group(1))), parts.group(2))
          : new Named(Optional.empty(), text);
    }
  }

  /** The log directories of one broker. One that hangs keeps their threads, and no others. */
  private static final class Disks {
    private final ForkJoinPool threads = new ForkJoinPool(THREADS);
    private volatile StoppedBroker all;

    /** The broker was live since they were looked at. */
    private volatile boolean outdated;

    private Future<?> reading = CompletableFuture.completedFuture(null);

    /** The last reading did not end in its time, and is not waited for again. */
    private boolean hangs;

    /** Nobody named them, and nothing shows that the broker last ran on them. */
    private boolean unconfirmed;

    Disks(StoppedBroker all) {
      this.all = all;
    }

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
                  all.scan(partitions, hints);
                });
      }
    }
  }

  private final Map<Integer, Disks> byBroker = new ConcurrentSkipListMap<>();
  private final Map<String, BrokerDisk> withMetadata = new ConcurrentSkipListMap<>();
  private final Map<Integer, BrokerSite> localSites = new ConcurrentSkipListMap<>();
  private final Set<Path> diagnosed = ConcurrentHashMap.newKeySet();
  private final DiskFinder finder;
  private final BrokerShells shells;
  private final Optional<Pods> pods;

  /** What is known of the directories that nobody named, by {@link BrokerDisk#key}. */
  private final Map<String, LastUse> guessed = new ConcurrentHashMap<>();

  private volatile String clusterId = "";
  private final MetadataLogs metadataLogs = new MetadataLogs();
  private final AtomicInteger revision = new AtomicInteger();
  private volatile Predicate<BrokerDisk> mislabelled = disk -> false;

  /**
   * Opens directories. Which broker's they are is written there.
   *
   * @param directories one can have its broker before it, to be checked: {@code 3=/mnt/kafka-logs}
   * @throws ClusterException if one is no log directory, cannot be read, or its broker runs
   */
  public BrokerDisks(List<String> directories) {
    this(directories, Running.REFUSED, new BrokerShells(), List.of());
  }

  /**
   * The same where brokers may have shells. Their directories are opened once they are seen to be
   * down, and are searched for if none is named.
   *
   * @param bootstrapHosts where a broker whose host is not known may be
   */
  public BrokerDisks(
      List<String> directories, Running running, BrokerShells shells, List<String> bootstrapHosts) {
    this(directories, running, shells, bootstrapHosts, Optional.empty());
  }

  /** The same where the nodes without a shell are read through their pods. */
  public BrokerDisks(
      List<String> directories,
      Running running,
      BrokerShells shells,
      List<String> bootstrapHosts,
      Optional<Pods> pods) {
    this.pods = pods;
    this.shells = shells;
    finder = new DiskFinder(shells, pods, bootstrapHosts, this::takeFound);
    for (Named named : directories.stream().map(Named::of).toList()) {
      if (finder.claim(named.broker(), named.directory())) {
        continue;
      }
      Path path = Path.of(named.directory());
      boolean diagnosed =
          running == Running.ACCEPTED && named.broker().isPresent() && Files.isDirectory(path);
      if (diagnosed) {
        diagnose(named.broker().get(), path);
        continue;
      }
      BrokerDisk disk = openInTime(new DiskFile(Host.local(), path), named.broker());
      put(running != Running.REFUSED ? disk : disk.requireStopped());
    }
  }

  /**
   * Takes a directory whose wrong or missing identity may be why its broker is down. That is then
   * shown as the cause, and its logs count for no election.
   */
  private void diagnose(int broker, Path directory) {
    diagnosed.add(directory);
    localSites.put(broker, localSites.getOrDefault(broker, BrokerSite.HERE).with(directory));
    try {
      put(openInTime(new DiskFile(Host.local(), directory), Optional.of(broker)));
    } catch (ClusterException e) {
      // The broker's row tells of it.
    }
  }

  /** Reads a broker's directories again, since they have changed. */
  public synchronized void reload(int broker) {
    BrokerSite site = localSites.get(broker);
    if (site == null) {
      finder.forget(broker);
      drop(disk -> disk.broker() == broker);
      return;
    }
    for (Path directory : site.directories()) {
      try {
        put(BrokerDisk.open(new DiskFile(Host.local(), directory), Optional.of(broker)));
      } catch (ClusterException e) {
        // What was read before stands, and the broker's row tells of the fault.
      }
    }
  }

  /** The logs behind a shell that were read, so that they need not cross the network again. */
  Map<Path, DiskLog> remoteLogs(int broker) {
    Map<Path, DiskLog> logs = new HashMap<>();
    Disks disks = byBroker.get(broker);
    if (disks != null && !disks.outdated) {
      disks
          .all
          .logs()
          .filter(log -> log.scanned() && log.folder().host().remote())
          .forEach(log -> logs.put(log.folder().path(), log));
    }
    return logs;
  }

  /** The other stopped brokers' disks together with this one, for a snapshot about its node. */
  public BrokerDisks with(NodeDisk disk) {
    BrokerDisks view = new BrokerDisks(List.of());
    view.clusterId = clusterId;
    view.mislabelled = mislabelled;
    byBroker.forEach(
        (broker, disks) -> {
          boolean sameCluster =
              disks.all.disks().stream().allMatch(brokerDisk -> belongs(brokerDisk, clusterId));
          if (!disks.outdated && sameCluster && disksWith(LastUse.OUTDATED, disks).isEmpty()) {
            view.byBroker.put(broker, new Disks(disks.all));
          }
        });
    view.byBroker.put(disk.node(), new Disks(disk.stopped()));
    return view;
  }

  /** Like the constructor, but accepts a running node's directory for the metadata log in it. */
  public static BrokerDisks includingRunning(List<String> directories) {
    return new BrokerDisks(directories, Running.DEFERRED, new BrokerShells(), List.of());
  }

  private boolean takeFound(DiskFile directory, int broker, boolean named) {
    try {
      if (BrokerDisk.locked(directory)) {
        return false;
      }
    } catch (IOException e) {
      throw BrokerDisk.refused(directory, BrokerDisk.reason(e));
    }
    BrokerDisk disk = BrokerDisk.open(directory, Optional.of(broker));
    if (!clusterId.isEmpty()) {
      check(disk, clusterId);
    }
    if (named) {
      guessed.remove(disk.key());
    } else {
      guessed.putIfAbsent(disk.key(), LastUse.UNKNOWN);
    }
    put(disk);
    return true;
  }

  /** Whether {@link #locate} could use the log directories of the live brokers. */
  public boolean wantsHint(Collection<Broker> brokers) {
    return finder.lacksHint()
        && brokers.stream().anyMatch(broker -> !broker.live() && finder.hasShell(broker.id()));
  }

  /** What running nodes have shown of their paths. */
  public KnownPaths knownPaths() {
    return finder.known();
  }

  /** Looks at a broker's host again, since its process now shows where its files are. */
  public void started(int broker) {
    finder.searchAgain(broker);
  }

  /** Tells where the live brokers have their log directories. */
  public void hint(Map<Integer, List<String>> directories) {
    finder.hint(directories);
  }

  /**
   * Opens the directories of those brokers that are down and have a shell. Waits only for a first
   * search.
   */
  public void locate(Collection<Broker> brokers, Duration timeLimit) throws InterruptedException {
    Deadline end = Deadline.after(timeLimit);
    finder.known().expect(brokers.stream().map(Broker::port).toList());
    List<CompletableFuture<BrokerSite>> searches = new ArrayList<>();
    for (Broker broker : brokers) {
      if (broker.live()) {
        guessed.keySet().removeIf(key -> key.startsWith(broker.id() + "="));
        finder.forget(broker.id());
        drop(disk -> disk.broker() == broker.id());
      } else if (finder.hasShell(broker.id())) {
        searches.add(finder.find(broker));
      }
    }
    for (CompletableFuture<BrokerSite> search : searches) {
      try {
        var unused = search.get(end.remainingMs(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException e) {
        DebugLog.failure("locating a broker's disks", e);
      } catch (TimeoutException e) {
        // The broker's row tells of it, and the others must not wait.
      }
    }
  }

  /** Forgets those of the directories behind shells that match. */
  private void drop(Predicate<BrokerDisk> unwanted) {
    Predicate<BrokerDisk> gone = disk -> disk.directory().host().remote() && unwanted.test(disk);
    withMetadata.values().removeIf(gone);
    if (byBroker.values().removeIf(disks -> disks.all.disks().stream().anyMatch(gone))) {
      revision.incrementAndGet();
    }
  }

  /** Where a broker's files are. It fails with a {@link HostException} if its shell does. */
  public CompletableFuture<BrokerSite> site(Broker broker) {
    return finder.hasShell(broker.id())
        ? finder.find(broker)
        : CompletableFuture.completedFuture(localSites.getOrDefault(broker.id(), BrokerSite.HERE));
  }

  /** The commands that open the brokers' shells. */
  public PerBroker shells() {
    return shells.commands();
  }

  /** Empty unless the cluster runs on Kubernetes. */
  public Optional<Pods> pods() {
    return pods;
  }

  /** Whether this node's files are read through a shell or its pod. */
  public boolean hasShell(int node) {
    return finder.hasShell(node);
  }

  /** The pod through which this node's files are read. */
  public Optional<NodePod> podOfFiles(int node) {
    return pods.filter(any -> shells.commands().of(node).isEmpty()).flatMap(all -> all.of(node));
  }

  /** The nodes that a directory or a shell was given for. */
  public Set<Integer> nodes() {
    Set<Integer> nodes = finder.named();
    nodes.addAll(localSites.keySet());
    return nodes;
  }

  /** The nodes that a directory was given for. */
  public Set<Integer> withDirectories() {
    Set<Integer> nodes = finder.withDirectories();
    nodes.addAll(localSites.keySet());
    return nodes;
  }

  /** The nodes behind shells that are known to be KRaft controllers. */
  public Set<Integer> controllers() {
    return finder.controllers();
  }

  /** For each bootstrap host behind a shell, the nodes that have directories there. */
  public Map<String, CompletableFuture<Set<Integer>>> discover() {
    return finder.discover();
  }

  /** The ID of the cluster that answered last; empty before that. */
  public String clusterId() {
    return clusterId;
  }

  private static BrokerDisk openInTime(DiskFile directory, Optional<Integer> broker) {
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
    if (!disk.directory().host().remote()) {
      localSites.put(
          disk.broker(),
          localSites.getOrDefault(disk.broker(), BrokerSite.HERE).with(disk.directory().path()));
    }
    if (disk.contents() != BrokerDisk.Contents.PARTITIONS) {
      withMetadata.put(disk.key(), disk);
    }
    if (disk.contents() != BrokerDisk.Contents.METADATA) {
      Disks disks =
          byBroker.computeIfAbsent(disk.broker(), id -> new Disks(new StoppedBroker(List.of())));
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
        .ifPresent(id -> all().forEach(disk -> check(disk, id)));
    return metadataLogs.rank(List.copyOf(withMetadata.values()), timeLimit);
  }

  /**
   * Opens one more directory; gives the broker whose it is.
   *
   * @throws ClusterException as the constructor, and if it is of another cluster
   */
  public int add(String directory, String clusterId) {
    Named named = Named.of(directory);
    if (named.broker().isPresent() && finder.claim(named.broker(), named.directory())) {
      drop(disk -> disk.broker() == named.broker().get() && guessed.containsKey(disk.key()));
      return named.broker().get();
    }
    BrokerDisk disk =
        openInTime(new DiskFile(Host.local(), Path.of(named.directory())), named.broker())
            .requireStopped();
    if (disk.contents() == BrokerDisk.Contents.METADATA) {
      throw BrokerDisk.refused(
          disk.directory(), "it holds only the metadata log; specify one of the broker's log.dirs");
    }
    check(disk, clusterId);
    put(disk);
    return disk.broker();
  }

  /** The broker of each directory on this machine, by its absolute path. */
  public Map<String, Integer> directories() {
    return disks()
        .filter(disk -> !disk.directory().host().remote())
        .collect(
            Collectors.toMap(
                BrokerDisk::key, BrokerDisk::broker, (one, same) -> one, TreeMap::new));
  }

  public Set<Integer> brokers() {
    return new TreeSet<>(byBroker.keySet());
  }

  /** The brokers whose directories hold the log of any partition. */
  public Set<Integer> withLogs() {
    return disks()
        .filter(disk -> !disk.logs().isEmpty())
        .map(BrokerDisk::broker)
        .collect(Collectors.toSet());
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

  /** The directories that hold a metadata log, by node. */
  public Map<Integer, BrokerSite> metadataSites() {
    Map<Integer, BrokerSite> sites = new TreeMap<>();
    for (BrokerDisk disk : withMetadata.values()) {
      sites.put(
          disk.broker(),
          BrokerSite.named(disk.directory().host(), List.of(disk.directory().path())));
    }
    return sites;
  }

  /** The cluster ID that is written in each directory with logs. */
  public List<String> writtenClusterIds() {
    return disks().filter(disk -> !disk.logs().isEmpty()).map(BrokerDisk::clusterId).toList();
  }

  /** The topic ID of a log that {@link #addLogs} has read; all zero if it has none. */
  public String topicId(int broker, TopicPartition id) {
    return Optional.ofNullable(byBroker.get(broker))
        .flatMap(disks -> disks.all.newest(id, DiskLog.NO_TOPIC_ID))
        .map(DiskLog::topicId)
        .orElse(DiskLog.NO_TOPIC_ID);
  }

  /** The brokers with a log of each partition, other than a stray one. */
  public Map<TopicPartition, Set<Integer>> holders() {
    Map<TopicPartition, Set<Integer>> holders = new TreeMap<>();
    byBroker.forEach(
        (broker, disks) ->
            disks
                .all
                .logs()
                .filter(log -> log.role() != DiskLog.Role.STRAY)
                .forEach(
                    log -> holders.computeIfAbsent(log.id(), any -> new TreeSet<>()).add(broker)));
    return holders;
  }

  /** Only these disks, whatever cluster they say they belong to. */
  public static BrokerDisks of(Collection<NodeDisk> nodes) {
    BrokerDisks view = new BrokerDisks(List.of());
    nodes.forEach(disk -> view.byBroker.put(disk.node(), new Disks(disk.stopped())));
    return view;
  }

  /** Whether any of the brokers has run with tiered storage. */
  public boolean usesTieredStorage() {
    return disks().anyMatch(BrokerDisk::usesTieredStorage);
  }

  /** When a broker last wrote its high watermarks. */
  public Optional<Instant> lastCheckpoint(int broker) {
    return disks()
        .filter(disk -> disk.broker() == broker)
        .flatMap(disk -> disk.checkpoints().highWatermarks().written().stream())
        .max(Instant::compareTo);
  }

  /** What a broker's checkpoint has for a log on its disks. */
  public OptionalLong checkpointedHighWatermark(int broker, TopicPartition id) {
    return disks()
        .filter(disk -> disk.broker() == broker && disk.logs().containsKey(id))
        .flatMap(disk -> disk.checkpoints().highWatermarks().offset(id).stream())
        .mapToLong(Long::longValue)
        .min();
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
  public void check(String id) {
    if (!id.equals(clusterId)) {
      clusterId = id;
      finder.known().clusterAnswered(id);
      all()
          .filter(disk -> disk.directory().host().remote())
          .forEach(disk -> finder.forget(disk.broker()));
      drop(any -> true);
    }
    Predicate<BrokerDisk> unexpected =
        disk -> !belongs(disk, id) && diagnosed.contains(disk.directory().path());
    withMetadata.values().removeIf(unexpected);
    byBroker.values().removeIf(disks -> disks.all.disks().stream().anyMatch(unexpected));
    all().forEach(disk -> check(disk, id));
  }

  /**
   * From now on, accepts a directory with another cluster's ID if its logs have this cluster's
   * topic IDs. Its records must be saved before that ID may be corrected.
   *
   * @param topicIds asks the cluster for the topic IDs of some partitions
   */
  public void trustTopicIds(Function<Set<TopicPartition>, Set<String>> topicIds) {
    Map<Path, Boolean> known = new ConcurrentHashMap<>();
    mislabelled =
        disk ->
            known.computeIfAbsent(
                disk.directory().path(),
                any -> disk.hasTopicsOf(topicIds.apply(disk.logs().keySet())));
  }

  private boolean belongs(BrokerDisk disk, String clusterId) {
    return disk.clusterId().isEmpty()
        || disk.clusterId().equals(clusterId)
        || mislabelled.test(disk);
  }

  private Stream<BrokerDisk> all() {
    return Stream.concat(disks(), withMetadata.values().stream());
  }

  private void check(BrokerDisk disk, String clusterId) {
    if (!belongs(disk, clusterId)) {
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
      List<MissingEvidence> gaps,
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
    for (Map.Entry<Integer, Disks> entry : List.copyOf(stopped.entrySet())) {
      int broker = entry.getKey();
      try {
        long left = entry.getValue().hangs ? 0 : end.remainingMs();
        entry.getValue().reading.get(left, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        // What was read of it counts.
        gaps.add(gap(broker, "it is not responding"));
      } catch (ExecutionException e) {
        DebugLog.failure("reading a broker's disks", e);
        gaps.add(
            gap(broker, Optional.ofNullable(e.getCause()).map(Throwable::getMessage).orElse("")));
        stopped.remove(broker);
      }
      gaps.addAll(gaps(MissingEvidence.Kind.LOG_DIRS, broker, entry.getValue().all.damage()));
      gaps.addAll(gaps(MissingEvidence.Kind.LOG_FILE, broker, entry.getValue().all.ignored()));
      if (!acceptGuessed(broker, entry.getValue(), partitions, gaps)) {
        stopped.remove(broker);
      }
    }
    stopped.values().removeIf(disks -> disks.outdated);
    return stopped.isEmpty()
        ? partitions
        : partitions.stream().map(partition -> withLogs(partition, stopped, hints)).toList();
  }

  /** False if a directory is outdated. The evidence ends with an election, so it is kept. */
  private boolean acceptGuessed(
      int broker, Disks disks, List<PartitionState> partitions, List<MissingEvidence> gaps) {
    for (BrokerDisk disk : disks.all.disks()) {
      guessed.computeIfPresent(
          disk.key(),
          (key, before) -> {
            LastUse now = LastUse.of(disk, partitions);
            return now == LastUse.UNKNOWN ? before : now;
          });
    }
    List<BrokerDisk> outdated = disksWith(LastUse.OUTDATED, disks);
    if (!outdated.isEmpty()) {
      String advice = ". Name its log.dirs with --log-dirs %d=DIR".formatted(broker);
      gaps.add(gap(broker, LastUse.uncertainty(outdated.get(0)) + advice));
      return false;
    }
    boolean decidesLoss =
        partitions.stream()
            .anyMatch(partition -> partition.offline() && partition.lastInSync().contains(broker));
    disks.unconfirmed =
        disksWith(LastUse.CONFIRMED, disks).isEmpty()
            && !disksWith(LastUse.UNKNOWN, disks).isEmpty();
    if (decidesLoss && disks.unconfirmed) {
      String paths =
          disksWith(LastUse.UNKNOWN, disks).stream()
              .map(disk -> disk.directory().path().toString())
              .collect(Collectors.joining(", "));
      gaps.add(new MissingEvidence(MissingEvidence.Kind.GUESSED_LOG_DIRS, "" + broker, paths));
    }
    return true;
  }

  private List<BrokerDisk> disksWith(LastUse use, Disks disks) {
    return disks.all.disks().stream().filter(disk -> guessed.get(disk.key()) == use).toList();
  }

  private static MissingEvidence gap(int broker, String detail) {
    return new MissingEvidence(MissingEvidence.Kind.LOG_DIRS, "" + broker, detail);
  }

  /** The first few of these faults, and how many more there are. */
  private static List<MissingEvidence> gaps(
      MissingEvidence.Kind kind, int broker, Stream<String> faults) {
    List<String> all = faults.distinct().sorted().toList();
    Stream<String> more =
        all.size() > DAMAGES_SHOWN
            ? Stream.of("%d more files are affected".formatted(all.size() - DAMAGES_SHOWN))
            : Stream.empty();
    return Stream.concat(all.stream().limit(DAMAGES_SHOWN), more)
        .map(fault -> new MissingEvidence(kind, "" + broker, fault))
        .toList();
  }

  private static PartitionState withLogs(
      PartitionState partition, Map<Integer, Disks> stopped, DiskHints hints) {
    List<Replica> replicas = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      Disks disks = stopped.get(replica.broker());
      Replica read = disks == null ? replica : disks.all.describe(replica, partition, hints);
      replicas.add(
          disks != null && disks.unconfirmed && partition.offline() ? read.asGuessed() : read);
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
      DebugLog.failure("reading a log on disk", e);
      if (e.getCause() instanceof HostException lost) {
        return Observed.unknown(Reason.NOT_RESPONDING, String.valueOf(lost.getMessage()));
      }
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
