package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.controller.ControllerCheck;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.journal.file.UnfinishedRun;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.StartAdvice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Turns the evidence into a verdict for each stopped node and one list of steps. It reads nothing
 * and keeps nothing. The planner, the start rules and the checks decide what is needed, and this
 * class ranks it by {@link Stage}:
 *
 * <ol>
 *   <li>Prevent harm that comes by itself: hold a pod, restore a hold, or stop a broker. Add
 *       readers to pods. Records come before the quorum here, so a step says if its {@link Voters}
 *       are needed.
 *   <li>Bring the controller back. Until then no start and no election is advised: the quorum's
 *       planner has the steps.
 *   <li>Stop the applications that would make a restore impossible.
 *   <li>Save the records that a stopped broker would truncate.
 *   <li>Start a broker that is safe to start and that Kafka waits for, or that is shown to bring
 *       offline partitions back whole, after its remedy if it has one. The one with the most
 *       partitions comes first. A fix or a pending verdict that may lead to such a start stands
 *       here too.
 *   <li>Elect where nothing is lost.
 *   <li>Bring back the other brokers that offline partitions would gain from: fix them, read their
 *       disks, or wait for them. Inspect what cannot be decided.
 *   <li>Copy the remote segments that an election endangers.
 *   <li>Elect with a loss, or in place of the wait for a log recovery. Declare the brokers lost
 *       that will not return. Create empty replicas.
 *   <li>Repair what the checks have found, stage by stage, passing over steps that have to wait.
 *       Any other stopped broker returns just before its replicas would be moved, since both let
 *       producers resume. While the findings are unknown, the step is to check.
 *   <li>End the holds and pauses on Kubernetes. Read what could not be read ({@link ClosingSteps}).
 * </ol>
 *
 * <p>What need not wait for a log recovery goes ahead of that wait ({@link StepsDuringRecovery}).
 *
 * <p>While no broker answers, the first item is followed by: save what differs between the disks;
 * start the controllers that running or failed brokers need; wait for the brokers that run; read
 * every disk; start the others, those with the newest logs first. Brokers with a warning stay down.
 */
public final class Advisor {
  private Advisor() {}

  public static Advice advise(Evidence evidence, OperatorChoices choices) {
    return advise(evidence, choices, Verdicts.of(evidence, choices.lost()), OfflinePartitions.NONE);
  }

  /** The same result, but sooner where little has changed since this earlier advice. */
  public static Advice advise(Evidence evidence, OperatorChoices choices, Advice earlier) {
    boolean sameVerdicts =
        choices.lost().equals(earlier.lost())
            && Verdicts.basis(evidence).equals(Verdicts.basis(earlier.evidence()));
    Map<Integer, StartAdvice> nodes =
        sameVerdicts ? earlier.nodes() : Verdicts.of(evidence, choices.lost());
    Advice advice = advise(evidence, choices, nodes, earlier.partitions());
    AdviceLog.changes(earlier, advice);
    return advice;
  }

  private static Advice advise(
      Evidence evidence,
      OperatorChoices choices,
      Map<Integer, StartAdvice> nodes,
      OfflinePartitions earlier) {
    OfflinePartitions partitions =
        earlier.updated(
            evidence.cluster().asOptional().map(ClusterSnapshot::partitions).orElse(List.of()),
            new RecoveryPlanner(choices.lost(), evidence.nodes(), StartAdvice.steps(nodes)),
            choices);
    NodeSteps ofNodes = new NodeSteps(evidence, nodes, choices.lost(), partitions.groups());
    List<Step> steps = new ArrayList<>(ofNodes.preventHarm());
    if (evidence.cluster().isKnown()) {
      steps.addAll(ofNodes.save());
      addFindings(evidence, nodes.keySet(), partitions, steps);
      if (!evidence.controllerResponds()) {
        steps.removeIf(step -> step.stage().compareTo(Stage.UNSAVED_RECORDS) > 0);
      } else if (!rebuilding(evidence, choices.lost())) {
        steps.removeIf(step ->
            step.finding()
                .filter(finding -> finding.is(ControllerCheck.REBUILD_UNFINISHED))
                .isPresent());
        steps.addAll(ofNodes.bringBack());
        PartitionSteps.addTo(evidence, nodes, partitions.groups(), steps);
        RestartSteps.addTo(evidence, steps);
        addCleanUp(evidence, partitions, steps);
        new ClosingSteps(evidence, choices.lost()).addTo(steps);
      }
      StepsDuringRecovery during = new StepsDuringRecovery(new StartingBrokers(evidence));
      steps.replaceAll(during::staged);
      steps.sort(
          Comparator.comparing(Step::stage)
              .thenComparing(step -> step.onlyAvertsUncleanElections(nodes))
              .thenComparing(Step::action)
              .thenComparing(Step::insteadOfWaiting)
              .thenComparing(step -> timeLeft(step, evidence))
              .thenComparingInt(step -> -step.partitionCount()));
      deferWaiting(steps);
      during.deferWait(steps);
    } else {
      steps.addAll(new OutageSteps(evidence, nodes, choices.lost()).steps());
      if (steps.isEmpty()) {
        steps.add(Step.of(Stage.BROKERS, Action.CHECK, List.of()));
      }
    }
    return new Advice(evidence, choices.lost(), nodes, partitions, List.copyOf(steps));
  }

  /** Moves the steps that have to wait behind the first that can be taken to its end. */
  private static void deferWaiting(List<Step> steps) {
    int end = 0;
    for (Step step : steps) {
      end++;
      if (step.due() && !step.mayNeverEnd()) {
        break;
      }
    }
    steps.subList(0, end).sort(Comparator.comparing(step -> !step.due()));
  }

  private static Duration timeLeft(Step step, Evidence evidence) {
    return BrokerRecovery.timeLeft(step.nodes(), evidence.nodes()).orElse(Duration.ofDays(365));
  }

  /** Whether the quorum's steps have yet to bring back a broker that is not lost. */
  private static boolean rebuilding(Evidence evidence, Set<Integer> lost) {
    List<Broker> waiting =
        evidence
            .findings()
            .asOptional()
            .map(found -> found.evidence(ControllerCheck.REBUILD_UNFINISHED))
            .orElse(List.of());
    return waiting.stream().anyMatch(broker -> !lost.contains(broker.id()));
  }

  private static void addFindings(
      Evidence evidence,
      Set<Integer> withVerdicts,
      OfflinePartitions partitions,
      List<Step> steps) {
    if (!evidence.controllerResponds()) {
      steps.add(Step.of(Stage.CONTROLLER, Action.RESTORE_CONTROLLER, List.of()));
    }
    Optional<Findings> findings = evidence.findings().asOptional();
    boolean otherBrokers =
        findings.isPresent()
            && !findings
                .get()
                .health()
                .cluster()
                .liveIds()
                .equals(evidence.cluster().asOptional().orElseThrow().liveIds());
    boolean outOfDate = findings.isEmpty() || otherBrokers;
    for (Finding<?> finding : findings.map(Findings::all).orElse(List.of())) {
      // These three get their steps from the snapshot and the verdicts, which know more.
      if (finding.is(ReplicaCheck.OFFLINE)) {
        outOfDate |= partitions.groups().isEmpty();
      } else if (finding.is(ControllerCheck.NO_CONTROLLER)) {
        outOfDate |= evidence.controllerResponds();
      } else if (finding.step().action() == FindingAction.COLLECT) {
        boolean inVerdicts = steps.stream().anyMatch(step -> step.action() == Action.SAVE);
        if (!inVerdicts && anyLeftToTheCheck(evidence, withVerdicts, partitions)) {
          steps.add(Step.of(finding));
        }
      } else if (!finding.optional()) {
        steps.add(Step.of(finding));
      }
    }
    if (otherBrokers) {
      steps.removeIf(step -> step.stage().compareTo(Stage.BROKERS) >= 0);
    }
    if (outOfDate) {
      steps.add(Step.of(Stage.BROKERS, Action.CHECK, List.of()));
    }
  }

  /** Whether a stopped replica has unsaved records that no verdict and no election deals with. */
  private static boolean anyLeftToTheCheck(
      Evidence evidence, Set<Integer> withVerdicts, OfflinePartitions partitions) {
    ClusterHealth checked = evidence.findings().asOptional().orElseThrow().health();
    Set<Integer> returnedSinceCheck =
        new HashSet<>(evidence.cluster().asOptional().orElseThrow().liveIds());
    returnedSinceCheck.removeAll(checked.cluster().liveIds());
    for (LogTail tail : evidence.unsaved().open()) {
      boolean stopped =
          !checked.hasLoaded(tail.broker(), tail.id())
              && !returnedSinceCheck.contains(tail.broker());
      boolean savedByElection =
          withVerdicts.contains(tail.broker()) && partitions.decisions().containsKey(tail.id());
      if (stopped && !savedByElection) {
        return true;
      }
    }
    return false;
  }

  private static void addCleanUp(
      Evidence evidence, OfflinePartitions partitions, List<Step> steps) {
    List<UnfinishedRun> runs =
        evidence.journals().asOptional().map(JournalState::changedOrders).orElse(List.of());
    // The order of a partition without a leader cannot be put back.
    if (!partitions.decisions().keySet().containsAll(UnfinishedRun.merged(runs).keySet())) {
      steps.add(Step.of(Stage.ASSIGNMENTS, Action.RESTORE_ORDER, List.of()));
    }
    if (!evidence.paused().isEmpty()) {
      steps.add(Step.of(Stage.SETTINGS, Action.RESUME_OPERATOR, List.of()));
    }
  }
}
