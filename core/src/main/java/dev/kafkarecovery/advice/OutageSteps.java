package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.plan.StartAdvice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The steps while no broker answers, in their order. They replace no verdict. */
record OutageSteps(Evidence evidence, Map<Integer, StartAdvice> nodes, Set<Integer> lost) {

  /** One that has loaded its logs and does not serve may have lost the controllers since. */
  static boolean controllersRan(Evidence evidence) {
    return evidence.nodes().values().stream()
        .anyMatch(node -> node.state() == BrokerRecovery.State.RECOVERING);
  }

  List<Step> steps() {
    if (!failedBy(fault -> fault.cause().equals(Causes.QUORUM_REPLACED.code())).isEmpty()
        || nodes.values().stream().anyMatch(node -> node.outcome().hasMetadataGap())) {
      return List.of(Step.of(Stage.CONTROLLER, Action.KEEP_ALL_DOWN, List.of()));
    }
    StoppedCluster disks = evidence.comparedDisks();
    List<Step> steps = new ArrayList<>();
    if (!disks.differences().tails().isEmpty()) {
      steps.add(Step.of(Stage.UNSAVED_RECORDS, Action.SAVE_DIFFERENCES, List.of()));
    }
    List<Integer> order = startOrder(disks);
    List<Integer> running = order.stream().filter(id -> !warns(id) && runs(id)).toList();
    order.removeAll(running);
    dropStartsBehindPending(order, disks);
    List<Step> reading = takeUnread(order);
    if (!controllersRan(evidence)) {
      List<Integer> gaveUp = failedBy(Causes::needsController);
      List<Integer> voters = order.stream().filter(disks.controllers()::contains).toList();
      if (!voters.isEmpty() && !(running.isEmpty() && gaveUp.isEmpty())) {
        steps.addAll(reading);
        reading.clear();
        voters.forEach(id -> steps.add(Step.of(Stage.CONTROLLER, action(id), List.of(id))));
        order.removeAll(voters);
      } else if (!gaveUp.isEmpty()) {
        steps.add(Step.of(Stage.CONTROLLER, Action.START_CONTROLLERS, gaveUp));
      }
    }
    List<Integer> troubled = nodes.keySet().stream().filter(this::runsWithCause).toList();
    if (!troubled.isEmpty()) {
      steps.add(Step.of(Stage.AWAITED_BROKERS, Action.CHECK_PROCESS, troubled));
    }
    addWaits(
        running.stream().filter(id -> !runsNoBroker(id) && !troubled.contains(id)).toList(), steps);
    steps.addAll(reading);
    order.forEach(id -> steps.add(Step.of(Stage.AWAITED_BROKERS, action(id), List.of(id))));
    return List.copyOf(steps);
  }

  /** A broker with older logs is not offered in place of one whose verdict is about to come. */
  private void dropStartsBehindPending(List<Integer> order, StoppedCluster disks) {
    for (int i = 0; i < order.size(); i++) {
      if (action(order.get(i)) == Action.AWAIT_VERDICT
          && disks.behind().containsKey(order.get(i))) {
        order.subList(i, order.size()).removeIf(id -> action(id).starts());
        return;
      }
    }
  }

  /** Any of these may have the newest logs, so they are read before another is started. */
  private List<Step> takeUnread(List<Integer> order) {
    List<Step> steps = new ArrayList<>();
    for (Action reading : List.of(Action.AWAIT_VERDICT, Action.READ_DISK)) {
      List<Integer> unread = order.stream().filter(id -> action(id) == reading).toList();
      if (!unread.isEmpty()) {
        steps.add(Step.of(Stage.AWAITED_BROKERS, reading, unread));
        order.removeAll(unread);
      }
    }
    return steps;
  }

  private List<Integer> startOrder(StoppedCluster disks) {
    Set<Integer> all = new TreeSet<>(nodes.keySet());
    disks.brokers().forEach(broker -> all.add(broker.id()));
    all.removeIf(id -> lost.contains(id) && !warns(id));
    List<Integer> order = new ArrayList<>(all);
    order.sort(
        Comparator.comparing(this::warns)
            .thenComparing(id -> evidence.start(id).pod().map(NodePod::broker).orElse(true))
            .thenComparing(id -> disks.behind().getOrDefault(id, Integer.MAX_VALUE)));
    return order;
  }

  /** For the broker that will serve first, and then for the others. */
  private void addWaits(List<Integer> running, List<Step> steps) {
    List<BrokerRecovery> known =
        running.stream().map(id -> Objects.requireNonNull(evidence.nodes().get(id))).toList();
    boolean anyLoaded =
        known.stream().anyMatch(node -> node.state() == BrokerRecovery.State.LOADED);
    Optional<BrokerRecovery> soonest =
        known.stream()
            .filter(node -> node.state() == BrokerRecovery.State.RECOVERING)
            .min(
                Comparator.comparing(
                    node -> node.timeLeft().asOptional().orElse(Duration.ofDays(365))));
    List<Integer> others = new ArrayList<>(running);
    if (soonest.isPresent() && !anyLoaded) {
      steps.add(Step.of(Stage.AWAITED_BROKERS, Action.WAIT, List.of(soonest.get().broker())));
      others.removeIf(evidence::starting);
    }
    if (!others.isEmpty()) {
      steps.add(Step.of(Stage.AWAITED_BROKERS, Action.AWAIT_ANSWER, others));
    }
  }

  private Action action(int id) {
    StartAdvice node = nodes.get(id);
    boolean beingRead =
        evidence.stopped().asOptional().filter(disks -> disks.beingRead().contains(id)).isPresent();
    if (node == null || (beingRead && !node.warns())) {
      return Action.AWAIT_VERDICT;
    }
    if (node.step() == StartAdvice.Need.SAVE) {
      return Action.SAVE_LATER;
    }
    if (node.warns()) {
      return Action.KEEP_DOWN;
    }
    return node.onlyUncompared() ? Action.START_UNCOMPARED : NodeSteps.action(node);
  }

  /** Whether a node may still run, and its log says why it does not answer. */
  private boolean runsWithCause(int id) {
    return !evidence.start(id).suspects().isEmpty()
        && !evidence.loadsLogs(id)
        && !warns(id)
        && !lost.contains(id)
        && (runs(id) || action(id) == Action.READ_DISK);
  }

  private boolean warns(int id) {
    StartAdvice node = nodes.get(id);
    return node != null && node.warns();
  }

  /** Such a node never answers a client, so it is not waited for. */
  private boolean runsNoBroker(int id) {
    StartAdvice node = nodes.get(id);
    return node != null && node.verdict().has(StartRisk.Kind.CONTROLLER_ONLY);
  }

  private boolean runs(int id) {
    BrokerRecovery node = evidence.nodes().get(id);
    return node != null && node.runs() && node.start().remedy().isEmpty();
  }

  private List<Integer> failedBy(Predicate<StartFault> cause) {
    return nodes.keySet().stream()
        .filter(id -> evidence.start(id).faults().stream().anyMatch(cause))
        .toList();
  }
}
