package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SavedRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * The logs of a partition, as they were read and compared at one time.
 *
 * @param leader empty while it was offline. With a leader, only that and the stopped brokers' disks
 *     are listed
 * @param inSync the replicas that had every committed record when it went offline
 * @param unread the replicas of an offline partition whose logs are unknown
 */
public record PartitionReading(
    TopicPartition id,
    String topicId,
    int leaderEpoch,
    OptionalInt leader,
    List<Integer> inSync,
    List<Integer> unread,
    List<LogReading> logs)
    implements Observation {

  /** Empty if the partition has a leader, or a log shows that its metadata are out of date. */
  public static Optional<PartitionReading> ofOffline(
      PartitionState partition, ElectionSources disks) {
    if (!partition.offline()) {
      return Optional.empty();
    }
    PartitionReading reading = leaderless(partition, partition.leaderEpoch(), disks);
    for (LogReading log : reading.logs) {
      if (log.lastEpoch() > partition.leaderEpoch()) {
        return Optional.empty();
      }
    }
    return Optional.of(reading);
  }

  /**
   * Returns the offset before which a log's records may have been purged. A purge reaches the
   * leader first, so a newer log that certainly has them rules it out.
   */
  long mayBePurgedBefore(LogReading log) {
    long end = log.mayBePurgedBefore().orElse(0);
    for (LogReading other : logs) {
      if (log.endsBefore(other) && other.mayBePurgedBefore().isEmpty()) {
        end = Math.min(end, other.start());
      }
    }
    return end;
  }

  /** For disks that were compared with each other while no controller answered. */
  public static PartitionReading withoutCluster(PartitionState partition) {
    return leaderless(partition, ReplicaLog.NO_EPOCH, ElectionSources.NONE);
  }

  private static PartitionReading leaderless(
      PartitionState partition, int epoch, ElectionSources disks) {
    List<LogReading> logs = new ArrayList<>();
    Set<Integer> unread = new TreeSet<>();
    Set<Integer> inSync = new TreeSet<>();
    for (Replica replica : partition.replicas()) {
      LogReading.of(partition, replica, disks)
          .ifPresentOrElse(logs::add, () -> unread.add(replica.broker()));
      if (partition.wasInSync(replica.broker())) {
        inSync.add(replica.broker());
      }
    }
    // An election reorders the replicas, which is no news.
    logs.sort(Comparator.comparingInt(LogReading::broker));
    return new PartitionReading(
        partition.id(),
        partition.topicId(),
        epoch,
        OptionalInt.empty(),
        List.copyOf(inSync),
        List.copyOf(unread),
        List.copyOf(logs));
  }

  /** For the stopped brokers' disks beside a leader whose log is known. */
  public static PartitionReading besideLeader(PartitionState partition, ElectionSources disks) {
    List<LogReading> logs = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      if (replica.onDisk() || replica.broker() == partition.leader().orElseThrow()) {
        LogReading.of(partition, replica, disks).ifPresent(logs::add);
      }
    }
    return new PartitionReading(
        partition.id(),
        partition.topicId(),
        partition.leaderEpoch(),
        partition.leader(),
        List.of(),
        List.of(),
        List.copyOf(logs));
  }

  /** Returns the observations without the flaws that were repaired before their outage ended. */
  static List<Observation> afterRepairs(List<Observation> observations) {
    List<Observation> result = new ArrayList<>(observations);
    for (int i = result.size() - 2; i >= 0; i--) {
      if (result.get(i) instanceof PartitionReading earlier
          && result.get(i + 1) instanceof PartitionReading later
          && earlier.leader.isEmpty()
          && later.leader.isEmpty()
          && earlier.leaderEpoch == later.leaderEpoch) {
        result.set(i, earlier.withRepairsOf(later));
      }
    }
    return result;
  }

  private PartitionReading withRepairsOf(PartitionReading later) {
    List<LogReading> repaired = new ArrayList<>();
    for (LogReading log : logs) {
      repaired.add(later.log(log.broker()).filter(log::repairedIn).orElse(log));
    }
    return new PartitionReading(id, topicId, leaderEpoch, leader, inSync, unread, repaired);
  }

  /** Returns this reading with offsets that a full read has found its leader not to serve. */
  public PartitionReading withLeaderLacking(List<SavedRange.Offsets> holes) {
    List<LogReading> marked = new ArrayList<>(stopped());
    marked.add(log(leader.orElseThrow()).orElseThrow().withFlaws(holes));
    return new PartitionReading(id, topicId, leaderEpoch, leader, inSync, unread, marked);
  }

  /**
   * Returns the offsets that are missing inside the disks' logs, and within another log. A broker
   * that starts keeps them, and its disk is not read again.
   */
  public List<FlawedReplica> holesToTest() {
    List<FlawedReplica> holes = new ArrayList<>();
    for (LogReading log : logs) {
      for (EpochRange hole : fillableHoles(log).ranges()) {
        int intactIn = leader.isPresent() ? leaderEpoch : ReplicaLog.NO_EPOCH;
        holes.add(flaw(log.broker(), intactIn, hole.from(), hole.to()));
      }
    }
    return holes;
  }

  /** Returns the {@link #flawsOfLeader} as flaws of its replica. */
  public List<FlawedReplica> holesOfLeader() {
    List<FlawedReplica> holes = new ArrayList<>();
    for (SavedRange.Offsets hole : flawsOfLeader().orElse(List.of())) {
      holes.add(flaw(leader.orElseThrow(), ReplicaLog.NO_EPOCH, hole.from(), hole.to()));
    }
    return holes;
  }

  private FlawedReplica flaw(int broker, int intactIn, long from, long to) {
    boolean compacted = logs.stream().anyMatch(log -> log.is(LogReading.Mark.COMPACTED));
    return new FlawedReplica(
        id, topicId, broker, intactIn, compacted, from, to, OptionalInt.empty());
  }

  /** Returns the offsets of one log's {@link #holesToTest}. */
  OffsetSet fillableHoles(LogReading log) {
    if (log.flawed().isEmpty() || !log.is(LogReading.Mark.ON_DISK)) {
      return OffsetSet.EMPTY;
    }
    OffsetSet elsewhere = OffsetSet.EMPTY;
    for (LogReading other : logs) {
      elsewhere = elsewhere.union(other.soundOffsets());
    }
    return log.holes().from(log.start()).atOffsets(elsewhere);
  }

  /** Present after a full read of the leader. */
  public Optional<List<SavedRange.Offsets>> flawsOfLeader() {
    return log(leader.orElse(-1)).flatMap(LogReading::flawed);
  }

  /** Whether a full read has found the leader to serve all that earlier leaders lacked. */
  boolean leaderIsMended() {
    return flawsOfLeader().filter(List::isEmpty).isPresent();
  }

  public Optional<LogReading> log(int broker) {
    for (LogReading log : logs) {
      if (log.broker() == broker) {
        return Optional.of(log);
      }
    }
    return Optional.empty();
  }

  /** Returns the logs that stand still, which a leader's does not. */
  public List<LogReading> stopped() {
    return leader.isEmpty()
        ? logs
        : logs.stream().filter(log -> log.broker() != leader.getAsInt()).toList();
  }

  /**
   * Whether it shows the same as an earlier observation, apart from what the leader has written
   * since.
   */
  public boolean repeats(Observation earlier) {
    if (leader.isEmpty()) {
      return equals(earlier);
    }
    return earlier instanceof PartitionReading other
        && topicId.equals(other.topicId)
        && leaderEpoch == other.leaderEpoch
        && leader.equals(other.leader)
        && other.stopped().containsAll(stopped());
  }
}
