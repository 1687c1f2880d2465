package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The consumer groups of each topic that an incident has affected, even if they are repaired. */
public record AffectedGroups(
    Map<String, Set<String>> pastTruncation,
    Map<TopicPartition, Set<String>> byPartition,
    Map<String, Set<String>> lostCommits) {
  public AffectedGroups() {
    this(new TreeMap<>(), new HashMap<>(), new TreeMap<>());
  }

  void take(RepairEvent event) {
    if (event instanceof RepairEvent.CommitSeen seen) {
      addPastTruncation(seen.group(), seen.id());
    } else if (event instanceof RepairEvent.Reported reported
        && reported.result().movedOn()
        && reported.result().what() instanceof RepairChange.Reset reset) {
      addPastTruncation(reset.group(), reset.id());
    } else if (event instanceof RepairEvent.CommitsLost lost) {
      for (String topic : lost.topics()) {
        lostCommits.computeIfAbsent(topic, any -> new TreeSet<>()).add(lost.group());
      }
    }
  }

  private void addPastTruncation(String group, TopicPartition id) {
    pastTruncation.computeIfAbsent(id.topic(), any -> new TreeSet<>()).add(group);
    byPartition.computeIfAbsent(id, any -> new TreeSet<>()).add(group);
  }

  /** Those with a commit that belonged, or may have belonged, to truncated records. */
  public List<String> pastTruncation(String topic) {
    return List.copyOf(pastTruncation.getOrDefault(topic, Set.of()));
  }

  /** The same in one partition. */
  public Set<String> pastTruncation(TopicPartition id) {
    return byPartition.getOrDefault(id, Set.of());
  }

  /** Those that may have lost recent commits. */
  public List<String> lostCommits(String topic) {
    return List.copyOf(lostCommits.getOrDefault(topic, Set.of()));
  }

  /** Whether this event would add nothing. */
  public boolean knows(RepairEvent.CommitsLost lost) {
    return lost.topics().stream()
        .allMatch(topic -> lostCommits.getOrDefault(topic, Set.of()).contains(lost.group()));
  }
}
