package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What the operator has chosen, or was shown, for an offline partition.
 *
 * @param designated the leader to elect whatever is recommended; empty to follow the recommendation
 * @param agreed the leader of the last plan or confirmed review
 * @param reviewed the leader in the last review
 */
public record LeaderChoice(
    TopicPartition id,
    String topicId,
    int leaderEpoch,
    Optional<Named> designated,
    Optional<Named> agreed,
    OptionalInt reviewed,
    String note) {
  /** Where a leader was named. */
  public enum Source {
    OVERRIDE,
    PLAN,
    APPROVAL,
    REVIEW
  }

  /** A leader, and where it was named. */
  public record Named(int leader, Source source) {}

  /** The override, plan or review that named another leader than this one. */
  public Optional<Named> replacedBy(int leader) {
    if (designated.isPresent()
        && designated.get().source() == Source.OVERRIDE
        && designated.get().leader() != leader) {
      return designated;
    }
    if (agreed.isPresent() && agreed.get().leader() != leader) {
      return agreed;
    }
    return reviewed.orElse(leader) == leader
        ? Optional.empty()
        : Optional.of(new Named(reviewed.getAsInt(), Source.REVIEW));
  }
}
