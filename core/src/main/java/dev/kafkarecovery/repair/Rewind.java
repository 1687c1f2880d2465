package dev.kafkarecovery.repair;

import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.TopicPartition;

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

  public RepairResult planned() {
    return planned(group, id, commit.offset(), to);
  }

  static RepairResult planned(String group, TopicPartition id, long from, long to) {
    return RepairResult.planned(
        RepairResult.Action.REWIND, "group %s on %s".formatted(group, id), from + " -> " + to);
  }
}
