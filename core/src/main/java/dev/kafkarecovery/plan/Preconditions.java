package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.PlannedElection.Basis;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Whether a planned election still fits what is seen right before it is sent. */
public final class Preconditions {
  private Preconditions() {}

  /**
   * Why it must not be sent; empty if it can be.
   *
   * @param loss what the election would lose now
   */
  public static Optional<ResultCode> violated(
      PlannedElection election, PartitionState now, DataLoss loss) {
    if (!now.offline()) {
      return Optional.of(ResultCode.HAS_LEADER);
    }
    if (election.basis().isEmpty()) {
      return notElectable(election.leader(), now);
    }
    Basis basis = election.basis().get();
    Optional<ResultCode> violated = changed(basis, now);
    if (violated.isEmpty()) {
      violated = notElectable(election.leader(), now);
    }
    return violated.isPresent() ? violated : worse(election, basis, now, loss);
  }

  private static Optional<ResultCode> changed(Basis basis, PartitionState now) {
    if (!basis.topicId().equals(now.topicId())) {
      return Optional.of(ResultCode.TOPIC_RECREATED);
    }
    List<Integer> assignment = now.assignment();
    if (!assignment.equals(basis.replicas())
        && !Set.copyOf(assignment).equals(Set.copyOf(basis.replicas()))) {
      return Optional.of(ResultCode.REPLICAS_CHANGED);
    }
    return basis.leaderEpoch() == now.leaderEpoch()
        ? Optional.empty()
        : Optional.of(ResultCode.LEADER_EPOCH_CHANGED);
  }

  /** Why this broker cannot be elected now, whatever the plan; empty if it can. */
  public static Optional<ResultCode> notElectable(int leader, PartitionState now) {
    Optional<Replica> replica = now.replica(leader);
    if (replica.isEmpty()) {
      return Optional.of(ResultCode.NOT_A_REPLICA);
    }
    if (!replica.get().online()) {
      return Optional.of(ResultCode.NOT_ONLINE);
    }
    if (ControllerRule.removes(now, leader)) {
      return Optional.of(ResultCode.REASSIGNMENT);
    }
    if (!ControllerRule.known(now)) {
      return Optional.of(ResultCode.ELR_UNKNOWN);
    }
    List<Integer> preferred = ControllerRule.preferred(now);
    if (!preferred.isEmpty() && !preferred.contains(leader)) {
      return Optional.of(ResultCode.IN_SYNC_ONLINE);
    }
    return replica.get().log().isKnown() ? Optional.empty() : Optional.of(ResultCode.LOG_UNKNOWN);
  }

  private static Optional<ResultCode> worse(
      PlannedElection election, Basis basis, PartitionState now, DataLoss loss) {
    ReplicaLog log = now.log(election.leader()).orElseThrow();
    if (log.endsBefore(basis.lastEpoch(), basis.endOffset())) {
      return Optional.of(ResultCode.LOG_SHORTER);
    }
    return basis.loss().covers(loss) ? Optional.empty() : Optional.of(ResultCode.LOSS_GREW);
  }
}
