package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Where other histories of a partition part from the log of its new leader.
 *
 * @param epoch the leader epoch while it was offline; the new leader writes in later ones
 * @param leaderEnd the new leader's log end at the election
 * @param branches empty if no consumer can have read anything that the leader lacks
 */
public record Divergence(
    TopicPartition id, String topicId, int epoch, long leaderEnd, List<Branch> branches) {
  /** The epoch of a divergence whose journal did not record it. Its topic ID is empty. */
  public static final int NO_EPOCH = -1;

  /**
   * Offsets at which another log holds, or may hold, records that the leader lacks.
   *
   * @param to empty if that log was not read
   * @param current whether consumers read this history last, rather than the leader's
   */
  public record Branch(long from, OptionalLong to, boolean current) {
    public static Branch unread(long from) {
      return new Branch(from, OptionalLong.empty(), /* current= */ true);
    }

    public boolean holds(long committed) {
      return from < committed && committed <= to.orElse(Long.MAX_VALUE);
    }
  }

  /** For an unread leader the log end is a placeholder, which {@link #endingAt} corrects. */
  public static Divergence of(PartitionState partition, int leader, DataLoss loss) {
    Optional<ReplicaLog> kept = partition.log(leader);
    long end = kept.map(ReplicaLog::endOffset).orElse(0L);
    List<Branch> branches = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      if (replica.broker() != leader && kept.isPresent() && replica.latestLog().isPresent()) {
        ReplicaLog other = replica.latestLog().get();
        long from = Truncation.divergence(kept.get(), other).orElse(end);
        if (from < other.endOffset()) {
          branches.add(
              new Branch(
                  from,
                  OptionalLong.of(other.endOffset()),
                  kept.get().endsBefore(other.lastEpoch(), other.endOffset())));
        }
      }
    }
    if (loss.lost().isEmpty() || !loss.unreadBrokers().isEmpty()) {
      // An unread log continues the newest one that was read.
      branches.add(
          Branch.unread(
              branches.stream().filter(Branch::current).mapToLong(Branch::from).min().orElse(end)));
    }
    return new Divergence(
        partition.id(),
        partition.topicId(),
        partition.leaderEpoch(),
        end,
        branches.size() < 2 ? List.copyOf(branches) : branches.stream().distinct().toList());
  }

  /** Where a commit made before the election has to go; empty if no other history holds it. */
  public OptionalLong rewindTo(long committed) {
    OptionalLong from =
        branches.stream().filter(branch -> branch.holds(committed)).mapToLong(Branch::from).min();
    return from.isEmpty() && committed > leaderEnd && !branches.isEmpty()
        ? OptionalLong.of(lowest())
        : from;
  }

  /**
   * Whether a commit made before the election cannot belong to the leader's history. A log that was
   * not read may have ended before the commit, so it proves nothing.
   */
  public boolean invalidates(long committed) {
    // Without an epoch, the leader's end is only a lower bound.
    return (committed > leaderEnd && epoch != NO_EPOCH)
        || branches.stream()
            .filter(branch -> branch.to().isPresent() || committed > leaderEnd)
            .anyMatch(branch -> branch.current() && branch.holds(committed));
  }

  /** The first offset that differs in any history. */
  public long lowest() {
    return branches.stream().mapToLong(Branch::from).min().orElse(leaderEnd);
  }

  /** Whether a later one of these elections chose a log without any record of this one's leader. */
  public boolean mayBeUndone(List<Divergence> all) {
    return all.stream().anyMatch(later -> later.epoch > epoch && later.leaderEnd <= leaderEnd);
  }

  /**
   * Returns the lowest offset at which this election is seen to have parted the histories, if it
   * was only measured afterwards. The log of an undone election may be any branch that a later
   * election has cut.
   */
  public long lowestAmong(List<Divergence> all) {
    long lowest = lowest();
    if (mayBeUndone(all)) {
      for (Divergence later : all) {
        if (later.epoch > epoch && !later.mayBeUndone(all)) {
          lowest = Math.min(lowest, later.lowest());
        }
      }
    }
    return lowest;
  }

  /** What holds if the present leader's log had this end; another end means another log. */
  public Divergence endingAt(long end) {
    if (end == leaderEnd || branches.isEmpty()) {
      return this;
    }
    // A shorter log may be a part of the designated one, and diverge where that does.
    Stream<Branch> possible =
        branches.stream()
            .filter(branch -> end < leaderEnd && branch.from() < end)
            .map(branch -> new Branch(branch.from(), branch.to(), /* current= */ false));
    return new Divergence(
        id, topicId, epoch, end, Stream.concat(possible, Stream.of(Branch.unread(end))).toList());
  }

  public Divergence with(Branch branch) {
    return new Divergence(
        id,
        topicId,
        epoch,
        leaderEnd,
        Stream.concat(branches.stream(), Stream.of(branch)).distinct().toList());
  }
}
