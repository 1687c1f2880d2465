package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecordSaver;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.plan.ReplicaPlacement;
import dev.kafkarecovery.plan.ResultCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Recreates partitions empty whose replicas are all lost, after saving what supplied disks hold.
 */
public final class EmptyReplicasOperation extends LeaderOperation {

  private EmptyReplicasOperation(RecoveryContext context, ElectionProposal proposal) {
    super(context, proposal);
  }

  /** Covers those of these partitions whose brokers are all declared lost. Asks no broker. */
  public static EmptyReplicasOperation propose(
      RecoveryContext context,
      ClusterSnapshot snapshot,
      Collection<Decision> decisions,
      Set<Integer> declaredLost,
      Map<TopicPartition, String> notes) {
    return new EmptyReplicasOperation(
        context, proposal(snapshot, decisions, declaredLost, notes, context.salvageDirectory()));
  }

  /** The same where nothing can be changed, as for a saved snapshot. */
  public static ElectionProposal proposal(
      ClusterSnapshot snapshot,
      Collection<Decision> decisions,
      Set<Integer> declaredLost,
      Map<TopicPartition, String> notes,
      Optional<Path> salvageDirectory) {
    List<Decision> lost =
        decisions.stream()
            .filter(Decision::allLost)
            .sorted(Comparator.comparing(Decision::id))
            .toList();
    Map<TopicPartition, List<Integer>> replicas =
        ReplicaPlacement.choose(snapshot, lost.stream().map(Decision::partition).toList());
    replicas.values().removeIf(List::isEmpty);
    RecoveryPlanner planner = new RecoveryPlanner(declaredLost, Map.of(), Map.of());
    Map<TopicPartition, Decision> byId = new HashMap<>();
    List<PlannedElection> elections = new ArrayList<>();
    List<ElectionResult> unsent = new ArrayList<>();
    for (Decision decision : lost) {
      List<Integer> brokers = replicas.get(decision.id());
      String note = notes.getOrDefault(decision.id(), "");
      if (brokers == null) {
        byId.put(decision.id(), decision);
        unsent.add(
            ElectionResult.unsent(
                new PlannedElection(decision.id(), -1, Optional.empty(), note),
                ResultCode.NO_BROKER,
                Optional.of(decision.partition()),
                ""));
      } else {
        // With the new leader as a replica, loss and salvage are those of any other election.
        PartitionState partition = decision.partition().withEmptyReplica(brokers.get(0));
        byId.put(decision.id(), planner.decide(partition));
        elections.add(PlannedElection.of(partition, brokers.get(0), declaredLost, note));
      }
    }
    return new ElectionProposal(
        snapshot,
        new RecoveryPlan(
            Optional.of(snapshot.clusterId()),
            Optional.of(snapshot.takenAt()),
            declaredLost,
            elections),
        unsent,
        List.of(),
        byId,
        replicas,
        Optional.empty(),
        salvageDirectory,
        Map.of(),
        Set.of());
  }

  @Override
  void send(ElectionRun run, ExecutionListener listener, BooleanSupplier stop)
      throws InterruptedException {
    ElectionProposal proposal = proposal();
    Map<TopicPartition, PlannedElection> elections =
        proposal.plan().elections().stream()
            .collect(Collectors.toMap(PlannedElection::id, election -> election));
    Map<TopicPartition, List<Integer>> replicas = new HashMap<>(proposal.newReplicas());
    Optional<RecordSaver> saver = run.saver();
    if (saver.isPresent()) {
      listener.onStep(ExecutionListener.Phase.SAVING_RECORDS);
      RecordSaver.Saved saved = saver.get().save(proposal.removals(), stop);
      saved.notes().forEach(note -> run.note(new Note(Note.Kind.SALVAGE, note)));
      for (var failure : saved.failed().entrySet()) {
        PlannedElection election = Objects.requireNonNull(elections.get(failure.getKey()));
        listener.onResult(
            ElectionResult.unsent(
                election, ResultCode.SALVAGE_FAILED, Optional.empty(), failure.getValue()));
      }
      replicas.keySet().removeAll(saved.failed().keySet());
    }
    listener.onStep(ExecutionListener.Phase.ELECTING);
    RecoveryReport report =
        new EmptyReplicas(
                context.cluster(),
                run.journal(),
                context.settings(),
                replicas,
                elections.values().stream()
                    .collect(Collectors.toMap(PlannedElection::id, proposal::state)))
            .create(context.log().clusterId(), stop);
    for (ElectionResult result : report.results()) {
      listener.onResult(
          new ElectionResult(
              Objects.requireNonNull(elections.get(result.id())),
              result.code(),
              result.leader(),
              result.seen(),
              result.detail()));
    }
    run.take(report);
  }
}
