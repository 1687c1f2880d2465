package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.cli.options.RunOptions;
import dev.kafkarecovery.cli.output.Output;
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
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.partitions.JournalText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What a command chooses leaders from.
 *
 * @param snapshot of the command's partitions, with the logs that were last seen
 * @param choices of earlier runs
 */
public record ElectionBasis(
    RecoveryContext context,
    ClusterSnapshot snapshot,
    IncidentHistory history,
    LeaderChoices choices,
    Advice advice) {

  /** How much is read besides the command's partitions. */
  public enum Reading {
    /**
     * For an unattended election that may lose nothing, or has a time limit. Its closing check
     * gives the warnings.
     */
    AT_ONCE,
    /**
     * For other unattended elections: all that a review warns of, and no estimate of a log
     * recovery.
     */
    UNATTENDED,
    /** For the JSON of the older programs, which has no steps. */
    NO_STEPS,
    ALL;

    /** Returns what is read before an election with these options. */
    public static Reading beforeElection(RunOptions options, boolean waits, boolean limited) {
      if (!options.yes()) {
        return ALL;
      }
      boolean urgent = limited || options.maxLoss().equals(OptionalLong.of(0));
      return urgent && !waits && !options.dryRun() ? AT_ONCE : UNATTENDED;
    }
  }

  /**
   * Reads what the choice of leaders and its review depend on.
   *
   * @param watch null if no source tells of the brokers that do not serve
   */
  public static ElectionBasis read(
      CommandAdvice sources,
      RecoveryContext context,
      ClusterSnapshot seen,
      Targets targets,
      @Nullable RecoveryWatch watch,
      Reading wanted,
      Output output)
      throws InterruptedException {
    Collector collector = sources.collector();
    // A pod starts by itself, so its verdict can call for a hold before any election.
    // A disk that would stay different is harmless only if its broker is not starting.
    boolean needsVerdicts =
        !collector.evidence().pods().isEmpty()
            || seen.partitions().stream().anyMatch(Truncation::anyStaysDifferent);
    Reading reading = wanted == Reading.AT_ONCE && needsVerdicts ? Reading.UNATTENDED : wanted;
    ClusterSnapshot snapshot = context.log().lastSeen().withLastSeen(seen, targets);
    collector.take(snapshot);
    // Without files or an earlier election, a check finds nothing that an election could harm.
    boolean atOnce =
        reading == Reading.AT_ONCE
            || (reading == Reading.UNATTENDED
                && context.readOnly().isEmpty()
                && !sources.hasFiles()
                && !context.history().repairs().anyElection());
    if (targets.listed().isPresent() && !atOnce) {
      collector.readPartitions();
    }
    if (watch != null) {
      collector.readNodes(
          watch,
          switch (reading) {
            case AT_ONCE -> Collector.Patience.FIRST_ANSWER;
            case UNATTENDED -> Collector.Patience.VERDICTS;
            case NO_STEPS, ALL -> Collector.Patience.ESTIMATES;
          });
    }
    IncidentHistory history =
        collector.readJournals(failure -> output.error(JournalText.notRecorded(failure)));
    sources.remember();
    if (!atOnce && reading != Reading.NO_STEPS && needsCheck(sources.advice())) {
      var unused = sources.withFindings();
    }
    return new ElectionBasis(
        context,
        snapshot,
        history,
        context.log().lastSeen().choices(snapshot, history),
        sources.advice());
  }

  /** A watch reads again and again, and checks only when brokers or leaders have come or gone. */
  private static boolean needsCheck(Advice advice) {
    int offline = advice.partitions().decisions().size();
    return advice
            .findings()
            .filter(found -> found.evidence(ReplicaCheck.OFFLINE).size() == offline)
            .isEmpty()
        || advice.steps().stream().anyMatch(step -> step.action() == Action.CHECK);
  }

  /** Returns this basis without the lost brokers that only the journals name. */
  public ElectionBasis asTyped(CommandAdvice sources) {
    return new ElectionBasis(context, snapshot, history, choices, sources.adviceAsTyped());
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
