package dev.kafkarecovery.cli;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.LeaderChoices;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.JournalText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a command chooses leaders from.
 *
 * @param snapshot of the command's partitions, with the logs that were last seen
 * @param choices of earlier runs
 */
record ElectionBasis(
    RecoveryContext context,
    ClusterSnapshot snapshot,
    IncidentHistory history,
    LeaderChoices choices,
    Advice advice) {

  /** How much is read besides the command's partitions. */
  enum Reading {
    /** For {@code --yes}: nothing may delay the elections. */
    AT_ONCE,
    /** For {@code --yes} with {@code --wait}, which holds back what starting brokers bring. */
    VERDICTS,
    /** Somebody reads the output, and no change waits for it. */
    ESTIMATES,
    /** The same before a change, whose review warns of the findings that come first. */
    ALL
  }

  /**
   * @param watch null if no source tells of the brokers that do not serve
   */
  static ElectionBasis read(
      CommandAdvice sources,
      RecoveryContext opened,
      ClusterSnapshot seen,
      Targets targets,
      @Nullable RecoveryWatch watch,
      Reading reading,
      Output output)
      throws InterruptedException {
    RecoveryContext context = sources.connect(opened);
    Collector collector = sources.collector();
    ClusterSnapshot snapshot = context.log().lastSeen().withLastSeen(seen, targets);
    collector.take(snapshot);
    if (targets.listed().isPresent() && reading != Reading.AT_ONCE) {
      collector.readPartitions();
    }
    if (watch != null) {
      collector.readNodes(
          watch,
          switch (reading) {
            case AT_ONCE -> Collector.Patience.FIRST_ANSWER;
            case VERDICTS -> Collector.Patience.VERDICTS;
            case ESTIMATES, ALL -> Collector.Patience.ESTIMATES;
          });
    }
    IncidentHistory history =
        collector.readJournals(failure -> output.error(JournalText.notRecorded(failure)));
    if (reading == Reading.ALL) {
      var unused = sources.withFindings();
    }
    return new ElectionBasis(
        context,
        snapshot,
        history,
        context.log().lastSeen().choices(snapshot, history),
        sources.adviceAsTyped());
  }

  /** Later reviews are compared with the leaders of this plan. */
  void planned(RecoveryPlan plan) {
    Map<TopicPartition, PartitionState> states = new HashMap<>();
    snapshot.partitions().forEach(partition -> states.put(partition.id(), partition));
    for (PlannedElection election : plan.elections()) {
      choices.planned(Objects.requireNonNull(states.get(election.id())), election.leader());
    }
  }

  /**
   * Journals what was seen; gives why it could not.
   *
   * @param reviewed whether the leaders were shown, so that the next review is compared with them
   */
  Optional<String> record(boolean reviewed) {
    try {
      context.remember(List.of(), reviewed ? choices.takeUnrecorded() : List.of());
      return Optional.empty();
    } catch (FileException e) {
      return Optional.of(JournalText.notRecorded(e));
    }
  }
}
