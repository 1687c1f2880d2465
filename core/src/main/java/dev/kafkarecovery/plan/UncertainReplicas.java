package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Finds the replicas whose logs were not read, or may lack records that they once had. */
public final class UncertainReplicas {
  /** Too short for a host to boot and its broker to serve again. */
  private static final Duration SAME_OUTAGE = Duration.ofSeconds(20);

  private UncertainReplicas() {}

  /**
   * The replicas that may hold, or have held, records that no log shows. A loss is certain only if
   * every log was read and can be trusted, or is a stale one that was declared lost. Stale replicas
   * that are down are named only if no likelier one is.
   */
  static List<Integer> of(PartitionState partition, int broker, Set<Integer> declaredLost) {
    List<Integer> inSync = partition.lastInSync();
    List<Integer> likely = new ArrayList<>();
    List<Integer> stale = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      int id = replica.broker();
      if (id == broker) {
        if (restartedWithLess(partition, replica) || replica.hasHiddenFlaw()) {
          likely.add(id);
        }
      } else if (uncertain(partition, broker, replica)) {
        boolean answeredEarlier = replica.lastSeen().filter(seen -> !seen.onDisk()).isPresent();
        if (inSync.contains(id) || replica.online() || allLost(partition, inSync, declaredLost)) {
          likely.add(id);
        } else if (!declaredLost.contains(id) && !answeredEarlier) {
          stale.add(id);
        }
      }
    }
    List<Integer> unread = likely.isEmpty() ? stale : likely;
    Collections.sort(unread);
    return unread;
  }

  /**
   * Whether a replica that was in sync when its partition went offline seems to have lost records.
   */
  public static boolean shrunk(PartitionState partition, Replica replica) {
    return partition.offline()
        && (lostRecords(partition, replica) || restartedWithLess(partition, replica));
  }

  private static boolean uncertain(PartitionState partition, int broker, Replica replica) {
    boolean unread = !replica.log().isKnown() && !replica.log().isUnknown(Reason.NO_REPLICA);
    return unread
        || replica.guessed()
        || (!replica.online() && !replica.flaws().isEmpty())
        || damaged(partition, broker, replica)
        || lostRecords(partition, replica);
  }

  /**
   * Whether a live replica that was in sync lacks committed records, or has a log that was never
   * written to. A broker that starts on a new disk stays in the ISR, and looks like that.
   */
  private static boolean restartedWithLess(PartitionState partition, Replica replica) {
    Optional<ReplicaLog> log = replica.log().asOptional();
    return replica.online()
        && log.isPresent()
        && partition.lastInSync().contains(replica.broker())
        && (log.get().endOffset() == 0 || lacksCommitted(partition, log.get()));
  }

  private static boolean allLost(
      PartitionState partition, List<Integer> inSync, Set<Integer> declaredLost) {
    return inSync.stream()
        .allMatch(id ->
            declaredLost.contains(id)
                || partition
                    .replica(id)
                    .filter(replica -> lostRecords(partition, replica))
                    .isPresent());
  }

  /**
   * Whether a disk may have lost records, as after a power cut: it says so, or it was in sync and
   * holds less than the elected log.
   */
  private static boolean damaged(PartitionState partition, int broker, Replica replica) {
    if (replica.damaged()) {
      return true;
    }
    if (!replica.onDisk() || !partition.lastInSync().contains(replica.broker())) {
      return false;
    }
    ReplicaLog log = replica.log().asOptional().orElse(null);
    ReplicaLog elected = partition.log(broker).orElse(null);
    if (log == null || elected == null || onlyLagged(partition, replica, elected)) {
      return false;
    }
    return log.isBehind(elected);
  }

  /**
   * Whether a stopped in-sync replica never had what a newer log has more, which was then never
   * committed. When all brokers are killed, the controller passes the leadership among them, so
   * even the last leader may only have followed.
   */
  static boolean onlyLagged(PartitionState partition, Replica stopped, ReplicaLog newer) {
    // Losing the leader begins one epoch.
    boolean wroteThem =
        partition.ledLastBy(stopped.broker()) && partition.leaderEpoch() <= newer.lastEpoch() + 1;
    // A broker that served long after they were written may have lost them in an earlier crash.
    long killedMs =
        stopped
            .storage()
            .map(Replica.Storage::killedAtMs)
            .orElse(OptionalLong.empty())
            .orElse(Long.MAX_VALUE);
    boolean killedMeanwhile =
        killedMs - SAME_OUTAGE.toMillis() <= newer.lastTimestampMs().orElse(-1);
    return !wroteThem
        && stopped.state() == Replica.State.ON_DISK
        && stopped.flaws().isEmpty()
        && killedMeanwhile;
  }

  /**
   * Whether it is certain that a replica which was in sync and is down lost committed records: it
   * has no log any more, or ends before what another knows to be committed.
   */
  static boolean lostRecords(PartitionState partition, Replica replica) {
    Optional<ReplicaLog> log = replica.log().asOptional();
    boolean gone = replica.log().isUnknown(Reason.NO_REPLICA);
    if (replica.online() || (log.isEmpty() && !gone)) {
      return false;
    }
    return partition.lastInSync().contains(replica.broker())
        && (gone || lacksCommitted(partition, log.orElseThrow()));
  }

  /** Whether another replica proves that this log lacks committed records. */
  static boolean lacksCommitted(PartitionState partition, ReplicaLog log) {
    // A disk without a checkpoint only guesses its high watermark.
    return partition.replicas().stream()
        .filter(other ->
            other
                .lastSeen()
                .map(seen -> !seen.onDisk() || log.empty())
                .orElse(other.online() || (other.onDisk() && log.empty())))
        .flatMap(other -> other.latestLog().stream())
        .anyMatch(other -> lacksCommitted(log, other));
  }

  private static boolean lacksCommitted(ReplicaLog log, ReplicaLog other) {
    // What an older log has more was abandoned.
    return log.endsBefore(other.lastEpoch(), other.endOffset())

        // A high watermark can be 0 after a crash, which must not excuse a log without any offset.
        && (log.endOffset() == 0 || log.endOffset() < committedEnd(other));
  }

  /** Where a log's committed records end, as far as its replica knows. */
  private static long committedEnd(ReplicaLog log) {
    return Math.max(log.startOffset(), Math.min(log.endOffset(), log.highWatermark()));
  }
}
