package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.salvage.RemoteMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The steps for offline partitions, except the return of stopped brokers. */
final class PartitionSteps {
  private PartitionSteps() {}

  static void addTo(
      Evidence evidence,
      Map<Integer, StartAdvice> nodes,
      List<OfflineGroup> groups,
      List<Step> steps) {
    Map<List<Object>, List<OfflineGroup>> byCase = new LinkedHashMap<>();
    for (OfflineGroup group : groups) {
      byCase
          .computeIfAbsent(List.of(group.offlineCase(), group.state()), unused -> new ArrayList<>())
          .add(group);
    }

    for (List<OfflineGroup> alike : byCase.values()) {
      OfflineCase offlineCase = alike.get(0).offlineCase();
      Set<TopicPartition> harmed = harmedByRestart(offlineCase, evidence);
      if (alike.get(0).state() == OfflineGroup.State.ELECTING) {
        steps.add(Step.of(Stage.AFTER_ELECTIONS, Action.AWAIT_ELECTIONS, List.of(), alike));
      } else if (offlineCase.step() == OfflineCase.Recommendation.REPAIR && !harmed.isEmpty()) {
        // What a restart would harm is elected before it, and the other partitions wait for it.
        addOnce(
            Step.of(Stage.AFTER_ELECTIONS, Action.REPAIR_DIRS, offlineCase.actOn(), alike), steps);
        List<OfflineGroup> parts = OfflineGroup.only(harmed, alike);
        if (!parts.isEmpty()) {
          election(parts).ifPresent(steps::add);
        }
      } else {
        beforeElection(alike, nodes).ifPresent(step -> addOnce(step, steps));
        election(alike)
            .or(() -> electionForVerdict(alike, nodes))
            .ifPresent(step -> addOnce(step, steps));
      }
    }
    List<OfflineGroup> automatic = electedByKafka(groups, evidence);
    if (!automatic.isEmpty()) {
      steps.add(Step.of(Stage.STOPS, Action.INSPECT, List.of(), automatic));
    }

    List<OfflineGroup> offered = groups.stream().filter(OfflineGroup::offered).toList();
    if (!offered.isEmpty()) {
      steps.add(Step.of(Stage.ELECTIONS, Action.ELECT, List.of(), offered));
    }
    List<OfflineGroup> remote = withOpenSegments(groups, evidence);
    if (!remote.isEmpty() || evidence.remoteSegmentsOpen()) {
      steps.add(Step.of(Stage.REMOTE_SEGMENTS, Action.COPY_SEGMENTS, List.of(), remote));
    }
  }

  /**
   * Returns the partitions whose replicas would truncate after the restart that this case needs.
   */
  static Set<TopicPartition> harmedByRestart(OfflineCase offlineCase, Evidence evidence) {
    Set<TopicPartition> harmed = new HashSet<>();
    for (Map.Entry<Integer, StartVerdict> restart : evidence.restarts().entrySet()) {
      if (offlineCase.actOn().contains(restart.getKey())) {
        restart
            .getValue()
            .risk(StartRisk.Kind.TRUNCATES_OTHERS)
            .ifPresent(risk -> harmed.addAll(risk.partitions()));
      }
    }
    return harmed;
  }

  private static List<OfflineGroup> electedByKafka(List<OfflineGroup> groups, Evidence evidence) {
    if (evidence.policies().values().stream().noneMatch(TopicPolicy::uncleanElections)) {
      return List.of();
    }
    Set<TopicPartition> ids = new HashSet<>();
    for (OfflineGroup group : groups) {
      for (Decision decision : group.decisions()) {
        if (group.state() != OfflineGroup.State.ELECTING && evidence.electedByKafka(decision)) {
          ids.add(decision.id());
        }
      }
    }
    return OfflineGroup.only(ids, groups);
  }

  /** Adds a step, or gives its partitions to the one that includes it. */
  private static void addOnce(Step step, List<Step> steps) {
    for (int i = 0; i < steps.size(); i++) {
      Step other = steps.get(i);
      boolean same =
          (!step.nodes().isEmpty() || step.action() == Action.AWAIT_LEADER)
              && other.action() == step.action()
              && other.nodes().equals(step.nodes());
      boolean readsItsDisks =
          step.action() == Action.REPAIR_DIRS
              && other.action() == Action.READ_DISK
              && other.nodes().containsAll(step.nodes());
      if (same || readsItsDisks) {
        List<OfflineGroup> both = new ArrayList<>(other.groups());
        both.removeAll(step.groups());
        both.addAll(step.groups());
        Stage stage = same ? step.stage() : Collections.min(List.of(step.stage(), other.stage()));
        steps.set(i, Step.of(stage, other.action(), other.nodes(), both));
        return;
      }
    }
    steps.add(step);
  }

  private static Optional<Step> beforeElection(
      List<OfflineGroup> alike, Map<Integer, StartAdvice> stopped) {
    OfflineCase offlineCase = alike.get(0).offlineCase();
    List<Integer> brokers = offlineCase.actOn();
    List<Integer> live = brokers.stream().filter(broker -> !stopped.containsKey(broker)).toList();
    return switch (offlineCase.step()) {
      case STOP_FIRST ->
          Optional.of(Step.of(Stage.STOPS, Action.STOP_EMPTY_LEADER, brokers, alike));
      case FIX_LOG -> {
        List<Integer> byHand = new ArrayList<>(brokers);
        byHand.removeIf(id -> stopped.containsKey(id) && stopped.get(id).repairWaits());
        yield byHand.isEmpty()
            ? Optional.empty()
            : Optional.of(Step.of(Stage.AWAITED_BROKERS, Action.FIX_LOG, byHand, alike));
      }
      case SUPPLY_DIRS ->
          Optional.of(Step.of(Stage.AWAITED_BROKERS, Action.SUPPLY_DIRS, brokers, alike));
      case REPAIR ->
          Optional.of(Step.of(Stage.AWAITED_BROKERS, Action.REPAIR_DIRS, brokers, alike));
      case INSPECT -> Optional.of(Step.of(Stage.OTHER_LOGS, Action.INSPECT, List.of(), alike));
      case RECREATE ->
          Optional.of(Step.of(Stage.AFTER_ELECTIONS, Action.RECREATE, List.of(), alike));
      // A stopped broker has the step of its verdict. One that is live does not answer.
      case START, SAVE_FIRST, FIX, START_IF_INTACT, WAIT, WAIT_FOR_MORE, KEEP_DOWN ->
          live.isEmpty()
              ? Optional.empty()
              : Optional.of(Step.of(Stage.OTHER_LOGS, Action.WAIT, live, alike));
      case ELECT_WITHOUT_LOSS, KEEP_DOWN_AND_ELECT, ELECT, NONE -> Optional.empty();
    };
  }

  /** A live broker with a failed disk cannot be declared lost, so there the election is offered. */
  static boolean isElected(OfflineCase offlineCase) {
    return offlineCase.elects()
        || (offlineCase.step() == OfflineCase.Recommendation.REPAIR
            && offlineCase.allowsElection());
  }

  private static Optional<Step> election(List<OfflineGroup> alike) {
    OfflineGroup first = alike.get(0);
    if (!isElected(first.offlineCase())) {
      return Optional.empty();
    }
    if (first.state() == OfflineGroup.State.LEADER_UNAVAILABLE) {
      return Optional.of(Step.of(Stage.AFTER_ELECTIONS, Action.AWAIT_LEADER, List.of(), alike));
    }

    return Optional.of(
        Step.of(
            first.lossless() ? Stage.LOSSLESS_ELECTIONS : Stage.ELECTIONS,
            Action.ELECT,
            List.of(),
            alike));
  }

  /**
   * The elections that a verdict asks for, because of a log that is damaged or cannot be loaded.
   */
  private static Optional<Step> electionForVerdict(
      List<OfflineGroup> alike, Map<Integer, StartAdvice> nodes) {
    OfflineCase offlineCase = alike.get(0).offlineCase();
    if (!offlineCase.keepsDown() || offlineCase.kind() != Decision.Kind.ELECT_NEWEST) {
      return Optional.empty();
    }
    Set<TopicPartition> endangered = new HashSet<>();
    for (StartAdvice node : nodes.values()) {
      for (StartRisk risk : node.outcome().risks()) {
        // A repair may bring back the very logs whose absence calls for an election.
        if (risk.kind() == StartRisk.Kind.TRUNCATES_OTHERS
            && !node.outcome().has(StartRisk.Kind.NOT_REPAIRED)) {
          endangered.addAll(risk.partitions());
        }
      }
    }
    List<OfflineGroup> parts = OfflineGroup.only(endangered, alike);
    return parts.isEmpty()
        ? Optional.empty()
        : Optional.of(Step.of(Stage.ELECTIONS, Action.ELECT, List.of(), parts));
  }

  /** Returns the parts of these groups whose remote segments have yet to be listed or copied. */
  private static List<OfflineGroup> withOpenSegments(List<OfflineGroup> groups, Evidence evidence) {
    boolean clusterTiered = hasRemoteMetadata(evidence);
    boolean anyTiered =
        clusterTiered || evidence.policies().values().stream().anyMatch(TopicPolicy::tiered);
    Optional<SalvageLedger> ledger = evidence.salvage();
    Set<TopicPartition> journalled = ledger.map(SalvageLedger::tiered).orElse(Set.of());
    Set<TopicPartition> open = new HashSet<>();
    for (OfflineGroup group : groups) {
      boolean risksRemote = group.first().risksRemote();
      if (group.first().leader().isEmpty()
          || (!risksRemote && !anyTiered && journalled.isEmpty())) {
        continue;
      }
      for (Decision decision : group.decisions()) {
        int leader = decision.leader().orElseThrow();
        // The logs that can be read need not show what an unread one has uploaded.
        boolean unlisted =
            !decision.loss().unreadBrokers().isEmpty()
                && RemoteRange.mayExist(decision.id(), evidence.policies(), clusterTiered)
                && ledger
                    .filter(
                        known -> known.remote(decision.id()).listed(decision.partition(), leader))
                    .isEmpty();
        boolean uncopied =
            (risksRemote || journalled.contains(decision.id()))
                && ledger
                    .map(known -> known.remote(decision.id()).due(decision.partition(), leader))
                    .orElse(true);
        if (unlisted || uncopied) {
          open.add(decision.id());
        }
      }
    }
    return open.isEmpty() ? List.of() : OfflineGroup.only(open, groups);
  }

  private static boolean hasRemoteMetadata(Evidence evidence) {
    TopicPartition first = new TopicPartition(RemoteMetadata.TOPIC, 0);
    return evidence.policies().containsKey(RemoteMetadata.TOPIC)
        || evidence
            .findings()
            .asOptional()
            .flatMap(found -> found.health().partition(first))
            .isPresent();
  }
}
