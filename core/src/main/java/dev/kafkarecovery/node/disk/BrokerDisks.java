package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.DiskProofs;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.MetadataLog;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplacedLeader;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.host.kubernetes.Pods;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Log directories of stopped or starting brokers that can be read here: what a broker would answer
 * for its replicas if it ran. Once it is live its own answers count.
 */
public final class BrokerDisks {

  /** What is done with a named directory whose node or cluster ID is wrong or missing. */
  public enum WrongIdentity {
    REFUSED,
    /** It is shown as the cause of a failed start. */
    DIAGNOSED
  }

  private final Map<Integer, DiskReader> byBroker = new ConcurrentSkipListMap<>();
  private final Map<String, DirectoryLogs> withMetadata = new ConcurrentSkipListMap<>();
  private final Map<Integer, BrokerSite> localSites = new ConcurrentSkipListMap<>();
  private final Set<Path> diagnosed = ConcurrentHashMap.newKeySet();
  private final DiskFinder finder;
  private final BrokerShells shells;
  private final Optional<Pods> pods;

  private final NodeLayouts layouts;
  private final LastUses lastUses;
  private volatile String clusterId = "";
  private final SegmentCaches caches = new SegmentCaches();
  private final DiskVerification verification = new DiskVerification(byBroker);
  private final WaitLimits waits = new WaitLimits();
  private final FailedDirectories failed = new FailedDirectories();

  /** In a view for one node's verdict, the other brokers. They matter only where nobody leads. */
  private final Set<Integer> peers = new HashSet<>();

  private final MetadataLogs metadataLogs = new MetadataLogs();
  private final AtomicInteger revision = new AtomicInteger();

  private volatile ClusterMembership membership = ClusterMembership.BY_CLUSTER_ID;

  /**
   * Opens directories. Which broker's they are is written there. Those behind a shell are opened
   * once their broker is seen to be down, and are searched for if none is named.
   *
   * @param directories one can have its broker before it, to be checked: {@code 3=/mnt/kafka-logs}
   * @param bootstrapHosts where a broker whose host is not known may be
   * @param pods through which the nodes without a shell are read
   * @throws ClusterException if one is no log directory, or cannot be read
   */
  public BrokerDisks(
      List<String> directories,
      WrongIdentity wrongIdentity,
      BrokerShells shells,
      List<String> bootstrapHosts,
      Optional<Pods> pods) {
    this.pods = pods;
    this.shells = shells;
    finder = new DiskFinder(shells, pods, bootstrapHosts, this::openFound);
    layouts =
        new NodeLayouts(
            node -> Optional.ofNullable(localSites.get(node)).or(() -> finder.found(node)));
    lastUses =
        new LastUses(node -> peers.contains(node) || layouts.configured(node), this::clusterId);
    for (NamedDirectory named : directories.stream().map(NamedDirectory::of).toList()) {
      if (finder.claim(named.broker(), named.directory())) {
        continue;
      }
      Path path = Path.of(named.directory());
      boolean diagnosed =
          wrongIdentity == WrongIdentity.DIAGNOSED
              && named.broker().isPresent()
              && Files.isDirectory(path);
      if (diagnosed) {
        diagnose(named.broker().get(), path);
        continue;
      }
      put(DirectoryLogs.openLocal(path, named.broker(), caches));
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
      put(DirectoryLogs.openLocal(directory, Optional.of(broker), caches));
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
        put(DirectoryLogs.open(new DiskFile(Host.local(), directory), Optional.of(broker), caches));
      } catch (ClusterException e) {
        // What was read before stands, and the broker's row tells of the fault.
      }
    }
  }

  /** The logs behind a shell that were read, so that they need not cross the network again. */
  Map<Path, DiskLog> remoteLogs(int broker) {
    Map<Path, DiskLog> logs = new HashMap<>();
    DiskReader reader = byBroker.get(broker);
    if (reader != null && !reader.outdated()) {
      reader
          .stopped()
          .logs()
          .filter(log -> log.scanned() && log.folder().host().remote())
          .forEach(log -> logs.put(log.folder().path(), log));
    }
    return logs;
  }

  /** The other stopped brokers' disks together with these, for a snapshot about their nodes. */
  public BrokerDisks with(Collection<NodeDisk> nodes) {
    BrokerDisks view = none();
    view.clusterId = clusterId;
    view.membership = membership;
    view.lastUses.inheritConfirmations(lastUses);
    byBroker.forEach((broker, reader) -> {
      boolean sameCluster =
          reader.stopped().disks().stream().allMatch(other -> membership.belongs(other, clusterId));
      if (!reader.outdated() && !reader.serving() && sameCluster && oldCopy(broker).isEmpty()) {
        view.byBroker.put(broker, new DiskReader(broker, reader.stopped(), caches));
        view.peers.add(broker);
      }
    });
    nodes.forEach(view::include);
    return view;
  }

  private void include(NodeDisk disk) {
    byBroker.put(disk.node(), new DiskReader(disk.node(), disk.stopped(), caches));
    peers.remove(disk.node());
    layouts.saw(disk.node(), disk.layout());
    if (disk.verifiedInFull()) {
      verification.verifyInFull(List.of(disk.node()));
    }
  }

  /** No directories and no shells. Directories of this machine can be added. */
  public static BrokerDisks none() {
    return new BrokerDisks(
        List.of(), WrongIdentity.REFUSED, new BrokerShells(), List.of(), Optional.empty());
  }

  /** Returns false for a locked directory, whose metadata log is read once its node has stopped. */
  private boolean openFound(DiskFile directory, int broker, boolean named) {
    boolean open =
        listing()
            .disks()
            .anyMatch(known -> known.broker() == broker && known.directory().equals(directory));
    boolean served =
        failed.on(broker)
            && new ServingSigns(directory).recent(DirectoryLogs.servedAtSecond(directory));
    if ((open || served) && DirectoryLogs.locked(directory)) {
      return false;
    }
    DirectoryLogs disk = DirectoryLogs.open(directory, Optional.of(broker), caches);
    if (!clusterId.isEmpty()) {
      membership.require(disk, clusterId);
    }
    // A directory that the broker runs on is no guess.
    lastUses.found(disk, named || disk.running());
    if (!disk.running() || disk.contents() != DirectoryLogs.Contents.METADATA) {
      put(disk, /* foundAgain= */ open);
    }
    return !disk.running();
  }

  /** Keeps what is read of segments in this folder, for later runs. */
  public void cacheIn(Path folder) {
    caches.storeIn(folder);
  }

  SegmentCaches caches() {
    return caches;
  }

  public DiskVerification verification() {
    return verification;
  }

  public FailedDirectories failed() {
    return failed;
  }

  public WaitLimits waits() {
    return waits;
  }

  /** The title of an {@link Activity} on a broker's disk. */
  public static String reading(int broker) {
    return "Reading the disk of broker " + broker;
  }

  /** Whether {@link #locate} could use the log directories of the live brokers. */
  public boolean wantsHint(Collection<Broker> brokers) {
    return finder.lacksHint()
        && brokers.stream().anyMatch(broker -> hasIdleLogs(broker) && finder.hasShell(broker.id()));
  }

  /** Whether a broker is down, or has a failed log directory. */
  public boolean hasIdleLogs(Broker broker) {
    return !broker.live() || failed.on(broker.id());
  }

  public DiskProofs proofs() {
    return lastUses.proofs();
  }

  LastUses lastUses() {
    return lastUses;
  }

  public NodeLayouts layouts() {
    return layouts;
  }

  /** Tests the logs that were read against the leaders that elections have replaced. */
  public void testAgainst(List<ReplacedLeader> leaders) {
    byBroker.values().forEach(reader -> lastUses.testAgainst(reader.stopped(), leaders));
  }

  /** Why a directory of this broker is taken for an old copy; empty if none is. */
  public Optional<String> oldCopy(int broker) {
    return Optional.ofNullable(byBroker.get(broker)).flatMap(reader -> reader.oldCopy(lastUses));
  }

  /** Returns the brokers whose directories are shown to be no earlier copies. Never blocks. */
  public Set<Integer> current() {
    Set<Integer> brokers = layouts().inUse();
    for (DiskReader reader : byBroker.values()) {
      if (lastUses.stoppedOn(reader.stopped())) {
        brokers.add(reader.broker());
      }
    }
    return brokers;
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
  public void locate(Collection<Broker> brokers, DiskWait wait) throws InterruptedException {
    Deadline usual = Deadline.after(wait.limit());
    finder.known().expect(brokers.stream().map(Broker::port).toList());
    Map<Integer, CompletableFuture<BrokerSite>> searches = new TreeMap<>();
    for (Broker broker : brokers) {
      if (!hasIdleLogs(broker)) {
        lastUses.forget(broker.id());
        finder.forget(broker.id());
        drop(disk -> disk.broker() == broker.id());
      } else if (finder.hasShell(broker.id())) {
        searches.put(broker.id(), finder.find(broker));
      }
    }
    for (Map.Entry<Integer, CompletableFuture<BrokerSite>> search : searches.entrySet()) {
      try {
        var unused =
            waits
                .limited(wait)
                .await(search.getKey(), finder.activity(search.getKey()), search.getValue());
        waits.countIfLong(usual, finder.activity(search.getKey()), wait);
      } catch (ExecutionException e) {
        DebugLog.failure("locating a broker's disks", e);
      } catch (TimeoutException e) {
        // The broker's row tells of it, and the others must not wait.
      }
    }
  }

  /** Forgets those of the directories behind shells that match. */
  private void drop(Predicate<DirectoryLogs> unwanted) {
    Predicate<DirectoryLogs> gone = disk -> disk.directory().host().remote() && unwanted.test(disk);
    withMetadata.values().removeIf(gone);
    if (byBroker.values().removeIf(reader -> reader.stopped().disks().stream().anyMatch(gone))) {
      revision.incrementAndGet();
    }
  }

  /** Where a broker's files are. It fails with a {@link HostException} if its shell does. */
  public CompletableFuture<BrokerSite> site(Broker broker) {
    return finder.hasShell(broker.id())
        ? finder.find(broker)
        : CompletableFuture.completedFuture(localSites.getOrDefault(broker.id(), BrokerSite.HERE));
  }

  /** Waits for {@link #site}. A shell that falls silent ends by itself. */
  public BrokerSite awaitSite(Broker broker) throws InterruptedException, ExecutionException {
    CompletableFuture<BrokerSite> site = site(broker);
    return finder.activity(broker.id()).await(site);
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

  /** Whether an option leads to this node's disk. */
  public boolean hasSource(int node) {
    return hasShell(node) || nodes().contains(node);
  }

  /** The pod through which this node's files are read. */
  public Optional<NodePod> podOfFiles(int node) {
    return shells.commands().of(node).isPresent()
        ? Optional.empty()
        : pods.flatMap(all -> all.of(node));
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

  /** The nodes whose disks an option names by themselves, and not with those of all nodes. */
  public Set<Integer> namedSingly() {
    Set<Integer> nodes = withDirectories();
    nodes.addAll(shells().named().keySet());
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

  private void put(DirectoryLogs disk) {
    put(disk, /* foundAgain= */ false);
  }

  private synchronized void put(DirectoryLogs disk, boolean foundAgain) {
    if (!disk.directory().host().remote()) {
      localSites.put(
          disk.broker(),
          localSites.getOrDefault(disk.broker(), BrokerSite.HERE).with(disk.directory().path()));
    }
    boolean metadataMoves = disk.running() && disk.directory().host().remote();
    if (disk.contents() != DirectoryLogs.Contents.PARTITIONS && !metadataMoves) {
      withMetadata.put(disk.key(), disk);
    }
    if (disk.contents() != DirectoryLogs.Contents.METADATA) {
      byBroker
          .computeIfAbsent(
              disk.broker(), id -> new DiskReader(id, new StoppedBroker(List.of()), caches))
          .add(disk, foundAgain);
    }
    revision.incrementAndGet();
  }

  /** Whether a process held the lock of a directory when that was opened. */
  public boolean anyRunning() {
    return all().anyMatch(DirectoryLogs::running);
  }

  /** Leaves out the partitions' directories on which these brokers run. */
  public void leaveOutServing(Set<Integer> serving) {
    byBroker
        .values()
        .removeIf(reader -> serving.contains(reader.broker()) && reader.leaveOutLocked());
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
        .map(DirectoryLogs::clusterId)
        .filter(id -> !id.isEmpty())
        .findFirst()
        .ifPresent(id -> all().forEach(disk -> membership.require(disk, id)));
    return metadataLogs.rank(
        List.copyOf(withMetadata.values()), waits.limited(DiskWait.of(timeLimit)));
  }

  /**
   * Opens one more directory; gives the broker whose it is.
   *
   * @throws ClusterException as the constructor, and if it is of another cluster
   */
  public int add(String directory, String clusterId) {
    NamedDirectory named = NamedDirectory.of(directory);
    if (named.broker().isPresent() && finder.claim(named.broker(), named.directory())) {
      drop(disk -> disk.broker() == named.broker().get() && lastUses.guessed(disk));
      return named.broker().get();
    }
    DirectoryLogs disk =
        DirectoryLogs.openLocal(Path.of(named.directory()), named.broker(), caches);
    membership.require(disk, clusterId);
    put(disk);
    return disk.broker();
  }

  public Set<Integer> brokers() {
    return new TreeSet<>(byBroker.keySet());
  }

  public DiskListing listing() {
    return new DiskListing(byBroker);
  }

  /** The directories that hold a metadata log, by node. */
  public Map<Integer, BrokerSite> metadataSites() {
    Map<Integer, BrokerSite> sites = new TreeMap<>();
    for (DirectoryLogs disk : withMetadata.values()) {
      sites.put(
          disk.broker(),
          BrokerSite.named(disk.directory().host(), List.of(disk.directory().path())));
    }
    return sites;
  }

  /** Only these disks, whatever cluster they say they belong to. */
  public static BrokerDisks of(Collection<NodeDisk> nodes) {
    BrokerDisks view = none();
    nodes.forEach(view::include);
    return view;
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
    Predicate<DirectoryLogs> unexpected =
        disk -> !membership.belongs(disk, id) && diagnosed.contains(disk.directory().path());
    withMetadata.values().removeIf(unexpected);
    byBroker.values().removeIf(reader -> reader.stopped().disks().stream().anyMatch(unexpected));
    all().forEach(disk -> membership.require(disk, id));
  }

  /**
   * From now on, accepts a directory with another cluster's ID if its logs have this cluster's
   * topic IDs. Its records must be saved before that ID may be corrected.
   *
   * @param topicIds asks the cluster for the topic IDs of some partitions
   */
  public void trustTopicIds(Function<Set<TopicPartition>, Set<String>> topicIds) {
    membership = new ClusterMembership(Optional.of(topicIds));
  }

  private Stream<DirectoryLogs> all() {
    return Stream.concat(listing().disks(), withMetadata.values().stream());
  }

  /**
   * The partitions with the logs that the disks hold. A partition with a leader gets a replica for
   * each disk that has a log of it, also where it was moved away from that broker: what is there
   * may have been lost.
   */
  public List<PartitionState> addLogs(
      List<PartitionState> partitions,
      Set<Integer> live,
      DiskHints hints,
      List<MissingEvidence> gaps,
      DiskWait wait)
      throws InterruptedException {
    return new SnapshotLogs(byBroker.values(), peers, verification, lastUses, waits, failed)
        .addTo(partitions, live, hints, gaps, wait);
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
    DiskReader reader = byBroker.get(broker);
    if (reader == null || reader.outdated()) {
      return Observed.unknown(Reason.NOT_LIVE, "");
    }
    return reader.readLog(partition, topicId, offset, maxBytes, timeLimit);
  }
}
