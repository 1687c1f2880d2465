package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The partitions of a plan as they are now: read again when the last snapshot is too old. */
final class FreshSnapshot {
  /** A snapshot may be this old when an election rests on it. */
  private static final Duration MAX_AGE = Duration.ofSeconds(4);

  /** One snapshot covers what comes next, too: it costs as much as an election. */
  private static final int AHEAD = 10_000;

  /** A broker that has just loaded its logs is given this long to lead by itself. */
  private static final Duration UNFENCING = Duration.ofSeconds(10);

  private static final Backoff AGAIN = new Backoff(500, 2_000);

  private final Cluster cluster;
  private final Clock clock;
  private final Duration readTimeout;
  private UnaryOperator<ClusterSnapshot> recall = UnaryOperator.identity();
  private Map<TopicPartition, PartitionState> partitions = Map.of();

  /** Partitions as they were seen first without a leader. */
  private final Map<TopicPartition, PartitionState> offline = new HashMap<>();

  private Set<TopicPartition> covered = Set.of();
  private String clusterId = "";
  private List<MissingEvidence> missing = List.of();
  private Deadline freshUntil;

  FreshSnapshot(Cluster cluster, Clock clock, Duration readTimeout) {
    this.cluster = cluster;
    this.clock = clock;
    this.readTimeout = readTimeout;
    freshUntil = cluster.ticker().after(Duration.ZERO);
  }

  void remembering(UnaryOperator<ClusterSnapshot> memory) {
    recall = memory;
  }

  /** Takes one that was read before. */
  void take(ClusterSnapshot snapshot) {
    clusterId = snapshot.clusterId();
    missing = snapshot.gaps();
    partitions =
        snapshot.partitions().stream()
            .collect(Collectors.toMap(PartitionState::id, partition -> partition));
    partitions.values().stream()
        .filter(PartitionState::offline)
        .forEach(partition -> offline.putIfAbsent(partition.id(), partition));
    covered = partitions.keySet();
    Duration age = Duration.between(snapshot.takenAt(), clock.instant());
    // A new snapshot can show a disk as it was read long before.
    boolean restsOnDisks =
        partitions.values().stream()
            .anyMatch(partition -> partition.replicas().stream().anyMatch(Replica::onDisk));
    freshUntil =
        cluster
            .ticker()
            .after(age.isNegative() || restsOnDisks ? Duration.ZERO : MAX_AGE.minus(age));
  }

  /**
   * Makes sure that these partitions were seen a moment ago.
   *
   * @param coming these and what is needed next
   */
  void refresh(List<TopicPartition> ids, List<TopicPartition> coming) throws InterruptedException {
    if (fresh() && covered.containsAll(ids)) {
      return;
    }
    Set<TopicPartition> next = Set.copyOf(coming.subList(0, Math.min(AHEAD, coming.size())));
    cluster
        .ticker()
        .after(UNFENCING)
        .poll(
            AGAIN,
            () -> {
              take(
                  recall.apply(
                      cluster.snapshot(
                          Targets.of(next).with(Targets.Disks.READ_AGAIN), readTimeout)));
              return partitions.values().stream()
                  .flatMap(partition -> partition.replicas().stream())
                  .noneMatch(Replica::inUse);
            });
    covered = next;
    // A broker that is not responding takes all the time: that must not make it too old at once.
    freshUntil = cluster.ticker().after(MAX_AGE);
  }

  /**
   * Whether these elections may rest on the last reading. Otherwise the next refresh reads again.
   */
  boolean holdsFor(List<ReadyElection> ready) throws InterruptedException {
    if (fresh() && overtaken(ready)) {
      outdate();
    }
    return fresh();
  }

  /**
   * Whether a partition that was compared with a disk has had a leader since. A starting broker can
   * lead, take writes and fail again while the disks are read.
   */
  private boolean overtaken(List<ReadyElection> ready) throws InterruptedException {
    Map<TopicPartition, Integer> epochs = new HashMap<>();
    for (ReadyElection election : ready) {
      if (election.partition().replicas().stream().anyMatch(Replica::onDisk)) {
        epochs.put(election.id(), election.partition().leaderEpoch());
      }
    }
    if (epochs.isEmpty()) {
      return false;
    }
    for (var now : cluster.leaders(epochs.keySet(), readTimeout).entrySet()) {
      if (PartitionState.hadLeaderBetween(
          epochs.getOrDefault(now.getKey(), 0), now.getValue().leaderEpoch())) {
        return true;
      }
    }
    return false;
  }

  /** Returns what the latest reading could not see. */
  List<MissingEvidence> missing() {
    return missing;
  }

  boolean fresh() {
    return !freshUntil.passed();
  }

  /** From now on it is too old. */
  void outdate() {
    freshUntil = cluster.ticker().after(Duration.ZERO);
  }

  String clusterId() {
    return clusterId;
  }

  Optional<PartitionState> partition(TopicPartition id) {
    return Optional.ofNullable(partitions.get(id));
  }

  /** The partition when it had no leader; empty if it was not seen then. */
  Optional<PartitionState> whenOffline(TopicPartition id) {
    return Optional.ofNullable(offline.get(id));
  }
}
