package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A line of a plan: who shall lead a partition.
 *
 * @param basis what the choice rests on; empty in a plan that was written by hand
 * @param note a person's words about it; may be empty
 */
public record PlannedElection(TopicPartition id, int leader, Optional<Basis> basis, String note) {
  /**
   * What was seen when the leader was chosen. If it is no longer so, nothing is elected.
   *
   * @param replicas the assignment
   * @param lastEpoch the last leader epoch in the log of the chosen leader
   * @param endOffset the end of that log
   * @param loss what was accepted to be lost
   */
  public record Basis(
      String topicId,
      int leaderEpoch,
      List<Integer> replicas,
      int lastEpoch,
      long endOffset,
      DataLoss loss) {
    public Basis {
      replicas = List.copyOf(replicas);
    }

    /**
     * Returns what still holds if another leader is designated: the topic, the epoch and the
     * replicas. The log and the loss were those of the former choice, so any are accepted.
     */
    public Basis forAnotherLeader() {
      DataLoss any = new DataLoss(OptionalLong.empty(), 0, 0, 0, replicas, List.of());
      return new Basis(topicId, leaderEpoch, replicas, ReplicaLog.NO_EPOCH, 0, any);
    }
  }

  /** What was accepted to be lost; unknown without a basis. */
  public DataLoss loss() {
    return basis.isPresent() ? basis.get().loss() : DataLoss.UNKNOWN;
  }

  /** Whether it was certain that no current record is lost. */
  public boolean losesNothing() {
    return loss().none();
  }

  /**
   * Whether this election certainly loses at most so many records. Those that its leader has only
   * in remote storage count, since Kafka may delete their segments. What a starting broker may
   * rejoin without is not known.
   *
   * @param copied the partitions whose remote segments are saved or shown to be safe
   */
  public boolean losesAtMost(long records, Decision decision, Set<TopicPartition> copied) {
    long remote =
        losesNothing() || copied.contains(id)
            ? 0
            : Impact.offloadedAtRisk(decision.partition(), leader).orElse(0);
    return loss().atMost(records - remote) && !decision.stopsAwaitedBroker(leader);
  }

  /** Whether it was accepted although nobody could say what other replicas would remove. */
  public boolean acceptsUnknownLoss() {
    return basis
        .map(Basis::loss)
        .filter(loss ->
            loss.lost().orElse(0) + loss.abandoned() == 0
                || !loss.unseen().isEmpty()
                || !loss.gone().isEmpty())
        .isPresent();
  }

  /** Whether it was accepted that what only this broker had is lost. */
  public boolean declaredLost(int broker) {
    return basis.filter(seen -> seen.loss().gone().contains(broker)).isPresent();
  }

  /** The election of this broker, resting on what is seen now. */
  public static PlannedElection of(
      PartitionState partition, int leader, Set<Integer> declaredLost, String note) {
    return of(partition, leader, DataLoss.of(partition, leader, declaredLost), note);
  }

  /**
   * The same where the loss is known already.
   *
   * @param loss by {@link DataLoss#of}
   */
  public static PlannedElection of(
      PartitionState partition, int leader, DataLoss loss, String note) {
    Optional<ReplicaLog> log = partition.log(leader);
    if (log.isEmpty()) {
      return new PlannedElection(partition.id(), leader, Optional.empty(), note);
    }
    Basis basis =
        new Basis(
            partition.topicId(),
            partition.leaderEpoch(),
            partition.assignment(),
            log.get().lastEpoch(),
            log.get().endOffset(),
            loss);
    return new PlannedElection(partition.id(), leader, Optional.of(basis), note);
  }
}
