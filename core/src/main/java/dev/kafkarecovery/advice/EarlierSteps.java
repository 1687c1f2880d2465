package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.check.unfinished.DismissRepair;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.PlannedElection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Picks the open steps that the review of a change warns of. */
final class EarlierSteps {
  private static final Set<Action> GIVE_LEADERS =
      Set.of(Action.START, Action.ELECT, Action.RECREATE);

  private EarlierSteps() {}

  static List<Step> of(Advice advice, Stage stage) {
    List<Step> earlier = new ArrayList<>();
    boolean reached = false;
    for (Step step : advice.steps()) {
      reached |= step.stage() == stage;
      // A step that the list puts behind this change counts only if clients depend on it.
      boolean concernsClients =
          step.finding().isPresent() && step.stage().compareTo(Stage.READS) <= 0;
      if (reached && !concernsClients) {
        continue;
      }
      List<Stage> waitsFor =
          step.finding().map(finding -> finding.step().after()).orElse(List.of());
      boolean followsIt = waitsFor.stream().anyMatch(other -> other.compareTo(stage) >= 0);
      boolean onlyAlternative =
          step.action() == Action.DECLARE_LOST
              || step.insteadOfWaiting()
              || (step.onlyAvertsUncleanElections(advice.nodes())
                  && earlier.stream().anyMatch(Step::forbidsUncleanElections));
      if (step.stage().compareTo(stage) < 0 && !followsIt && !onlyAlternative) {
        earlier.add(step);
      }
    }
    return earlier;
  }

  /**
   * A restore that settles keys has the rank of that step. Other topics' leaders need not come
   * first.
   */
  static List<Step> ofRestore(Advice advice, Collection<String> topics) {
    boolean settlesKeys =
        advice.steps().stream()
            .flatMap(step -> step.finding().stream())
            .anyMatch(finding -> finding.step().action() == FindingAction.FINISH_RESTORE);
    Set<String> restored = Set.copyOf(topics);
    List<Step> earlier = new ArrayList<>();
    for (Step step : of(advice, settlesKeys ? Stage.REPLACED_KEYS : Stage.RESTORE)) {
      boolean onlyGivesLeaders = !step.groups().isEmpty() && GIVE_LEADERS.contains(step.action());
      if (!onlyGivesLeaders
          || step.partitions().stream()
              .anyMatch(id -> id.internal() || restored.contains(id.topic()))) {
        earlier.add(step);
      }
    }
    return earlier;
  }

  /** A repair has the stage of the first finding that asks for one of its kind. */
  static List<Step> of(Advice advice, RepairRequest repair) {
    boolean movesAll = repair instanceof MoveRequest move && !move.internalOnly();
    Stage stage =
        repair instanceof DismissRepair.Request ? Stage.SAFE_STARTS : Stage.INTERNAL_TOPICS;
    for (Finding<?> finding : advice.findings().map(Findings::all).orElse(List.of())) {
      boolean onlyPartOfIt = movesAll && finding.kind().stage() == Stage.INTERNAL_TOPICS;
      if (asksFor(finding, repair) && !onlyPartOfIt) {
        stage = finding.kind().stage();
        break;
      }
    }
    List<Step> earlier = of(advice, stage);
    earlier.removeIf(
        step -> step.finding().filter(finding -> asksFor(finding, repair)).isPresent());
    return earlier;
  }

  private static boolean asksFor(Finding<?> finding, RepairRequest repair) {
    return finding.step().repair().filter(repair.getClass()::isInstance).isPresent();
  }

  /** A step for offline partitions counts only for those of them that these elections may harm. */
  static List<Step> of(Advice advice, ElectionProposal proposal) {
    Set<TopicPartition> lossy = new HashSet<>();
    Set<Integer> harmed = new TreeSet<>();
    for (PlannedElection election : proposal.plan().elections()) {
      if (!election.losesNothing()) {
        lossy.add(election.id());
        harmed.addAll(election.loss().unreadBrokers());
      }
    }
    for (int node : advice.nodes().keySet()) {
      if (advice.start(node).pod().isPresent()
          && !advice.starting().harmOfReturn(proposal, node).none()) {
        harmed.add(node);
      }
    }
    List<Step> earlier = holds(advice, harmed);
    for (Step step : of(advice, Stage.BROKERS)) {
      boolean comesFirst =
          step.stage().compareTo(Stage.ELECTIONS) < 0 || step.action() == Action.KEEP_DOWN;
      if (!comesFirst || step.action() == Action.ELECT || step.action() == Action.HOLD_POD) {
        continue;
      }
      List<OfflineGroup> concerned = new ArrayList<>(OfflineGroup.only(lossy, step.groups()));
      if (step.action() == Action.KEEP_DOWN) {
        // The elections that a verdict asks for do not wait for that verdict.
        concerned.removeIf(group -> group.isElectedBeforeStartOf(step.nodes()));
      }
      if (!concerned.isEmpty()) {
        earlier.add(Step.of(step.stage(), step.action(), step.nodes(), concerned));
      } else if (step.stage().compareTo(Stage.SAFE_STARTS) < 0) {
        earlier.add(step);
      }
    }
    return earlier;
  }

  /**
   * Pods start by themselves, and then truncate what an election has not saved. They are held as
   * far as the quorum survives it, since the election needs a controller.
   */
  private static List<Step> holds(Advice advice, Set<Integer> harmed) {
    Set<Integer> toHold = new TreeSet<>(advice.nodesTo(Action.HOLD_POD));
    Set<Integer> needed = new TreeSet<>();
    for (int node : harmed) {
      if (toHold.contains(node)
          || advice.start(node).pod().filter(pod -> pod.state() != NodePod.State.HELD).isEmpty()) {
        continue;
      }
      Optional<Voters> left = advice.votersAfterStops().map(voters -> voters.without(toHold));
      if (left.isPresent() && left.get().need(List.of(node))) {
        needed.add(node);
      } else {
        toHold.add(node);
      }
    }
    List<Step> steps = new ArrayList<>();
    if (!toHold.isEmpty()) {
      steps.add(Step.of(Stage.STOPS, Action.HOLD_POD, toHold));
    }
    if (!needed.isEmpty()) {
      steps.add(Step.of(Stage.STOPS, Action.AWAIT_VOTER, needed));
    }
    return steps;
  }
}
