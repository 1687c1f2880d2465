package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent.Moving;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The moves, swaps and recreations of replicas that this tool began and did not see end. */
public final class ReassignmentLedger {
  private final Map<TopicPartition, Moving> moves = new HashMap<>();

  private final Set<TopicPartition> earlierMoves = new HashSet<>();
  private final Map<TopicPartition, RepairEvent.Swapping> swaps = new HashMap<>();
  private final Map<TopicPartition, RepairEvent.Recreating> recreations = new HashMap<>();

  /** Finished recreations. A check that read the cluster before the journal can still see them. */
  private final Map<TopicPartition, List<Integer>> reduced = new HashMap<>();

  ReassignmentLedger() {}

  void take(RepairEvent event) {
    if (event instanceof Moving moving) {
      moves.put(moving.id(), moving);
      earlierMoves.remove(moving.id());
      reduced.remove(moving.id());

    } else if (event instanceof RepairEvent.MoveClosed closed) {
      moves.remove(closed.id());
    } else if (event instanceof RepairEvent.Readded readded) {
      Optional.ofNullable(recreations.remove(readded.id()))
          .ifPresent(done -> reduced.put(readded.id(), done.without()));
    } else if (event instanceof RepairEvent.Recreating recreating) {
      recreations.put(recreating.id(), recreating);
    } else if (event instanceof RepairEvent.Swapping swap) {
      swaps.put(swap.id(), swap);
    }
  }

  void take(RepairResult result) {
    if (result.what() instanceof RepairChange.Move move && result.success()) {
      moves.remove(move.id());
    } else if (result.what() instanceof RepairChange.Advance advance
        && result.status() != RepairResult.Status.UNVERIFIED) {
      swaps.remove(advance.id());
    }
  }

  void newIncident() {
    earlierMoves.addAll(moves.keySet());
  }

  List<RepairEvent> unfinished() {
    List<RepairEvent> events = new ArrayList<>(moves.values());
    events.addAll(swaps.values());
    events.addAll(recreations.values());
    return events;
  }

  boolean awaitsReadding(TopicPartition id) {
    return recreations.containsKey(id);
  }

  /** The reassignment that this tool began, if it was not seen to complete. */
  public Optional<Moving> move(TopicPartition id) {
    return Optional.ofNullable(moves.get(id));
  }

  /**
   * The same if only its first step was sent, in this incident, and the brokers that it leaves are
   * still down.
   */
  public Optional<Moving> partlySent(PartitionHealth partition) {
    return move(partition.id())
        .filter(move -> !earlierMoves.contains(move.id()))
        .filter(move -> ReplicaMove.partlySent(partition, move.from(), move.to()))
        .filter(move ->
            partition.replicas().stream()
                .allMatch(id -> move.to().contains(id) || partition.down().contains(id)));
  }

  /**
   * Ends the moves that have completed, and those whose partitions became healthy on other
   * replicas, as when a broker returns.
   */
  public List<RepairEvent> endedMoves(ClusterHealth health) {
    List<RepairEvent> events = new ArrayList<>();
    for (Moving move : moves.values()) {
      PartitionHealth now = health.partitions().get(move.id());
      if (now == null
          || recreating(now).isPresent()
          || now.replicas().equals(reduced.get(move.id()))
          || !health.reassignmentsKnown()
          || !now.down().isEmpty()
          || now.reassignment().inFlight()) {
        continue;
      }
      RepairResult planned = ReplicaMove.planned(move.id(), move.from(), move.to());
      if (!now.replicas().containsAll(move.to())) {
        events.add(new RepairEvent.MoveClosed(move.id()));
        events.add(
            new RepairEvent.Reported(
                planned.skipped(
                    "not completed: its replicas are %s, and all are live"
                        .formatted(now.replicas()))));
      } else if (now.served() && ReplicaMove.completed(now, move.to())) {
        events.add(new RepairEvent.Reported(planned.as(RepairResult.Status.NOT_NEEDED, "")));
      }
    }
    return events;
  }

  /** The swap of two replicas that was not seen to be undone, unless they have changed since. */
  public Optional<RepairEvent.Swapping> swap(PartitionHealth partition) {
    return swaps.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(swaps.get(partition.id()))
            .filter(swap -> List.of(swap.before(), swap.swapped()).contains(partition.replicas()));
  }

  /** The replica that was removed from this partition and not added again. */
  public Optional<RepairEvent.Recreating> recreating(PartitionHealth partition) {
    return recreations.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(recreations.get(partition.id()))
            .filter(recreating -> recreating.without().equals(partition.replicas()));
  }
}
