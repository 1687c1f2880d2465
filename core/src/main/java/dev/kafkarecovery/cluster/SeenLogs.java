package dev.kafkarecovery.cluster;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The last readings of the logs of a partition while it had no leader.
 *
 * @param sinceEpoch the first leader epoch of this outage, if that is an earlier one
 * @param inSync the last in-sync replicas; only kept where the cluster may use ZooKeeper
 */
public record SeenLogs(
    TopicPartition id,
    String topicId,
    int leaderEpoch,
    OptionalInt sinceEpoch,
    Optional<List<Integer>> inSync,
    List<LastSeen> logs) {
  public SeenLogs {
    logs = List.copyOf(logs);
  }

  /** What was read of this partition at this time, and what was remembered then. */
  public static SeenLogs of(PartitionState partition, Instant at) {
    List<LastSeen> logs = new ArrayList<>(partition.replicas().size());
    for (Replica replica : partition.replicas()) {
      if (replica.log() instanceof Observed.Known<ReplicaLog> known) {
        logs.add(new LastSeen(replica.broker(), at, known.value(), replica.onDisk()));
      } else if (replica.log().isUnknown(Observed.Reason.NO_REPLICA)) {
        logs.add(new LastSeen(replica.broker(), at, LastSeen.NO_LOG, replica.onDisk()));
      } else {
        replica.lastSeen().ifPresent(logs::add);
      }
    }
    return new SeenLogs(
        partition.id(),
        partition.topicId(),
        partition.leaderEpoch(),
        OptionalInt.empty(),
        partition.elr().isKnown() ? Optional.empty() : Optional.of(partition.isr()),
        logs);
  }

  /** Whether no replica can have followed a leader between these readings and those. */
  boolean sameOutage(SeenLogs other) {
    return topicId.equals(other.topicId)
        && (spans(other.leaderEpoch) || other.spans(leaderEpoch) || unchangedIn(other));
  }

  /** Whether a partition that is offline at this epoch is in this outage. */
  boolean spans(int epoch) {
    return epoch >= firstEpoch() && !PartitionState.hadLeaderBetween(leaderEpoch, epoch);
  }

  private int firstEpoch() {
    return sinceEpoch.orElse(leaderEpoch);
  }

  /**
   * With ZooKeeper, each new controller raises the epoch of an offline partition. A leader in
   * between would have changed the ISR, or the logs that can still be compared.
   */
  private boolean unchangedIn(SeenLogs other) {
    List<Boolean> same =
        logs.stream()
            .flatMap(mine ->
                other.log(mine.broker()).map(theirs -> theirs.log().sameEnd(mine.log())).stream())
            .toList();
    return inSync.isPresent()
        && inSync.equals(other.inSync)
        && !same.isEmpty()
        && !same.contains(false);
  }

  /** These logs, for the epochs of both readings. */
  SeenLogs spanning(SeenLogs other, List<LastSeen> all) {
    int first = Math.min(firstEpoch(), other.firstEpoch());
    int last = Math.max(leaderEpoch, other.leaderEpoch);
    return new SeenLogs(
        id, topicId, last, first < last ? OptionalInt.of(first) : OptionalInt.empty(), inSync, all);
  }

  Optional<LastSeen> log(int broker) {
    for (LastSeen log : logs) {
      if (log.broker() == broker) {
        return Optional.of(log);
      }
    }
    return Optional.empty();
  }

  Instant newest() {
    return logs.stream().map(LastSeen::at).max(Comparator.naturalOrder()).orElse(Instant.MIN);
  }

  public SeenLogs with(List<LastSeen> others) {
    return new SeenLogs(id, topicId, leaderEpoch, sinceEpoch, inSync, others);
  }
}
