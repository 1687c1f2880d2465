package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.Decision.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Decides what to do about each partition of a snapshot.
 *
 * @param declaredLost brokers that will not come back with their data
 * @param recovery of brokers that do not serve yet, where anybody knows of it
 * @param starts what comes first for each stopped broker, by its {@link StartAdvice}
 */
public record RecoveryPlanner(
    Set<Integer> declaredLost,
    Map<Integer, BrokerRecovery> recovery,
    Map<Integer, StartAdvice.Need> starts) {
  /** By the snapshot alone. */
  public static final RecoveryPlanner SNAPSHOT_ONLY =
      new RecoveryPlanner(Set.of(), Map.of(), Map.of());

  private static final Observed<Duration> NOT_AWAITED = Observed.unknown(Reason.NOT_REQUESTED, "");

  public RecoveryPlanner {
    declaredLost = Set.copyOf(declaredLost);
    recovery = Map.copyOf(recovery);
    starts = Map.copyOf(starts);
  }

  public Decision decide(PartitionState partition) {
    if (!partition.offline()) {
      return decision(partition, Kind.HAS_LEADER, Optional.empty(), List.of());
    }
    List<Integer> preferred = ControllerRule.preferred(partition);
    Optional<Replica> best =
        ReplicaRanking.rank(partition).stream()
            .filter(replica -> replica.online() && replica.log().isKnown())
            .filter(replica -> preferred.isEmpty() || preferred.contains(replica.broker()))
            .findFirst();
    List<Integer> awaited = awaited(partition);
    if (!preferred.isEmpty() && best.isPresent()) {
      return decision(partition, Kind.ELECT_IN_SYNC, best, awaited);
    }
    if (!awaited.isEmpty() && awaited.stream().allMatch(this::comingBack)) {
      Decision wait = decision(partition, Kind.AWAIT_BROKER, best, awaited);
      boolean gainsNothing =
          wait.savableMeanwhile() && ControllerRule.known(partition) && wait.loss().none();
      if (!gainsNothing || wait.stopsAwaitedBroker(wait.leader().orElseThrow())) {
        return wait;
      }
    }
    if (best.isPresent() && ControllerRule.known(partition)) {
      return decision(partition, Kind.ELECT_NEWEST, best, awaited);
    }
    boolean online = partition.replicas().stream().anyMatch(RecoveryPlanner::mayLead);
    return online
        ? decision(partition, Kind.UNDECIDED, Optional.empty(), awaited)
        : decision(partition, Kind.NO_REPLICA, Optional.empty(), startable(partition, awaited));
  }

  /**
   * The same as {@link #decide(PartitionState)}, and quick where nothing has changed but the time
   * that brokers need.
   *
   * @param last an earlier decision about the partition
   * @param by who made it
   */
  public Decision decide(PartitionState partition, Decision last, RecoveryPlanner by) {
    boolean same =
        declaredLost.equals(by.declaredLost)
            && starts.equals(by.starts)
            && last.partition().equals(partition);
    for (Replica replica : partition.replicas()) {
      same &= comingBack(replica.broker()) == by.comingBack(replica.broker());
    }
    if (!same) {
      return decide(partition);
    }
    Observed<Duration> time = timeLeft(last.kind(), last.brokers());
    return time.equals(last.timeLeft())
        ? last
        : new Decision(
            last.partition(),
            last.kind(),
            last.leader(),
            last.loss(),
            last.brokers(),
            last.stopped(),
            last.partly(),
            last.better(),
            time,
            last.keepDown(),
            last.start());
  }

  /**
   * Whose return would help most: those that were in sync, else any that has its records, else any
   * that is not declared lost.
   */
  private List<Integer> startable(PartitionState partition, List<Integer> awaited) {
    if (!awaited.isEmpty()) {
      return awaited;
    }
    List<Integer> left =
        partition.assignment().stream().filter(id -> !declaredLost.contains(id)).sorted().toList();
    List<Integer> whole =
        left.stream()
            .filter(id ->
                !UncertainReplicas.lostRecords(partition, partition.replica(id).orElseThrow()))
            .toList();
    return whole.isEmpty() ? left : whole;
  }

  private static boolean mayLead(Replica replica) {
    return replica.online() && !replica.log().isUnknown(Reason.NO_REPLICA);
  }

  /**
   * The brokers that have to come back for a leader without a loss. All that were in sync: one that
   * was killed leads only once the others are back
   * (docs/contributing/kafka-facts.md#eligible-leader-replicas). One that lost records brings a
   * loss.
   */
  private List<Integer> awaited(PartitionState partition) {
    return partition.lastInSync().stream()
        .filter(broker -> !declaredLost.contains(broker))
        .filter(broker ->
            partition
                .replica(broker)
                .filter(replica ->
                    replica.online() || UncertainReplicas.lostRecords(partition, replica))
                .isEmpty())
        .sorted()
        .toList();
  }

  private boolean comingBack(int broker) {
    BrokerRecovery known = recovery.get(broker);
    return known != null && known.comingBack();
  }

  private Decision decision(
      PartitionState partition, Kind kind, Optional<Replica> best, List<Integer> awaited) {
    OptionalInt leader = best.map(Replica::broker).map(OptionalInt::of).orElse(OptionalInt.empty());
    DataLoss loss =
        best.map(replica -> DataLoss.of(partition, replica.broker(), declaredLost))
            .orElse(DataLoss.NONE);
    return new Decision(
        partition,
        kind,
        leader,
        loss,
        awaited,
        stopped(awaited),
        loss.none() ? List.of() : partly(partition, loss),
        kind == Kind.NO_REPLICA
            ? partition.brokers(replica ->
                comingBack(replica.broker())
                    && !awaited.contains(replica.broker())
                    && !declaredLost.contains(replica.broker())
                    && !keepDown(replica.broker()))
            : best.isEmpty() || loss.none() ? List.of() : better(partition, best.get(), awaited),
        timeLeft(kind, awaited),
        starts.containsValue(StartAdvice.Need.KEEP_DOWN)
            ? partition.brokers(replica -> keepDown(replica.broker()))
            : List.of(),
        start(awaited));
  }

  private List<Integer> stopped(List<Integer> brokers) {
    return recovery.isEmpty() ? brokers : brokers.stream().filter(id -> !comingBack(id)).toList();
  }

  private boolean keepDown(int broker) {
    return starts.get(broker) == StartAdvice.Need.KEEP_DOWN;
  }

  private StartAdvice.Need start(List<Integer> brokers) {
    StartAdvice.Need worst = StartAdvice.Need.START;
    for (int broker : brokers) {
      StartAdvice.Need step = starts.getOrDefault(broker, StartAdvice.Need.CHECK);
      worst = step.compareTo(worst) > 0 ? step : worst;
    }
    return worst;
  }

  private List<Integer> better(PartitionState partition, Replica leader, List<Integer> awaited) {
    ReplicaLog elected = leader.log().asOptional().orElseThrow();
    return partition.brokers(replica -> {
      int broker = replica.broker();
      boolean starting = !replica.online() && comingBack(broker);
      return (starting || replica.lastSeen().isPresent())
          && !awaited.contains(broker)
          && !declaredLost.contains(broker)
          && !keepDown(broker)
          && (replica.latestLog().isEmpty()
              ? !replica.log().isUnknown(Reason.NO_REPLICA)
              : ReplicaRanking.hasMore(replica, elected));
    });
  }

  private List<Integer> partly(PartitionState partition, DataLoss loss) {
    List<Integer> inSync = partition.lastInSync();
    return partition.replicas().stream()
        .filter(replica -> replica.lastSeen().isEmpty())
        .filter(replica ->
            replica.log().isUnknown(Reason.NOT_LIVE)
                || replica.log().isUnknown(Reason.NOT_SUPPLIED))
        .map(Replica::broker)
        .filter(id -> !declaredLost.contains(id) && !inSync.contains(id))
        .filter(id -> !loss.unseen().contains(id))
        .toList();
  }

  private Observed<Duration> timeLeft(Kind kind, List<Integer> brokers) {
    boolean starting = !brokers.isEmpty() && brokers.stream().allMatch(this::comingBack);
    if (!starting || (kind != Kind.AWAIT_BROKER && kind != Kind.NO_REPLICA)) {
      return NOT_AWAITED;
    }
    Observed<Duration> longest = Observed.known(Duration.ZERO);
    for (int broker : brokers) {
      Observed<Duration> next =
          Optional.ofNullable(recovery.get(broker))
              .map(BrokerRecovery::timeLeft)
              .orElse(NOT_AWAITED);
      longest =
          longest.flatMap(before -> next.map(time -> time.compareTo(before) > 0 ? time : before));
    }
    return longest;
  }
}
