package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.BrokerWait;
import dev.kafkarecovery.operation.election.ElectionOperation;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.operation.election.EmptyReplicasOperation;
import dev.kafkarecovery.operation.election.LeaderOperation;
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
 * @param operation what would carry them out; empty for a saved snapshot
 */
record Draft(ElectionProposal proposal, Optional<LeaderOperation> operation) {
  static Draft of(LeaderOperation operation) {
    return new Draft(operation.proposal(), Optional.of(operation));
  }

  private static Draft saved(ElectionProposal proposal) {
    return new Draft(proposal.with(AffectedClients.UNKNOWN), Optional.empty());
  }

  static Draft elections(ConsoleContext console, RecoveryPlan plan) {
    return elections(console, plan, console.state().decisions());
  }

  /** The same where the decisions about the plan's partitions are at hand. */
  static Draft elections(
      ConsoleContext console, RecoveryPlan plan, Collection<Decision> decisions) {
    ClusterSnapshot snapshot = console.state().snapshot().orElseThrow();
    Optional<RecoveryContext> live = console.connection().live();
    OptionalLong noLimit = OptionalLong.empty();
    if (live.isPresent()) {
      return of(
          ElectionOperation.propose(
              live.get(), plan, snapshot, decisions, noLimit, BrokerWait.NONE));
    }
    return saved(
        ElectionOperation.proposal(
            plan, snapshot, decisions, noLimit, BrokerWait.NONE, Optional.empty(), Set.of()));
  }

  static Draft emptyReplicas(ConsoleContext console, List<Decision> decisions) {
    ClusterSnapshot snapshot = console.state().snapshot().orElseThrow();
    Set<Integer> lost = Set.copyOf(console.state().lostBrokers());
    Map<TopicPartition, String> notes = console.state().choices().notes();
    Optional<RecoveryContext> live = console.connection().live();
    if (live.isPresent()) {
      return of(EmptyReplicasOperation.propose(live.get(), snapshot, decisions, lost, notes));
    }
    return saved(
        EmptyReplicasOperation.proposal(snapshot, decisions, lost, notes, Optional.empty()));
  }

  /** See {@link ElectionProposal#reviewed}. */
  Draft reviewed(LeaderChoices choices) {
    return operation.orElse(null) instanceof ElectionOperation elections
        ? of(elections.reviewed(choices))
        : new Draft(proposal.reviewed(choices), operation);
  }

  /** The proposal with its groups and transactions, as far as they can be read. Blocks. */
  ElectionProposal withClients() throws InterruptedException {
    return operation.isPresent() ? operation.get().withClients() : proposal;
  }
}
