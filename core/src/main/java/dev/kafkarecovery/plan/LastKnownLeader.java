package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartRisk;
import java.util.List;
import java.util.Optional;

/**
 * Judges a last known leader that is live again while ELR members are down. A member that crashed
 * leaves the ELR when it returns, and Kafka then elects the last known leader.
 */
public final class LastKnownLeader {
  private LastKnownLeader() {}

  /** Returns its broker if it lacks committed records, which the other replicas would truncate. */
  public static Optional<Integer> wiped(PartitionState partition) {
    return outsideElr(partition)
        .filter(last ->
            last.log() instanceof Observed.Known<ReplicaLog> log
                && UncertainReplicas.lacksCommitted(partition, log.value()))
        .map(Replica::broker);
  }

  /**
   * Returns the risk that a node's return makes one with a known hole lead. That truncates nothing,
   * so it is no reason to stop a broker that may be the only live one.
   */
  public static List<StartRisk> holeRisks(int node, List<PartitionState> partitions) {
    PartitionRisks found = new PartitionRisks();
    for (PartitionState partition : partitions) {
      Optional<Replica> holed = outsideElr(partition).filter(Replica::hasHiddenFlaw);
      if (holed.isPresent() && leavesElr(partition, node)) {
        found.add(StartRisk.Kind.ELECTS_HOLED_BROKER, partition, List.of(holed.get().broker()));
      }
    }
    return found.all();
  }

  private static boolean leavesElr(PartitionState partition, int node) {
    return partition.lastInSync().contains(node)
        && partition
            .replica(node)
            .flatMap(Replica::storage)
            .flatMap(Replica.Storage::closedCleanly)
            .isEmpty();
  }

  private static Optional<Replica> outsideElr(PartitionState partition) {
    if (partition.lastKnownElr().size() != 1 || !partition.isr().isEmpty()) {
      return Optional.empty();
    }
    return partition
        .replica(partition.lastKnownElr().get(0))
        .filter(last -> last.online() && !partition.lastInSync().contains(last.broker()));
  }
}
