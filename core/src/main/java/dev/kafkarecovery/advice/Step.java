package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One thing to do.
 *
 * @param nodes those that it acts on; may be empty
 * @param groups the offline partitions that it helps; may be empty
 * @param finding set for {@link Action#FINDING}
 */
public record Step(
    Stage stage,
    Action action,
    List<Integer> nodes,
    List<OfflineGroup> groups,
    Optional<Finding<?>> finding) {

  static Step of(Stage stage, Action action, Collection<Integer> nodes, List<OfflineGroup> groups) {
    return new Step(stage, action, List.copyOf(nodes), groups, Optional.empty());
  }

  static Step of(Stage stage, Action action, Collection<Integer> nodes) {
    return of(stage, action, nodes, List.of());
  }

  static Step of(Finding<?> finding) {
    return new Step(
        finding.kind().stage(), Action.FINDING, List.of(), List.of(), Optional.of(finding));
  }

  Step at(Stage other) {
    return new Step(other, action, nodes, groups, finding);
  }

  /** That of its first group. */
  public Optional<OfflineCase> offlineCase() {
    return groups.stream().findFirst().map(OfflineGroup::offlineCase);
  }

  public int partitionCount() {
    return groups.stream().mapToInt(group -> group.decisions().size()).sum();
  }

  public List<TopicPartition> partitions() {
    return groups.stream().flatMap(group -> group.decisions().stream()).map(Decision::id).toList();
  }

  /** See {@link Advice#returnWhole}. */
  int returnWhole(ReturnRisks risks) {
    int count = 0;
    for (OfflineGroup group : groups) {
      boolean returns =
          group.offlineCase().returnsWhole() && nodes.stream().anyMatch(group::awaits);
      if (returns || group.lossless()) {
        count += risks.whole(group, nodes);
      }
    }
    return count;
  }

  /** The other brokers that those partitions await. */
  public Set<Integer> alsoAwaited() {
    Set<Integer> others = new TreeSet<>();
    for (OfflineGroup group : groups) {
      if (nodes.stream().anyMatch(id -> group.awaits(id) || group.endsWithReturnOf(id))) {
        others.addAll(group.first().brokers());
      }
    }
    nodes.forEach(others::remove);
    return others;
  }

  /** Returns those of its partitions that have a live replica to elect. */
  public List<TopicPartition> electable() {
    return groups.stream()
        .filter(group -> group.first().leader().isPresent())
        .flatMap(group -> group.decisions().stream())
        .map(Decision::id)
        .toList();
  }

  /** Returns those of its partitions that have a second replica, which could truncate. */
  public List<TopicPartition> replicated() {
    return groups.stream()
        .flatMap(group -> group.decisions().stream())
        .filter(decision -> decision.partition().replicas().size() > 1)
        .map(Decision::id)
        .toList();
  }

  /** Whether a log of its partitions was read from a disk. */
  public boolean anyOnDisk() {
    return groups.stream()
        .flatMap(group -> group.decisions().stream())
        .anyMatch(decision -> decision.partition().replicas().stream().anyMatch(Replica::onDisk));
  }

  /** Of electing leaders for its partitions now. */
  public DataLoss loss() {
    return DataLoss.sum(groups.stream().map(OfflineGroup::loss).toList());
  }

  /** Whether it keeps Kafka from electing stale replicas by itself. */
  public boolean forbidsUncleanElections() {
    return action == Action.INSPECT && stage == Stage.STOPS;
  }

  /** Whether it is a stop that is needless once unclean elections are turned off. */
  public boolean onlyAvertsUncleanElections(Map<Integer, StartAdvice> verdicts) {
    return action == Action.STOP_STARTING
        && nodes.stream()
            .map(node -> Objects.requireNonNull(verdicts.get(node)).outcome())
            .allMatch(StartVerdict::onlyNeedsSetting);
  }

  /** Whether it is the election that is offered beside the wait for a log recovery. */
  public boolean insteadOfWaiting() {
    return action == Action.ELECT && groups.get(0).offered();
  }

  /**
   * Whether it is a wait beside which a save and an election are offered for all its partitions.
   */
  public boolean hasOffer() {
    return action == Action.WAIT
        && !groups.isEmpty()
        && groups.stream().allMatch(OfflineGroup::offered);
  }

  /** Whether its nodes serve in the end. */
  boolean bringsBack() {
    return action.starts()
        || action == Action.FIX
        || action == Action.REPAIR_DIRS
        || action == Action.WAIT;
  }

  /** The brokers whose offline replicas it replaces. */
  public Collection<Integer> movesFrom() {
    return move().map(MoveRequest::lost).orElse(Set.of());
  }

  Optional<MoveRequest> move() {
    return finding
        .flatMap(found -> found.step().repair())
        .filter(MoveRequest.class::isInstance)
        .map(MoveRequest.class::cast);
  }

  public boolean movesReplicas() {
    FindingAction repair = finding.map(found -> found.step().action()).orElse(null);
    return repair == FindingAction.MOVE || repair == FindingAction.CONTINUE_MOVE;
  }

  /** False while it has to wait for a step of a later stage, or for time to pass. */
  boolean due() {
    return finding.map(Finding::due).orElse(true);
  }

  /** Whether it may be impossible or never end, so that it must not hide the steps after it. */
  boolean mayNeverEnd() {
    if (finding.isEmpty()) {
      return action != Action.RESTORE_ORDER && action != Action.CHECK;
    }
    FindingStep next = finding.get().step();
    return next.action().allowsLaterSteps() || (due() && next.waits());
  }
}
