package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.store.FileException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Gives offline partitions leaders: existing replicas, or new and empty ones. */
public abstract sealed class LeaderOperation implements Operation<ElectionProgress, ElectionOutcome>
    permits ElectionOperation, EmptyReplicasOperation {
  final RecoveryContext context;
  private volatile ElectionProposal proposal;

  LeaderOperation(RecoveryContext context, ElectionProposal proposal) {
    this.context = context;
    this.proposal = proposal;
  }

  /** As far as it is known. Does not block. */
  public final ElectionProposal proposal() {
    return proposal;
  }

  /** The proposal with the groups and transactions that it affects. Asks the brokers once. */
  public final synchronized ElectionProposal withClients() throws InterruptedException {
    ElectionProposal known = proposal;
    if (known.clients().isEmpty()) {
      List<PartitionState> lossy =
          known.plan().elections().stream()
              .filter(election -> !election.losesNothing())
              .map(known::state)
              .map(state -> known.newReplicas().isEmpty() ? state : state.withReplicas(List.of()))
              .toList();
      Set<String> topics = new HashSet<>();
      known.plan().elections().forEach(election -> topics.add(election.id().topic()));
      proposal = known.with(clients(lossy).withMinIsr(context.minIsr(topics)));
    }
    return proposal;
  }

  /** Consumer groups and transactions, as far as the brokers tell. */
  private AffectedClients clients(List<PartitionState> partitions) throws InterruptedException {
    try {
      return partitions.isEmpty()
          ? AffectedClients.NONE
          : context.cluster().dependents(partitions, context.settings().readTimeout());
    } catch (ClusterException e) {
      return AffectedClients.UNKNOWN;
    }
  }

  @Override
  public final Consent consent() {
    return proposal.consent();
  }

  @Override
  public final ElectionOutcome dryRun() throws InterruptedException {
    try {
      return new ElectionOutcome(
          new RecoveryReport(
              DryRun.of(proposal, context), List.of(), List.of(), /* stopped= */ false),
          Optional.empty());
    } catch (FileException | SalvageException e) {
      throw new NotStartedException(e);
    }
  }

  @Override
  public final ElectionOutcome apply(Consumer<ElectionProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    try (ElectionRun run = new ElectionRun(context, proposal.partitions())) {
      run.decide(withClients());
      ExecutionListener listener = run.recording(progress);
      proposal.unsent().forEach(listener::onResult);
      send(run, listener, stop);
      return run.finish();
    }
  }

  abstract void send(ElectionRun run, ExecutionListener listener, BooleanSupplier stop)
      throws InterruptedException;
}
