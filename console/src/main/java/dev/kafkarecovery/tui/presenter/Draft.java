package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Dependents;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.election.BrokerWait;
import dev.kafkarecovery.operation.election.ElectionWorkflow;
import dev.kafkarecovery.operation.election.EmptyReplicasWorkflow;
import dev.kafkarecovery.operation.election.LeaderWorkflow;
import dev.kafkarecovery.operation.election.Proposal;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.LeaderChoices;
import dev.kafkarecovery.plan.RecoveryPlan;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Elections to review.
 *
 * @param workflow what would carry them out; empty for a saved snapshot
 */
record Draft(Proposal proposal, Optional<LeaderWorkflow> workflow) {
  static Draft of(LeaderWorkflow workflow) {
    return new Draft(workflow.proposal(), Optional.of(workflow));
  }

  private static Draft saved(Proposal proposal) {
    return new Draft(proposal.with(Dependents.UNKNOWN), Optional.empty());
  }

  static Draft elections(Desk desk, RecoveryPlan plan) {
    return elections(desk, plan, desk.incident().decisions());
  }

  /** The same where the decisions about the plan's partitions are at hand. */
  static Draft elections(Desk desk, RecoveryPlan plan, Collection<Decision> decisions) {
    ClusterSnapshot snapshot = desk.incident().snapshot().orElseThrow();
    return desk.connection()
        .live()
        .map(
            context ->
                of(
                    ElectionWorkflow.propose(
                        context, plan, snapshot, decisions, OptionalLong.empty(), BrokerWait.NONE)))
        .orElseGet(
            () ->
                saved(
                    ElectionWorkflow.proposal(
                        plan,
                        snapshot,
                        decisions,
                        OptionalLong.empty(),
                        BrokerWait.NONE,
                        Optional.empty(),
                        Set.of())));
  }

  static Draft emptyReplicas(Desk desk, List<Decision> decisions) {
    ClusterSnapshot snapshot = desk.incident().snapshot().orElseThrow();
    Set<Integer> lost = Set.copyOf(desk.incident().lostBrokers());
    Map<TopicPartition, String> notes = desk.incident().choices().notes();
    return desk.connection()
        .live()
        .map(
            context -> of(EmptyReplicasWorkflow.propose(context, snapshot, decisions, lost, notes)))
        .orElseGet(
            () ->
                saved(
                    EmptyReplicasWorkflow.proposal(
                        snapshot, decisions, lost, notes, Optional.empty())));
  }

  /** See {@link Proposal#reviewed}. */
  Draft reviewed(LeaderChoices choices) {
    return workflow.orElse(null) instanceof ElectionWorkflow elections
        ? of(elections.reviewed(choices))
        : new Draft(proposal.reviewed(choices), workflow);
  }

  /** The proposal with its groups and transactions, as far as they can be read. Blocks. */
  Proposal withClients() throws InterruptedException {
    return workflow.isPresent() ? workflow.get().withClients() : proposal;
  }
}
