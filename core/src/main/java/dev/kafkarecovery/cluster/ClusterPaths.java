package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Where the nodes of a cluster kept their files when they were last seen running. These are places
 * to look, and no evidence.
 */
public record ClusterPaths(String clusterId, List<Node> nodes) {
  public static final ClusterPaths NONE = new ClusterPaths("", List.of());

  /**
   * The paths on one node's host.
   *
   * @param directories its log directories and its metadata log directory, as far as they are known
   * @param overridden its command line overrides directories or the ID in its configuration file
   */
  public record Node(
      int id,
      List<String> directories,
      Optional<String> configFile,
      boolean overridden,
      Optional<String> serverLog) {
    public Node {
      directories = List.copyOf(directories);
    }
  }

  public ClusterPaths {
    nodes = nodes.stream().sorted(Comparator.comparingInt(Node::id)).toList();
  }

  public Optional<Node> node(int id) {
    return nodes.stream().filter(node -> node.id() == id).findFirst();
  }

  /** Replaces what was known of that node. */
  public ClusterPaths with(Node node) {
    List<Node> all = new ArrayList<>(nodes);
    all.removeIf(known -> known.id() == node.id());
    all.add(node);
    return new ClusterPaths(clusterId, all);
  }
}
