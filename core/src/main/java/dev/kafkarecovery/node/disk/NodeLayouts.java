package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;

/** The latest layout of each stopped node, by its verdict or else read on demand. Thread-safe. */
public final class NodeLayouts {
  private final Map<Integer, NodeLayout> known = new ConcurrentHashMap<>();
  private final IntFunction<Optional<BrokerSite>> sites;

  NodeLayouts(IntFunction<Optional<BrokerSite>> sites) {
    this.sites = sites;
  }

  /** Where a node's files are, as far as that is known without another search. */
  public Optional<BrokerSite> site(int node) {
    return sites.apply(node);
  }

  void saw(int node, NodeLayout layout) {
    known.put(node, layout);
  }

  /**
   * Whether the node is shown to have no other log directories than those that are read. Blocks.
   */
  public boolean complete(int node) {
    return of(node).filter(NodeLayout::complete).isPresent();
  }

  /** Whether the node is shown to use the directories that are read. Blocks. */
  boolean configured(int node) {
    return of(node).filter(NodeLayout::configured).isPresent();
  }

  /**
   * Returns the nodes that were already shown to use the directories that are read. Never blocks.
   */
  public Set<Integer> inUse() {
    Set<Integer> nodes = new HashSet<>();
    known.forEach((node, layout) -> {
      if (layout.configured()) {
        nodes.add(node);
      }
    });
    return nodes;
  }

  /** Returns the layout that the node's verdict has found, or else reads it. Blocks. */
  public NodeLayout read(int node, BrokerSite site) throws IOException {
    NodeLayout layout = known.get(node);
    if (layout == null) {
      layout = NodeLayout.of(site, node, List.of());
      saw(node, layout);
    }
    return layout;
  }

  private Optional<NodeLayout> of(int node) {
    Optional<BrokerSite> site = known.containsKey(node) ? Optional.empty() : sites.apply(node);
    if (site.isPresent()) {
      try {
        return Optional.of(read(node, site.get()));
      } catch (IOException | HostException e) {
        DebugLog.failure("reading a node's configuration", e);
      }
    }
    return Optional.ofNullable(known.get(node));
  }
}
