package dev.kafkarecovery.check.applications;

import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.salvage.topics.Recognition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A Kafka Streams application whose topics have lost records.
 *
 * <p>Its state is right if it holds the results of exactly the input before its commits. That was
 * so before the election. It is so again once the changelogs have all their records back and the
 * group has moved past the restored input that it had read. Either change alone makes counts wrong.
 *
 * @param name its application ID, or a topic if that is unknown
 * @param topics its changelog and repartition topics that lost records
 * @param directory where the withheld records are
 */
public record StreamsState(
    String name,
    List<Recognition> topics,
    Advice advice,
    List<String> withheld,
    Optional<Path> directory) {
  /** What makes its state right. */
  public enum Advice {
    /** All that its own topics lost is salvaged, and its group can then be moved. */
    RESTORE_STATE,
    /** Its state already has the results of the restored input. */
    SKIP_INPUT,
    /** Its state fits its commits. */
    START,
    /** No restore and no change of offsets is known to make them fit. */
    REBUILD
  }

  static StreamsState of(
      String name,
      List<Recognition> topics,
      Set<String> used,
      CheckInput evidence,
      Losses losses,
      Optional<RereadingGroupSearch.Repeats> repeats) {
    Optional<ConsumerGroups.Group> group =
        evidence.groups().groups().stream()
            .filter(listed -> listed.name().equals(name))
            .findFirst();

    boolean hopeless =
        group.isEmpty()
            || used.stream().anyMatch(losses::unexamined)
            || commitsLost(name, evidence)
            || repeats.filter(RereadingGroupSearch.Repeats::unavoidable).isPresent();
    for (String topic : used) {
      // Its state may have the results of that input, and gets them again if the input is resent.
      boolean hadRead = evidence.history().affectedGroups().pastTruncation(topic).contains(name);
      hopeless |= hadRead && losses.missing(topic) && !losses.onlyWithheld(topic);
    }
    List<String> withheld = new ArrayList<>();
    for (Recognition recognition : topics) {
      String topic = recognition.topic();
      if (losses.onlyWithheld(topic)) {
        withheld.add(topic);
        hopeless |= group.isPresent() && hasRunSince(group.get(), topic, losses);
      } else {
        hopeless |= losses.missing(topic);
      }
      hopeless |= losses.overtaken(topic);
    }
    if (hopeless) {
      return new StreamsState(name, topics, Advice.REBUILD, List.of(), Optional.empty());
    }
    if (!withheld.isEmpty()) {
      return new StreamsState(
          name, topics, Advice.RESTORE_STATE, withheld, losses.directory(withheld.get(0)));
    }
    return new StreamsState(
        name,
        topics,
        repeats.isPresent() ? Advice.SKIP_INPUT : Advice.START,
        List.of(),
        Optional.empty());
  }

  /** Whether an election may have rolled back this group's commits. */
  static boolean commitsLost(String group, CheckInput evidence) {
    return evidence
        .health()
        .coordinator(ClusterHealth.OFFSETS, group)
        .filter(evidence.history()::diverged)
        .isPresent();
  }

  private static boolean hasRunSince(ConsumerGroups.Group group, String topic, Losses losses) {
    for (PartitionHealth partition : losses.diverged(topic)) {
      GroupCommit commit = group.commits().get(partition.id());
      if (commit != null && commit.offset() > losses.divergence(partition)) {
        return true;
      }
    }
    return group.active();
  }

  public String subject() {
    return "application " + name;
  }
}
