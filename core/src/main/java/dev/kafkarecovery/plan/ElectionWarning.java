package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Replica.Restriction;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Something to know before an election besides its loss. Warnings never change the ranking.
 *
 * @param broker the broker that it is about; -1 for none
 * @param directory the log directory that it is about, if any
 */
public record ElectionWarning(Kind kind, int broker, Optional<LogDirectory> directory) {
  /** The kinds of warnings, the most serious first. */
  public enum Kind {
    /** The reorder has to name a live broker that is cordoned. */
    REORDER_CORDONED,
    /** The same for a broker that is down. */
    REORDER_CORDONED_DOWN,
    /** A reassignment adds a broker that is down, which blocks the reorder or its own end. */
    ADDED_BROKER_DOWN,
    /** The reorder removes an unregistered broker from the assignment. */
    REMOVES_UNREGISTERED,
    MAY_REMOVE_UNREGISTERED,
    /** See {@link Truncation#isSkipped}. */
    LEADER_LOST_EPOCHS,
    /** See {@link Truncation#keepsEmptyStart}. A stopped broker gets a start verdict instead. */
    EMPTY_FOLLOWER_SKIPS,
    /** See {@link Truncation#mayLoseKeys}. A stopped broker gets a start verdict instead. */
    FOLLOWER_MAY_LOSE_KEYS,
    /** The new leader was seen to go down lately. */
    LEADER_UNSTABLE,
    DISK_NEARLY_FULL,
    OTHER_DISK_OFFLINE,
    /** A reassignment in flight removes the new leader. */
    LEADER_LEAVES,
    LEADER_CORDONED,
    /** Records that this broker's replica loses are only in tiered storage. */
    OFFLOADED_NOT_SALVAGEABLE,
    /** See {@link Impact#offloadedAtRisk}. */
    OFFLOADED_AT_RISK,
    NO_LEADER_EPOCHS,
    DISK_UNKNOWN
  }

  private ElectionWarning(Kind kind, int broker) {
    this(kind, broker, Optional.empty());
  }

  /** The warnings about these elections with the partitions of each, the most serious first. */
  public static Map<ElectionWarning, List<TopicPartition>> of(
      List<PlannedElection> elections, ClusterSnapshot snapshot) {
    Map<TopicPartition, Integer> leaders = new HashMap<>(2 * elections.size());
    elections.forEach(election -> leaders.put(election.id(), election.leader()));
    Set<Integer> unstable =
        snapshot.brokers().stream()
            .filter(broker -> broker.uptime().isPresent())
            .map(Broker::id)
            .collect(Collectors.toSet());
    Map<Integer, List<LogDirectory>> logDirs = new HashMap<>();
    snapshot
        .brokers()
        .forEach(broker -> broker.logDirs().ifPresent(dirs -> logDirs.put(broker.id(), dirs)));
    Map<ElectionWarning, List<TopicPartition>> all =
        new TreeMap<>(
            Comparator.comparing(ElectionWarning::kind)
                .thenComparingInt(ElectionWarning::broker)
                .thenComparing(warning -> warning.directory.map(LogDirectory::path).orElse("")));
    for (PartitionState partition : snapshot.partitions()) {
      Optional<Replica> leader =
          partition.replica(leaders.getOrDefault(partition.id(), -1)).filter(Replica::online);
      if (partition.offline() && leader.isPresent()) {
        Consumer<ElectionWarning> warn =
            warning -> all.computeIfAbsent(warning, any -> new ArrayList<>()).add(partition.id());
        int broker = leader.get().broker();
        if (unstable.contains(broker)) {
          warn.accept(new ElectionWarning(Kind.LEADER_UNSTABLE, broker));
        }
        assignment(partition, broker, warn);
        logs(partition, broker, warn);
        disks(leader.get(), logDirs.getOrDefault(broker, List.of()), warn);
      }
    }
    return all;
  }

  private static void assignment(
      PartitionState partition, int leader, Consumer<ElectionWarning> warn) {
    Reassignment inFlight = partition.reassignment().asOptional().orElse(Reassignment.NONE);

    if (inFlight.removing().contains(leader)) {
      warn.accept(new ElectionWarning(Kind.LEADER_LEAVES, leader));
    }
    for (Replica replica : partition.replicas()) {
      boolean addsUnregistered =
          inFlight.adding().contains(replica.broker()) && replica.is(Restriction.UNREGISTERED);
      if ((addsUnregistered || ControllerRule.blocksReorder(partition, replica))
          && ControllerRule.needsReorder(partition, leader)) {
        warn.accept(new ElectionWarning(Kind.ADDED_BROKER_DOWN, replica.broker()));
      }
      for (Restriction restriction : Restriction.values()) {
        if (replica.is(restriction) && ControllerRule.needsReorder(partition, leader)) {
          Kind kind =
              switch (restriction) {
                case UNREGISTERED -> Kind.REMOVES_UNREGISTERED;
                case POSSIBLY_UNREGISTERED -> Kind.MAY_REMOVE_UNREGISTERED;
                case CORDONED ->
                    replica.online() ? Kind.REORDER_CORDONED : Kind.REORDER_CORDONED_DOWN;
              };
          warn.accept(new ElectionWarning(kind, replica.broker()));
        }
      }
    }
  }

  private static void logs(PartitionState partition, int leader, Consumer<ElectionWarning> warn) {
    if (Impact.offloadedAtRisk(partition, leader).isPresent()) {
      warn.accept(new ElectionWarning(Kind.OFFLOADED_AT_RISK, leader));
    }
    boolean offloaded = partition.offloaded();
    boolean legacy = false;
    boolean truncationSkipped = false;
    ReplicaLog led = partition.log(leader).orElse(null);
    for (Replica replica : partition.replicas()) {
      legacy |= replica.log().asOptional().filter(ReplicaLog::legacyFormat).isPresent();
      truncationSkipped |=
          led != null
              && replica.latestLog().filter(log -> Truncation.isSkipped(led, log)).isPresent();
      if (offloaded && Truncation.offloaded(partition, leader, replica.broker()) > 0) {
        warn.accept(new ElectionWarning(Kind.OFFLOADED_NOT_SALVAGEABLE, replica.broker()));
      }
    }
    for (int broker : Truncation.liveFollowers(partition, leader, Truncation::keepsEmptyStart)) {
      warn.accept(new ElectionWarning(Kind.EMPTY_FOLLOWER_SKIPS, broker));
    }
    for (int broker : Truncation.liveFollowers(partition, leader, Truncation::mayLoseKeys)) {
      warn.accept(new ElectionWarning(Kind.FOLLOWER_MAY_LOSE_KEYS, broker));
    }
    if (truncationSkipped) {
      warn.accept(new ElectionWarning(Kind.LEADER_LOST_EPOCHS, leader));
    }
    if (legacy) {
      warn.accept(new ElectionWarning(Kind.NO_LEADER_EPOCHS, -1));
    }
  }

  private static void disks(
      Replica leader, List<LogDirectory> dirs, Consumer<ElectionWarning> warn) {
    boolean spaceKnown = false;
    for (LogDirectory dir : dirs) {
      boolean own =
          leader.storage().filter(storage -> storage.logDir().equals(dir.path())).isPresent();
      spaceKnown |= own && dir.usableBytes().isPresent();
      if (dir.offline()) {
        warn.accept(
            new ElectionWarning(Kind.OTHER_DISK_OFFLINE, leader.broker(), Optional.of(dir)));
      }
      if (own && dir.nearlyFull()) {
        warn.accept(new ElectionWarning(Kind.DISK_NEARLY_FULL, leader.broker(), Optional.of(dir)));
      }
      if (own && dir.cordoned()) {
        warn.accept(new ElectionWarning(Kind.LEADER_CORDONED, leader.broker(), Optional.of(dir)));
      }
    }
    if (!spaceKnown) {
      warn.accept(new ElectionWarning(Kind.DISK_UNKNOWN, -1));
    }
  }
}
