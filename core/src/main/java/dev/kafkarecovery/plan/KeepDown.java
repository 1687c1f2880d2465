package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Brokers that must not be started yet. Kafka elects the last in-sync replica when it returns, even
 * with an empty log, and the other replicas then truncate to it. One such partition is enough.
 */
public final class KeepDown {
  private KeepDown() {}

  /** The offline partitions that starting each broker would truncate. */
  public static Map<Integer, List<TopicPartition>> of(
      Collection<PartitionState> partitions, Set<Integer> declaredLost) {
    Map<Integer, List<TopicPartition>> endangered = new TreeMap<>();
    for (PartitionState partition : partitions) {
      for (Replica replica : partition.replicas()) {
        if (partition.offline()
            && returnsWithLess(partition, replica)
            && partition.replicas().stream()
                .anyMatch(other -> survives(partition, other, declaredLost))) {
          endangered
              .computeIfAbsent(replica.broker(), any -> new ArrayList<>())
              .add(partition.id());
        }
      }
    }
    return endangered;
  }

  private static boolean survives(
      PartitionState partition, Replica replica, Set<Integer> declaredLost) {
    return (replica.online() || !declaredLost.contains(replica.broker()))
        && !replica.log().isUnknown(Reason.NO_REPLICA)
        && !returnsWithLess(partition, replica);
  }

  /** Whether its broker would begin an empty log. */
  static boolean withoutLog(Replica replica) {
    return replica.log().isUnknown(Reason.NO_REPLICA)
        || replica.storage().flatMap(Replica.Storage::notLoadable).isPresent();
  }

  /** The replicas of an offline partition that should lead before a stopped one returns. */
  static List<Replica> betterReplicas(PartitionState partition, Replica stopped) {
    List<Replica> better = new ArrayList<>();
    for (Replica other : partition.replicas()) {
      if (other.broker() != stopped.broker()
          && survives(partition, other, Set.of())
          && isBetter(partition, other, stopped)) {
        better.add(other);
      }
    }
    return better;
  }

  /** Whether a stopped replica should wait for a better one on another stopped broker's disk. */
  static boolean awaitsDisk(PartitionState partition, Replica replica) {
    return partition.offline()
        && !replica.online()
        && betterReplicas(partition, replica).stream().anyMatch(Replica::onDisk);
  }

  /** Returns the possible leaders that a stopped replica would follow without all their records. */
  static List<Replica> skippedLeaders(PartitionState partition, Replica stopped) {
    ReplicaLog own = stopped.log().asOptional().orElse(null);
    if (own == null
        || !partition.offline()
        || stopped.online()
        || partition.wasInSync(stopped.broker())) {
      return List.of();
    }
    return possibleLeaders(partition).stream().filter(next -> skips(partition, next, own)).toList();
  }

  private static boolean skips(PartitionState partition, Replica next, ReplicaLog own) {
    ReplicaLog led = next.latestLog().orElse(null);
    if (led == null) {
      return false;
    }
    // Kafka elects an in-sync replica when it returns. Otherwise the newer log should lead.
    boolean follows = (partition.wasInSync(next.broker()) && !next.online()) || own.isBehind(led);
    boolean truncatesWrongly = Truncation.mayLoseKeys(led, own) || Truncation.isSkipped(led, own);
    return Truncation.keepsEmptyStart(led, own) || (follows && truncatesWrongly);
  }

  /** Returns the in-sync replicas, or all if the log of one of those is unknown. */
  private static List<Replica> possibleLeaders(PartitionState partition) {
    List<Replica> inSync = new ArrayList<>(partition.replicas());
    inSync.removeIf(replica -> !partition.wasInSync(replica.broker()));
    boolean known = inSync.stream().allMatch(replica -> replica.latestLog().isPresent());
    return known && !inSync.isEmpty() ? inSync : partition.replicas();
  }

  /** Whether one of a replica's {@link #skippedLeaders} is stopped, and should lead first. */
  static boolean awaitsLeader(PartitionState partition, Replica replica) {
    return skippedLeaders(partition, replica).stream().anyMatch(next -> !next.online());
  }

  /** Whether any stopped replica should wait for another stopped broker. */
  public static boolean anyAwaitsDisk(Collection<PartitionState> partitions) {
    for (PartitionState partition : partitions) {
      for (Replica replica : partition.replicas()) {
        if (awaitsDisk(partition, replica) || awaitsLeader(partition, replica)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isBetter(PartitionState partition, Replica other, Replica stopped) {
    Optional<ReplicaLog> theirs = other.latestLog().filter(log -> !log.empty());
    if (!partition.wasInSync(stopped.broker())) {
      // The alternative would be to save whole logs for a broker that has nothing to add.
      return stopped.log().isUnknown(Reason.NO_REPLICA) && theirs.isPresent();
    }
    if (withoutLog(stopped) || returnsWithLess(partition, stopped)) {
      return true;
    }
    if (!stopped.onDisk() || theirs.isEmpty() || !other.flaws().isEmpty()) {
      return false;
    }
    ReplicaLog own = stopped.latestLog().orElseThrow();
    boolean newer = own.isBehind(theirs.get());
    boolean fillsFlaw =
        stopped.flaws().stream().anyMatch(flaw -> isWorthAnElection(flaw, own, theirs.get()));
    // Below the minimum ISR, the last leader is ahead of every ELR member without any fault.
    boolean explained =
        partition.ledLastBy(other.broker())
            || UncertainReplicas.onlyLagged(partition, stopped, theirs.get());
    return (newer && other.online() && !explained) || fillsFlaw;
  }

  /** Whether another log should lead for the records that it has in place of a flaw. */
  private static boolean isWorthAnElection(LogFlaw flaw, ReplicaLog own, ReplicaLog theirs) {
    // A second folder is nearly always a move under way, for which saving is enough.
    boolean moving = flaw.kind() == LogFlaw.Kind.FOLDER;
    boolean tradesNewestForOldest = flaw.to() <= own.startOffset() && theirs.isBehind(own);
    return flaw.overlaps(theirs) && !moving && !tradesNewestForOldest;
  }

  /** Whether a replica that was in sync lost records, or has a log that Kafka would set aside. */
  public static boolean returnsWithLess(PartitionState partition, Replica replica) {
    return UncertainReplicas.lostRecords(partition, replica)
        || (replica.storage().flatMap(Replica.Storage::notLoadable).isPresent()
            && partition.lastInSync().contains(replica.broker()));
  }

  /** Returns the brokers to keep down for partitions that a snapshot will not contain. */
  public static List<MissingEvidence> gaps(Collection<PartitionState> unlisted) {
    return of(unlisted, Set.of()).entrySet().stream()
        .map(entry ->
            new MissingEvidence(
                MissingEvidence.Kind.KEEP_DOWN,
                entry.getKey().toString(),
                "such as " + entry.getValue().get(0)))
        .toList();
  }
}
