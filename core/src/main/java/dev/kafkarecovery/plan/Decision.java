package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What to do about a partition.
 *
 * @param leader whom to elect, if anybody can be elected now
 * @param loss what electing {@code leader} now loses
 * @param brokers whose return helps most: those that were in sync last, and where nobody of them
 *     can return and no replica is up, any other
 * @param stopped those of {@code brokers} that are not starting
 * @param partly brokers that are down and were not in sync last: they may have a part of what is
 *     lost, and remove it once another leads
 * @param better brokers besides {@code brokers} that are worth waiting for: they were last seen
 *     with a newer log than the leader's, or are starting and may have one
 * @param timeLeft until they have loaded their logs; {@link Observed.Reason#NOT_REQUESTED} unless
 *     all of them are starting and nobody else can lead
 * @param keepDown brokers of its replicas that must not be started yet, because of this partition
 *     or another: see {@link StartAdvice}
 * @param start what comes before the start of {@code brokers}: the worst of their steps
 */
public record Decision(
    PartitionState partition,
    Kind kind,
    OptionalInt leader,
    DataLoss loss,
    List<Integer> brokers,
    List<Integer> stopped,
    List<Integer> partly,
    List<Integer> better,
    Observed<Duration> timeLeft,
    List<Integer> keepDown,
    StartAdvice.Need start) {
  /** The kinds of decisions, in the order in which they are best dealt with. */
  public enum Kind {
    /** An in-sync replica is online. The controller takes it, whatever its log holds. */
    ELECT_IN_SYNC,
    /** Brokers that were in sync are starting. When they serve, the controller elects by itself. */
    AWAIT_BROKER,
    /** The newest log that can lead. Records may be lost. */
    ELECT_NEWEST,
    /** Replicas are online, but it is not known what they hold or whom the controller takes. */
    UNDECIDED,
    /** No replica is online. */
    NO_REPLICA,
    /** Somebody leads: nothing to do. */
    HAS_LEADER
  }

  public Decision {
    brokers = List.copyOf(brokers);
    stopped = List.copyOf(stopped);
    partly = List.copyOf(partly);
    better = List.copyOf(better);
    keepDown = List.copyOf(keepDown);
  }

  /**
   * What electing this broker loses.
   *
   * @param declaredLost the same brokers that this decision was made with
   */
  public DataLoss lossIfElected(int broker, Set<Integer> declaredLost) {
    return leader.equals(OptionalInt.of(broker))
        ? loss
        : DataLoss.of(partition, broker, declaredLost);
  }

  /** True if every broker with a replica was declared lost. */
  public boolean allLost() {
    return kind == Kind.NO_REPLICA && brokers.isEmpty();
  }

  /** The broker whose return alone gives the partition a leader, if there is one. */
  public OptionalInt bringsBack() {
    return brokers.size() == 1
            && heldBack().isEmpty()
            && partition
                .replica(brokers.get(0))
                .filter(replica -> KeepDown.returnsWithLess(partition, replica))
                .isEmpty()
            && LastKnownLeader.wiped(partition).isEmpty()
            && partition.lastInSync().contains(brokers.get(0))
        ? OptionalInt.of(brokers.get(0))
        : OptionalInt.empty();
  }

  /**
   * How many committed records the recommended leader truncates if the newest log leads instead.
   * That log was written after a broker lost its disk, or after an unclean election.
   */
  public long committedOnlyOnLeader() {
    if (loss.revived() == 0) {
      return 0;
    }
    ReplicaLog log = partition.log(leader.orElseThrow()).orElseThrow();
    long uncommitted = Math.max(0, log.endOffset() - log.highWatermark());
    return Math.max(0, loss.revived() - uncommitted);
  }

  /**
   * Whether the last leader is back after a crash. Kafka may prefer it to an ELR member that
   * crashed too.
   */
  public boolean lastLeaderRestarted() {
    return !partition
        .brokers(replica ->
            replica.online()
                && partition.ledLastBy(replica.broker())
                && !partition.lastInSync().contains(replica.broker()))
        .isEmpty();
  }

  /** Whether the recommended election endangers records that only tiered storage has. */
  public boolean risksRemote() {
    return partition.offloaded()
        && leader.isPresent()
        && !loss.none()
        && !RemoteRange.of(partition, leader.getAsInt()).isEmpty();
  }

  /** Brokers whose return would help this partition, but truncate another. */
  public List<Integer> heldBack() {
    return keepDown.isEmpty() ? keepDown : keepDown.stream().filter(brokers::contains).toList();
  }

  /** Those of {@code brokers} whose logs are not plain, so that their return may lose records. */
  public List<Integer> damaged() {
    return partition.brokers(replica ->
        brokers.contains(replica.broker())
            && (replica.damaged() || replica.flaws().stream().anyMatch(LogFlaw::seen)));
  }

  /** Those of {@code brokers} whose logs Kafka may replace with empty ones. */
  public List<Integer> notLoadable() {
    return partition.brokers(replica ->
        OfflineCase.Evidence.of(replica) == OfflineCase.Evidence.NOT_LOADABLE
            && brokers.contains(replica.broker()));
  }

  /** Whether nothing is known that the return of {@code brokers} would lose of this partition. */
  public boolean returnsWhole() {
    return committedOnlyOnLeader() == 0
        && notLoadable().isEmpty()
        && damaged().isEmpty()
        && !lastLeaderRestarted();
  }

  /** Whether {@code brokers} were in sync last, and not all of them have lost records since. */
  public boolean awaitsInSync() {
    return partition.lastInSync().containsAll(brokers) && !lostRecords().containsAll(brokers);
  }

  /** Whether all of {@code brokers} are starting. */
  public boolean starting() {
    return !timeLeft.isUnknown(Observed.Reason.NOT_REQUESTED);
  }

  /**
   * Whether it waits for starting brokers whose logs can be saved, so that an election is an
   * alternative.
   */
  public boolean savableMeanwhile() {
    List<Integer> awaited = kind == Kind.AWAIT_BROKER ? brokers : better;
    return !awaited.isEmpty()
        && leader.isPresent()
        && loss.lost().isPresent()
        && partition.brokers(Replica::onDisk).containsAll(awaited);
  }

  /**
   * Whether a starting broker that it waits for would have to be stopped if this leader is elected,
   * because it may rejoin the ISR with other records.
   */
  public boolean stopsAwaitedBroker(int elected) {
    return kind == Kind.AWAIT_BROKER
        && brokers.stream()
            .anyMatch(broker -> Truncation.staysDifferent(partition, elected, broker));
  }

  /** Whether one of {@code brokers} runs without the log directory of this partition. */
  public boolean diskOffline() {
    return !Collections.disjoint(
        brokers, partition.brokers(replica -> replica.state() == Replica.State.LOG_DIR_OFFLINE));
  }

  /** The brokers that were in sync and have lost records. */
  public List<Integer> lostRecords() {
    return partition.brokers(replica -> UncertainReplicas.lostRecords(partition, replica));
  }

  /** Whether the recommended leader would truncate its log if this broker led instead. */
  public boolean behindLeader(int broker) {
    Optional<ReplicaLog> elected = partition.log(leader.orElse(-1)).filter(log -> !log.empty());
    Optional<ReplicaLog> own = partition.log(broker);
    return elected.isPresent()
        && own.isPresent()
        && own.get().endsBefore(elected.get().lastEpoch(), elected.get().endOffset());
  }

  /** The stopped brokers whose disks hold records that the recommended leader lacks. */
  public List<Integer> disksWithMore() {
    ReplicaLog elected = partition.log(leader.orElseThrow()).orElseThrow();
    return partition.brokers(replica ->
        replica.onDisk() && hasLocalTail(replica.log().asOptional().orElseThrow(), elected));
  }

  private static boolean hasLocalTail(ReplicaLog log, ReplicaLog elected) {
    return log.localStartOffset().orElse(-1) < log.endOffset()
        && !Truncation.offset(elected, log).equals(OptionalLong.of(log.endOffset()));
  }

  /** What this partition needs before the broker of one of its replicas is started. */
  public OfflineCase.Recommendation beforeStart(Replica replica) {
    int broker = replica.broker();
    boolean awaited = brokers.contains(broker);
    if (awaited && start == StartAdvice.Need.REPAIR) {
      return OfflineCase.Recommendation.FIX;
    }
    if (notLoadable().contains(broker)) {
      return OfflineCase.Recommendation.FIX_LOG;
    }
    if (!awaited && KeepDown.of(List.of(partition), Set.of()).containsKey(broker)) {
      return OfflineCase.Recommendation.KEEP_DOWN_AND_ELECT;
    }
    if (UncertainReplicas.lostRecords(partition, replica)) {
      return OfflineCase.Recommendation.INSPECT;
    }
    if (keepDown.contains(broker)) {
      return OfflineCase.Recommendation.KEEP_DOWN;
    }
    boolean missing =
        awaited && OfflineCase.Evidence.of(replica) == OfflineCase.Evidence.NOT_SUPPLIED;
    return missing ? OfflineCase.Recommendation.SUPPLY_DIRS : OfflineCase.Recommendation.NONE;
  }

  public TopicPartition id() {
    return partition.id();
  }

  /** For two decisions about the same state of a partition. */
  public boolean sameExceptTime(Decision other) {
    return kind == other.kind
        && start == other.start
        && timeLeft.isUnknown(Observed.Reason.NOT_REQUESTED)
            == other.timeLeft.isUnknown(Observed.Reason.NOT_REQUESTED)
        && keepDown.equals(other.keepDown)
        && better.equals(other.better)
        && brokers.equals(other.brokers)
        && stopped.equals(other.stopped)
        && loss.equals(other.loss);
  }
}
