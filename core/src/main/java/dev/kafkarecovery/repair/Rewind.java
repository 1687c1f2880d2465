package dev.kafkarecovery.repair;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A committed offset past the point where the histories diverge.
 *
 * @param certain false if the commit may just as well belong to the leader's history
 * @param estimated true if no election is journalled, so that the histories may part earlier
 */
public record Rewind(
    String group,
    boolean active,
    TopicPartition id,
    GroupCommit commit,
    long to,
    boolean certain,
    boolean estimated) {

  /** The offsets that the group would skip. */
  public long distance() {
    return commit.offset() - to;
  }

  /** The groups of the completed rewinds among these results, by topic. */
  public static Map<String, Set<String>> groupsByTopic(List<RepairHistory.Entry> results) {
    Map<String, Set<String>> groups = new HashMap<>();
    for (RepairHistory.Entry entry : results) {
      if (entry.result().status() == RepairResult.Status.DONE
          && entry.result().what() instanceof RepairChange.Reset reset) {
        groups.computeIfAbsent(reset.id().topic(), any -> new TreeSet<>()).add(reset.group());
      }
    }
    return groups;
  }

  public RepairResult planned() {
    return planned(group, id, commit.offset(), to);
  }

  static RepairResult planned(String group, TopicPartition id, long from, long to) {
    return RepairResult.planned(new RepairChange.Reset(group, id, from, to));
  }

  /** The partition of the group's coordinator, if it refuses commits now. */
  public Optional<PartitionHealth> unwritable(ClusterHealth health) {
    return health.coordinator(ClusterHealth.OFFSETS, group).filter(PartitionHealth::belowMinIsr);
  }
}
