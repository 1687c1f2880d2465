package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ReplacedLeader;
import dev.kafkarecovery.cluster.StorageTraces;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.BrokerSite;
import dev.kafkarecovery.node.disk.MetadataElections;
import dev.kafkarecovery.node.disk.StrayLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Searches the nodes' files for unclean elections.
 *
 * <ol>
 *   <li>One current metadata log has them all: a named one, or else a live broker's behind a shell.
 *       Without one, the copies on the supplied disks are read.
 *   <li>The logs of the named nodes and of the replicas of partitions that had an outage or such an
 *       election tell what was truncated. Without a current metadata log, those of all brokers are
 *       read.
 * </ol>
 */
public final class ElectionTraceReader implements ElectionSources {

  private static final Duration SILENCE = Duration.ofSeconds(15);

  /** With ZooKeeper no broker has a metadata log. */
  private static final int BROKERS_TRIED = 2;

  /** Kafka's stock layout sends the controller's lines to these files beside server.log. */
  private static final List<String> CONTROLLER_LOGS = List.of("controller.log", "state-change.log");

  /** A slow search is followed by a pause of this many times its duration. */
  private static final int REST = 3;

  /**
   * A failed search is repeated once without a pause. Each later pause is twice the last plus this.
   */
  private static final Duration RETRY = Duration.ofSeconds(10);

  /** The operator may move strays away, which changes nothing in the cluster. */
  private static final Duration LIST_STRAYS_AGAIN = Duration.ofMinutes(1);

  private record Search(Source source, int node, BackgroundTask<ElectionTraces> result) {}

  private record Reading(
      List<Object> state, ElectionTraces traces, Deadline rest, Optional<Deadline> retry) {
    boolean due(List<Object> now) {
      return rest.passed() && (!state.equals(now) || retry.filter(Deadline::passed).isPresent());
    }
  }

  private final Supplier<ServerLogSources> logs;
  private final BrokerDisks disks;
  private final List<Path> metadataLogs;

  private Optional<Reading> last = Optional.empty();
  private Duration beforeRetry = Duration.ZERO;
  private StorageTraces directories = StorageTraces.NONE;
  private Deadline nextListing = Deadline.after(Duration.ZERO);

  /** Reads nothing yet. The console can change the logs' sources. */
  public ElectionTraceReader(
      Supplier<ServerLogSources> logs, BrokerDisks disks, List<Path> metadataLogs) {

    this.logs = logs;
    this.disks = disks;
    this.metadataLogs = metadataLogs;
  }

  @Override
  public Map<Integer, Set<TopicPartition>> onDisks() {
    Map<Integer, Set<TopicPartition>> partitions = new TreeMap<>();
    disks
        .listing()
        .contents()
        .forEach((broker, disk) -> partitions.put(broker, disk.folders().keySet()));
    return partitions;
  }

  @Override
  public OptionalLong checkpointedHighWatermark(int broker, TopicPartition id) {
    return disks.listing().checkpointedHighWatermark(broker, id);
  }

  @Override
  public Optional<Instant> lastUsed(int broker) {
    return disks.listing().lastCheckpoint(broker);
  }

  @Override
  public void testDisks(List<ReplacedLeader> leaders) {
    disks.testAgainst(leaders);
  }

  @Override
  public Optional<String> oldCopy(int broker) {
    return disks.oldCopy(broker);
  }

  @Override
  public Set<Integer> ownDisks() {
    return disks.current();
  }

  @Override
  public boolean hasAllDirectories(int broker) {
    return disks.layouts().complete(broker);
  }

  /** Searches again only after a failure, or when a leader, an ISR or the sources have changed. */
  @Override
  public synchronized ElectionTraces read(ClusterHealth health) throws InterruptedException {
    long leaderships = 0;
    for (PartitionHealth partition : health.partitions().values()) {
      leaderships = 31 * leaderships + 1_000L * partition.leaderEpoch() + partition.isr().size();
    }
    List<Object> state =
        List.of(
            leaderships,
            health.liveBrokers(),
            logs.get(),
            disks.metadataSites().keySet(),
            disks.shells());
    if (last.isEmpty() || last.get().due(state)) {
      long begun = Ticker.SYSTEM.nanoTime();
      List<Search> listings = startListings(health);
      ElectionTraces traces = search(health);
      takeListings(listings);
      Duration took = Ticker.SYSTEM.since(begun);
      Deadline rest =
          Deadline.after(took.toSeconds() < 1 ? Duration.ZERO : took.multipliedBy(REST));
      last = Optional.of(new Reading(state, traces, rest, retry(traces)));
    } else if (!directories.strays().isEmpty() && nextListing.passed()) {
      takeListings(startListings(health));
    }
    return ElectionTraces.join(List.of(last.get().traces(), ElectionTraces.of(directories)));
  }

  /** Returns when to repeat a search; empty if no expected source has failed. */
  private Optional<Deadline> retry(ElectionTraces traces) {
    if (traces.searched().stream()
        .filter(logs.get()::expects)
        .allMatch(source -> source.problem().isEmpty())) {
      beforeRetry = Duration.ZERO;
      return Optional.empty();
    }
    Deadline retry = Deadline.after(beforeRetry);
    beforeRetry = beforeRetry.multipliedBy(2).plus(RETRY);
    return Optional.of(retry);
  }

  private List<Search> startListings(ClusterHealth health) {
    List<Search> listings = new ArrayList<>();
    for (Broker broker : health.cluster().brokers()) {
      int node = broker.id();
      boolean readable = disks.hasSource(node);
      if (readable && broker.live() && !health.silent().contains(node)) {
        listings.add(
            start(
                Source.DISK,
                node,
                () -> ElectionTraces.of(StrayLogs.find(site(broker), node, health))));
      }
    }
    return listings;
  }

  private void takeListings(List<Search> listings) throws InterruptedException {
    directories = await(listings).storage();
    nextListing = Deadline.after(LIST_STRAYS_AGAIN);
  }

  private ElectionTraces search(ClusterHealth health) throws InterruptedException {
    ElectionTraces metadata = metadataLogs(health);
    Set<Integer> nodes = new TreeSet<>(logs.get().named());
    Set<TopicPartition> suspects = new HashSet<>(metadata.outages());
    for (ElectionTraces.Elected election : metadata.elections()) {
      nodes.addAll(election.lastInSync());
      suspects.add(election.id());
    }
    suspects.forEach(
        id -> health.partition(id).ifPresent(partition -> nodes.addAll(partition.replicas())));
    if (!anyCurrent(metadata)) {
      health.cluster().brokers().forEach(broker -> nodes.add(broker.id()));
    }
    List<Search> searches = new ArrayList<>();
    for (int node : nodes) {
      Broker broker = health.cluster().broker(node).orElse(Broker.unknown(node));
      if (logs.get().covers(node) || disks.hasShell(node)) {
        searches.add(start(Source.LOG, node, () -> log(broker)));
      }
    }
    return ElectionTraces.join(List.of(metadata, await(searches)));
  }

  private ElectionTraces metadataLogs(ClusterHealth health) throws InterruptedException {

    List<Search> named = new ArrayList<>();
    for (Path folder : metadataLogs) {
      BrokerSite site = BrokerSite.named(Host.local(), List.of(folder));
      named.add(
          start(
              Source.METADATA_LOG,
              ElectionTraces.NO_NODE,
              () -> metadataLog(site, ElectionTraces.NO_NODE, health)));
    }
    ElectionTraces found = await(named);
    List<Broker> reachable =
        health.cluster().brokers().stream()
            .filter(broker ->
                broker.live()
                    && !health.silent().contains(broker.id())
                    && disks.hasShell(broker.id()))
            .limit(BROKERS_TRIED)
            .toList();
    for (Broker broker : reachable) {
      if (!anyCurrent(found)) {
        Search live =
            start(
                Source.METADATA_LOG,
                broker.id(),
                () -> metadataLog(site(broker), broker.id(), health));
        found = ElectionTraces.join(List.of(found, await(List.of(live))));
      }
    }
    List<Search> stopped = new ArrayList<>();
    for (Map.Entry<Integer, BrokerSite> disk : disks.metadataSites().entrySet()) {
      int node = disk.getKey();
      BrokerSite site = disk.getValue();
      if (!anyCurrent(found)) {
        stopped.add(start(Source.METADATA_LOG, node, () -> metadataLog(site, node, health)));
      }
    }
    return ElectionTraces.join(List.of(found, await(stopped)));
  }

  private static boolean anyCurrent(ElectionTraces found) {
    return ElectionTraces.anyCurrentMetadataLog(found.searched());
  }

  private ElectionTraces metadataLog(BrokerSite site, int node, ClusterHealth health) {
    for (Path directory : site.directories()) {
      Optional<Path> folder = MetadataElections.folder(site.host(), directory);
      if (folder.isPresent()) {
        return MetadataElections.read(
            site.host(), folder.get(), node, health.partitions().values());
      }
    }
    return ElectionTraces.NONE;
  }

  private ElectionTraces log(Broker node) throws InterruptedException {
    Observed<ElectionTraces> server =
        logs.get().readOnce(node, disks, log -> log.elections(node.id()));
    if (!server.isKnown()) {
      String why = server.why().orElseThrow().detail();
      return ElectionTraces.of(
          Searched.failed(Source.LOG, node.id(), why.isEmpty() ? "it was not found" : why));
    }
    List<ElectionTraces> parts = new ArrayList<>(List.of(server.asOptional().orElseThrow()));
    try {
      BrokerSite site = site(node);
      Optional<Path> file = logs.get().path(node, site).filter(path -> path.endsWith("server.log"));
      for (String name : file.isPresent() ? CONTROLLER_LOGS : List.<String>of()) {
        Path beside = file.orElseThrow().resolveSibling(name);
        if (site.host().stat(beside).isPresent()) {
          Observed<ElectionTraces> found =
              ServerLogSources.readOnce(
                  new LogFile(site.host(), beside),
                  all -> all.of(node.id()).map(log -> log.elections(node.id())));
          found
              .asOptional()
              .ifPresent(traces ->
                  parts.add(
                      new ElectionTraces(
                          traces.elections(), List.of(), List.of(), Set.of(), StorageTraces.NONE)));
        }
      }
    } catch (IOException e) {
      parts.add(
          ElectionTraces.of(
              Searched.failed(Source.LOG, node.id(), String.valueOf(e.getMessage()))));
    }
    return ElectionTraces.join(parts);
  }

  private BrokerSite site(Broker broker) throws InterruptedException {
    try {
      return disks.site(broker).get();
    } catch (ExecutionException e) {
      throw new HostException(
          String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
    }
  }

  /** On a thread of its own, since a file or a shell can hang. */
  private static Search start(Source source, int node, BackgroundTask.Task<ElectionTraces> task) {
    String title =
        node == ElectionTraces.NO_NODE
            ? "Searching a metadata log for elections"
            : "Searching the files of node %d for elections".formatted(node);

    return new Search(
        source, node, new BackgroundTask<>("election-search", () -> Activity.during(title, task)));
  }

  private static ElectionTraces await(List<Search> searches) throws InterruptedException {

    List<ElectionTraces> parts = new ArrayList<>();
    for (Search search : searches) {
      String problem;
      try {
        Optional<ElectionTraces> result = search.result().get(SILENCE);
        result.ifPresent(parts::add);
        problem =
            result.isPresent()
                ? ""
                : "its source was silent for %d s".formatted(SILENCE.toSeconds());
      } catch (HostException e) {
        problem = String.valueOf(e.getMessage());
      } catch (RuntimeException e) {
        DebugLog.failure("searching for unclean elections", e);
        problem = "it could not be evaluated";
      }
      if (!problem.isEmpty()) {
        parts.add(ElectionTraces.of(Searched.failed(search.source(), search.node(), problem)));
      }
    }
    return ElectionTraces.join(parts);
  }
}
