package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.BrokerSite;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.NodeConfig;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.NodeLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds and reads the configuration and the directories of every node that anything names. */
final class NodeReader {
  private static final Duration SILENCE = Duration.ofSeconds(60);

  private final BrokerDisks disks;
  private final PerBroker configs;
  private final Map<Integer, Broker> known = new TreeMap<>();
  private final SortedMap<Integer, Observed<NodeDisk>> read = new TreeMap<>();

  /** The IDs that only the operator's choices name, and that may be mistyped. */
  private final Set<Integer> unconfirmed = new HashSet<>();

  NodeReader(BrokerDisks disks, PerBroker configs) {
    this.disks = disks;
    this.configs = configs;
    disks.nodes().forEach(node -> add(node, ""));
    disks.pods().ifPresent(pods -> pods.nodes().forEach(node -> add(node, "")));
    configs.named().keySet().forEach(node -> add(node, ""));
    configs.others().ifPresent(this::addMatches);
  }

  /** Adds the nodes for which a path with {@code {id}} leads to a file on this machine. */
  private void addMatches(String pattern) {
    int id = pattern.indexOf("{id}");
    if (id < 0) {
      return;
    }
    int name = pattern.lastIndexOf('/', id) + 1;
    Pattern numbered = Pattern.compile(Pattern.quote(pattern.substring(name, id)) + "(\\d{1,9}).*");
    try {
      for (String entry :
          Host.local().list(Path.of(pattern.substring(0, name)).toAbsolutePath()).keySet()) {
        Matcher found = numbered.matcher(entry);
        if (found.matches()
            && Host.local().stat(namedFile(Integer.parseInt(found.group(1)))).isPresent()) {
          add(Integer.parseInt(found.group(1)), "");
        }
      }
    } catch (IOException | InvalidPathException e) {
      // The path may be one on the nodes' hosts.
      DebugLog.failure("listing the nodes' configurations", e);
    }
  }

  /**
   * @param address its {@code host:port}; empty if that is not known
   */
  void add(int node, String address) {
    Matcher parts = Pattern.compile("\\[?(.+?)]?:(\\d{1,5})").matcher(address);
    add(
        parts.matches()
            ? new Broker(
                node, parts.group(1), Integer.parseInt(parts.group(2)), "", Broker.State.FENCED)
            : Broker.unknown(node));
  }

  void add(Broker node) {
    unconfirmed.remove(node.id());
    known.merge(node.id(), node, (first, second) -> first.host().isEmpty() ? second : first);
  }

  /** Looks for a node that the operator has named. It is listed only if anything confirms it. */
  void addUnconfirmed(int node) {
    if (known.putIfAbsent(node, Broker.unknown(node)) == null) {
      unconfirmed.add(node);
    }
  }

  /** Reads all nodes at once, and then those that their files name or help to find. */
  SortedMap<Integer, Observed<NodeDisk>> read() throws InterruptedException {
    List<Object> before = List.of();
    while (!before.equals(List.of(known, peers()))) {
      List<NodeConfig> peers = peers();
      before = List.of(Map.copyOf(known), peers);
      Map<Integer, BackgroundTask<Observed<NodeDisk>>> readings = new TreeMap<>();
      for (Broker node : known.values()) {
        Observed<NodeDisk> last = read.get(node.id());
        boolean settled =
            last != null
                && (last.isUnknown(Reason.NOT_RESPONDING)
                    || last.asOptional().flatMap(disk -> disk.layout().config()).isPresent());
        if (!settled) {
          readings.put(node.id(), new BackgroundTask<>("read-node", () -> read(node, peers)));
        }
      }

      for (Map.Entry<Integer, BackgroundTask<Observed<NodeDisk>>> entry : readings.entrySet()) {
        Observed<NodeDisk> disk =
            entry
                .getValue()
                .get(SILENCE)
                .orElse(Observed.unknown(Reason.NOT_RESPONDING, "its disk is not responding"));
        read.put(entry.getKey(), disk);
        disk.asOptional().ifPresent(this::addNamedBy);
      }
    }
    read.entrySet()
        .removeIf(node -> unconfirmed.contains(node.getKey()) && !node.getValue().isKnown());
    return read;
  }

  private List<NodeConfig> peers() {
    return read.values().stream()
        .flatMap(disk -> disk.asOptional().flatMap(nodeDisk -> nodeDisk.layout().config()).stream())
        .toList();
  }

  private void addNamedBy(NodeDisk disk) {
    disk.layout().config().ifPresent(config -> config.quorum().voters().forEach(this::add));
    if (disk.metadata().isPresent()) {
      MetadataFolder log = disk.metadata().get();
      log.voters().keySet().forEach(voter -> add(voter, log.addresses().getOrDefault(voter, "")));
      Set<Integer> brokers = new HashSet<>();
      log.records().ifPresent(records -> records.assignments().values().forEach(brokers::addAll));
      log.records().ifPresent(records -> brokers.addAll(records.brokers()));
      brokers.forEach(broker -> add(broker, ""));
    }
  }

  private Observed<NodeDisk> read(Broker node, List<NodeConfig> peers) throws InterruptedException {
    try {
      BrokerSite site = disks.awaitSite(node);
      Optional<NodeLayout> layout = layout(node.id(), site, peers);
      if (layout.isEmpty()) {
        String named =
            configs.of(node.id()).isEmpty()
                ? "no configuration or directory of it was found"
                : whyUnusable(node.id(), site.host());
        return Observed.unknown(
            Reason.NOT_SUPPLIED,
            named + (site.host().remote() ? " on its host" : " on this machine"));
      }
      NodeDisk disk = NodeDisk.read(site.host(), node.id(), layout.get(), Optional.empty(), disks);
      // A directory that cannot be read must not pass for an empty one.
      boolean hasWhatCounts = disk.unreadable().isEmpty() || disk.metadata().isPresent();
      boolean whole = disk.running() ? hasWhatCounts : disk.unread().isEmpty();
      return whole ? Observed.known(disk) : Observed.unknown(Reason.FAILED, disk.unread().get(0));
    } catch (ExecutionException e) {
      return Observed.unknown(
          Reason.FAILED, String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
    } catch (IOException | UncheckedIOException | HostException | InvalidPathException e) {
      return Observed.unknown(Reason.FAILED, String.valueOf(e.getMessage()));
    }
  }

  private String whyUnusable(int node, Host host) throws IOException {
    Path file = host.remote() ? namedFile(node) : namedFile(node).toAbsolutePath();
    Optional<NodeConfig> config = NodeConfig.read(host, file);
    if (config.isEmpty()) {
      return file
          + (host.stat(file).isEmpty()
              ? " does not exist"
              : " is no readable server.properties with an absolute log.dirs");
    }
    if (!config.get().complete()) {
      return file + " has a variable or a relative path among its directories";
    }
    return config
        .get()
        .nodeId()
        .map(other -> "%s is the file of node %d".formatted(file, other))
        .orElse(file + " has no node.id");
  }

  private Path namedFile(int node) {
    return Path.of(configs.of(node).orElseThrow().replace("{id}", Integer.toString(node)));
  }

  /**
   * By the named file, else by the directories that were found, else by a file where the others
   * have theirs. No file replaces a directory that the operator named.
   */
  private Optional<NodeLayout> layout(int node, BrokerSite site, List<NodeConfig> peers)
      throws IOException {
    Optional<NodeLayout> found =
        site.directories().isEmpty()
            ? Optional.empty()
            : Optional.of(NodeLayout.of(site, node, List.of()));
    boolean ownConfig =
        found
            .flatMap(NodeLayout::config)
            .filter(config -> config.nodeId().equals(Optional.of(node)))
            .isPresent();
    if (site.hints().overridden() || (ownConfig && configs.of(node).isEmpty())) {
      return found;
    }
    List<Path> files =
        configs.of(node).isPresent()
            ? List.of(namedFile(node))
            : peers.stream().map(peer -> peer.fileOf(node)).distinct().toList();
    for (Path file : files) {
      Optional<NodeConfig> config =
          NodeConfig.read(site.host(), site.host().remote() ? file : file.toAbsolutePath())
              .filter(nodeConfig ->
                  nodeConfig.complete() && nodeConfig.nodeId().equals(Optional.of(node)));
      if (config.isEmpty()) {
        continue;
      }
      NodeLayout configured = NodeLayout.of(site.host(), config.get());
      Optional<Path> unlisted = site.named() ? configured.firstUnlisted(site) : Optional.empty();
      if (unlisted.isEmpty()) {
        return Optional.of(configured);
      }
      if (configs.of(node).isPresent()) {
        throw new IOException(
            "%s does not list %s, which --log-dirs names: leave one of them out"
                .formatted(file, unlisted.get()));
      }
    }
    return found.filter(
        layout -> !layout.directories().isEmpty() && (ownConfig || layout.config().isEmpty()));
  }
}
