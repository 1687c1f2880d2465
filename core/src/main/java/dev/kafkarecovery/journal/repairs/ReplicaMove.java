package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * New replicas for a partition.
 *
 * @param size of the leader's local log in bytes; empty if unknown
 * @param resumed whether an earlier run has sent it already
 */
public record ReplicaMove(
    PartitionHealth partition,
    List<Integer> from,
    List<Integer> to,
    OptionalLong size,
    boolean resumed) {
  /** Moves are sent in this order. */
  public enum Urgency {
    INTERNAL,
    BLOCKED,
    OTHER
  }

  public static Urgency urgency(PartitionHealth partition) {
    if (partition.id().internal()) {
      return Urgency.INTERNAL;
    }
    return partition.belowMinIsr() ? Urgency.BLOCKED : Urgency.OTHER;
  }

  public TopicPartition id() {
    return partition.id();
  }

  public List<Integer> added() {
    List<Integer> added = new ArrayList<>(to);
    added.removeAll(from);
    return added;
  }

  /** The new replicas outside the ISR, including those of a reassignment that this one replaces. */
  public List<Integer> toCopy(PartitionHealth now) {
    List<Integer> open = new ArrayList<>(to);
    open.removeIf(id ->
        now.isr().contains(id)
            || (from.contains(id) && !partition.reassignment().adding().contains(id)));
    return open;
  }

  /** KRaft keeps waiting for a dropped new replica unless the new assignment adds another. */
  public boolean cancelsFirst() {
    return !resumed && cancelsFirst(partition, to);
  }

  public static boolean cancelsFirst(PartitionHealth partition, List<Integer> to) {
    return !partition
            .reassignment()
            .completion()
            .equals(Optional.of(Reassignment.Completion.ZOOKEEPER))
        && partition.replicas().containsAll(to)
        && !to.containsAll(partition.reassignment().adding());
  }

  /** Whether that cancellation deletes a replica that has caught up. */
  public boolean deletesInSyncReplica() {
    return cancelsFirst()
        && !Collections.disjoint(partition.reassignment().adding(), partition.isr());
  }

  /**
   * An assignment to send before {@link #to}, with only as many new replicas as the minimum ISR
   * needs. Lost brokers keep the other places, so an interrupted move keeps its replication factor.
   * Empty if that would not unblock the partition sooner.
   */
  public Optional<List<Integer>> firstStep() {
    if (resumed || !partition.belowMinIsr() || to.size() != from.size()) {
      return Optional.empty();
    }
    List<Integer> step = new ArrayList<>(to.stream().filter(from::contains).toList());
    long needed =
        partition.minIsr().orElseThrow()
            - step.stream().filter(id -> !partition.down().contains(id)).count();
    List<Integer> added = new ArrayList<>(added());
    if (needed <= 0 || needed >= added.size()) {
      return Optional.empty();
    }
    // Spreads the first copies over the target brokers, in the same way in every run.
    Collections.rotate(added, id().topic().hashCode() + id().partition());
    added.stream().limit(needed).forEach(step::add);
    from.stream().filter(id -> !to.contains(id)).limit(added.size() - needed).forEach(step::add);
    boolean untouched = !partition.reassignment().inFlight() && partition.replicas().equals(from);
    return untouched || partition.target().equals(step) ? Optional.of(step) : Optional.empty();
  }

  /** Whether a partition has some of the new replicas of this move, and no other change. */
  public boolean partlySent(PartitionHealth now) {
    return now.topicId().equals(partition.topicId()) && partlySent(now, from, to);
  }

  public static boolean partlySent(PartitionHealth now, List<Integer> from, List<Integer> to) {
    List<Integer> target = now.target();
    return !now.replicas().containsAll(to)
        && !from.containsAll(target)
        && target.size() >= to.size()
        && Collections.disjoint(now.reassignment().removing(), to)
        && now.replicas().stream().allMatch(id -> from.contains(id) || to.contains(id))
        && to.stream().filter(from::contains).allMatch(target::contains);
  }

  /** Whether the partition refused writes at the review, and its ISR is still too small. */
  public boolean blocked(PartitionHealth now) {
    return partition.belowMinIsr() && !now.satisfies(partition.minIsr().orElseThrow());
  }

  public boolean lowersReplicationFactor() {
    return to.size() < from.size();
  }

  /** The bytes that these moves copy; empty if any size is unknown. */
  public static OptionalLong bytes(Collection<ReplicaMove> moves) {
    long sum = 0;
    for (ReplicaMove move : moves) {
      long copies = (move.cancelsFirst() ? move.added() : move.toCopy(move.partition)).size();
      if (copies > 0 && move.size.isEmpty()) {
        return OptionalLong.empty();
      }
      sum += copies * move.size.orElse(0);
    }
    return OptionalLong.of(sum);
  }

  public RepairResult planned() {
    return planned(id(), from, to);
  }

  public static RepairResult planned(TopicPartition id, List<Integer> from, List<Integer> to) {
    return RepairResult.planned(new RepairChange.Move(id, from, to));
  }

  /** Whether an earlier run sent it, and it completed while nothing followed it. */
  public boolean completed() {
    return resumed && completed(partition, to);
  }

  static boolean completed(PartitionHealth now, List<Integer> to) {
    return !now.reassignment().inFlight()
        && Set.copyOf(now.replicas()).equals(Set.copyOf(to))
        && now.isr().containsAll(to);
  }
}
