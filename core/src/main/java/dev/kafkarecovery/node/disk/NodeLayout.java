package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The directories that a node uses, and how that is known. Links are resolved, so that no directory
 * counts twice.
 *
 * @param missing directories that are named or configured, and do not exist
 * @param uncertainty why the node may use other directories than these; empty if it is known not to
 * @param complete its configuration or its log shows that it has no other log directory
 * @param configured and that it uses each of these
 * @param named the operator named them
 */
public record NodeLayout(
    List<Path> directories,
    List<Path> missing,
    String uncertainty,
    boolean complete,
    boolean configured,
    boolean named,
    Optional<NodeConfig> config) {
  private static final List<String> BESIDE =
      List.of("server.properties", "config/server.properties");

  /**
   * Reads the node's configuration, if it can be found. Blocks.
   *
   * @param logged the log directories that the node's log last named; may be empty
   */
  public static NodeLayout of(BrokerSite site, int node, List<Path> logged) throws IOException {
    return of(site, node, logged, new Locator(site.host()));
  }

  private static NodeLayout of(BrokerSite site, int node, List<Path> logged, Locator locator)
      throws IOException {
    Located given = locator.locate(site.directories());
    Located loaded = locator.locate(logged);
    Optional<NodeConfig> config = config(site, node, given, locator);
    if (config.isPresent()) {
      Located used = locator.locate(config.get().directories());
      String uncertainty = "";
      if (site.named() && !used.missing().containsAll(given.missing())) {
        uncertainty = "%s was named, and does not exist".formatted(given.missing().get(0));
      } else if (site.named() && !used.covers(given)) {
        uncertainty =
            "%s does not list every directory that was named".formatted(config.get().file());
      } else if (!site.named() && !used.covers(loaded)) {
        uncertainty = "its log names other directories than " + config.get().file();
      }
      if (site.named() && !uncertainty.isEmpty()) {
        // What was named is always read. A configuration without any of it is of another disk, as
        // when an old volume is mounted on its replacement.
        boolean related = !used.disjoint(given);
        Set<Path> paths = new LinkedHashSet<>(related ? config.get().directories() : List.of());
        paths.addAll(site.directories());
        used =
            new Located(
                locator.locate(List.copyOf(paths)).byIdentity(),
                related ? used.missing() : List.of());
        config = related ? config : Optional.empty();
      }
      return new NodeLayout(
          used.paths(),
          used.missing(),
          uncertainty,
          uncertainty.isEmpty(),
          uncertainty.isEmpty(),
          site.named(),
          config);
    }
    boolean confirmed = !loaded.paths().isEmpty() && loaded.missing().isEmpty();
    if (!site.named() && confirmed) {
      // A log does not name a separate metadata.log.dir, which therefore stays unread.
      return new NodeLayout(
          loaded.paths(),
          List.of(),
          "",
          /* complete= */ true,
          /* configured= */ true,
          /* named= */ false,
          Optional.empty());
    }
    String uncertainty = "";
    if (!site.named()) {
      uncertainty = "they were found by their node ID alone, which a copy has too";
    } else if (confirmed && !given.covers(loaded) && !given.disjoint(loaded)) {
      uncertainty = "its log names more directories than were given";
    }
    return new NodeLayout(
        given.paths(),
        given.missing(),
        uncertainty,
        confirmed && given.covers(loaded),
        /* configured= */ false,
        site.named(),
        Optional.empty());
  }

  /** The log directories that the node's configuration has beside those that were named. Blocks. */
  public static List<Path> unnamedLogDirs(BrokerSite site, int node) throws IOException {
    List<Path> unnamed = new ArrayList<>();
    Locator locator = new Locator(site.host());
    NodeLayout layout = of(site, node, List.of(), locator);
    if (site.named() && layout.configured()) {
      List<Path> named = locator.locate(site.directories()).paths();
      for (Path directory : layout.directories()) {
        if (!named.contains(directory)
            && site.host().stat(directory.resolve(KafkaFiles.RECOVERY_POINTS)).isPresent()) {
          unnamed.add(directory);
        }
      }
    }
    return unnamed;
  }

  /** Returns a directory of the site that exists, and is none of this layout's. Blocks. */
  public Optional<Path> firstUnlisted(BrokerSite site) throws IOException {
    Locator locator = new Locator(site.host());
    Map<String, Path> others = locator.locate(site.directories()).byIdentity();
    others.keySet().removeAll(locator.locate(directories).byIdentity().keySet());
    return others.values().stream().findFirst();
  }

  /** Returns this layout with a reason why the node may use other directories. */
  NodeLayout inDoubt(String why) {
    return new NodeLayout(
        directories, missing, why, /* complete= */ false, configured, named, config);
  }

  /** The directories that this configuration names. Blocks. */
  public static NodeLayout of(Host host, NodeConfig config) throws IOException {
    Located used = new Locator(host).locate(config.directories());
    return new NodeLayout(
        used.paths(),
        used.missing(),
        "",
        /* complete= */ true,
        /* configured= */ true,
        /* named= */ true,
        Optional.of(config));
  }

  /** The one configuration that names a directory of the node, or else the node and a directory. */
  private static Optional<NodeConfig> config(
      BrokerSite site, int node, Located given, Locator locator) throws IOException {
    if (site.hints().overridden()) {
      return Optional.empty();
    }
    Set<Path> files = new LinkedHashSet<>(site.hints().configFiles());
    for (Path directory : site.directories()) {
      BESIDE.forEach(
          name -> files.add(directory.toAbsolutePath().normalize().resolveSibling(name)));
    }
    Map<Set<String>, NodeConfig> candidates = new HashMap<>();
    List<NodeConfig> others = new ArrayList<>();
    for (Path file : files) {
      Optional<NodeConfig> config = NodeConfig.read(site.host(), file).filter(NodeConfig::complete);
      if (config.isPresent() && config.get().nodeId().equals(Optional.of(node))) {
        Located used = locator.locate(config.get().directories());
        if (!used.paths().isEmpty()) {
          candidates.putIfAbsent(used.byIdentity().keySet(), config.get());
        }
      } else {
        config.ifPresent(others::add);
      }
    }
    if (candidates.isEmpty()) {
      for (NodeConfig config : others) {
        Located used = locator.locate(config.directories());
        if (!used.disjoint(given)) {
          candidates.putIfAbsent(used.byIdentity().keySet(), config);
        }
      }
    }
    if (site.named() && candidates.size() > 1) {
      candidates.keySet().removeIf(used -> !used.containsAll(given.byIdentity().keySet()));
    }
    return candidates.size() == 1 ? candidates.values().stream().findFirst() : Optional.empty();
  }

  /** Asks the host once for each directory, since behind a shell each question is a round trip. */
  private record Locator(Host host, Map<Path, Optional<Host.Location>> known) {
    Locator(Host host) {
      this(host, new HashMap<>());
    }

    Located locate(List<Path> directories) throws IOException {
      Located located = new Located(new LinkedHashMap<>(), new ArrayList<>());
      for (Path directory : directories) {
        Optional<Host.Location> found = known.get(directory);
        if (found == null) {
          found = host.locate(directory);
          known.put(directory, found);
        }
        if (found.isPresent()) {
          located.byIdentity.putIfAbsent(found.get().identity(), found.get().path());
        } else {
          located.missing.add(directory);
        }
      }
      return located;
    }
  }

  private record Located(Map<String, Path> byIdentity, List<Path> missing) {

    List<Path> paths() {
      return List.copyOf(byIdentity.values());
    }

    boolean covers(Located other) {
      return byIdentity.keySet().containsAll(other.byIdentity.keySet());
    }

    boolean disjoint(Located other) {
      return Collections.disjoint(byIdentity.keySet(), other.byIdentity.keySet());
    }
  }
}
