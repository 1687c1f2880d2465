package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.LastSeenLogs;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The operator's choices for offline partitions, and which of them are not journalled yet. Not
 * thread-safe.
 */
public final class LeaderChoices {
  private final Map<TopicPartition, LeaderChoice> choices = new LinkedHashMap<>();
  private final Set<TopicPartition> unrecorded = new LinkedHashSet<>();

  /** Takes a choice from a journal, if the partition is still in that outage. */
  public void resume(LeaderChoice choice, PartitionState now, LastSeenLogs logs) {
    if (now.offline()
        && choice.topicId().equals(now.topicId())
        && logs.sameOutage(now, choice.leaderEpoch())) {
      choices.put(choice.id(), choice);
    }
  }

  /** Takes over the choices of an earlier run. */
  public void resume(LeaderChoices earlier) {
    choices.putAll(earlier.choices);
  }

  public Collection<LeaderChoice> all() {
    return choices.values();
  }

  public Optional<LeaderChoice> of(TopicPartition id) {
    return choices.isEmpty() ? Optional.empty() : Optional.ofNullable(choices.get(id));
  }

  private LeaderChoice of(PartitionState partition) {
    LeaderChoice known = choices.get(partition.id());
    if (known != null) {
      return known;
    }
    return new LeaderChoice(
        partition.id(),
        partition.topicId(),
        partition.leaderEpoch(),
        Optional.empty(),
        Optional.empty(),
        OptionalInt.empty(),
        "");
  }

  /** With no leader, the partition follows the recommendation again. */
  public void override(PartitionState partition, OptionalInt leader) {
    LeaderChoice old = of(partition);
    put(
        partition,
        leader.stream()
            .mapToObj(broker -> new LeaderChoice.Named(broker, LeaderChoice.Source.OVERRIDE))
            .findFirst(),
        old.agreed(),
        old.reviewed(),
        old.note());
  }

  /** A plan or a confirmed review names this leader. An override of it stays one. */
  public void agree(PartitionState partition, int leader, LeaderChoice.Source source) {
    LeaderChoice old = of(partition);
    Optional<LeaderChoice.Named> named = Optional.of(new LeaderChoice.Named(leader, source));
    boolean recorded = !unrecorded.contains(partition.id());
    put(
        partition,
        old.designated()
            .filter(
                prior -> prior.leader() == leader && prior.source() == LeaderChoice.Source.OVERRIDE)
            .or(() -> named),
        named,
        source == LeaderChoice.Source.APPROVAL ? OptionalInt.of(leader) : old.reviewed(),
        old.note());
    if (recorded && source == LeaderChoice.Source.APPROVAL) {
      // The election journals its decisions itself.
      unrecorded.remove(partition.id());
    }
  }

  /** A tool wrote a plan with this leader. What a console designated stays. */
  public void planned(PartitionState partition, int leader) {
    LeaderChoice old = of(partition);
    put(
        partition,
        old.designated(),
        Optional.of(new LeaderChoice.Named(leader, LeaderChoice.Source.PLAN)),
        old.reviewed(),
        old.note());
  }

  /** A review shows this leader; gives the plan or review that named another. */
  public Optional<LeaderChoice.Named> review(PartitionState partition, int leader) {
    LeaderChoice old = of(partition);
    boolean recorded =
        old.reviewed().orElse(-1) == leader
            && old.leaderEpoch() == partition.leaderEpoch()
            && old.topicId().equals(partition.topicId());
    if (!recorded) {
      put(partition, old.designated(), old.agreed(), OptionalInt.of(leader), old.note());
    }
    return old.replacedBy(leader);
  }

  public void note(PartitionState partition, String note) {
    LeaderChoice old = of(partition);
    put(partition, old.designated(), old.agreed(), old.reviewed(), note);
  }

  private void put(
      PartitionState partition,
      Optional<LeaderChoice.Named> designated,
      Optional<LeaderChoice.Named> agreed,
      OptionalInt reviewed,
      String note) {
    LeaderChoice next =
        new LeaderChoice(
            partition.id(),
            partition.topicId(),
            partition.leaderEpoch(),
            designated,
            agreed,
            reviewed,
            note);
    if (!next.equals(choices.put(partition.id(), next))) {
      unrecorded.add(partition.id());
    }
  }

  /** Forgets the choices whose outage is over. */
  public void retain(Predicate<LeaderChoice> open) {
    choices.values().removeIf(open.negate());
  }

  /** The choices that changed since the last call. */
  public List<LeaderChoice> takeUnrecorded() {
    List<LeaderChoice> changed =
        unrecorded.stream().sorted().map(choices::get).filter(Objects::nonNull).toList();

    unrecorded.clear();
    return changed;
  }
}
