package dev.kafkarecovery.check;

import dev.kafkarecovery.check.NextStep.Action;
import dev.kafkarecovery.check.groups.OffsetsWorkflow;
import dev.kafkarecovery.check.groups.Uncertain;
import dev.kafkarecovery.check.replicas.MinIsrWorkflow;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.check.replicas.RecreateWorkflow;
import dev.kafkarecovery.check.replicas.SettingsWorkflow;
import dev.kafkarecovery.check.replicas.StalledFollower;
import dev.kafkarecovery.check.transactions.AbandonWorkflow;
import dev.kafkarecovery.check.transactions.EpochWorkflow;
import dev.kafkarecovery.check.transactions.TransactionsWorkflow;
import dev.kafkarecovery.check.unfinished.DismissWorkflow;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.finding.RepairRequest;
import dev.kafkarecovery.repair.BlockingTransaction;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Finding.Kind;
import dev.kafkarecovery.repair.RepairChange;
import dev.kafkarecovery.repair.RepairEvent;
import dev.kafkarecovery.repair.Rewind;
import dev.kafkarecovery.repair.Unfinished;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Decides the next step for one finding. */
final class StepChoice {
  private final Findings all;
  private final Finding finding;
  private final List<PartitionHealth> partitions;
  private final List<Integer> live;

  StepChoice(Findings all, Finding finding) {
    this.all = all;
    this.finding = finding;
    partitions = all.partitions(finding.kind());
    live = all.health().cluster().brokers().stream().filter(Broker::live).map(Broker::id).toList();
  }

  NextStep step() {
    return switch (finding.kind()) {
      case NO_CONTROLLER -> manual(Action.RESTORE_CONTROLLER);
      case UNSAVED_RECORDS -> unsavedRecords();
      case OFFLINE -> manual(Action.ELECT);
      case INTERNAL_BELOW_MIN_ISR, BELOW_MIN_ISR -> belowMinIsr();
      case REPLICAS_OFFLINE -> moving() ? continueMove() : move();
      case HIGH_WATERMARK_BEHIND -> highWatermarks();
      case COORDINATOR_UNAVAILABLE -> manual(Action.AWAIT_COORDINATORS);
      case GROUPS_WILL_SKIP, GROUPS_UNCERTAIN -> rewind();
      case GROUPS_UNCHECKED ->
          repair(
              Action.ACCEPT_GROUPS, new OffsetsWorkflow.RewindRequest(subjects(), Uncertain.KEEP));
      case HANGING_TRANSACTIONS, OPEN_TRANSACTIONS -> transactions();
      case STUCK_TRANSACTIONAL_IDS ->
          all.stuck().stream().allMatch(all.symptoms()::retryFrees)
              ? manual(Action.RELOAD_COORDINATORS)
              : repair(
                  Action.ABANDON,
                  new AbandonWorkflow.Request(
                      all.stuck().stream()
                          .filter(id -> !all.symptoms().retryFrees(id))
                          .collect(Collectors.toCollection(TreeSet::new))));
      case REPLICAS_SWAPPED ->
          repair(Action.SWAP_BACK, new MinIsrWorkflow.AdvanceRequest(Set.of()));
      case REPLICAS_OUT_OF_SYNC -> followers();
      case LEADERS_NOT_SERVING -> manual(Action.FIX_LEADERS);
      case INTERNAL_TOPIC_MISSING, TRANSACTIONS_CANNOT_START -> manual(Action.ADD_BROKERS);
      case REASSIGNMENTS_STALLED -> manual(Action.FIX_FOLLOWERS);
      case PRODUCER_EPOCHS_SET_BACK ->
          repair(
              Action.RAISE_EPOCHS,
              new EpochWorkflow.Request(),
              all.symptoms().setBack().stream().allMatch(one -> all.obstacle(one).isPresent()),
              all.transactions(true).isEmpty() ? Kind.BELOW_MIN_ISR : Kind.HANGING_TRANSACTIONS);
      case GROUPS_AT_CORRUPT_BATCH, GROUPS_BEFORE_LOG_START, GROUPS_OLD_EPOCH ->
          repair(
              Action.RESET,
              new OffsetsWorkflow.ResetRequest(
                  finding.kind().resetCause().orElseThrow(), subjects()));
      case LONG_TRANSACTIONS -> repair(Action.FENCE, new TransactionsWorkflow.Request(subjects()));
      case NOT_RESTORED -> restoreRecords();
      case TEMPORARY_SETTINGS -> restoreSettings();
      case UNKNOWN -> manual(Action.AWAIT_ANSWERS);
      case GROUPS_SET_BACK, GROUPS_MOVED_ON -> manual(Action.TELL_OWNERS);
    };
  }

  private NextStep unsavedRecords() {
    if (all.symptoms().unsaved().open().stream().allMatch(tail -> live.contains(tail.broker()))) {
      return repair(Action.ACCEPT_LOSS, new DismissWorkflow.Request(Unfinished.UNSAVED, Set.of()));
    }
    return manual(Action.COLLECT);
  }

  private NextStep belowMinIsr() {
    if (moving()) {
      return continueMove();
    }
    if (partitions.stream()
        .allMatch(
            one ->
                (one.capped() && one.down().isEmpty())
                    || one.replicas().size() - one.down().size() >= one.minIsr().orElse(1))) {
      return followers();
    }
    // With every replica live, the minimum is above the replica count.
    return allLive() ? repair(Action.LOWER_MIN_ISR, all.lowerMinIsr(finding.kind())) : move();
  }

  private NextStep followers() {
    List<StalledFollower> still = all.still(finding.kind());
    Set<Integer> failed =
        still.stream()
            .filter(
                one ->
                    one.recreatable()
                        && (one.cause() == StalledFollower.Cause.FAILED
                            || one.cause() == StalledFollower.Cause.REMOVED))
            .map(StalledFollower::broker)
            .collect(Collectors.toCollection(TreeSet::new));
    return !failed.isEmpty()
        ? repair(
            Action.RECREATE,
            new RecreateWorkflow.Request(failed),
            still.stream()
                .noneMatch(
                    one ->
                        all.health().partition(one.id()).orElseThrow().down().isEmpty()
                            || holdsUpMove(one)),
            Kind.REPLICAS_OFFLINE)
        : manual(
            !still.isEmpty()
                ? Action.FIX_FOLLOWERS
                : partitions.stream().anyMatch(PartitionHealth::served)
                    ? Action.AWAIT_FOLLOWERS
                    : Action.AWAIT_ANSWERS);
  }

  private boolean holdsUpMove(StalledFollower replica) {
    return all.health().partition(replica.id()).orElseThrow().heldUpBy(replica.broker());
  }

  private NextStep highWatermarks() {
    if (moving()) {
      return manual(Action.AWAIT_WRITE);
    }
    if (partitions.stream()
        .anyMatch(
            one ->
                one.watermarkStuck()
                    && !all.history().failed(new RepairChange.Advance(one.id())))) {
      return repair(Action.ADVANCE, new MinIsrWorkflow.AdvanceRequest(Set.of()));
    }
    return allLive() ? manual(Action.AWAIT_WRITE) : move();
  }

  private boolean allLive() {
    return partitions.stream().allMatch(one -> one.down().isEmpty());
  }

  /** Whether this tool's reassignments cover all the partitions, and any of them can go on. */
  private boolean moving() {
    Set<TopicPartition> heldUp =
        all.symptoms().still().stream()
            .filter(one -> one.adding() || holdsUpMove(one))
            .map(StalledFollower::id)
            .collect(Collectors.toSet());
    return !partitions.stream().map(PartitionHealth::id).allMatch(heldUp::contains)
        && partitions.stream()
            .allMatch(
                one ->
                    (one.reassignment().inFlight()
                            && all.history().move(one.id()).isPresent()
                            && Collections.disjoint(one.target(), one.down()))
                        || all.history()
                            .partlySent(one)
                            .filter(move -> live.containsAll(move.to()))
                            .isPresent());
  }

  private NextStep continueMove() {
    return repair(Action.CONTINUE_MOVE, MoveRequest.CONTINUE);
  }

  private NextStep move() {
    if (partitions.stream()
        .allMatch(
            one ->
                one.reassignment().inFlight() && Collections.disjoint(one.target(), one.down()))) {
      return manual(Action.AWAIT_REASSIGNMENT);
    }
    return repair(
        Action.MOVE,
        new MoveRequest(
            all.downBrokers(),
            finding.kind() == Kind.INTERNAL_BELOW_MIN_ISR,
            partitions.stream()
                .anyMatch(
                    one ->
                        one.target().size()
                            > live.stream().filter(id -> !one.down().contains(id)).count()),
            OptionalLong.empty()));
  }

  private NextStep rewind() {
    boolean certain = finding.kind() == Kind.GROUPS_WILL_SKIP;
    List<Rewind> rewinds = all.rewinds(certain);
    Action action =
        !certain
            ? Action.REWIND_OR_KEEP
            : rewinds.stream().anyMatch(Rewind::active) ? Action.STOP_AND_REWIND : Action.REWIND;
    return repair(
        action,
        new OffsetsWorkflow.RewindRequest(Set.of(), certain ? Uncertain.SKIP : Uncertain.REWIND),
        rewinds.stream().allMatch(one -> one.unwritable(all.health()).isPresent()),
        Kind.INTERNAL_BELOW_MIN_ISR);
  }

  private NextStep transactions() {
    boolean hanging = finding.kind() == Kind.HANGING_TRANSACTIONS;
    List<BlockingTransaction> open = all.transactions(hanging);
    Set<String> fence =
        open.stream()
            .filter(BlockingTransaction::mayBeLive)
            .map(BlockingTransaction::name)
            .collect(Collectors.toCollection(TreeSet::new));
    return repair(
        hanging ? Action.ABORT : fence.isEmpty() ? Action.AWAIT_TRANSACTIONS : Action.FENCE,
        new TransactionsWorkflow.Request(fence),
        open.stream().allMatch(one -> one.unwritable(all.health()).isPresent()),
        Kind.BELOW_MIN_ISR);
  }

  /** Only a move removes a throttle, and it restores the minimum ISR too. */
  private NextStep restoreSettings() {
    List<RepairEvent.Setting> lowered =
        all.settings().stream().filter(one -> one.key().isMinIsr()).toList();
    boolean offline = !all.partitions(Kind.REPLICAS_OFFLINE).isEmpty();
    if (lowered.isEmpty() || (!offline && lowered.size() < all.settings().size())) {
      return repair(Action.RESTORE_SETTINGS, MoveRequest.CONTINUE, offline, Kind.REPLICAS_OFFLINE);
    }
    if (!offline
        && lowered.stream()
            .allMatch(
                setting ->
                    all.health().topic(setting.key().name()).stream()
                        .anyMatch(one -> one.neverSatisfies(setting.minIsr().orElse(1))))) {
      return repair(
          Action.KEEP_SETTINGS,
          new DismissWorkflow.Request(
              Unfinished.SETTINGS,
              lowered.stream()
                  .map(one -> one.key().name())
                  .collect(Collectors.toCollection(TreeSet::new))));
    }
    List<PartitionHealth> lagging = all.partitions(Kind.REPLICAS_OUT_OF_SYNC);
    boolean early =
        lowered.stream()
            .allMatch(
                setting ->
                    lagging.stream()
                        .anyMatch(
                            one ->
                                one.id().topic().equals(setting.key().name())
                                    && !one.satisfies(setting.minIsr().orElse(1))));
    return repair(
        Action.RESTORE_SETTINGS,
        new SettingsWorkflow.Request(Set.of()),
        offline || early,
        offline ? Kind.REPLICAS_OFFLINE : Kind.REPLICAS_OUT_OF_SYNC);
  }

  private NextStep restoreRecords() {
    Set<TopicPartition> ids = new HashSet<>();
    all.notRestored().forEach(one -> ids.addAll(one.partitions()));
    List<Kind> after = new ArrayList<>();
    if (all.rewinds().stream().anyMatch(one -> ids.contains(one.id()))) {
      after.add(Kind.GROUPS_WILL_SKIP);
    }
    if (all.partitions(Kind.BELOW_MIN_ISR).stream().anyMatch(one -> ids.contains(one.id()))) {
      after.add(Kind.BELOW_MIN_ISR);
    }
    if (all.transactions().stream().anyMatch(one -> ids.contains(one.open().id()))) {
      after.add(Kind.HANGING_TRANSACTIONS);
    }
    return new NextStep(finding, Action.RESTORE_RECORDS, Optional.empty(), after);
  }

  private Set<String> subjects() {
    return new TreeSet<>(finding.subjects());
  }

  private NextStep manual(Action action) {
    return new NextStep(finding, action, Optional.empty(), List.of());
  }

  private NextStep repair(Action action, RepairRequest request) {
    return new NextStep(finding, action, Optional.of(request), List.of());
  }

  private NextStep repair(Action action, RepairRequest request, boolean blocked, Kind blocker) {
    return new NextStep(
        finding, action, Optional.of(request), blocked ? List.of(blocker) : List.of());
  }
}
