package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * What partitions have in common that are shown as one group: the cause and the next step.
 *
 * @param about the brokers that the cause names
 * @param evidence what is known of the logs that the partition waits for
 * @param actOn the brokers that the step names
 * @param orWaitFor brokers to wait for, instead of electing, if the step cannot be taken
 */
public record OfflineCase(
    Decision.Kind kind,
    Cause cause,
    List<Integer> about,
    Evidence evidence,
    Recommendation step,
    List<Integer> actOn,
    List<Integer> orWaitFor) {
  /** Why a partition is offline, or what decides about it. */
  public enum Cause {
    IN_SYNC_UP,
    IN_SYNC_WITH_LESS,
    LAST_IN_SYNC,
    NEWER_ON_DISK,
    /** See {@link Decision#lastLeaderRestarted}. */
    LAST_LEADER_RESTARTED,
    /** The last in-sync replica has newer records, and lacks committed ones of a live replica. */
    DIVERGED,

    SEEN_WITH_MORE,
    STARTING_WITH_MORE,
    LIVE_HAVE_ALL,
    RECORDS_LOST,
    UNREADABLE,
    DECLARED_LOST,
    NO_IN_SYNC,
    ELR_UNKNOWN,
    NOT_AUTHORIZED,
    SILENT,
    LOGS_UNREADABLE,
    NEEDS_BROKER,
    /** No replica is up, and none that has all committed records can return. */
    NEEDS_STALE_BROKER,

    ALL_LOST,
    ONLINE
  }

  /** What is known of a log whose broker is down, the most worrying last. */
  public enum Evidence {
    NOT_NEEDED,
    READ,
    NOT_READ,
    DAMAGED,
    NOT_SUPPLIED,
    NOT_LOADABLE;

    public static Evidence of(Replica replica) {
      if (replica.storage().flatMap(Replica.Storage::notLoadable).isPresent()) {
        return NOT_LOADABLE;
      }
      if (replica.log().isUnknown(Reason.NOT_SUPPLIED)) {
        return NOT_SUPPLIED;
      }
      if (replica.damaged()) {
        return DAMAGED;
      }
      return replica.log().isKnown() ? READ : NOT_READ;
    }
  }

  /**
   * What to do now, the best first: what prevents harm, what the operator can do without a loss,
   * waiting, and last what may lose records.
   */
  public enum Recommendation {
    STOP_FIRST,
    /** The start verdict is safe. */
    START,
    ELECT_WITHOUT_LOSS,
    SAVE_FIRST,
    /** Something keeps the broker from starting. */
    FIX,
    FIX_LOG,
    SUPPLY_DIRS,
    REPAIR,
    /** The start verdict is unknown. */
    START_IF_INTACT,
    WAIT,
    WAIT_FOR_MORE,
    INSPECT,
    KEEP_DOWN_AND_ELECT,
    ELECT,
    KEEP_DOWN,
    RECREATE,
    NONE
  }

  /** Whether the partitions lose nothing if the brokers of the step return with their data. */
  public boolean returnsWhole() {
    return !logFaulty()
        && (cause == Cause.LAST_IN_SYNC
            || cause == Cause.NEWER_ON_DISK
            || cause == Cause.NEEDS_BROKER);
  }

  /** Whether a log that the partitions wait for is known not to be plain. */
  public boolean logFaulty() {
    return evidence == Evidence.DAMAGED || evidence == Evidence.NOT_LOADABLE;
  }

  /** Whether its brokers stay down, and an election is not known to be the way out. */
  public boolean keepsDown() {
    return step == Recommendation.KEEP_DOWN || step == Recommendation.FIX_LOG;
  }

  /** Whether the step is an election and nothing else. */
  public boolean elects() {
    return step == Recommendation.ELECT_WITHOUT_LOSS
        || step == Recommendation.ELECT
        || step == Recommendation.KEEP_DOWN_AND_ELECT;
  }

  /** Whether its step is an election while the brokers of {@link #actOn} are kept down. */
  public boolean electsBeforeStart() {
    return step == Recommendation.KEEP_DOWN_AND_ELECT;
  }

  /** Whether no step is known that is better than an election. */
  public boolean allowsElection() {
    boolean mayFail = step == Recommendation.START_IF_INTACT || step == Recommendation.REPAIR;
    return elects() || (mayFail && kind == Decision.Kind.ELECT_NEWEST && orWaitFor.isEmpty());
  }

  public static OfflineCase of(Decision decision) {
    return switch (decision.kind()) {
      case ELECT_IN_SYNC ->
          decision.loss().none()
              ? plain(decision, Cause.IN_SYNC_UP, Recommendation.ELECT_WITHOUT_LOSS)
              : plain(decision, Cause.IN_SYNC_WITH_LESS, Recommendation.INSPECT);
      case AWAIT_BROKER -> waiting(decision, Cause.LAST_IN_SYNC);
      case ELECT_NEWEST -> orBetter(decision, newest(decision));
      case UNDECIDED -> plain(decision, undecided(decision.partition()), Recommendation.INSPECT);
      case NO_REPLICA ->
          decision.allLost()
              ? plain(decision, Cause.ALL_LOST, Recommendation.RECREATE)
              : orBetter(decision, waiting(decision, needed(decision)));
      case HAS_LEADER -> plain(decision, Cause.ONLINE, Recommendation.NONE);
    };
  }

  private static Cause needed(Decision decision) {
    return decision.awaitsInSync() ? Cause.NEEDS_BROKER : Cause.NEEDS_STALE_BROKER;
  }

  private static OfflineCase plain(Decision decision, Cause cause, Recommendation step) {
    return naming(List.of(), decision, cause, step);
  }

  private static OfflineCase naming(
      List<Integer> brokers, Decision decision, Cause cause, Recommendation step) {
    return new OfflineCase(
        decision.kind(), cause, brokers, Evidence.NOT_NEEDED, step, brokers, List.of());
  }

  /**
   * Waiting for a log that may be newer is better than an election. It is not better than the
   * return of a broker that was in sync, which has all committed records.
   */
  private static OfflineCase orBetter(Decision decision, OfflineCase otherwise) {
    if (decision.better().isEmpty()) {
      return otherwise;
    }
    List<Integer> better = decision.better().stream().sorted().toList();
    return switch (otherwise.step()) {
      case START_IF_INTACT, FIX, REPAIR -> otherwise.orWaitFor(better);
      case ELECT, KEEP_DOWN_AND_ELECT -> waitForMore(decision, better);
      default -> otherwise;
    };
  }

  private OfflineCase orWaitFor(List<Integer> brokers) {
    return new OfflineCase(kind, cause, about, evidence, step, actOn, brokers);
  }

  private static OfflineCase waitForMore(Decision decision, List<Integer> better) {
    boolean seen =
        decision.partition().replicas().stream()
            .anyMatch(replica ->
                replica.lastSeen().isPresent() && decision.better().contains(replica.broker()));
    boolean read = better.stream().allMatch(broker -> decision.partition().log(broker).isPresent());
    return new OfflineCase(
        decision.kind(),
        seen ? Cause.SEEN_WITH_MORE : Cause.STARTING_WITH_MORE,
        better,
        read && !seen ? Evidence.READ : Evidence.NOT_NEEDED,
        Recommendation.WAIT_FOR_MORE,
        better,
        List.of());
  }

  private static OfflineCase newest(Decision decision) {
    DataLoss loss = decision.loss();
    if (loss.none()) {
      return plain(decision, Cause.LIVE_HAVE_ALL, Recommendation.ELECT_WITHOUT_LOSS);
    }

    if (!decision.brokers().isEmpty()) {
      return waiting(decision, newerOnDisk(decision) ? Cause.NEWER_ON_DISK : Cause.LAST_IN_SYNC);
    }
    List<Integer> emptied = decision.lostRecords().stream().sorted().toList();
    if (!emptied.isEmpty()) {
      return naming(emptied, decision, Cause.RECORDS_LOST, Recommendation.KEEP_DOWN_AND_ELECT);
    }
    if (!loss.unseen().isEmpty()) {
      // A broker that is starting needs no repair.
      List<Integer> faulty = new ArrayList<>(loss.unseen());
      faulty.removeAll(decision.better());
      // Nothing fills the hole of a live replica while its partition is offline.
      faulty.removeAll(decision.partition().brokers(Replica::hasHiddenFlaw));
      return faulty.isEmpty()
          ? naming(loss.unseen(), decision, Cause.UNREADABLE, Recommendation.ELECT)
          : naming(faulty, decision, Cause.UNREADABLE, Recommendation.REPAIR);
    }
    return naming(
        loss.gone(),
        decision,
        loss.gone().isEmpty() ? Cause.NO_IN_SYNC : Cause.DECLARED_LOST,
        Recommendation.ELECT);
  }

  private static boolean newerOnDisk(Decision decision) {
    PartitionState partition = decision.partition();
    ReplicaLog elected = partition.log(decision.leader().orElseThrow()).orElseThrow();
    for (int broker : decision.brokers()) {
      Optional<Replica> read = partition.replica(broker).filter(replica -> replica.log().isKnown());
      if (read.isEmpty() || !ReplicaRanking.hasMore(read.get(), elected)) {
        return false;
      }
    }
    return true;
  }

  private static OfflineCase waiting(Decision decision, Cause unlessDiverged) {
    Cause undiverged =
        decision.lastLeaderRestarted() ? Cause.LAST_LEADER_RESTARTED : unlessDiverged;
    Cause cause = decision.committedOnlyOnLeader() > 0 ? Cause.DIVERGED : undiverged;

    Evidence evidence = worstEvidence(decision);
    BiFunction<Recommendation, List<Integer>, OfflineCase> next =
        (what, brokers) ->
            new OfflineCase(
                decision.kind(), cause, decision.brokers(), evidence, what, brokers, List.of());
    Optional<Integer> wiped = LastKnownLeader.wiped(decision.partition());
    if (wiped.isPresent()) {
      return next.apply(Recommendation.STOP_FIRST, List.of(wiped.get()));
    }
    if (evidence == Evidence.NOT_LOADABLE && decision.start() != StartAdvice.Need.REPAIR) {
      return next.apply(Recommendation.FIX_LOG, awaitedWith(evidence, decision));
    }
    if (prefersLiveReplica(decision)) {
      return next.apply(Recommendation.KEEP_DOWN_AND_ELECT, decision.brokers());
    }
    if (!decision.heldBack().isEmpty()) {
      return next.apply(Recommendation.KEEP_DOWN, decision.heldBack().stream().sorted().toList());
    }
    if (evidence == Evidence.NOT_SUPPLIED) {
      return next.apply(Recommendation.SUPPLY_DIRS, awaitedWith(evidence, decision));
    }
    if (decision.kind() == Decision.Kind.AWAIT_BROKER || decision.starting()) {
      return next.apply(Recommendation.WAIT, decision.brokers());
    }
    Recommendation start =
        switch (decision.start()) {
          case START -> Recommendation.START;
          case START_AT_RISK -> Recommendation.START_IF_INTACT;
          case CHECK ->
              evidence == Evidence.DAMAGED
                  ? Recommendation.SAVE_FIRST
                  : Recommendation.START_IF_INTACT;
          case REPAIR -> Recommendation.FIX;
          case SAVE -> Recommendation.SAVE_FIRST;
          case KEEP_DOWN -> Recommendation.KEEP_DOWN;
        };
    Recommendation step = decision.diskOffline() ? Recommendation.REPAIR : start;
    // Nobody can start or fix a broker that is starting.
    boolean onlyStopped = step != Recommendation.SAVE_FIRST && !decision.stopped().isEmpty();
    return next.apply(step, onlyStopped ? decision.stopped() : decision.brokers());
  }

  private static Evidence worstEvidence(Decision decision) {
    Evidence worst = Evidence.NOT_NEEDED;
    for (Replica replica : decision.partition().replicas()) {
      if (decision.brokers().contains(replica.broker())) {
        Evidence own = Evidence.of(replica);
        worst = own.compareTo(worst) > 0 ? own : worst;
      }
    }
    return worst == Evidence.NOT_NEEDED ? Evidence.NOT_READ : worst;
  }

  private static List<Integer> awaitedWith(Evidence evidence, Decision decision) {
    return decision.brokers().stream()
        .filter(broker ->
            decision
                .partition()
                .replica(broker)
                .filter(replica -> Evidence.of(replica) == evidence)
                .isPresent())
        .toList();
  }

  /**
   * Whether the logs that could return are damaged or behind, and add no record or must not be
   * started.
   */
  private static boolean prefersLiveReplica(Decision decision) {
    boolean addsNothing = decision.loss().lost().orElse(-1) == 0;
    boolean damaged =
        (addsNothing || !decision.heldBack().isEmpty())
            && decision.damaged().containsAll(decision.brokers());
    boolean behind = decision.heldBack().containsAll(decision.brokers());
    for (int broker : decision.heldBack()) {
      Replica replica = decision.partition().replica(broker).orElseThrow();
      behind &=
          KeepDown.betterReplicas(decision.partition(), replica).stream().anyMatch(Replica::online);
    }
    return decision.kind() == Decision.Kind.ELECT_NEWEST
        && decision.start() != StartAdvice.Need.REPAIR
        && (damaged || behind);
  }

  private static Cause undecided(PartitionState partition) {
    if (!ControllerRule.known(partition)) {
      return Cause.ELR_UNKNOWN;
    }
    Set<Reason> reasons =
        partition.replicas().stream()
            .filter(Replica::online)
            .flatMap(replica -> replica.log().why().stream())
            .map(Observed.Unknown::reason)
            .collect(Collectors.toSet());
    if (reasons.contains(Reason.NOT_AUTHORIZED)) {
      return Cause.NOT_AUTHORIZED;
    }
    return Set.of(Reason.NOT_RESPONDING, Reason.UNREACHABLE, Reason.NO_REPLICA).containsAll(reasons)
        ? Cause.SILENT
        : Cause.LOGS_UNREADABLE;
  }

  /** Written out because linking the generated methods delays the first election. */
  @Override
  public boolean equals(Object other) {
    return other instanceof OfflineCase that
        && kind == that.kind
        && cause == that.cause
        && evidence == that.evidence
        && step == that.step
        && about.equals(that.about)
        && actOn.equals(that.actOn)
        && orWaitFor.equals(that.orWaitFor);
  }

  @Override
  public int hashCode() {
    return Objects.hash(kind, cause, about, evidence, step, actOn, orWaitFor);
  }
}
