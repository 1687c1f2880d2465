package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.ledger.LogReading;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.plan.ExternalElection.Tail;
import dev.kafkarecovery.plan.Truncation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds what the disks of stopped brokers hold beyond their leaders' logs, comparing each once per
 * leader epoch. Not thread-safe.
 */
final class DivergentTails {

  private static final Duration COMPARISON = Duration.ofSeconds(30);

  /** A disk's log, and where it leaves the leader's. */
  record Compared(int broker, ReplicaLog log, long from, boolean intact) {}

  /** The disks of one partition, as compared in this leader epoch. */
  private record Comparison(
      int leaderEpoch, Set<Integer> brokers, List<Compared> logs, PartitionState partition) {}

  private final RecoveryContext context;
  private final ElectionSources sources;
  private final Map<TopicPartition, Comparison> comparisons = new HashMap<>();

  DivergentTails(RecoveryContext context, ElectionSources sources) {
    this.context = context;
    this.sources = sources;
  }

  /** Compares the disks' logs in a snapshot with their leaders'. */
  void take(ClusterSnapshot snapshot) {
    Set<Integer> supplied = sources.onDisks().keySet();
    for (PartitionState partition : snapshot.partitions()) {
      Optional<ReplicaLog> leader = partition.log(partition.leader().orElse(-1));
      if (leader.isEmpty()) {
        continue;
      }
      Set<Integer> brokers = new HashSet<>(supplied);
      List<Compared> logs = new ArrayList<>();
      for (Replica replica : partition.replicas()) {
        if (replica.silent()) {
          brokers.remove(replica.broker());
        }
        ReplicaLog log = replica.log().asOptional().orElse(null);
        if (log == null || !replica.onDisk() || log.lastEpoch() >= partition.leaderEpoch()) {
          continue;
        }
        OptionalLong divergence = Truncation.divergence(leader.get(), log);
        if (divergence.isPresent()) {
          long from = Math.max(divergence.getAsLong(), log.startOffset());
          boolean intact = replica.onDisk() && !replica.damaged();
          logs.add(new Compared(replica.broker(), log, from, intact));
        }
      }
      comparisons.put(
          partition.id(), new Comparison(partition.leaderEpoch(), brokers, logs, partition));
    }
  }

  /** Compares the logs that may tell something and were not compared under their present leader. */
  List<Searched> compareDisks(
      ClusterHealth health,
      Set<TopicPartition> recorded,
      Map<Integer, Set<TopicPartition>> differing)
      throws InterruptedException {
    List<Searched> searched = new ArrayList<>();
    // A broker that has run since has another log.
    comparisons
        .values()
        .removeIf(last ->
            last.partition().brokers(Replica::onDisk).stream()
                .anyMatch(broker -> health.hasLoaded(broker, last.partition().id())));
    Set<Integer> live = health.liveBrokers();
    Set<TopicPartition> wanted = new HashSet<>();
    for (Map.Entry<Integer, Set<TopicPartition>> disk : sources.onDisks().entrySet()) {
      int broker = disk.getKey();
      List<TopicPartition> idle =
          disk.getValue().stream().filter(id -> !health.hasLoaded(broker, id)).toList();
      if (live.contains(broker) && idle.isEmpty()) {
        continue;
      }
      searched.add(new Searched(Source.DISK, broker, Optional.empty(), Optional.empty(), ""));
      Set<TopicPartition> tails = differing.getOrDefault(broker, disk.getValue());
      for (TopicPartition id : idle) {
        PartitionHealth partition = health.partition(id).orElse(null);
        boolean relevant = recorded.contains(id) || tails.contains(id);
        if (relevant && partition != null && !partition.offline() && !compared(partition, broker)) {
          wanted.add(id);
        }
      }
    }
    if (!wanted.isEmpty()) {
      take(context.cluster().snapshot(Targets.of(wanted), COMPARISON));
    }
    return searched;
  }

  private boolean compared(PartitionHealth partition, int broker) {
    Comparison last = comparisons.get(partition.id());
    return last != null
        && last.leaderEpoch() == partition.leaderEpoch()
        && last.brokers().contains(broker);
  }

  /** Whether a broker's intact log of a partition was compared with a leader. */
  boolean comparedIntact(TopicPartition id, int broker) {
    Comparison last = comparisons.get(id);
    return last != null
        && last.logs().stream().anyMatch(log -> log.broker() == broker && log.intact());
  }

  /**
   * Returns the readings of what {@link #disks} lists, and of the differing logs that have a hole
   * or would get one, since their brokers may start without the remedy.
   */
  List<PartitionReading> readings(
      ClusterHealth health,
      Set<TopicPartition> recorded,
      Map<Integer, Set<TopicPartition>> differing) {
    Set<TopicPartition> listed = disks(health, recorded).keySet();
    Set<TopicPartition> candidates = new HashSet<>(listed);
    differing.values().forEach(candidates::addAll);
    List<PartitionReading> readings = new ArrayList<>();
    for (TopicPartition id : new TreeSet<>(disks(health, candidates).keySet())) {
      PartitionState partition = Objects.requireNonNull(comparisons.get(id)).partition();
      if (partition.brokers(Replica::onDisk).isEmpty()) {
        continue;
      }
      PartitionReading reading = PartitionReading.besideLeader(partition, sources);
      boolean anyEmptied = reading.stopped().stream().anyMatch(LogReading::emptied);
      if (listed.contains(id) || anyEmptied || !reading.holesToTest().isEmpty()) {
        readings.add(reading);
      }
    }
    return readings;
  }

  /** A log without a tail matters only where an election is known. */
  Map<TopicPartition, List<Compared>> disks(ClusterHealth health, Set<TopicPartition> recorded) {
    Map<TopicPartition, List<Compared>> disks = new HashMap<>();
    comparisons.forEach((id, comparison) -> {
      boolean current =
          health
              .partition(id)
              .filter(partition -> partition.leaderEpoch() == comparison.leaderEpoch())
              .isPresent();
      boolean anyTail =
          comparison.logs().stream().anyMatch(disk -> disk.from() < disk.log().endOffset());
      if (current && (anyTail || recorded.contains(id))) {
        disks.put(id, comparison.logs());
      }
    });
    return disks;
  }

  Tail tail(TopicPartition id, Compared disk, List<Compared> others, LeaderLog leader) {
    ReplicaLog log = disk.log();
    long from = Math.min(disk.from(), log.endOffset());
    long leaderEnd = leader.endOf(log.lastEpoch()).map(EpochEnd::endOffset).orElse(from);
    OptionalInt droppedBefore = OptionalInt.empty();
    for (Compared other : others) {
      long shared = Truncation.divergence(other.log(), log).orElse(log.endOffset());
      boolean bothHaveTails = from < log.endOffset() && other.from() < other.log().endOffset();
      // What it shares with a newer disk is a part of that one's tail.
      if (bothHaveTails && other.log().lastEpoch() > log.lastEpoch() && shared < log.endOffset()) {
        from = Math.max(from, shared);
        droppedBefore =
            OptionalInt.of(
                Math.min(other.log().lastEpoch(), droppedBefore.orElse(Integer.MAX_VALUE)));
      }
    }
    long committed =
        Math.min(log.endOffset(), sources.checkpointedHighWatermark(disk.broker(), id).orElse(0));
    return new Tail(
        disk.broker(),
        Source.DISK,
        log.lastEpoch(),
        leaderEnd,
        from,
        log.endOffset(),
        Math.max(from, committed),
        disk.intact() && sources.oldCopy(disk.broker()).isEmpty(),
        log.sparse().isPresent(),
        droppedBefore);
  }
}
