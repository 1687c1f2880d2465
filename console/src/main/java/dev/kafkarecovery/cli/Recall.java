package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.history.IncidentHistory;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.LeaderChoices;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.text.MemoryText;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.UnsavedCheck;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A snapshot with what earlier runs saw and decided, for the commands that choose leaders. */
final class Recall {
  private final RecoveryContext context;
  private final ClusterSnapshot snapshot;
  private final LeaderChoices choices;
  private final IncidentHistory history;

  Recall(RecoveryContext context, ClusterSnapshot seen, Targets targets) {
    this.context = context;
    history = context.history();
    snapshot = context.log().witness().recall(seen, targets);
    choices = context.log().witness().choices(snapshot, history);
  }

  RecoveryContext context() {
    return context;
  }

  ClusterSnapshot snapshot() {
    return snapshot;
  }

  LeaderChoices choices() {
    return choices;
  }

  List<String> notices() {
    return Journals.notices(context.log(), history);
  }

  /** What the disks of stopped brokers hold that is not saved, now or by the journals. */
  UnsavedRecords unsaved(Map<Integer, BrokerRecovery> recovery, Output output) {
    return new UnsavedCheck(context)
        .run(history, recovery, failure -> output.error(MemoryText.notRecorded(failure)));
  }

  /** See {@link Journals#declaredEarlier}. */
  Optional<String> declaredEarlier(Set<Integer> given) {
    return Journals.declaredEarlier(history, snapshot, given);
  }

  /** Later reviews are compared with the leaders of this plan. */
  void planned(RecoveryPlan plan) {
    Map<TopicPartition, Integer> leaders =
        plan.elections().stream()
            .collect(Collectors.toMap(PlannedElection::id, PlannedElection::leader));
    snapshot
        .partitions()
        .forEach(
            partition ->
                Optional.ofNullable(leaders.get(partition.id()))
                    .ifPresent(leader -> choices.planned(partition, leader)));
  }

  /** Journals what was seen; gives why it could not. */
  Optional<String> recordLogs() {
    return record(List.of());
  }

  /** The same with the leaders that were shown, which the next review is compared with. */
  Optional<String> recordReview() {
    return record(choices.takeUnrecorded());
  }

  private Optional<String> record(List<LeaderChoice> shown) {
    try {
      context.remember(List.of(), shown);
      return Optional.empty();
    } catch (FileException e) {
      return Optional.of(MemoryText.notRecorded(e));
    }
  }
}
