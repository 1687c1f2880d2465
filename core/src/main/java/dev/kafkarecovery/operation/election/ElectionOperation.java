package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.LeaderChoices;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Elects designated leaders among the existing replicas. */
public final class ElectionOperation extends LeaderOperation {
  private final BrokerWait wait;

  private ElectionOperation(RecoveryContext context, ElectionProposal proposal, BrokerWait wait) {
    super(context, proposal);
    this.wait = wait;
  }

  /**
   * A plan for those of these partitions that have somebody to elect, internal topics first.
   *
   * @param overrides leaders that the operator chose instead of the recommended ones
   */
  public static RecoveryPlan plan(
      ClusterSnapshot snapshot,
      Collection<Decision> decisions,
      Set<Integer> declaredLost,
      Map<TopicPartition, Integer> overrides,
      Map<TopicPartition, String> notes) {
    List<PlannedElection> internal = new ArrayList<>();
    List<PlannedElection> others = new ArrayList<>();
    for (Decision decision : decisions) {
      List<PlannedElection> elections = decision.id().internal() ? internal : others;
      Integer chosen = overrides.get(decision.id());
      String note = notes.getOrDefault(decision.id(), "");
      if (chosen != null) {
        elections.add(PlannedElection.of(decision.partition(), chosen, declaredLost, note));
      } else if (decision.leader().isPresent()) {
        int leader = decision.leader().getAsInt();
        elections.add(PlannedElection.of(decision.partition(), leader, decision.loss(), note));
      }
    }
    internal.sort(Comparator.comparing(PlannedElection::id));
    others.sort(Comparator.comparing(PlannedElection::id));
    List<PlannedElection> elections = new ArrayList<>(internal);
    elections.addAll(others);
    return new RecoveryPlan(
        Optional.of(snapshot.clusterId()),
        Optional.of(snapshot.takenAt()),
        declaredLost,
        elections);
  }

  /**
   * Checks a plan against the cluster, and works out its loss again. Asks no broker.
   *
   * @param decisions about the snapshot's partitions, with the plan's lost brokers
   * @param maxLoss the most records that one election may lose; empty for any loss
   */
  public static ElectionOperation propose(
      RecoveryContext context,
      RecoveryPlan plan,
      ClusterSnapshot snapshot,
      Collection<Decision> decisions,
      OptionalLong maxLoss,
      BrokerWait wait) {
    return new ElectionOperation(
        context,
        proposal(
            plan,
            snapshot,
            decisions,
            maxLoss,
            wait,
            context.salvageDirectory(),
            segmentsSettled(context.log(), plan.elections(), decisions)),
        wait);
  }

  /** The same where nothing can be elected, as for a saved snapshot. */
  public static ElectionProposal proposal(
      RecoveryPlan plan,
      ClusterSnapshot snapshot,
      Collection<Decision> decisions,
      OptionalLong maxLoss,
      BrokerWait wait,
      Optional<Path> salvageDirectory,
      Set<TopicPartition> copied) {
    Map<TopicPartition, Decision> byId = new LinkedHashMap<>(2 * decisions.size());
    for (Decision decision : decisions) {
      byId.put(decision.id(), decision);
    }
    List<PlannedElection> ready = new ArrayList<>();
    List<ElectionResult> unsent = new ArrayList<>();
    List<PlannedElection> overLimit = new ArrayList<>();
    List<Checked> checked =
        plan.elections().parallelStream()
            .map(election ->
                check(election, Optional.ofNullable(byId.get(election.id())), plan, snapshot, wait))
            .toList();
    for (Checked result : checked) {
      if (result.unsent().isPresent()) {
        unsent.add(result.unsent().get());
      } else if (maxLoss.isEmpty()
          || result
              .election()
              .losesAtMost(
                  maxLoss.getAsLong(),
                  Objects.requireNonNull(byId.get(result.election().id())),
                  copied)) {
        ready.add(result.election());
      } else if (!wait.partitions().contains(result.election().id())) {
        overLimit.add(result.election());
      }
    }
    if (ready.size() < byId.size()) {
      Set<TopicPartition> concerned = new HashSet<>(wait.partitions());
      plan.elections().forEach(election -> concerned.add(election.id()));
      byId.keySet().retainAll(concerned);
    }
    return new ElectionProposal(
        snapshot,
        new RecoveryPlan(
            Optional.of(snapshot.clusterId()), plan.created(), plan.declaredLost(), ready),
        unsent,
        overLimit,
        byId,
        Map.of(),
        Optional.empty(),
        salvageDirectory,
        Map.of(),
        copied);
  }

  /** An election with its present loss, or why it is not to be sent. */
  private record Checked(PlannedElection election, Optional<ElectionResult> unsent) {}

  private static Checked check(
      PlannedElection election,
      Optional<Decision> decision,
      RecoveryPlan plan,
      ClusterSnapshot snapshot,
      BrokerWait wait) {
    Optional<PartitionState> partition = decision.map(Decision::partition);
    DataLoss loss =
        decision.isPresent()
            ? decision.get().lossIfElected(election.leader(), plan.declaredLost())
            : DataLoss.UNKNOWN;
    // One that is waited for is checked when the wait is over.
    if (!wait.partitions().contains(election.id())) {
      Optional<ElectionResult> unsent =
          ElectionResult.ifNotToBeSent(
              election, plan, snapshot.clusterId(), Optional.empty(), partition, loss);
      if (unsent.isPresent()) {
        return new Checked(election, unsent);
      }
    }
    return new Checked(
        PlannedElection.of(partition.orElseThrow(), election.leader(), loss, election.note()),
        Optional.empty());
  }

  /** See {@link ElectionProposal#reviewed}. */
  public ElectionOperation reviewed(LeaderChoices choices) {
    return new ElectionOperation(context, proposal().reviewed(choices), wait);
  }

  @Override
  void send(ElectionRun run, ExecutionListener listener, BooleanSupplier stop)
      throws InterruptedException {
    ElectionProposal proposal = proposal();
    BiConsumer<Predicate<TopicPartition>, ClusterSnapshot> elect =
        (wanted, seen) -> {
          RecoveryPlan plan = proposal.plan();
          List<PlannedElection> part =
              plan.elections().stream().filter(election -> wanted.test(election.id())).toList();
          if (!part.isEmpty()) {
            PlanExecutor executor =
                new PlanExecutor(
                    context.cluster(),
                    context.log().journals().clock(),
                    run.journal(),
                    context.settings(),
                    run.saver(),
                    plan.with(part),
                    listener,
                    stop);
            run.take(
                executor
                    .remembering(context.log().lastSeen()::withLastSeen)
                    .run(Optional.of(seen)));
          }
          run.checkpoint();
        };
    elect.accept(id -> !wait.partitions().contains(id), proposal.snapshot());
    // A snapshot without partitions makes the executor read them again.
    wait.run(
        context,
        proposal,
        listener,
        stop,
        released -> elect.accept(released::contains, proposal.snapshot().with(List.of())));
  }

  /** Returns the partitions whose remote segments are at risk, and need no copy any more. */
  public static Set<TopicPartition> segmentsSettled(
      IncidentLog log, List<PlannedElection> elections, Collection<Decision> decisions) {
    List<Decision> atRisk = decisions.parallelStream().filter(Decision::risksRemote).toList();
    if (atRisk.isEmpty()) {
      return Set.of();
    }
    Map<TopicPartition, Integer> leaders = new HashMap<>();
    elections.forEach(election -> leaders.put(election.id(), election.leader()));
    SalvageLedger ledger = log.history().salvage();
    Set<TopicPartition> settled = new HashSet<>();
    for (Decision decision : atRisk) {
      Integer leader = leaders.get(decision.id());
      if (leader != null && ledger.remote(decision.id()).settled(decision.partition(), leader)) {
        settled.add(decision.id());
      }
    }
    return Collections.unmodifiableSet(settled);
  }
}
