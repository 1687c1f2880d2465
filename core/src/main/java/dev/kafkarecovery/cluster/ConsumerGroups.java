package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Map;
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
    Set<TopicPartition> unavailable,
    List<String> unknown) {
  public static final ConsumerGroups NONE =
      new ConsumerGroups(List.of(), Map.of(), Set.of(), List.of());

  /** A group is active while it has members. A share group's commits are its start offsets. */
  public record Group(
      String name, boolean active, boolean share, Map<TopicPartition, GroupCommit> commits) {}

  public boolean complete() {
    return unavailable.isEmpty() && unknown.isEmpty();
  }
}
