package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A committed offset that a group should not, or cannot, go on from.
 *
 * @param share whether it is a share group's start offset
 * @param logEnd the leader's log end
 * @param certain false if the commit may just as well belong to the leader's history
 * @param estimated true if no election is journalled, so that the histories may part earlier
 * @param staleEpoch whether the commit's leader epoch was taken to be out of date, and ignored
 */
public record Rewind(
    String group,
    boolean active,
    boolean share,
    TopicPartition id,
    GroupCommit commit,
    long to,
    long logEnd,
    Cause cause,
    boolean certain,
    boolean estimated,
    boolean staleEpoch) {
  /** What is wrong with the commit. */
  public enum Cause {
    /** It lies past the point where the histories diverge. */
    DIVERGED,
    /** Its leader epoch ends before it, and nothing else shows a truncation. */
    OLD_EPOCH,
    /** Its records were deleted. */
    BEFORE_LOG_START,
    /** Its batch is corrupt. If the end of that is unknown, {@code to} is the commit itself. */
    CORRUPT,
    /** It stands before restored records that the group had read before the election. */
    RESTORED
  }

  /** A change that is made only on request. */
  public static Rewind of(
      Cause cause, ConsumerGroups.Group group, TopicPartition id, long to, LeaderLog log) {
    return new Rewind(
        group.name(),
        group.active(),
        group.share(),
        id,
        group.commit(id),
        to,
        log.endOffset(),
        cause,
        /* certain= */ false,
        /* estimated= */ false,
        /* staleEpoch= */ false);
  }

  /** How far the group goes back; negative if it goes forward. */
  public long distance() {
    return commit.offset() - to;
  }

  /**
   * At most so many records of the present log would be read again. A share group forgets what it
   * acknowledged beyond its start offset.
   */
  public long again() {
    return Math.max(0, (share ? logEnd : Math.min(commit.offset(), logEnd)) - to);
  }

  /** The groups of the completed rewinds among these results, by topic. */
  public static Map<String, Set<String>> groupsByTopic(List<RepairHistory.Entry> results) {
    Map<String, Set<String>> groups = new HashMap<>();
    for (RepairHistory.Entry entry : results) {
      if (entry.result().status() == RepairResult.Status.DONE
          && entry.result().what() instanceof RepairChange.Reset reset
          && reset.to() < reset.from()) {
        groups.computeIfAbsent(reset.id().topic(), any -> new TreeSet<>()).add(reset.group());
      }
    }
    return groups;
  }

  public RepairResult planned() {
    return planned(group, id, commit.offset(), to);
  }

  public static RepairResult planned(String group, TopicPartition id, long from, long to) {
    return RepairResult.planned(new RepairChange.Reset(group, id, from, to));
  }

  /** The partition of the group's coordinator, if it refuses commits now. */
  public Optional<PartitionHealth> unwritable(ClusterHealth health) {
    return health.coordinator(ClusterHealth.OFFSETS, group).filter(PartitionHealth::belowMinIsr);
  }
}
