package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * What became of a planned election.
 *
 * @param leader who leads by the last reading, if anybody is known to
 * @param seen the partition as it was right before the election, if it was looked at
 * @param detail what the cluster or the network said; may be empty
 * @param before the partition without a leader, if {@code seen} has the log with which one returned
 */
public record ElectionResult(
    PlannedElection election,
    ResultCode code,
    OptionalInt leader,
    Optional<PartitionState> seen,
    String detail,
    Optional<PartitionState> before) {
  public ElectionResult(
      PlannedElection election,
      ResultCode code,
      OptionalInt leader,
      Optional<PartitionState> seen,
      String detail) {
    this(election, code, leader, seen, detail, Optional.empty());
  }

  public TopicPartition id() {
    return election.id();
  }

  /** Whether the planned broker leads an offline partition, whoever elected it. */
  public boolean asPlanned() {
    return code == ResultCode.ELECTED
        || (code == ResultCode.HAS_LEADER
            && leader.equals(OptionalInt.of(election.leader()))
            && seen.filter(PartitionState::offline).isPresent());
  }

  /** Whether what kept this election from being sent is known to be over. */
  public boolean causeGone(PartitionState now, ClusterSnapshot cluster, Set<Integer> declaredLost) {
    return switch (code) {
      case NOT_ONLINE, LOG_UNKNOWN, IN_SYNC_ONLINE, ELR_UNKNOWN, NOT_A_REPLICA ->
          Preconditions.notElectable(election.leader(), now).isEmpty();
      case LOSS_GREW ->
          detail.isEmpty()
              && election
                  .basis()
                  .filter(basis ->
                      basis.loss().covers(DataLoss.of(now, election.leader(), declaredLost)))
                  .isPresent();
      case REASSIGNMENT ->
          now.reassignment()
              .asOptional()
              .filter(reassignment -> !reassignment.inFlight())
              .isPresent();
      case REASSIGNMENT_UNKNOWN -> now.reassignment().isKnown();
      case NO_CONTROLLER -> !cluster.has(MissingEvidence.Kind.CONTROLLER);
      default -> false;
    };
  }

  /** The replicas that could be read when the loss was accepted, and cannot now. */
  public List<Replica> newlyUnread() {
    return seen.stream()
        .flatMap(partition ->
            DataLoss.of(partition, election.leader(), Set.of()).unreadBrokers().stream()
                .filter(broker -> !election.loss().unreadBrokers().contains(broker))
                .flatMap(broker -> partition.replica(broker).stream()))
        .filter(replica -> !replica.log().isKnown())
        .toList();
  }

  /**
   * The result where a partition has a leader that was not elected from here.
   *
   * @param before the partition when it had no leader, if it was seen then
   */
  public static ElectionResult notElected(
      PlannedElection election, Optional<PartitionState> before, PartitionState now) {
    OptionalInt leader = now.leader();
    if (before.filter(partition -> !partition.topicId().equals(now.topicId())).isPresent()) {
      return new ElectionResult(election, ResultCode.TOPIC_RECREATED, leader, before, "");
    }
    Observed<ReplicaLog> log =
        leader.isEmpty()
            ? Observed.unknown(Reason.NOT_REQUESTED, "")
            : now.replica(leader.getAsInt()).orElseThrow().log();
    if (now.replica(leader.orElse(-1)).filter(Replica::silent).isPresent()) {
      return new ElectionResult(election, ResultCode.LEADER_NOT_RESPONDING, leader, before, "");
    }
    if (leader.isEmpty() || before.isEmpty()) {
      return new ElectionResult(election, ResultCode.HAS_LEADER, leader, Optional.of(now), "");
    }
    int broker = leader.getAsInt();
    // What was written since it leads is no sign of what it had.
    Optional<ReplicaLog> began =
        log.asOptional().flatMap(replicaLog -> inherited(before.get(), replicaLog));
    Optional<ReplicaLog> had = before.get().log(broker);
    Optional<ReplicaLog> last = before.get().replica(broker).flatMap(Replica::latestLog);
    boolean shrunk = began.isPresent() && last.isPresent() && endsBefore(began.get(), last.get());
    // It has more than it had if it followed another leader in between.
    Optional<ReplicaLog> own =
        began.isEmpty() || had.filter(began.get()::sameEnd).isPresent() ? had : began;
    PartitionState seen = withLog(before.get(), broker, own);
    DataLoss loss = DataLoss.of(seen, broker, Set.of());
    boolean agreed =
        !shrunk
            && election.leader() == broker
            && election.basis().filter(basis -> basis.loss().covers(loss)).isPresent();
    // Where it cannot be counted, a log that is older or shorter than another one has lost some.
    boolean shorter =
        own.isPresent()
            && seen.replicas().stream()
                .flatMap(replica -> replica.log().asOptional().stream())
                .anyMatch(replicaLog -> endsBefore(own.get(), replicaLog));
    boolean lossless =
        !shrunk
            && (seen.lastInSync().contains(broker)
                ? loss.lost().orElse(shorter ? 1 : 0) == 0
                : loss.none());
    ResultCode code =
        agreed
            ? ResultCode.HAS_LEADER
            : lossless ? ResultCode.CAME_BACK : ResultCode.CAME_BACK_WITH_LOSS;
    return new ElectionResult(election, code, leader, Optional.of(seen), "", before);
  }

  /** The result for a partition that got a leader although no election was planned. */
  public static ElectionResult returned(PartitionState before, PartitionState now) {
    return notElected(
        new PlannedElection(now.id(), now.leader().orElse(-1), Optional.empty(), /* note= */ ""),
        Optional.of(before),
        now);
  }

  /**
   * The result of an election that must not be sent; empty if it can be. The review and the check
   * right before the request both use this.
   *
   * @param before the partition when it was first seen without a leader
   * @param now empty if it does not exist
   * @param loss what the election would lose now
   */
  public static Optional<ElectionResult> ifNotToBeSent(
      PlannedElection election,
      RecoveryPlan plan,
      String clusterId,
      Optional<PartitionState> before,
      Optional<PartitionState> now,
      DataLoss loss) {
    if (!plan.clusterId().orElse(clusterId).equals(clusterId)) {
      return Optional.of(unsent(election, ResultCode.OTHER_CLUSTER, now, clusterId));
    }
    if (now.isEmpty()) {
      return Optional.of(unsent(election, ResultCode.UNKNOWN_PARTITION, now, ""));
    }
    Optional<ResultCode> violated = Preconditions.violated(election, now.get(), loss);
    if (violated.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        violated.get() == ResultCode.HAS_LEADER
            ? notElected(election, before, now.get())
            : unsent(election, violated.get(), now, ""));
  }

  /** The result of an election that changed nothing. */
  public static ElectionResult unsent(
      PlannedElection election, ResultCode code, Optional<PartitionState> seen, String detail) {
    return new ElectionResult(
        election, code, seen.map(PartitionState::leader).orElse(OptionalInt.empty()), seen, detail);
  }

  /**
   * What a leader's log holds from before the partition went offline; empty if its epochs do not
   * tell. A log that was seen then and ends at the same record stands for it, with all its epochs.
   */
  public static Optional<ReplicaLog> inherited(PartitionState offline, ReplicaLog log) {
    return log.until(offline.leaderEpoch())
        .map(then ->
            offline.replicas().stream()
                .flatMap(replica -> replica.log().asOptional().stream())
                .filter(seen -> seen.sameEnd(then) && seen.startOffset() == then.startOffset())
                .findFirst()
                .orElse(then));
  }

  public static PartitionState withLog(
      PartitionState partition, int broker, Optional<ReplicaLog> log) {
    Observed<ReplicaLog> known =
        log.map(Observed::known).orElse(Observed.unknown(Reason.NOT_REQUESTED, ""));
    return partition.withReplicas(
        partition.replicas().stream()
            .map(replica -> replica.broker() == broker ? replica.withLog(known) : replica)
            .toList());
  }

  private static boolean endsBefore(ReplicaLog log, ReplicaLog other) {
    return log.endsBefore(other.lastEpoch(), other.endOffset());
  }
}
