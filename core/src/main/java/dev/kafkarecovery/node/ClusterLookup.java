package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.causes.ClusterView;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.StorageDirectory;
import dev.kafkarecovery.plan.KeepDown;
import dev.kafkarecovery.plan.Truncation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Asks the cluster about all partitions that the start of one node concerns. */
public final class ClusterLookup {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration QUORUM_LIMIT = Duration.ofSeconds(3);

  private ClusterLookup() {}

  /**
   * Empty if no broker answers. The view uses the cluster, which must stay open meanwhile.
   *
   * @param cluster reads this disk in place of the node
   */
  static Optional<ClusterView> of(Cluster cluster, NodeDisk disk) throws InterruptedException {
    try {
      return Optional.ofNullable(of(cluster, List.of(disk)).get(disk.node()));
    } catch (ClusterException e) {
      return Optional.empty();
    }
  }

  /**
   * The view of each of several nodes, from one snapshot.
   *
   * @throws ClusterException if no broker answers
   */
  public static Map<Integer, ClusterView> of(Cluster cluster, List<NodeDisk> disks)
      throws InterruptedException {
    Set<TopicPartition> wanted = new HashSet<>();
    for (NodeDisk disk : disks) {
      wanted.addAll(disk.partitions());
      wanted.addAll(inUnexpectedFolders(disk));
      wanted.addAll(cluster.assignedTo(disk.node(), LIMIT));
    }
    ClusterSnapshot snapshot =
        cluster.snapshot(Targets.of(wanted).with(Targets.Disks.VERIFIED), LIMIT);
    // A broker that is awaited may itself wait, because of partitions that these disks do not have.
    if (KeepDown.anyAwaitsDisk(snapshot.partitions())
        && wanted.addAll(cluster.offline(LIMIT).keySet())) {
      snapshot = cluster.snapshot(Targets.of(wanted).with(Targets.Disks.VERIFIED), LIMIT);
    }
    Map<Integer, ClusterView> views = new HashMap<>();
    for (NodeDisk disk : disks) {
      views.put(
          disk.node(),
          new ClusterView(
              snapshot,
              cluster.topicPolicies(),
              snapshot.controllers(),
              partition -> sameRecords(cluster, partition, disk.node()),
              new GapSearch(cluster, disk.node())::withHoles));
    }
    return views;
  }

  /** Whether a controller is seen to be active. */
  static boolean hasController(ClusterSnapshot seen) {
    return seen.controllers().isPresent() && !seen.has(MissingEvidence.Kind.CONTROLLER);
  }

  static boolean hasController(Cluster cluster) throws InterruptedException {
    try {
      return hasController(cluster.snapshot(Targets.of(Set.of()), LIMIT));
    } catch (ClusterException e) {
      return false;
    }
  }

  /**
   * The node's partitions that have no leader; empty if no broker answers, or some may be hidden.
   */
  static Optional<Set<TopicPartition>> offlineOn(Cluster cluster, int node)
      throws InterruptedException {
    try {
      ClusterSnapshot snapshot = cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
      Set<TopicPartition> ids = StartVerdict.offlineOn(node, snapshot.partitions());
      return ids.isEmpty() && snapshot.mayHidePartitions() ? Optional.empty() : Optional.of(ids);
    } catch (ClusterException e) {
      return Optional.empty();
    }
  }

  private static Set<TopicPartition> inUnexpectedFolders(NodeDisk disk) {
    Set<TopicPartition> partitions = new HashSet<>();
    for (StorageDirectory directory : disk.directories()) {
      for (String name : directory.unexpectedFolders()) {
        try {
          disk.logsIn(directory.path().resolve(name))
              .forEach(log -> log.partition().ifPresent(partitions::add));
        } catch (IOException e) {
          // The folder's remedy reports it.
        }
      }
    }
    return partitions;
  }

  /** Compares the first batch that the node's log and that of a live replica should both have. */
  private static Optional<Boolean> sameRecords(
      Cluster cluster, PartitionState partition, int node) {
    Optional<ReplicaLog> own = partition.log(node);
    for (int other : partition.brokers(Replica::online)) {
      Optional<ReplicaLog> theirs = partition.log(other);
      if (own.isEmpty() || theirs.isEmpty()) {
        continue;
      }
      long offset = Math.max(firstLocal(own.get()), firstLocal(theirs.get()));
      if (offset < Truncation.divergence(own.get(), theirs.get()).orElse(0)) {
        Optional<ByteBuffer> here = batch(cluster, partition, node, offset);
        Optional<ByteBuffer> there = batch(cluster, partition, other, offset);
        if (here.isPresent() && there.isPresent()) {
          return Optional.of(here.equals(there));
        }
      }
    }
    return Optional.empty();
  }

  private static long firstLocal(ReplicaLog log) {
    return log.localStartOffset().orElse(log.startOffset());
  }

  /** The offset, length, epoch and checksum with which the batch at an offset begins. */
  private static Optional<ByteBuffer> batch(
      Cluster cluster, PartitionState partition, int broker, long offset) {
    int header = 21;
    try {
      return cluster
          .readLog(partition.id(), partition.topicId(), broker, offset, 1, QUORUM_LIMIT)
          .asOptional()
          .map(LogChunk::batches)
          .filter(bytes -> bytes.remaining() >= header)
          .map(bytes -> bytes.slice(bytes.position(), header));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
