package dev.kafkarecovery.quorum;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.disk.NodeConfig;
import dev.kafkarecovery.disk.NodeDisk;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.startup.Diagnosis;
import dev.kafkarecovery.startup.StartInspector;
import dev.kafkarecovery.startup.causes.ClusterView;
import dev.kafkarecovery.startup.causes.Evidence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** Gives the nodes whose brokers do not run the same start verdict as a check does. */
final class NodeVerdicts {
  private static final Duration LIMIT = Duration.ofSeconds(15);

  /** What concerns a node that is no broker. */
  private static final Set<StartRisk.Kind> OF_CONTROLLERS =
      EnumSet.of(
          StartRisk.Kind.NOT_REPAIRED,
          StartRisk.Kind.HARMS_QUORUM,
          StartRisk.Kind.DISK_NOT_READ,
          StartRisk.Kind.DIRECTORIES_UNCONFIRMED);

  private NodeVerdicts() {}

  /** For the nodes that have a metadata log, and are stopped or have lost their broker role. */
  static Map<Integer, StartAdvice> of(
      StartInspector.Clusters clusters,
      QuorumEvidence seen,
      Map<Integer, NodeDisk> read,
      Optional<ClusterHealth> health,
      Set<Integer> lost)
      throws InterruptedException {
    List<NodeDisk> withoutBroker = new ArrayList<>();
    Map<Integer, Boolean> asBroker = new TreeMap<>();
    for (NodeDisk disk : read.values()) {
      NodeFiles files = seen.of(disk.node()).orElseThrow();
      boolean running = seen.running().contains(disk.node());
      if (!running || files.brokerRoleRemoved()) {
        withoutBroker.add(disk);
        if (files.log().isPresent()) {
          asBroker.put(
              disk.node(),
              files.brokerRoleRemoved() || files.config().map(NodeConfig::broker).orElse(true));
        }
      }
    }

    boolean needsCluster = health.isPresent() && asBroker.containsValue(true);
    Optional<ClusterView> view =
        needsCluster ? view(clusters, health.orElseThrow(), withoutBroker) : Optional.empty();
    Map<Integer, StartAdvice> verdicts = new TreeMap<>();
    asBroker.forEach(
        (node, broker) ->
            verdicts.put(
                node,
                judge(
                    Objects.requireNonNull(read.get(node)),
                    view.map(all -> withoutLost(all, node, lost)),
                    broker)));
    return verdicts;
  }

  /** The cluster with these disks in place of their brokers; empty if no broker answers. */
  private static Optional<ClusterView> view(
      StartInspector.Clusters clusters, ClusterHealth health, List<NodeDisk> stopped)
      throws InterruptedException {
    BrokerDisks disks = new BrokerDisks(List.of());
    disks.check(health.cluster().clusterId());
    Set<TopicPartition> wanted = new HashSet<>();
    for (NodeDisk disk : stopped) {
      disks = disks.with(disk);
      wanted.addAll(disk.partitions());
      health
          .where(one -> one.replicas().contains(disk.node()))
          .forEach(one -> wanted.add(one.id()));
    }
    try (Cluster cluster = clusters.open(disks).orElseThrow()) {
      ClusterSnapshot seen = cluster.snapshot(Targets.of(wanted), LIMIT);
      List<PartitionState> partitions = seen.partitions();
      for (NodeDisk disk : stopped) {
        partitions = disk.describe(partitions);
      }
      return Optional.of(
          new ClusterView(
              seen.with(partitions),
              cluster.topicPolicies(),
              seen.controllers(),
              any -> Optional.empty()));
    } catch (ClusterException e) {
      if (e.kind() != ClusterException.Kind.CONNECTION) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Leaves out the logs that other nodes have lost for good. Nobody has to read them or wait for
   * them, and such a node gets its broker back only by its own verdict.
   */
  private static ClusterView withoutLost(ClusterView cluster, int node, Set<Integer> lost) {
    ClusterSnapshot seen = cluster.snapshot();
    List<PartitionState> partitions = new ArrayList<>();
    for (PartitionState partition : seen.partitions()) {
      List<Replica> left = new ArrayList<>(partition.replicas());
      left.removeIf(
          replica ->
              replica.broker() != node
                  && lost.contains(replica.broker())
                  && !replica.online()
                  && !replica.log().isKnown());
      partitions.add(left.isEmpty() ? partition : partition.withReplicas(left));
    }
    return new ClusterView(
        seen.with(partitions),
        cluster.topicPolicies(),
        seen.controllers(),
        any -> Optional.empty());
  }

  /**
   * @param asBroker false for a start as a controller only
   */
  private static StartAdvice judge(NodeDisk disk, Optional<ClusterView> cluster, boolean asBroker) {
    try {
      Diagnosis found =
          Diagnosis.of(
              new Evidence(
                  disk,
                  cluster,
                  Set.of(),
                  OptionalLong.empty(),
                  Evidence.suffix(disk.host().now())),
              List.of());
      StartVerdict verdict = found.verdict().orElseThrow();
      return new StartAdvice(
          disk.node(),
          asBroker ? verdict : ofController(verdict),
          Optional.empty(),
          Optional.empty(),
          !found.faults().isEmpty());
    } catch (IOException | UncheckedIOException | HostException e) {
      return new StartAdvice(
          disk.node(),
          StartVerdict.of(StartRisk.Kind.DISK_NOT_READ, String.valueOf(e.getMessage())),
          Optional.empty(),
          Optional.empty(),
          /* faulty= */ false);
    }
  }

  /** What is left of a verdict if the node starts as a controller only. */
  static StartVerdict ofController(StartVerdict verdict) {
    return new StartVerdict(
        verdict.risks().stream().filter(risk -> OF_CONTROLLERS.contains(risk.kind())).toList(),
        List.of(),
        Set.of());
  }
}
