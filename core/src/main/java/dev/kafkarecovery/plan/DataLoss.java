package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * What electing one replica does to a partition's records, counted in offsets.
 *
 * <p>The newest log is the truth: what another log holds beyond the point where the two diverge was
 * abandoned by an earlier election, and no consumer has seen it since.
 *
 * @param lost records of the current history that no log holds afterwards; empty if unknown
 * @param older those of {@code lost} that lie before the start of the elected log: it deleted them,
 *     and its followers do the same
 * @param abandoned records of other histories that are removed from other replicas
 * @param revived records of another history that become current again
 * @param unseen brokers whose logs are unknown and may hold records that no other has
 * @param gone such brokers that were declared lost: what only they had is lost
 * @param upperBound present if the counts are of offsets that may hold fewer records
 */
public record DataLoss(
    OptionalLong lost,
    long older,
    long abandoned,
    long revived,
    List<Integer> unseen,
    List<Integer> gone,
    Optional<Boolean> upperBound) {
  public static final DataLoss NONE =
      new DataLoss(OptionalLong.of(0), 0, 0, 0, List.of(), List.of());

  public static final DataLoss UNKNOWN =
      new DataLoss(OptionalLong.empty(), 0, 0, 0, List.of(), List.of());

  public DataLoss {
    unseen = List.copyOf(unseen);
    gone = List.copyOf(gone);
  }

  public DataLoss(
      OptionalLong lost,
      long older,
      long abandoned,
      long revived,
      List<Integer> unseen,
      List<Integer> gone) {
    this(lost, older, abandoned, revived, unseen, gone, Optional.empty());
  }

  /** What several elections lose together. */
  public static DataLoss sum(Collection<DataLoss> losses) {
    Set<Integer> unseen = new TreeSet<>();
    Set<Integer> gone = new TreeSet<>();
    boolean known = true;
    Optional<Boolean> upperBound = Optional.empty();
    long lost = 0;
    long older = 0;
    long abandoned = 0;
    long revived = 0;
    DataLoss previous = NONE;
    for (DataLoss loss : losses) {
      known &= loss.lost.isPresent();
      upperBound = upperBound.isPresent() ? upperBound : loss.upperBound;
      lost += loss.lost.orElse(0);
      older += loss.older;
      abandoned += loss.abandoned;
      revived += loss.revived;
      if (!loss.sameUnread(previous)) {
        unseen.addAll(loss.unseen);
        gone.addAll(loss.gone);
      }
      previous = loss;
    }
    return new DataLoss(
        known ? OptionalLong.of(lost) : OptionalLong.empty(),
        older,
        abandoned,
        revived,
        List.copyOf(unseen),
        List.copyOf(gone),
        upperBound);
  }

  /** The brokers whose logs may add an unknown part to the loss. */
  public List<Integer> unreadBrokers() {
    if (gone.isEmpty() && unseen.size() < 2) {
      return unseen;
    }
    Set<Integer> unread = new TreeSet<>(unseen);
    unread.addAll(gone);
    return List.copyOf(unread);
  }

  /** The same, and whatever else this broker had. */
  public DataLoss withUnseen(int broker) {
    List<Integer> all = new ArrayList<>(unseen);
    all.add(broker);
    return new DataLoss(lost, older, abandoned, revived, all, gone, upperBound);
  }

  /** The same with the abandoned records among the lost ones, since both are truncated. */
  public DataLoss withAbandoned() {
    return lost.isEmpty()
        ? this
        : new DataLoss(
            OptionalLong.of(lost.getAsLong() + abandoned),
            older,
            0,
            revived,
            unseen,
            gone,
            upperBound);
  }

  private boolean sameUnread(DataLoss other) {
    return unseen.equals(other.unseen) && gone.equals(other.gone);
  }

  /** Whether it is certain that at most so many records are lost. */
  public boolean atMost(long records) {
    return unseen.isEmpty() && gone.isEmpty() && lost.isPresent() && lost.getAsLong() <= records;
  }

  /** True if it is certain that no current record is lost. */
  public boolean none() {
    return atMost(0);
  }

  /** Whether whoever accepted this loss has accepted that one, which may have grown since. */
  public boolean covers(DataLoss now) {
    return unreadBrokers().containsAll(now.unreadBrokers())
        && (lost.isEmpty() || (now.lost.isPresent() && now.lost.getAsLong() <= lost.getAsLong()));
  }

  /**
   * The loss if this broker is elected. Logs that were last seen can raise it, and never lower it.
   *
   * @param declaredLost brokers that will not come back with their data
   */
  public static DataLoss of(PartitionState partition, int broker, Set<Integer> declaredLost) {
    DataLoss read = counted(partition, broker, declaredLost, /* remembered= */ false);
    if (read.lost.isEmpty() || !partition.remembers()) {
      return read;
    }
    DataLoss all = counted(partition, broker, declaredLost, /* remembered= */ true);
    boolean worse =
        all.lost.isPresent()
            ? all.lost.getAsLong() >= read.lost.getAsLong()
            : partition.replicas().stream()
                .anyMatch(replica ->
                    replica.lastSeen().isPresent()
                        && ReplicaRanking.hasMore(replica, partition.log(broker).orElseThrow()));
    return worse ? all : read;
  }

  /** How many of the offsets that this election removes are only in logs that were last seen. */
  public static long onlyLastSeen(PartitionState partition, int broker) {
    return partition.remembers()
        ? Math.max(
            0,
            of(partition, broker, Set.of()).removed()
                - counted(partition, broker, Set.of(), /* remembered= */ false).removed())
        : 0;
  }

  /**
   * Returns the offset before which a broker's log has only records that the in-sync replicas had
   * deleted; empty if it has none of those.
   */
  public static OptionalLong deletedElsewhereBefore(PartitionState partition, int broker) {
    Optional<ReplicaLog> log = partition.log(broker);
    if (log.isEmpty()) {
      return OptionalLong.empty();
    }
    long end = Math.min(log.get().endOffset(), expiredBefore(partition));
    for (Replica other : partition.replicas()) {
      if (partition.wasInSync(other.broker()) && other.latestLog().isPresent()) {
        end = Math.min(end, Truncation.divergence(log.get(), other.latestLog().get()).orElse(0));
      }
    }
    return log.get().startOffset() < end ? OptionalLong.of(end) : OptionalLong.empty();
  }

  /**
   * Returns how many offsets of a broker's log the last leader may have led without. A leader that
   * wrote nothing leaves no newer epoch, so {@link #revived} cannot count them. Returns 0 where it
   * counts any.
   */
  public long mayRevive(PartitionState partition, int broker) {
    ReplicaLog elected = partition.log(broker).orElse(null);
    if (revived > 0
        || elected == null
        || !PartitionState.hadLeaderBetween(elected.lastEpoch(), partition.leaderEpoch())) {
      return 0;
    }
    long shared = elected.endOffset();
    for (Replica other : partition.replicas()) {
      ReplicaLog log = other.log().asOptional().orElse(null);
      if (log == null || !partition.wasInSync(other.broker())) {
        continue;
      }
      if (!UncertainReplicas.lacksCommitted(partition, log)
          || !log.endsBefore(elected.lastEpoch(), elected.endOffset())) {
        return 0;
      }
      shared = Math.min(shared, Truncation.divergence(elected, log).orElse(0));
    }
    return elected.endOffset() - Math.max(shared, elected.startOffset());
  }

  /** Whether a salvage directory would get any record. */
  public boolean anyToSave() {
    return removed() > 0 || lost.isEmpty();
  }

  /** What the other replicas truncate, current or abandoned. */
  public long removed() {
    return lost.orElse(0) - older + abandoned;
  }

  private static DataLoss counted(
      PartitionState partition, int broker, Set<Integer> declaredLost, boolean remembered) {
    // No election of ours takes a broker that is down: this counts what its return was seen to
    // lose.
    boolean returned =
        partition.lastInSync().contains(broker)
            && partition.replica(broker).filter(Replica::online).isEmpty();
    List<Integer> unseen =
        returned ? new ArrayList<>() : UncertainReplicas.of(partition, broker, declaredLost);
    List<Integer> gone = new ArrayList<>(unseen);
    gone.retainAll(declaredLost);
    unseen.removeAll(declaredLost);
    Optional<ReplicaLog> elected = partition.log(broker);
    if (elected.isEmpty()) {
      return new DataLoss(OptionalLong.empty(), 0, 0, 0, unseen, gone);
    }
    ReplicaLog leader = elected.get();
    boolean inSync = partition.inSync(broker);
    List<ReplicaLog> logs = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      (remembered ? replica.latestLog() : replica.log().asOptional())
          .filter(log -> !log.empty())
          .ifPresent(logs::add);
    }
    logs.sort(ReplicaRanking.NEWEST_FIRST);
    ReplicaLog newest = logs.isEmpty() ? leader : logs.get(0);
    OptionalLong agreed = Truncation.divergence(newest, leader);
    if (agreed.isEmpty()) {
      return new DataLoss(OptionalLong.empty(), 0, 0, 0, unseen, gone);
    }
    if (remembered) {
      // Logs that were read at different times may share no known epoch. The others still count.
      for (Replica replica : partition.replicas()) {
        ReplicaLog log = replica.latestLog().orElse(null);
        if (log == null || log.empty()) {
          continue;
        }
        boolean incomparable =
            Truncation.divergence(newest, log).isEmpty()
                || Truncation.divergence(leader, log).isEmpty();
        int id = replica.broker();
        boolean dispensable = newest.equals(leader) && (returned || declaredLost.contains(id));
        if (incomparable
            && logs.remove(log)
            && !dispensable
            && !unseen.contains(id)
            && !gone.contains(id)) {
          unseen.add(id);
        }
      }
      Collections.sort(unseen);
    }
    // An in-sync log is no witness of its own deletions.
    long expired = inSync || leader.startOffset() == 0 ? 0 : expiredBefore(partition);
    long newer = 0;
    long older = 0;
    long abandoned = 0;
    boolean mayBePurged = false;
    for (int i = 0; i < logs.size(); i++) {
      ReplicaLog log = logs.get(i);
      OptionalLong current = Truncation.divergence(newest, log);
      if (current.isEmpty() || Truncation.divergence(leader, log).isEmpty()) {
        if (returned && newest.equals(leader) && log.startOffset() >= leader.startOffset()) {
          // Only the recent epochs of a leader that has returned are looked up. It was in sync, and
          // has all that is current.
          continue;
        }
        return new DataLoss(OptionalLong.empty(), 0, 0, 0, unseen, gone);
      }
      OffsetSet counted = inCommon(log, leader, logs.subList(0, i));
      long end = Math.min(log.endOffset(), current.getAsLong());
      long start = Math.max(log.startOffset(), leader.startOffset());
      older +=
          outside(
              counted, Math.max(log.startOffset(), expired), Math.min(end, leader.startOffset()));
      newer += outside(counted, start, end);
      abandoned += outside(counted, Math.max(log.startOffset(), end), log.endOffset());
      mayBePurged |= outside(counted, log.startOffset(), log.mayBePurgedBefore().orElse(0)) > 0;
    }
    long currentEnd = Math.min(leader.endOffset(), agreed.getAsLong());
    // Followers do not truncate what lies just before the elected log, so no election saves it.
    if (leader.startOffset() > currentEnd || (inSync && leader.startOffset() == currentEnd)) {
      // It holds nothing that is current: all of that is lost, not just its beginning.
      newer += older;
      older = 0;
    }
    boolean upperBound = newer + older + abandoned > 0 && (mayBePurged || anySparse(partition));
    return new DataLoss(
        OptionalLong.of(inSync ? newer : newer + older),
        inSync ? 0 : older,
        abandoned,
        Math.max(0, leader.endOffset() - Math.max(agreed.getAsLong(), leader.startOffset())),
        unseen,
        gone,
        upperBound ? Optional.of(true) : Optional.empty());
  }

  private static boolean anySparse(PartitionState partition) {
    return partition.replicas().stream()
        .anyMatch(replica -> replica.latestLog().flatMap(ReplicaLog::sparse).isPresent());
  }

  /**
   * Returns the offset before which the in-sync replicas had deleted the records too, so that no
   * election loses them.
   */
  private static long expiredBefore(PartitionState partition) {
    long first = Long.MAX_VALUE;
    for (Replica replica : partition.replicas()) {
      if (partition.wasInSync(replica.broker()) && replica.latestLog().isPresent()) {
        boolean intact = replica.flaws().stream().noneMatch(LogFlaw::seen);
        first = Math.min(first, intact ? replica.latestLog().get().startOffset() : 0);
      }
    }
    return first == Long.MAX_VALUE ? 0 : first;
  }

  /** Which of a log's records the elected log keeps or one of these logs has as well. */
  private static OffsetSet inCommon(ReplicaLog log, ReplicaLog leader, List<ReplicaLog> before) {
    OffsetSet ranges = OffsetSet.EMPTY;
    for (int i = -1; i < before.size(); i++) {
      ReplicaLog other = i < 0 ? leader : before.get(i);
      long end = Math.min(other.endOffset(), Truncation.divergence(other, log).orElse(0));
      ranges = ranges.union(OffsetSet.plain(other.startOffset(), end));
    }

    return ranges;
  }

  /** How many offsets from one to another are in none of these ranges. */
  private static long outside(OffsetSet ranges, long from, long to) {
    return from >= to ? 0 : OffsetSet.plain(from, to).minus(ranges).size();
  }
}
