package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.OfflineBrokers;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.replicas.ReplicaCheck.Affected;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Chooses the next step for partitions that lack replicas. */
final class ReplicaSteps {
  private static final FindingStep CONTINUE_MOVE =
      FindingStep.repair(FindingAction.CONTINUE_MOVE, MoveRequest.CONTINUE);

  private final ClusterHealth health;
  private final RepairHistory history;
  private final Set<Integer> live;
  private final OfflineBrokers offline;

  ReplicaSteps(ClusterHealth health, RepairHistory history, OfflineBrokers offline) {
    this.offline = offline;
    this.health = health;
    this.history = history;
    live = health.liveBrokers();
  }

  FindingStep internalBelowMinIsr(List<Affected> affected) {
    return belowMinIsr(
        affected, ReplicaCheck.lowerInternalMinIsr(affected), /* internalOnly= */ true);
  }

  FindingStep belowMinIsr(List<Affected> affected) {
    return belowMinIsr(
        affected, new MinIsrRepair.LowerRequest(Set.of()), /* internalOnly= */ false);
  }

  private FindingStep belowMinIsr(
      List<Affected> affected, RepairRequest lower, boolean internalOnly) {
    if (moving(affected)) {
      return CONTINUE_MOVE;
    }
    if (all(affected, ReplicaSteps::hasEnoughLiveReplicas)) {
      return followers(affected);
    }
    // With every replica live, the minimum is above the replica count.
    return allLive(affected)
        ? FindingStep.repair(FindingAction.LOWER_MIN_ISR, lower)
        : move(affected, internalOnly);
  }

  private static boolean hasEnoughLiveReplicas(PartitionHealth partition) {
    int liveReplicas = partition.replicas().size() - partition.down().size();
    return (partition.capped() && partition.down().isEmpty())
        || liveReplicas >= partition.minIsr().orElse(1);
  }

  FindingStep offlineReplicas(List<Affected> affected) {
    return moving(affected) ? CONTINUE_MOVE : move(affected, /* internalOnly= */ false);
  }

  FindingStep followers(List<Affected> affected) {
    Set<Integer> failed = new TreeSet<>();
    boolean anyStalled = false;
    boolean anyRecreatableNow = false;
    for (Affected partition : affected) {
      for (StalledFollower follower : partition.stalled()) {
        anyStalled = true;
        anyRecreatableNow |=
            partition.partition().down().isEmpty()
                || partition.partition().heldUpBy(follower.broker());
        if (follower.needsRecreating()) {
          failed.add(follower.broker());
        }
      }
    }
    if (!failed.isEmpty()) {
      return FindingStep.repair(FindingAction.RECREATE, new RecreateRepair.Request(failed))
          .after(Stage.OFFLINE_REPLICAS, !anyRecreatableNow);
    }
    if (anyStalled) {
      return FindingStep.manual(FindingAction.FIX_FOLLOWERS);
    }
    return FindingStep.manual(
        all(affected, partition -> !partition.served())
            ? FindingAction.AWAIT_LEADERS
            : FindingAction.AWAIT_FOLLOWERS);
  }

  FindingStep highWatermarks(List<Affected> affected) {
    if (moving(affected)) {
      return FindingStep.manual(FindingAction.AWAIT_WRITE);
    }
    for (Affected partition : affected) {
      if (partition.partition().watermarkStuck()
          && !history.failed(new RepairChange.Advance(partition.id()))) {
        return FindingStep.repair(FindingAction.ADVANCE, new MinIsrRepair.AdvanceRequest(Set.of()));
      }
    }
    return allLive(affected)
        ? FindingStep.manual(FindingAction.AWAIT_WRITE)
        : move(affected, /* internalOnly= */ false);
  }

  /** Whether this tool's reassignments cover all the partitions, and any of them can go on. */
  private boolean moving(List<Affected> affected) {
    return all(affected, this::inOwnMove)
        && !affected.stream().allMatch(ReplicaSteps::moveIsStalled);
  }

  private boolean inOwnMove(PartitionHealth partition) {
    boolean sent =
        leavesDownBrokers(partition) && history.reassignments().move(partition.id()).isPresent();
    return sent
        || history
            .reassignments()
            .partlySent(partition)
            .filter(move -> live.containsAll(move.to()))
            .isPresent();
  }

  private static boolean leavesDownBrokers(PartitionHealth partition) {
    return partition.reassignment().inFlight()
        && Collections.disjoint(partition.target(), partition.down());
  }

  private static boolean moveIsStalled(Affected partition) {
    return partition.stalled().stream()
        .anyMatch(
            follower -> follower.adding() || partition.partition().heldUpBy(follower.broker()));
  }

  private FindingStep move(List<Affected> affected, boolean internalOnly) {
    if (all(affected, ReplicaSteps::leavesDownBrokers)) {
      boolean stalled = affected.stream().anyMatch(ReplicaSteps::moveIsStalled);
      return FindingStep.manual(
          stalled ? FindingAction.FIX_FOLLOWERS : FindingAction.AWAIT_REASSIGNMENT);
    }
    boolean tooFewBrokers = !all(affected, this::hasEnoughBrokers);
    return FindingStep.repair(
        FindingAction.MOVE,
        new MoveRequest(toLeave(affected), internalOnly, tooFewBrokers, OptionalLong.empty()));
  }

  /**
   * The brokers that a move gives up. Others than the declared ones are proposed only once those
   * have no replica left.
   */
  private Set<Integer> toLeave(List<Affected> affected) {
    Set<Integer> brokers = new TreeSet<>(health.downBrokers());
    if (!all(affected, partition -> Collections.disjoint(partition.down(), offline.lost()))) {
      brokers.removeIf(id -> !offline.lost().contains(id) && !live.contains(id));
    }
    return brokers;
  }

  private boolean hasEnoughBrokers(PartitionHealth partition) {
    return partition.target().size()
        <= live.stream().filter(id -> !partition.down().contains(id)).count();
  }

  private static boolean allLive(List<Affected> affected) {
    return all(affected, partition -> partition.down().isEmpty());
  }

  private static boolean all(List<Affected> affected, Predicate<PartitionHealth> condition) {
    return affected.stream().map(Affected::partition).allMatch(condition);
  }
}
