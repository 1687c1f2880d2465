package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Offers the restart that a failed log directory needs before its replicas are moved. */
final class RestartSteps {
  private RestartSteps() {}

  static void addTo(Evidence evidence, List<Step> steps) {
    for (Map.Entry<Integer, StartVerdict> restart : evidence.restarts().entrySet()) {
      // These two risks have a remedy that the step names.
      StartVerdict remedied =
          restart
              .getValue()
              .without(StartRisk.Kind.INCOMPLETE_FOLLOWER)
              .without(StartRisk.Kind.REPLACED_BY_STALE);
      if (remedied.startable()) {
        addBeforeMove(restart.getKey(), steps);
      }
    }
  }

  /** Like a start, the restart makes the move of the broker's replicas needless. */
  private static void addBeforeMove(int broker, List<Step> steps) {
    if (steps.stream().noneMatch(step -> repairs(step, broker))) {
      Optional<Stage> move =
          steps.stream()
              .filter(step -> step.movesFrom().contains(broker))
              .map(Step::stage)
              .min(Comparator.naturalOrder());
      move.ifPresent(stage -> steps.add(Step.of(stage, Action.REPAIR_DIRS, List.of(broker))));
    }
  }

  private static boolean repairs(Step step, int broker) {
    return step.action() == Action.REPAIR_DIRS && step.nodes().contains(broker);
  }
}
