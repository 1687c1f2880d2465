package dev.kafkarecovery.repair;

import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
  private static final Pattern SUBJECT = Pattern.compile("(?s)group (.*) on (\\S+)-\\d+");

  /** The offsets that the group would skip. */
  public long distance() {
    return commit.offset() - to;
  }

  /** The groups of the completed rewinds among these results, by topic. */
  public static Map<String, Set<String>> groupsByTopic(List<RepairHistory.Entry> results) {
    Map<String, Set<String>> groups = new HashMap<>();
    results.stream()
        .map(RepairHistory.Entry::result)
        .filter(
            one ->
                one.action() == RepairResult.Action.REWIND
                    && one.status() == RepairResult.Status.DONE)
        .map(one -> SUBJECT.matcher(one.subject()))
        .filter(Matcher::matches)
        .forEach(
            subject ->
                groups
                    .computeIfAbsent(subject.group(2), any -> new TreeSet<>())
                    .add(subject.group(1)));
    return groups;
  }

  public RepairResult planned() {
    return planned(group, id, commit.offset(), to);
  }

  static RepairResult planned(String group, TopicPartition id, long from, long to) {
    return RepairResult.planned(
        RepairResult.Action.REWIND, "group %s on %s".formatted(group, id), from + " -> " + to);
  }
}
