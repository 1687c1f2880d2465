package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.Sightings;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.node.ClusterLookup;
import dev.kafkarecovery.node.Diagnosis;
import dev.kafkarecovery.node.MetadataComparison;
import dev.kafkarecovery.node.StartInspector;
import dev.kafkarecovery.node.causes.ClusterView;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.MetadataEpochs;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.NodeDisk;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Applies the advisor's start rules to the disks that the {@link QuorumGuide} has read. It has no
 * rules of its own, but other inputs: the directories of named configurations, the lost nodes, and
 * the logs of a controller that will be a broker again. {@link QuorumEvidence#heeding} adds what
 * only the advisor has read.
 */
record QuorumVerdicts(StartInspector.Clusters clusters, Sightings<MetadataGap> gaps) {
  /** For the nodes that have a metadata log, and are stopped or have lost their broker role. */
  Map<Integer, StartVerdict> of(QuorumEvidence seen, Map<Integer, NodeDisk> read, Set<Integer> lost)
      throws InterruptedException {
    List<NodeDisk> stopped = new ArrayList<>();
    Set<Integer> brokers = new HashSet<>();
    for (NodeDisk disk : read.values()) {
      NodeFiles files = seen.of(disk.node()).orElseThrow();
      if (!seen.running().contains(disk.node()) || files.brokerRoleRemoved()) {
        stopped.add(disk);
        if (files.judgedAsBroker() && files.log().isPresent()) {
          brokers.add(disk.node());
        }
      }
    }
    boolean needsCluster = seen.cluster().isPresent() && !brokers.isEmpty();
    Map<Integer, ClusterView> views =
        needsCluster ? views(seen.cluster().orElseThrow().clusterId(), stopped) : Map.of();
    Map<Integer, StartVerdict> verdicts = new TreeMap<>();
    for (NodeDisk disk : stopped) {
      int node = disk.node();
      if (seen.log(node).isPresent()) {
        Optional<ClusterView> view =
            Optional.ofNullable(views.get(node)).map(all -> all.among(stopped, node, lost));
        StartVerdict verdict = Diagnosis.verdictOn(disk, view, () -> gap(disk, view, seen, read));
        verdicts.put(node, brokers.contains(node) ? verdict : verdict.ofController());
      }
    }
    return verdicts;
  }

  /** While no broker shows a leader, an earlier gap stands only against a log that is in use. */
  private Optional<MetadataGap> gap(
      NodeDisk disk, Optional<ClusterView> view, QuorumEvidence seen, Map<Integer, NodeDisk> read) {
    Controllers quorum = seen.controllers().orElse(null);
    if (quorum == null) {
      return MetadataComparison.gap(disk, view, MetadataEpochs.UNKNOWN, gaps)
          .filter(gap ->
              epochs(read, seen.running()::contains)
                  .anyMatch(log -> log.wentOnWithout(gap.missing())));
    }
    MetadataEpochs live =
        epochs(read, node -> node == quorum.leader() || seen.serves(node))
            .filter(log -> log.follows(quorum))
            .findFirst()
            .orElse(MetadataEpochs.UNKNOWN);
    return MetadataComparison.gap(disk, view, live, gaps);
  }

  private static Stream<MetadataEpochs> epochs(Map<Integer, NodeDisk> read, IntPredicate nodes) {
    return read.values().stream()
        .filter(disk -> nodes.test(disk.node()))
        .flatMap(disk -> disk.metadata().stream())
        .map(MetadataFolder::epochs);
  }

  /** The cluster with these disks in place of their brokers; none if no broker answers. */
  private Map<Integer, ClusterView> views(String clusterId, List<NodeDisk> stopped)
      throws InterruptedException {
    BrokerDisks supplied = BrokerDisks.none();
    supplied.check(clusterId);

    try (Cluster cluster = clusters.open(supplied.with(stopped)).orElseThrow()) {
      return ClusterLookup.of(cluster, stopped);
    } catch (ClusterException e) {
      if (e.kind() != ClusterException.Kind.CONNECTION) {
        throw e;
      }
      return Map.of();
    }
  }
}
