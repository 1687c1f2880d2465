package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The steps for the stopped nodes. Each follows from the node's own verdict. */
record NodeSteps(
    Evidence evidence,
    Map<Integer, StartAdvice> nodes,
    Set<Integer> lost,
    List<OfflineGroup> groups) {

  /** The steps of partitions that have to be taken before the brokers which they name may start. */
  private static final Set<OfflineCase.Recommendation> BEFORE_A_START =
      EnumSet.of(
          OfflineCase.Recommendation.FIX_LOG,
          OfflineCase.Recommendation.SUPPLY_DIRS,
          OfflineCase.Recommendation.KEEP_DOWN_AND_ELECT);

  /** What comes first for a node that is not starting. */
  static Action action(StartAdvice node) {
    return switch (node.step()) {
      case START -> Action.START;
      case START_AT_RISK -> Action.START_AT_RISK;
      case REPAIR -> Action.FIX;
      case SAVE -> Action.SAVE;
      // Its repair may remove the other reasons to keep it down.
      case KEEP_DOWN ->
          node.outcome().has(StartRisk.Kind.NOT_REPAIRED) ? Action.FIX : Action.KEEP_DOWN;
      case CHECK -> check(node.verdict());
    };
  }

  private static Action check(StartVerdict verdict) {
    if (verdict.has(StartRisk.Kind.RUNNING)) {
      return Action.CHECK_PROCESS;
    }
    if (verdict.has(StartRisk.Kind.BEING_READ)) {
      return Action.AWAIT_VERDICT;
    }
    return verdict.has(StartRisk.Kind.DISK_NOT_READ) ? Action.READ_DISK : Action.SETTLE_VERDICT;
  }

  List<Step> preventHarm() {
    Map<Action, List<Integer>> byAction = new EnumMap<>(Action.class);
    for (StartAdvice node : nodes.values()) {
      for (Action action : prevention(node)) {
        byAction.computeIfAbsent(action, unused -> new ArrayList<>()).add(node.node());
      }
    }
    List<Step> steps = new ArrayList<>();
    byAction.forEach((action, ids) -> steps.add(Step.of(Stage.STOPS, action, ids)));
    return steps;
  }

  private List<Action> prevention(StartAdvice node) {
    if (new StartingBrokers(evidence).savesWhileLoading(node)) {
      return List.of();
    }
    BrokerStart start = evidence.start(node.node());
    boolean starting = evidence.starting(node.node());
    StartVerdict outcome = node.outcome().ofProcess();
    if (start.pod().isEmpty()) {
      return node.outcome().needsStop() && (starting || start.running())
          ? List.of(Action.STOP_STARTING)
          : List.of();
    }
    boolean harmful =
        outcome.kind().compareTo(StartVerdict.Kind.SAVE_FIRST) >= 0
            || outcome.has(StartRisk.Kind.REPAIR_NOT_VISIBLE)
            || outcome.has(StartRisk.Kind.ELECTED_UNREAD);
    NodePod pod = start.pod().get();
    List<Action> actions = new ArrayList<>();
    if (pod.state() == NodePod.State.HELD) {
      if (!node.verdict().startable() && !pod.holdInForce()) {
        actions.add(Action.RESTORE_HOLD);
      }
    } else if (harmful && node.remedy().isEmpty()) {
      // The script of a remedy holds the pod itself.
      actions.add(Action.HOLD_POD);
    }
    boolean mayServeSoon = starting && !pod.crashLoops();
    // Also beside a hold, which may be refused: nothing can be saved without a reader.
    if (pod.needsReader() && (harmful || (!mayServeSoon && !lost.contains(node.node())))) {
      actions.add(Action.ADD_READER);
    }
    return List.copyOf(actions);
  }

  /** For the nodes with unsaved records of their own, which any start would truncate. */
  List<Step> save() {
    Map<Stage, List<Integer>> byStage = new EnumMap<>(Stage.class);
    for (StartAdvice node : nodes.values()) {
      List<TopicPartition> own = ownUnsaved(node);
      // Nobody starts a lost broker, and the elections of its partitions save what they truncate.
      boolean savedByElections =
          lost.contains(node.node()) && node.outcome().offline().containsAll(own);
      if (!own.isEmpty() || new StartingBrokers(evidence).savesWhileLoading(node)) {
        Stage stage = savedByElections ? Stage.AFTER_ELECTIONS : Stage.UNSAVED_RECORDS;
        byStage.computeIfAbsent(stage, unused -> new ArrayList<>()).add(node.node());
      }
    }
    List<Step> steps = new ArrayList<>();
    byStage.forEach(
        (stage, ids) -> steps.add(Step.of(stage, Action.SAVE, ids, concerned(ids, Action.SAVE))));
    return steps;
  }

  private static List<TopicPartition> ownUnsaved(StartAdvice node) {
    return node.outcome().unsaved().stream()
        .filter(tail -> tail.broker() == node.node())
        .map(LogTail::id)
        .toList();
  }

  List<Step> bringBack() {
    List<Step> steps = new ArrayList<>();
    Map<Map.Entry<Stage, Action>, List<Integer>> together = new LinkedHashMap<>();
    List<Integer> needed = new ArrayList<>();
    for (StartAdvice node : nodes.values()) {
      int id = node.node();
      if (lost.contains(id)) {
        continue;
      }
      boolean mayGoOn = !node.warns() || new StartingBrokers(evidence).savesWhileLoading(node);
      Action action = evidence.starting(id) && mayGoOn ? Action.WAIT : action(node);
      if (node.outcome().has(StartRisk.Kind.ELECTED_UNREAD)
          && (action == Action.WAIT || action == Action.CHECK_PROCESS)) {
        // An earlier step stops it, unless it runs no broker.
        action = Action.READ_DISK;
      }
      if (action != Action.WAIT && isNeeded(id)) {
        needed.add(id);
      }
      Optional<Stage> stage = stage(node, action);
      boolean hasEarlierStep =
          (action == Action.SAVE && !ownUnsaved(node).isEmpty())
              || (action == Action.KEEP_DOWN && prevention(node).contains(Action.STOP_STARTING));
      if (stage.isEmpty() || hasEarlierStep) {
        continue;
      }
      // While partitions are offline, one start can change the verdict on the next.
      if (!groups.isEmpty() && (action.starts() || action == Action.FIX || action == Action.WAIT)) {
        List<OfflineGroup> helped = concerned(List.of(id), action);
        if (stage.get() == Stage.SAFE_STARTS && node.outcome().startable()) {
          groups.stream()
              .filter(group -> group.lossless() && group.endsWithReturnOf(id))
              .forEach(helped::add);
        }
        steps.add(Step.of(stage.get(), action, List.of(id), helped));
      } else {
        together
            .computeIfAbsent(Map.entry(stage.get(), action), unused -> new ArrayList<>())
            .add(id);
      }
    }
    together.forEach((key, ids) ->
        steps.add(Step.of(key.getKey(), key.getValue(), ids, concerned(ids, key.getValue()))));
    if (!needed.isEmpty()) {
      steps.add(Step.of(Stage.AFTER_ELECTIONS, Action.DECLARE_LOST, needed));
    }
    return steps;
  }

  private List<OfflineGroup> concerned(List<Integer> ids, Action action) {
    List<OfflineGroup> concerned = new ArrayList<>();
    for (OfflineGroup group : groups) {
      boolean keptDown =
          action == Action.KEEP_DOWN && !Collections.disjoint(group.first().keepDown(), ids);
      if (keptDown || ids.stream().anyMatch(group::gainsFrom)) {
        concerned.add(group);
      }
    }
    return concerned;
  }

  /** Whether offline partitions gain from it, or another node has to stay down until it is back. */
  private boolean isNeeded(int id) {
    for (StartAdvice other : nodes.values()) {
      for (StartRisk risk : other.outcome().risks()) {
        if (risk.kind().awaitsBrokers() && risk.brokers().contains(id)) {
          return true;
        }
      }
    }
    return groups.stream().anyMatch(group -> group.gainsFrom(id));
  }

  /** Empty if nothing is known to need this node. */
  private Optional<Stage> stage(StartAdvice node, Action action) {
    int id = node.node();
    if (action == Action.KEEP_DOWN && !concerned(List.of(id), action).isEmpty()) {
      return Optional.of(Stage.AFTER_ELECTIONS);
    }
    // Kafka elects by itself once the brokers that were in sync are back, which no unclean election
    // beats.
    boolean sparesElections =
        (action == Action.START || action == Action.AWAIT_VERDICT)
            && groups.stream().anyMatch(group -> group.endsWithReturnOf(id));
    if (!isNeeded(id) && !sparesElections) {
      return inPlaceOfMove(node);
    }
    boolean bringsBackWhole = false;
    boolean awaited = false;
    for (OfflineGroup group : groups) {
      OfflineCase offlineCase = group.offlineCase();
      boolean hasToWait =
          BEFORE_A_START.contains(offlineCase.step()) && offlineCase.actOn().contains(id);
      if (hasToWait && (action != Action.FIX || node.remedy().isPresent())) {
        return Optional.of(Stage.AFTER_ELECTIONS);
      }
      awaited |= group.awaits(id);
      bringsBackWhole |= group.awaits(id) && offlineCase.returnsWhole();
    }
    boolean leadsToStart =
        action.starts() || action == Action.FIX || action == Action.AWAIT_VERDICT;
    if (sparesElections || (leadsToStart && bringsBackWhole)) {
      return Optional.of(Stage.SAFE_STARTS);
    }
    return Optional.of(awaited ? Stage.AWAITED_BROKERS : Stage.OTHER_LOGS);
  }

  private Optional<Stage> inPlaceOfMove(StartAdvice node) {
    Optional<Findings> findings = evidence.findings().asOptional();
    if (findings.isEmpty()) {
      return Optional.empty();
    }
    if (!findings.get().health().downBrokers().contains(node.node())) {
      // It has no replica, like a dedicated controller or a broker whose replicas were moved.
      boolean held =
          evidence.pod(node.node()).filter(pod -> pod.state() == NodePod.State.HELD).isPresent();
      return node.faulty() || held ? Optional.of(Stage.OFFLINE_REPLICAS) : Optional.empty();
    }
    for (Finding<?> finding : findings.get().all()) {
      if (finding.step().action() == FindingAction.MOVE) {
        return Optional.of(finding.kind().stage());
      }
    }
    return Optional.of(Stage.OFFLINE_REPLICAS);
  }
}
