package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterPaths;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.ShellHost;
import dev.kafkarecovery.host.kubernetes.Pods;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Finds brokers' log directories behind their shells. Each search has a thread of its own. */
final class DiskFinder {
  private static final Duration RETRY = Duration.ofSeconds(5);

  private static final String NOT_ON_HOST =
      "no log directory of broker %1$d was found on its host%2$s: name it with --log-dirs %1$d=DIR, or log in as a user who may read it";
  private static final String NOT_ON_VOLUMES =
      "no log directory of broker %1$d was found on the container's volumes. Do not remove or recreate the broker's container: by default, Apache's image keeps the data inside it, under /tmp. Copy them to a volume with docker cp (docs/setup/docker.md), or name an unusual path with --log-dirs %1$d=DIR";

  /** Opens a directory that was found; false if it has to be offered again. */
  interface Opener {
    boolean open(DiskFile directory, int broker, boolean named);
  }

  /**
   * @param complete nothing is left to look for
   */
  private record Found(BrokerSite site, boolean complete) {}

  /**
   * @param before the result of the previous search
   */
  private record Search(
      CompletableFuture<Found> result,
      Deadline retry,
      Optional<CompletableFuture<Found>> before,
      Activity activity) {}

  /** How long a host without directories waits for what the processes on the others show. */
  private static final Duration OTHER_HOSTS = Duration.ofSeconds(5);

  private final KnownPaths known = new KnownPaths();
  private final HostSearch hostSearch = new HostSearch(known);
  private final BrokerShells shells;
  private final Optional<Pods> pods;
  private final List<String> bootstrapHosts;
  private final Opener opener;
  private final Map<Integer, List<String>> named = new HashMap<>();
  private final List<String> unnamed = new ArrayList<>();
  private final Map<Integer, Search> searches = new ConcurrentHashMap<>();
  private final Set<Integer> controllers = ConcurrentHashMap.newKeySet();
  private volatile Map<Integer, List<String>> liveDirectories = Map.of();
  private PerBroker commands = PerBroker.NONE;

  DiskFinder(BrokerShells shells, Optional<Pods> pods, List<String> bootstrapHosts, Opener opener) {
    this.shells = shells;
    this.pods = pods;
    this.bootstrapHosts = List.copyOf(bootstrapHosts);
    this.opener = opener;
  }

  boolean hasShell(int broker) {
    return pods.isPresent() || shells.commands().of(broker).isPresent();
  }

  /** Takes a directory that the user named, if it is behind a shell. */
  synchronized boolean claim(Optional<Integer> broker, String directory) {
    if (broker.map(this::hasShell).orElse(pods.isPresent() || !shells.commands().isEmpty())) {
      broker
          .map(id -> named.computeIfAbsent(id, any -> new ArrayList<>()))
          .orElse(unnamed)
          .add(directory);
      broker.ifPresentOrElse(searches::remove, searches::clear);
      return true;
    }
    return false;
  }

  /** Where the live brokers have their directories. */
  void hint(Map<Integer, List<String>> directories) {
    liveDirectories = Map.copyOf(directories);
    known.reported(directories);
  }

  /** The nodes whose configuration was found, and has that role. */
  Set<Integer> controllers() {
    return Set.copyOf(controllers);
  }

  KnownPaths known() {
    return known;
  }

  /** Repeats a search soon, since there may be more to find. Its result stands until then. */
  void searchAgain(int broker) {
    searches.computeIfPresent(
        broker,
        (id, last) ->
            new Search(
                last.result().thenApply(found -> new Found(found.site(), /* complete= */ false)),
                last.retry(),
                last.before(),
                last.activity()));
  }

  /**
   * The first process that is seen shows where the other nodes' files may be.
   *
   * @param searched the nodes whose searches use this result, and need no repetition
   */
  private Map<Integer, ClusterPaths.Node> running(ShellHost host, Set<Integer> searched) {
    boolean first = known.paths().nodes().stream().allMatch(node -> node.configFile().isEmpty());
    Map<Integer, ClusterPaths.Node> running = known.running(host);
    if (first && !running.isEmpty()) {
      searches.keySet().stream().filter(id -> !searched.contains(id)).forEach(this::searchAgain);
    }
    return running;
  }

  boolean lacksHint() {
    return liveDirectories.isEmpty();
  }

  /** The next search starts again, as after the broker has served. */
  void forget(int broker) {
    searches.remove(broker);
  }

  /** The latest result, or the first search if it is still under way. Does not block. */
  synchronized CompletableFuture<BrokerSite> find(Broker broker) {
    if (!commands.equals(shells.commands())) {
      commands = shells.commands();
      searches.clear();
    }
    Search search = searches.get(broker.id());
    if (search == null
        || (search.result().isDone()
            && search.retry().passed()
            && (search.result().isCompletedExceptionally()
                || !search.result().join().complete()))) {
      List<String> typed = List.copyOf(named.getOrDefault(broker.id(), unnamed));
      Activity activity = new Activity();
      boolean first = search == null;
      search =
          new Search(
              activity.start(
                  () -> first ? firstSearch(broker, typed) : search(broker, typed),
                  DiskFinder::startInBackground),
              Deadline.after(RETRY),
              Optional.ofNullable(search).map(Search::result),
              activity);
      searches.put(broker.id(), search);
    }
    return (search.result().isDone() ? search.result() : search.before().orElse(search.result()))
        .thenApply(Found::site);
  }

  /** Returns what the last search has found, without beginning another. */
  synchronized Optional<BrokerSite> found(int broker) {
    return Optional.ofNullable(searches.get(broker))
        .flatMap(
            search -> search.result().isDone() ? Optional.of(search.result()) : search.before())
        .filter(result -> !result.isCompletedExceptionally())
        .map(result -> result.join().site());
  }

  /** The work of the latest search for this broker's directories. */
  Activity activity(int broker) {
    Search search = searches.get(broker);
    return search == null ? new Activity() : search.activity();
  }

  @SuppressWarnings("try") // The activity shows the progress of what runs within it.
  private Found firstSearch(Broker broker, List<String> typed) {
    try (Activity shown = Activity.begin(BrokerDisks.reading(broker.id()))) {
      return search(broker, typed);
    }
  }

  private Found search(Broker broker, List<String> typed) {
    int id = broker.id();
    known.expect(List.of(broker.port()));
    ShellHost host = host(broker, typed);
    List<String> patterns = patterns(id, typed);
    boolean exact = named.containsKey(id) && typed.stream().noneMatch(path -> path.contains("*"));
    ClusterPaths.Node process = running(host, Set.of(id)).get(id);
    Map<Path, Integer> all = Map.of();
    List<Path> found;
    if (exact) {
      found = patterns.stream().map(Path::of).toList();
    } else if (process != null && typed.isEmpty()) {
      found = process.directories().stream().map(Path::of).toList();
    } else {
      all = hostSearch.nodeIds(host, patterns);
      found =
          all.entrySet().stream()
              .filter(entry -> entry.getValue() == id)
              .map(Map.Entry::getKey)
              .toList();
    }
    boolean spelledOut = spelledOut(typed);
    BrokerSite.Hints hints;
    if (!typed.isEmpty() && hostSearch.ofAnotherCluster(host, found)) {
      hints = HostSearch.withConfigFiles(BrokerSite.Hints.NONE, host, patterns);
    } else if (process != null) {
      hints = BrokerSite.Hints.ofRunning(process);
    } else {
      // Known paths count only on a host where meta.properties shows the node.
      boolean confirmed = all.containsValue(id);
      hints =
          HostSearch.withConfigFiles(
              confirmed ? known.hints(id, all.values()) : BrokerSite.Hints.NONE, host, patterns);
    }
    Set<Path> claims =
        pods.flatMap(every -> every.of(id)).map(NodePod::claims).orElse(Map.of()).keySet();
    if (!claims.isEmpty() && !hints.running() && shells.command(id).isEmpty()) {
      hints = HostSearch.onVolumes(hints, host, claims);
    }
    List<Path> directories = used(new BrokerSite(host, found, "", spelledOut, hints), id);
    String problem = "";
    if (directories.isEmpty()) {
      String other =
          all.entrySet().stream()
              .findFirst()
              .map(entry -> " (%s belongs to node %d)".formatted(entry.getKey(), entry.getValue()))
              .orElse("");
      problem =
          other.isEmpty() && host.mounts().temporary()
              ? NOT_ON_VOLUMES.formatted(id)
              : NOT_ON_HOST.formatted(id, other);
    }
    boolean complete = !directories.isEmpty();
    for (Path directory : directories) {
      try {
        complete &= opener.open(new DiskFile(host, directory), id, spelledOut);
      } catch (ClusterException e) {
        problem = String.valueOf(e.getMessage());
        complete = false;
      }
    }
    List<Path> given = spelledOut || !found.isEmpty() ? found : directories;
    return new Found(new BrokerSite(host, given, problem, spelledOut, hints), complete);
  }

  private ShellHost host(Broker broker, List<String> typed) {
    int id = broker.id();
    Optional<ShellCommand> command = shells.command(id);
    if (command.isEmpty()) {
      return pods.orElseThrow().host(id);
    }
    return command.get().needsHost() && broker.host().isEmpty()
        ? amongBootstrapHosts(command.get(), id, patterns(id, typed))
        : shells.host(command.get().of(id, broker.host()));
  }

  /** A pattern can match a copy, so only a directory that is spelt out counts as named. */
  private static boolean spelledOut(List<String> typed) {
    return !typed.isEmpty() && typed.stream().noneMatch(path -> path.contains("*"));
  }

  /** The directories to read: each once, and no copy that the configuration does not name. */
  private List<Path> used(BrokerSite site, int broker) {
    try {
      NodeLayout layout = NodeLayout.of(site, broker, List.of());
      if (layout.config().filter(NodeConfig::controller).isPresent()) {
        controllers.add(broker);
      }
      // What the operator named is read, also if it is a copy or does not exist.
      boolean asNamed =
          site.named() && (!layout.uncertainty().isEmpty() || layout.directories().isEmpty());
      return asNamed ? site.directories() : layout.directories();
    } catch (IOException e) {
      return site.directories();
    }
  }

  private List<String> patterns(int broker, List<String> typed) {
    if (!typed.isEmpty()) {
      return typed.stream().map(path -> path.replace("{id}", Integer.toString(broker))).toList();
    }
    Set<String> patterns = new LinkedHashSet<>(HostSearch.USUAL);
    liveDirectories.forEach((live, paths) ->
        paths.forEach(path -> patterns.add(KnownPaths.replaceId(path, live, "*"))));
    return List.copyOf(patterns);
  }

  /**
   * Before Kafka 4.0, and without a cluster, the metadata does not name a stopped broker's host.
   */
  private ShellHost amongBootstrapHosts(ShellCommand command, int broker, List<String> patterns) {
    for (Map.Entry<String, CompletableFuture<Set<Integer>>> entry :
        surveyAll(command, broker, patterns).entrySet()) {
      if (entry.getValue().exceptionally(failure -> Set.of()).join().contains(broker)) {
        return shells.host(command.of(broker, entry.getKey()));
      }
    }
    throw new HostException(
        "its host is not known, and no bootstrap host has its disk: add --broker-shell '%d=COMMAND'"
            .formatted(broker));
  }

  private Map<String, CompletableFuture<Set<Integer>>> surveyAll(
      ShellCommand command, int broker, List<String> patterns) {
    Map<String, CompletableFuture<Set<Integer>>> surveys = new LinkedHashMap<>();
    List<String> names = command.needsHost() ? bootstrapHosts : List.of("");
    CountDownLatch unseen = new CountDownLatch(names.size());
    for (String name : names) {
      surveys.put(
          name,
          CompletableFuture.supplyAsync(
              () -> nodesOn(() -> shells.host(command.of(broker, name)), patterns, unseen),
              DiskFinder::startInBackground));
    }
    return surveys;
  }

  /**
   * The nodes with directories on a host.
   *
   * @param unseen counts the hosts whose processes are still to be looked at
   */
  private Set<Integer> nodesOn(
      Supplier<ShellHost> login, List<String> patterns, CountDownLatch unseen) {
    ShellHost host;
    try {
      host = login.get();
      var unused = running(host, Set.of());
    } finally {
      unseen.countDown();
    }
    ClusterPaths before = known.paths();
    Map<Path, Integer> found = hostSearch.nodeIds(host, patterns);
    if (found.isEmpty()) {
      try {
        var unused = unseen.await(OTHER_HOSTS.toMillis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      found = known.paths().equals(before) ? found : hostSearch.nodeIds(host, patterns);
    }
    return Set.copyOf(found.values());
  }

  synchronized Set<Integer> withDirectories() {
    return new TreeSet<>(named.keySet());
  }

  /** The brokers that the options name. */
  synchronized Set<Integer> named() {
    Set<Integer> ids = new TreeSet<>(named.keySet());
    ids.addAll(shells.commands().named().keySet());
    pods.ifPresent(all -> ids.addAll(all.shown()));
    return ids;
  }

  /** Asks each bootstrap host which nodes have disks there. */
  synchronized Map<String, CompletableFuture<Set<Integer>>> discover() {
    List<String> patterns =
        unnamed.isEmpty()
            ? HostSearch.USUAL
            : unnamed.stream().map(path -> path.replace("{id}", "*")).toList();
    return shells
        .commands()
        .others()
        .map(ShellCommand::parse)
        .filter(command -> !command.needsId())
        .map(command -> surveyAll(command, 0, patterns))
        .orElse(Map.of());
  }

  static void startInBackground(Runnable task) {
    Thread thread = new Thread(task, "disk");
    thread.setDaemon(true);
    thread.start();
  }
}
