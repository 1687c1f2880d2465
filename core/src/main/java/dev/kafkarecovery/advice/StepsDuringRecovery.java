package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.replicas.MoveRequest;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Orders the steps beside a log recovery, which can take hours and needs nobody's attention. */
record StepsDuringRecovery(StartingBrokers starting) {
  /** The repairs of partitions that were elected already. They get worse with every new record. */
  private static final Set<Stage> URGENT =
      EnumSet.of(Stage.REWINDS, Stage.TRANSACTIONS, Stage.REPLACED_KEYS, Stage.RESTORE);

  /** The steps that give up records. They stay behind the wait. */
  private static final Set<Action> LAST_RESORTS = EnumSet.of(Action.DECLARE_LOST, Action.RECREATE);

  /**
   * Returns the step, at a stage after the restore if it only concerns spare replicas that depend
   * on such a recovery.
   */
  Step staged(Step step) {
    Collection<Integer> brokers = step.action() == Action.WAIT ? step.nodes() : step.movesFrom();
    boolean theirOwn = !brokers.isEmpty() && brokers.stream().allMatch(starting::readWhileLoading);
    boolean lacksTargets =
        step.move().filter(MoveRequest::lowerReplicationFactor).isPresent()
            && starting.anyReadWhileLoading();
    return step.stage() == Stage.OFFLINE_REPLICAS && (theirOwn || lacksTargets)
        ? step.at(Stage.SETTINGS)
        : step;
  }

  /** Moves the wait, with its offer, behind the elections and repairs that need not wait. */
  void deferWait(List<Step> sorted) {
    int end = 0;
    for (int i = 0; i < sorted.size(); i++) {
      Step step = sorted.get(i);
      boolean urgent = step.finding().isPresent() && step.due() && URGENT.contains(step.stage());
      if (!urgent && step.stage().compareTo(Stage.BROKERS) >= 0) {
        break;
      }
      if (urgent || (step.action() == Action.ELECT && step.offlineCase().orElseThrow().elects())) {
        end = i + 1;
      }
    }
    List<Step> ahead = sorted.subList(0, end);
    if (ahead.stream().anyMatch(starting::isChoice)) {
      ahead.sort(
          Comparator.comparing(
              step -> starting.isChoice(step) || LAST_RESORTS.contains(step.action())));
    }
  }
}
