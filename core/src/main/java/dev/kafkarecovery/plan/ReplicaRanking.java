package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Orders the replicas of a partition by what their logs hold: the newest log first. A log is newer
 * if its last leader epoch is higher, then if it ends further. A log without records is the oldest.
 */
public final class ReplicaRanking {
  /** Of equally new logs the one that goes further back comes first. */
  static final Comparator<ReplicaLog> NEWEST_FIRST =
      Comparator.comparing(ReplicaLog::empty)
          .thenComparing(Comparator.comparingInt(ReplicaLog::lastEpoch).reversed())
          .thenComparing(Comparator.comparingLong(ReplicaLog::endOffset).reversed())
          .thenComparingLong(ReplicaLog::startOffset);

  private static final Comparator<Replica> BY_LOG =
      Comparator.comparing(
          replica -> replica.log().asOptional().orElse(null), Comparator.nullsLast(NEWEST_FIRST));

  private ReplicaRanking() {}

  /**
   * All replicas, the newest log first, unknown logs last. Of equal logs an intact one goes first,
   * then one that was in sync, then the assignment order decides, so that the answer is always the
   * same.
   */
  public static List<Replica> rank(PartitionState partition) {
    List<Integer> inSync = partition.lastInSync();
    List<Replica> ranked = new ArrayList<>(partition.replicas());
    ranked.sort(
        BY_LOG
            .thenComparing(Replica::hasHiddenFlaw)
            .thenComparing(replica -> !inSync.contains(replica.broker())));
    return ranked;
  }

  /** The same for showing them: a log that was last seen counts as it was. */
  public static List<Replica> rankSeen(PartitionState partition) {
    List<Replica> ranked = rank(partition);
    if (partition.remembers()) {
      ranked.sort(
          Comparator.comparing(
              replica -> replica.latestLog().orElse(null), Comparator.nullsLast(NEWEST_FIRST)));
    }
    return ranked;
  }

  /** Whether none of these replicas stands before one with a newer log. */
  static boolean isRanked(List<Replica> replicas) {
    for (int i = 1; i < replicas.size(); i++) {
      if (BY_LOG.compare(replicas.get(i - 1), replicas.get(i)) > 0) {
        return false;
      }
    }
    return true;
  }

  /** The newest of the logs that are known or were last seen. */
  static Optional<ReplicaLog> newestSeen(PartitionState partition) {
    return partition.replicas().stream()
        .flatMap(replica -> replica.latestLog().stream())
        .min(NEWEST_FIRST);
  }

  /** Whether a replica's log, as it is or was last seen, is newer than this one. */
  public static boolean hasMore(Replica replica, ReplicaLog log) {
    return replica
        .latestLog()
        .filter(own ->
            !own.empty() && (log.empty() || log.endsBefore(own.lastEpoch(), own.endOffset())))
        .isPresent();
  }
}
