package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ClusterPaths;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.ShellHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The paths that running nodes have shown, in this run or an earlier one. Nodes are mostly set up
 * alike, so the paths of one are also places to look for the others. Thread-safe.
 */
public final class KnownPaths {
  private final Set<Integer> ports = new HashSet<>();
  private ClusterPaths paths = ClusterPaths.NONE;
  private Consumer<ClusterPaths> listener = changed -> {};

  /** The ID of the cluster that answered; empty before that. */
  private String answered = "";

  /** Adds ports on which this cluster's brokers listen. */
  public synchronized void expect(Collection<Integer> more) {
    more.stream().filter(port -> port > 0).forEach(ports::add);
  }

  /** Takes what an earlier run saw. */
  public synchronized void resume(ClusterPaths earlier) {
    paths = earlier;
  }

  /** Tells of each change, on the thread that found it. */
  public synchronized void onChange(Consumer<ClusterPaths> next) {
    listener = next;
  }

  synchronized ClusterPaths paths() {
    return paths;
  }

  /** Forgets the paths of any other cluster. */
  synchronized void clusterAnswered(String clusterId) {
    answered = clusterId;
    select(clusterId);
  }

  private void select(String clusterId) {
    if (!paths.clusterId().equals(clusterId)) {
      paths = new ClusterPaths(clusterId, List.of());
    }
  }

  /** Takes the log directories that live brokers report. */
  synchronized void reported(Map<Integer, List<String>> directories) {
    ClusterPaths next = paths;
    for (Map.Entry<Integer, List<String>> live : directories.entrySet()) {
      List<String> known =
          next.node(live.getKey()).map(ClusterPaths.Node::directories).orElse(List.of());
      if (!known.containsAll(live.getValue())) {
        next =
            next.with(
                new ClusterPaths.Node(
                    live.getKey(),
                    live.getValue(),
                    Optional.empty(),
                    /* overridden= */ false,
                    Optional.empty()));
      }
    }
    change(next);
  }

  private void change(ClusterPaths next) {
    if (!next.equals(paths)) {
      paths = next;
      listener.accept(next);
    }
  }

  /** This cluster's nodes that run on a host, by ID. Their paths are kept. Blocks. */
  Map<Integer, ClusterPaths.Node> running(ShellHost host) {
    Set<Integer> expected;
    synchronized (this) {
      expected = Set.copyOf(ports);
    }
    try {
      return take(KafkaProcess.on(host, expected));
    } catch (HostException e) {
      // The files may still be readable. If they are not, their search gives the reason.
      return Map.of();
    }
  }

  private synchronized Map<Integer, ClusterPaths.Node> take(List<KafkaProcess> processes) {
    List<KafkaProcess> own = new ArrayList<>(processes);
    own.removeIf(process -> !answered.isEmpty() && !process.clusterId().equals(answered));
    boolean severalClusters = own.stream().map(KafkaProcess::clusterId).distinct().count() > 1;
    boolean repeatedId =
        own.stream().map(process -> process.paths().id()).distinct().count() < own.size();
    if (severalClusters || repeatedId) {
      return Map.of();
    }
    Map<Integer, ClusterPaths.Node> running = new TreeMap<>();
    for (KafkaProcess process : own) {
      select(process.clusterId());
      change(paths.with(process.paths()));
      running.put(process.paths().id(), process.paths());
    }
    return Collections.unmodifiableMap(running);
  }

  /** The directories in such places whose {@code meta.properties} names this cluster. Blocks. */
  Map<Path, Integer> directories(ShellHost host) throws IOException {
    ClusterPaths known = paths();
    Set<String> patterns = new LinkedHashSet<>();
    for (ClusterPaths.Node node : known.nodes()) {
      for (String directory : node.directories()) {
        patterns.add(replaceId(directory, node.id(), "*") + "/" + MetaProperties.FILE);
      }
    }
    Map<Path, Integer> found = new TreeMap<>();
    for (Path file : patterns.isEmpty() ? List.<Path>of() : host.existing(patterns)) {
      Path directory = Objects.requireNonNullElse(file.getParent(), Path.of("."));
      MetaProperties meta = MetaProperties.read(new DiskFile(host, directory));
      if (meta.clusterId().equals(known.clusterId())) {
        meta.nodeId().ifPresent(id -> found.put(directory, id));
      }
    }
    return found;
  }

  /**
   * Where a stopped node's configuration and log may be: where its own were, or else where those of
   * the others were.
   *
   * @param neighbours the nodes with directories on its host, whose own files are not its
   */
  BrokerSite.Hints hints(int id, Collection<Integer> neighbours) {
    List<ClusterPaths.Node> seen =
        paths().nodes().stream().filter(node -> node.configFile().isPresent()).toList();
    List<ClusterPaths.Node> own = seen.stream().filter(node -> node.id() == id).toList();
    Set<Path> configFiles = new LinkedHashSet<>();
    Set<Path> logFiles = new LinkedHashSet<>();
    boolean overridden = false;
    for (ClusterPaths.Node node : own.isEmpty() ? seen : own) {
      boolean neighbour = node.id() != id && neighbours.contains(node.id());
      node.configFile().ifPresent(file -> configFiles.addAll(places(file, node, id, neighbour)));
      node.serverLog().ifPresent(file -> logFiles.addAll(places(file, node, id, neighbour)));
      overridden |= node.overridden();
    }
    return new BrokerSite.Hints(
        List.copyOf(configFiles), overridden, List.copyOf(logFiles), /* running= */ false);
  }

  private static List<Path> places(String file, ClusterPaths.Node of, int id, boolean neighbour) {
    List<Path> places = new ArrayList<>();
    places.add(Path.of(replaceId(file, of.id(), Integer.toString(id))));
    places.add(Path.of(file));
    if (neighbour) {
      places.removeIf(Path.of(file)::equals);
    }
    return places;
  }

  /** Only a number that is the node's ID can differ between hosts. */
  static String replaceId(String path, int id, String replacement) {
    return path.replaceAll("(?<!\\d)" + id + "(?!\\d)", replacement);
  }
}
