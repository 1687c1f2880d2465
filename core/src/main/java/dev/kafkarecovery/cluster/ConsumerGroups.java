package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The groups whose coordinators answered.
 *
 * @param unchecked groups without committed offsets that could be compared, with their type
 * @param unavailable partitions of {@code __consumer_offsets} whose coordinator did not answer
 * @param unknown what else could not be read, and why
 */
public record ConsumerGroups(
    List<Group> groups,
    Map<String, String> unchecked,
    Map<TopicPartition, CoordinatorFault> unavailable,
    List<String> unknown) {
  public static final ConsumerGroups NONE =
      new ConsumerGroups(List.of(), Map.of(), Map.of(), List.of());

  /** The type of a share group. */
  public static final String SHARE = "share";

  /**
   * A group is active while it has members. A share group's commits are its start offsets.
   *
   * @param unset a share group's partitions without a start offset. Kafka answers the same if the
   *     group has acknowledged nothing there, if its state is lost, and if that cannot be read
   */
  public record Group(
      String name,
      boolean active,
      boolean share,
      Map<TopicPartition, GroupCommit> commits,
      Set<TopicPartition> unset) {

    /** Its commit in one of the partitions of {@link #commits}. */
    public GroupCommit commit(TopicPartition id) {
      return Objects.requireNonNull(commits.get(id));
    }
  }

  public boolean complete() {
    return unavailable.isEmpty() && unknown.isEmpty();
  }
}
