package dev.kafkarecovery.check.groups;

import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.groups.LostCommits.State;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ConsumerGroups.Group;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.salvage.SalvagedEvidence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups whose state was in a partition of an internal topic that an election truncated.
 */
final class LostCommitSearch {
  private final ClusterHealth health;
  private final ConsumerGroups groups;
  private final RepairHistory history;
  private final SalvagedEvidence salvaged;

  LostCommitSearch(CheckInput evidence) {
    health = evidence.health();
    groups = evidence.groups();
    history = evidence.history();
    salvaged = evidence.salvaged();
  }

  boolean mayHaveLostShareState(Group group, Set<TopicPartition> partitions) {
    return group.share()
        && history.anyElection()
        && partitions.stream()
            .anyMatch(
                id -> health.shareState(group.name(), id).filter(history::rolledBack).isPresent());
  }

  /** Only the first complete listing after an election tells which groups are older than it. */
  List<RepairEvent> storedGroups() {
    List<RepairEvent> events = new ArrayList<>();
    List<PartitionHealth> coordinators = health.topic(ClusterHealth.OFFSETS);
    for (PartitionHealth coordinator : coordinators) {
      boolean listed = groups.complete() && !coordinator.mayHideRecords();
      if (listed
          && history.rolledBack(coordinator)
          && history.storedGroups(coordinator.id()).isEmpty()) {
        Set<String> names = new TreeSet<>();
        for (Group group : groups.groups()) {
          int index = ClusterHealth.coordinatorIndex(group.name(), coordinators.size());
          if (index == coordinator.id().partition()) {
            names.add(group.name());
          }
        }
        events.add(new RepairEvent.GroupsStored(coordinator.id(), names));
      }
    }
    return events;
  }

  /** For each group, the most that is known. Salvaged commits tell more than the election. */
  List<LostCommits> lostCommits() {
    Map<String, LostCommits> lost = new TreeMap<>();
    Map<String, Group> byName = new HashMap<>();
    for (Group group : groups.groups()) {
      byName.put(group.name(), group);
      byElection(group).ifPresent(commits -> lost.put(group.name(), commits));
    }
    for (PartitionHealth coordinator : health.topic(ClusterHealth.OFFSETS)) {
      if (groups.complete() && coordinator.service() != PartitionHealth.Service.STALLED) {
        for (var commits : salvaged.commits(coordinator.id()).entrySet()) {
          String name = commits.getKey();
          bySalvage(name, byName.get(name), commits.getValue(), coordinator.id())
              .ifPresent(lostCommits -> lost.put(name, lostCommits));
          if (history.diverged(coordinator)) {
            lost.putIfAbsent(
                name,
                new LostCommits(name, State.PAST_SALVAGED_COMMITS, coordinator.id().toString(), 0));
          }
        }
      }
    }
    return List.copyOf(lost.values());
  }

  /** The topics that these groups read, as far as they are not journalled yet. */
  List<RepairEvent> newReaders(List<LostCommits> lost) {
    Map<String, Set<String>> topics = new TreeMap<>();
    lost.forEach(commits -> topics.put(commits.group(), new TreeSet<>()));
    BiConsumer<String, Map<TopicPartition, ?>> reads =
        (group, commits) -> {
          Set<String> read = topics.get(group);
          if (read != null) {
            commits.keySet().forEach(id -> read.add(id.topic()));
          }
        };
    groups.groups().forEach(group -> reads.accept(group.name(), group.commits()));
    health
        .topic(ClusterHealth.OFFSETS)
        .forEach(partition -> salvaged.commits(partition.id()).forEach(reads));
    List<RepairEvent> events = new ArrayList<>();
    topics.forEach((group, read) -> {
      RepairEvent.CommitsLost event = new RepairEvent.CommitsLost(group, read);
      if (!history.affectedGroups().knows(event)) {
        events.add(event);
      }
    });
    return events;
  }

  private Optional<LostCommits> byElection(Group group) {
    if (!history.anyElection()) {
      return Optional.empty();
    }
    Optional<PartitionHealth> coordinator =
        health.coordinator(ClusterHealth.OFFSETS, group.name()).filter(history::rolledBack);
    if (coordinator.isPresent() && existedAtElection(group, coordinator.get().id())) {
      boolean hidden = coordinator.get().service() == PartitionHealth.Service.STALLED;
      State state = hidden ? State.POSSIBLY_LOST_AND_HIDDEN : State.POSSIBLY_LOST;
      return Optional.of(
          new LostCommits(group.name(), state, coordinator.get().id().toString(), 0));
    }
    if (mayHaveLostShareState(group, group.commits().keySet())) {
      return Optional.of(
          new LostCommits(
              group.name(), State.ACKNOWLEDGEMENTS_POSSIBLY_LOST, ClusterHealth.SHARE_STATE, 0));
    }
    return Optional.empty();
  }

  private boolean existedAtElection(Group group, TopicPartition coordinator) {
    Optional<Set<String>> stored = history.storedGroups(coordinator);
    return stored.isEmpty() || stored.get().contains(group.name());
  }

  /**
   * Compares a group's commits with its salvaged ones.
   *
   * @param group null if it no longer exists
   */
  private static Optional<LostCommits> bySalvage(
      String name, @Nullable Group group, Map<TopicPartition, Long> commits, TopicPartition where) {
    if (group == null || !group.commits().keySet().containsAll(commits.keySet())) {
      return Optional.of(new LostCommits(name, State.NO_COMMIT_LEFT, where.toString(), 0));
    }
    long behind = 0;
    for (Map.Entry<TopicPartition, Long> commit : commits.entrySet()) {
      behind += Math.max(0, commit.getValue() - group.commit(commit.getKey()).offset());
    }
    return behind == 0
        ? Optional.empty()
        : Optional.of(
            new LostCommits(name, State.BEHIND_SALVAGED_COMMITS, where.toString(), behind));
  }
}
