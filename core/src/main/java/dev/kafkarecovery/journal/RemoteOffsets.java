package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The offsets that one partition has only in remote storage, and which of them are still to be
 * copied.
 */
public final class RemoteOffsets {
  private final Set<RemoteRange> ranges = new LinkedHashSet<>();
  private Optional<IncidentEvent.Segments> compared = Optional.empty();

  RemoteOffsets() {}

  void add(RemoteRange range) {
    ranges.add(range);
  }

  void add(IncidentEvent.Segments event) {
    compared = Optional.of(event);
  }

  /** A leader that returns with its whole log keeps every segment. */
  void returnedWhole() {
    compared = compared.filter(event -> event.nextLeader().isEmpty());
  }

  boolean any() {
    return !ranges.isEmpty() || compared.isPresent();
  }

  /** Returns them under this leader, whether or not they were copied since. */
  public List<RemoteRange> all(OptionalInt leader) {
    List<RemoteRange> all = new ArrayList<>(ranges);
    if (compared.isPresent() && (leader.isEmpty() || holdsFor(compared.get(), leader))) {
      for (Offsets lost : compared.get().lost()) {
        all.add(new RemoteRange(compared.get().id(), lost.from(), lost.to(), /* lost= */ true));
      }
    }
    return all;
  }

  /** What was found for another candidate does not hold for this leader. */
  private static boolean holdsFor(IncidentEvent.Segments event, OptionalInt leader) {
    return event.nextLeader().isEmpty() || event.nextLeader().equals(leader);
  }

  Optional<IncidentEvent.Segments> compared() {
    return compared;
  }

  /** What is still to be copied under this leader, in order and without overlaps. */
  List<RemoteRange> open(OptionalInt leader) {
    List<RemoteRange> open = new ArrayList<>();
    List<Offsets> listed = new ArrayList<>(dismissed());
    for (RemoteRange range : all(leader)) {
      for (Offsets left : unsaved(range, leader)) {
        for (Offsets part : left.without(listed)) {
          open.add(new RemoteRange(range.id(), part.from(), part.to(), range.lost()));
          listed.add(part);
        }
      }
    }
    open.sort(Comparator.comparingLong(RemoteRange::from));
    return open;
  }

  /** The parts that are neither saved nor safe under this leader. */
  private List<Offsets> unsaved(RemoteRange range, OptionalInt leader) {
    List<Offsets> done = new ArrayList<>(range.lost() ? List.of() : intact(leader));
    compared.ifPresent(event -> done.addAll(event.saved()));
    return new Offsets(range.from(), range.to()).without(done);
  }

  private List<Offsets> dismissed() {
    return compared.map(IncidentEvent.Segments::dismissed).orElse(List.of());
  }

  /**
   * Whether the segments that an election endangers are saved, or lie within the new leader's
   * history.
   */
  public boolean settled(PartitionState partition, int leader) {
    return !anyLeft(partition, leader, List.of());
  }

  /** Whether any of them is neither settled nor dismissed. */
  public boolean due(PartitionState partition, int leader) {
    return anyLeft(partition, leader, dismissed());
  }

  private boolean anyLeft(PartitionState partition, int leader, List<Offsets> givenUp) {
    OptionalInt next = OptionalInt.of(leader);
    for (RemoteRange range : RemoteRange.of(partition, leader)) {
      if (!Offsets.setOf(unsaved(range, next)).minus(Offsets.setOf(givenUp)).isEmpty()) {
        return true;
      }
    }
    return open(next).stream().anyMatch(RemoteRange::lost);
  }

  /** Whether the segments of an offline partition were compared with this leader in this outage. */
  public boolean listed(PartitionState partition, int leader) {
    return compared
        .filter(last -> last.nextLeader().equals(OptionalInt.of(leader)))
        .filter(last ->
            last.listedInEpoch().stream()
                .anyMatch(epoch -> PartitionState.sameOutage(epoch, partition.leaderEpoch())))
        .isPresent();
  }

  List<Offsets> intact(OptionalInt leader) {
    return compared
        .filter(event -> holdsFor(event, leader))
        .map(IncidentEvent.Segments::intact)
        .orElse(List.of());
  }

  /** Where the offsets end that this leader lacks; 0 if there are none. */
  long lostEnd(OptionalInt leader) {
    return all(leader).stream()
        .filter(RemoteRange::lost)
        .mapToLong(RemoteRange::to)
        .max()
        .orElse(0);
  }
}
