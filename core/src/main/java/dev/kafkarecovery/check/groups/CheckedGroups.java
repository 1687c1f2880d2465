package dev.kafkarecovery.check.groups;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ConsumerGroups.Group;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairHistory.Election;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Works out which groups a check has compared completely with the elections. What those commit
 * later belongs to the new history.
 */
record CheckedGroups(ClusterHealth health, ConsumerGroups groups, RepairHistory history) {
  /**
   * The events for the partitions of which the journal does not know this yet.
   *
   * @param incomplete groups of which an older position may be hidden, or may still arrive
   * @param unread partitions whose logs could not be compared
   */
  List<RepairEvent> events(Set<String> incomplete, Set<TopicPartition> unread) {
    Map<TopicPartition, Set<String>> hidden = hiddenStartOffsets();
    Map<Set<String>, List<PartitionHealth>> byHidden = new LinkedHashMap<>();
    for (PartitionHealth partition : health.partitions().values()) {
      if (partition.served()
          && !unread.contains(partition.id())
          && !history.withUnproven(partition).isEmpty()) {
        Set<String> shareGroups = hidden.getOrDefault(partition.id(), Set.of());
        byHidden.computeIfAbsent(shareGroups, any -> new ArrayList<>()).add(partition);
      }
    }
    boolean all = allGroupsListed();
    List<RepairEvent> events = new ArrayList<>();
    for (var entry : byHidden.entrySet()) {
      Set<String> unchecked = new TreeSet<>(incomplete);
      unchecked.addAll(entry.getKey());
      Set<String> checked = new TreeSet<>();
      groups.groups().forEach(group -> checked.add(group.name()));
      checked.removeAll(unchecked);
      List<TopicPartition> partitions = notJournalled(entry.getValue(), checked, all);
      if (!partitions.isEmpty()) {
        events.add(new RepairEvent.Examined(partitions, all ? unchecked : checked, all));
      }
    }
    return events;
  }

  private boolean allGroupsListed() {
    return groups.complete()
        && health.reassignmentsKnown()
        && health.cluster().gaps().isEmpty()
        && health.topic(ClusterHealth.OFFSETS).stream().noneMatch(PartitionHealth::mayHideRecords);
  }

  private List<TopicPartition> notJournalled(
      List<PartitionHealth> partitions, Set<String> checked, boolean all) {
    List<TopicPartition> open = new ArrayList<>();
    // Thousands of elections share their events, so a run of equal ones is compared only once.
    List<RepairEvent.Examined> compared = null;
    boolean journalled = false;
    for (PartitionHealth partition : partitions) {
      for (Election election : history.withUnproven(partition)) {
        if (!election.examined().equals(compared)) {
          compared = election.examined();
          journalled =
              (!all || election.fullyExamined()) && checked.stream().allMatch(election::examined);
        }
        if (!journalled) {
          open.add(partition.id());
          break;
        }
      }
    }
    return open;
  }

  /** The share groups whose start offset in a partition is not shown, or may be out of date. */
  private Map<TopicPartition, Set<String>> hiddenStartOffsets() {
    Map<TopicPartition, Set<String>> hidden = new HashMap<>();
    for (Group group : groups.groups()) {
      List<TopicPartition> ids = new ArrayList<>(group.unset());
      for (TopicPartition id : group.commits().keySet()) {
        if (group.share() && !history.elections(id).isEmpty() && stateMayBeHidden(group, id)) {
          ids.add(id);
        }
      }
      ids.forEach(id -> hidden.computeIfAbsent(id, any -> new TreeSet<>()).add(group.name()));
    }
    return hidden;
  }

  private boolean stateMayBeHidden(Group group, TopicPartition id) {
    return health.shareState(group.name(), id).filter(PartitionHealth::mayHideRecords).isPresent();
  }
}
