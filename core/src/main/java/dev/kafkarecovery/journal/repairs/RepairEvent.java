package dev.kafkarecovery.journal.repairs;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.ExternalElection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** What the journal keeps for the repairs: evidence, what is left to undo, and results. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "diverged", value = RepairEvent.Diverged.class),
  @JsonSubTypes.Type(name = "foreign", value = RepairEvent.ExternalElectionsFound.class),
  @JsonSubTypes.Type(name = "searched", value = RepairEvent.SourcesSearched.class),
  @JsonSubTypes.Type(name = "commit-seen", value = RepairEvent.CommitSeen.class),
  @JsonSubTypes.Type(name = "commit-closed", value = RepairEvent.CommitClosed.class),
  @JsonSubTypes.Type(name = "examined", value = RepairEvent.Examined.class),
  @JsonSubTypes.Type(name = "groups-stored", value = RepairEvent.GroupsStored.class),
  @JsonSubTypes.Type(name = "commits-lost", value = RepairEvent.CommitsLost.class),
  @JsonSubTypes.Type(name = "accepted", value = RepairEvent.Accepted.class),
  @JsonSubTypes.Type(name = "setting", value = RepairEvent.Setting.class),
  @JsonSubTypes.Type(name = "setting-closed", value = RepairEvent.SettingClosed.class),
  @JsonSubTypes.Type(name = "moving", value = RepairEvent.Moving.class),
  @JsonSubTypes.Type(name = "move-closed", value = RepairEvent.MoveClosed.class),
  @JsonSubTypes.Type(name = "swapping", value = RepairEvent.Swapping.class),
  @JsonSubTypes.Type(name = "recreating", value = RepairEvent.Recreating.class),
  @JsonSubTypes.Type(name = "readded", value = RepairEvent.Readded.class),
  @JsonSubTypes.Type(name = "result", value = RepairEvent.Reported.class),
  @JsonSubTypes.Type(name = "checked", value = RepairEvent.Checked.class)
})
public sealed interface RepairEvent {
  /** What to journal before an election: the divergence, and the commits that are known. */
  static List<RepairEvent> beforeElection(Divergence divergence, Map<String, Long> committed) {
    List<RepairEvent> events = new ArrayList<>(List.of(new Diverged(divergence)));
    for (Map.Entry<String, Long> commit : committed.entrySet()) {
      OptionalLong rewindTo = divergence.rewindTo(commit.getValue());
      if (rewindTo.isPresent()) {
        events.add(
            new CommitSeen(
                commit.getKey(),
                divergence.id(),
                commit.getValue(),
                rewindTo.getAsLong(),
                divergence.epoch(),
                /* predates= */ true,
                /* epochless= */ false));
      }
    }
    return events;
  }

  /**
   * Written before an election, and again if another replica became the leader.
   *
   * @param returned present if a leader came back with less instead, which may be found after later
   *     outages
   */
  record Diverged(Divergence divergence, Optional<Boolean> returned) implements RepairEvent {
    public Diverged(Divergence divergence) {
      this(divergence, Optional.empty());
    }
  }

  /** All elections of a partition that others made, oldest first. Replaces an earlier list. */
  record ExternalElectionsFound(TopicPartition id, List<ExternalElection> elections)
      implements RepairEvent {}

  /** Where a run that found such elections had looked. */
  record SourcesSearched(List<ElectionTraces.Searched> sources) implements RepairEvent {}

  /**
   * A commit that may belong to another history.
   *
   * @param epoch that of the first divergence that concerns it
   * @param predates whether it is known to be older than that election
   * @param epochless whether it is known to lack a leader epoch by which a consumer would go back
   *     far enough
   */
  record CommitSeen(
      String group,
      TopicPartition id,
      long offset,
      long rewindTo,
      int epoch,
      boolean predates,
      boolean epochless)
      implements RepairEvent {}

  /** That commit was replaced, or the operator chose to keep it. */
  record CommitClosed(String group, TopicPartition id, Optional<GroupCommit> kept)
      implements RepairEvent {}

  /**
   * These groups' commits were compared with these partitions' divergences. What they commit later
   * belongs to the new history.
   *
   * @param all whether this holds for all groups, also later ones, but for the named ones; else it
   *     holds for the named ones alone
   */
  record Examined(List<TopicPartition> partitions, Set<String> groups, boolean all)
      implements RepairEvent {}

  /** The groups of an elected partition of __consumer_offsets. Later ones lost nothing in it. */
  record GroupsStored(TopicPartition coordinator, Set<String> groups) implements RepairEvent {}

  /** A group that reads these topics may have lost recent commits. */
  record CommitsLost(String group, Set<String> topics) implements RepairEvent {}

  /** The operator accepted that a group cannot be checked. */
  record Accepted(String group) implements RepairEvent {}

  /**
   * A temporary setting, written before it is sent.
   *
   * @param previous the topic's or broker's own value; empty if it inherited one
   * @param values every value that was sent since, the newest last
   * @param minIsr the minimum ISR that was in force, inherited or not
   */
  record Setting(SettingKey key, Optional<String> previous, List<String> values, OptionalInt minIsr)
      implements RepairEvent {
    public String value() {
      return values.get(values.size() - 1);
    }
  }

  /** A temporary setting is no longer in force. */
  record SettingClosed(SettingKey key) implements RepairEvent {}

  /** A reassignment of this tool, written before it is sent. */
  record Moving(TopicPartition id, List<Integer> from, List<Integer> to) implements RepairEvent {}

  /** This broker is about to be removed from an assignment, and added again. */
  record Recreating(TopicPartition id, int broker, List<Integer> before) implements RepairEvent {
    public List<Integer> without() {
      return before.stream().filter(other -> other != broker).toList();
    }
  }

  /** The replica of that recreation is assigned again. A move that it held up stays open. */
  record Readded(TopicPartition id) implements RepairEvent {}

  /** Nothing more will be sent for that reassignment. */
  record MoveClosed(TopicPartition id) implements RepairEvent {}

  /** The last two replicas of this assignment are about to be swapped for a moment. */
  record Swapping(TopicPartition id, List<Integer> before) implements RepairEvent {
    public List<Integer> swapped() {
      List<Integer> order = new ArrayList<>(before);
      Collections.swap(order, order.size() - 2, order.size() - 1);
      return order;
    }
  }

  /** Replaces an earlier result for the same subject and change. */
  record Reported(RepairResult result) implements RepairEvent {}

  /** The findings of a check, if they differ from the last ones. */
  record Checked(List<FindingSummary> findings) implements RepairEvent {}
}
