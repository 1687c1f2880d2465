package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskHints;
import dev.kafkarecovery.node.disk.DiskWait;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.MetadataRecords;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.plan.ReplicaDifferences;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Compares brokers' disks with each other, without a cluster. */
public final class DiskReplicas {
  private static final String ANY_TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAA";
  private static final Duration SILENCE = Duration.ofMinutes(2);

  private final BrokerDisks disks;
  private final List<String> clusterIds;
  private final List<MissingEvidence> missing = new ArrayList<>();
  private final List<PartitionState> partitions = new ArrayList<>();

  /**
   * @param newcomers the brokers that will begin a partition with an empty log
   */
  private DiskReplicas(
      BrokerDisks disks,
      List<String> clusterIds,
      Predicate<TopicPartition> wanted,
      Map<TopicPartition, List<Integer>> newcomers,
      DiskWait wait)
      throws InterruptedException {
    this.disks = disks;
    this.clusterIds = clusterIds;
    List<PartitionState> held = new ArrayList<>();
    disks
        .listing()
        .holders()
        .forEach((id, brokers) -> {
          if (wanted.test(id)) {
            held.add(leaderless(id, ANY_TOPIC_ID, withoutLogs(brokers, Observed.Reason.NOT_LIVE)));
          }
        });
    Map<String, Boolean> tiered = new HashMap<>();
    if (!disks.listing().usesTieredStorage()) {
      held.forEach(partition -> tiered.put(partition.id().topic(), false));
    }
    for (PartitionState read :
        disks.addLogs(held, Set.of(), new DiskHints(tiered, 0), missing, wait.verifying())) {
      List<Replica> replicas = new ArrayList<>(read.replicas());
      replicas.addAll(
          withoutLogs(newcomers.getOrDefault(read.id(), List.of()), Observed.Reason.NO_REPLICA));
      addByTopicId(read.id(), replicas);
    }
  }

  /** Of the stopped brokers that the options lead to. Blocks. */
  static DiskReplicas of(BrokerDisks disks, DiskWait wait) throws InterruptedException {
    return new DiskReplicas(
        disks, disks.listing().writtenClusterIds(), any -> true, Map.of(), wait);
  }

  /** Of whole nodes, which may run. Blocks. */
  public static DiskReplicas of(Collection<NodeDisk> nodes, Predicate<TopicPartition> wanted)
      throws InterruptedException {
    List<String> clusterIds =
        nodes.stream()
            .flatMap(node -> node.directories().stream())
            .filter(directory -> !directory.logs().isEmpty())
            .map(directory -> directory.meta().clusterId())
            .toList();
    return new DiskReplicas(
        BrokerDisks.of(nodes), clusterIds, wanted, newcomers(nodes), DiskWait.of(SILENCE));
  }

  /**
   * The replicas that were assigned to a node while it was down. One that has lost a log is kept
   * down by its own verdict.
   */
  private static Map<TopicPartition, List<Integer>> newcomers(Collection<NodeDisk> nodes) {
    Map<TopicPartition, List<Integer>> assignments =
        nodes.stream()
            .flatMap(node -> metadata(node).stream())
            .max(
                Comparator.comparingInt(MetadataRecords::epoch)
                    .thenComparingLong(MetadataRecords::endOffset))
            .map(MetadataRecords::assignments)
            .orElse(Map.of());
    Map<TopicPartition, List<Integer>> newcomers = new HashMap<>();
    for (NodeDisk node : nodes) {
      Set<TopicPartition> known = new HashSet<>(node.partitions());
      known.addAll(metadata(node).map(MetadataRecords::partitions).orElse(assignments.keySet()));
      assignments.forEach((id, brokers) -> {
        if (brokers.contains(node.node()) && !known.contains(id)) {
          newcomers.computeIfAbsent(id, any -> new ArrayList<>()).add(node.node());
        }
      });
    }
    return newcomers;
  }

  private static Optional<MetadataRecords> metadata(NodeDisk node) {
    return node.metadata()
        .flatMap(MetadataFolder::records)
        .filter(records -> records.endOffset() > 0);
  }

  /** Only a controller knows which topic of a name is the present one, so each counts. */
  private void addByTopicId(TopicPartition id, List<Replica> replicas) {
    Set<String> topicIds = new TreeSet<>();
    replicas.forEach(replica -> topicIds.add(disks.listing().topicId(replica.broker(), id)));
    if (topicIds.size() > 1) {
      topicIds.remove(ANY_TOPIC_ID);
    }
    for (String topicId : topicIds) {
      List<Replica> ofTopic = new ArrayList<>();
      for (Replica replica : replicas) {
        String own = disks.listing().topicId(replica.broker(), id);
        boolean matches = own.equals(topicId) || own.equals(ANY_TOPIC_ID);
        ofTopic.add(matches ? replica : withoutLog(replica.broker(), Observed.Reason.NO_REPLICA));
      }
      partitions.add(leaderless(id, topicId, ofTopic));
    }
  }

  /** Returns partitions as one broker's disk shows them, before that is read. */
  static List<PartitionState> onlyOn(int broker, Collection<TopicPartition> ids) {
    List<Replica> own = List.of(withoutLog(broker, Observed.Reason.NOT_LIVE));
    return ids.stream().map(id -> leaderless(id, ANY_TOPIC_ID, own)).toList();
  }

  private static List<Replica> withoutLogs(Collection<Integer> brokers, Observed.Reason why) {
    return brokers.stream().map(broker -> withoutLog(broker, why)).toList();
  }

  private static Replica withoutLog(int broker, Observed.Reason why) {
    return new Replica(broker, Replica.State.NOT_LIVE, Observed.unknown(why, ""));
  }

  private static PartitionState leaderless(
      TopicPartition id, String topicId, List<Replica> replicas) {
    return new PartitionState(
        id,
        topicId,
        OptionalInt.empty(),
        false,
        0,
        replicas,
        List.of(),
        Observed.known(List.of()),
        List.of(),
        Observed.unknown(Observed.Reason.NOT_REQUESTED, ""));
  }

  /** The brokers whose logs were not waited for. */
  List<Integer> beingRead() {
    return missing.stream()
        .filter(gap -> gap.detail().equals(DiskWait.STILL_READING))
        .map(gap -> Integer.valueOf(gap.subject()))
        .toList();
  }

  public DiskDifferences differences() {
    List<LogTail> tails = new ArrayList<>();
    Set<Integer> unread = new TreeSet<>();
    List<PartitionState> differing = new ArrayList<>();
    for (PartitionState partition : partitions) {
      ReplicaDifferences found = ReplicaDifferences.of(partition);
      tails.addAll(found.tails());
      if (!found.tails().isEmpty() || !partition.brokers(Replica::damaged).isEmpty()) {
        differing.add(partition);
      }
      unread.addAll(found.unread());
    }
    String clusterId =
        clusterIds.stream()
            .filter(id -> !id.isEmpty())
            .sorted()
            .max(Comparator.comparingInt(id -> Collections.frequency(clusterIds, id)))
            .orElse("");
    return new DiskDifferences(clusterId, tails, unread, Optional.empty(), differing);
  }

  /**
   * For each broker whose logs were all read, in how many partitions another disk has a newer log,
   * or its start would truncate its own.
   */
  Map<Integer, Integer> behind() {
    Map<Integer, Integer> behind = new TreeMap<>();
    disks.brokers().forEach(broker -> behind.put(broker, 0));
    for (PartitionState partition : partitions) {
      for (Replica replica : partition.replicas()) {
        Optional<ReplicaLog> own = replica.log().asOptional();
        if (own.isEmpty() && !replica.log().isUnknown(Observed.Reason.NO_REPLICA)) {
          behind.remove(replica.broker());
        } else if (own.isEmpty()
            || replica.flaws().stream()
                .anyMatch(flaw -> flaw.overlaps(own.get()) && flaw.endangersOwnRecords())
            || partition.replicas().stream()
                .flatMap(other -> other.log().asOptional().stream())
                .anyMatch(other -> own.get().endsBefore(other.lastEpoch(), other.endOffset()))) {
          behind.computeIfPresent(replica.broker(), (id, count) -> count + 1);
        }
      }
    }
    return behind;
  }
}
