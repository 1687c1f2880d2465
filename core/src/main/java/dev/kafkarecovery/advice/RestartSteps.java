package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Fits the steps to the verdicts on the restarts that failed log directories need. */
final class RestartSteps {
  private RestartSteps() {}

  static void apply(Evidence evidence, List<Step> steps) {
    for (Map.Entry<Integer, StartVerdict> restart : evidence.restarts().entrySet()) {
      Optional<StartRisk> harm = restart.getValue().risk(StartRisk.Kind.TRUNCATES_OTHERS);
      if (harm.isPresent()) {
        electFirst(restart.getKey(), Set.copyOf(harm.get().partitions()), steps);
      } else if (restart.getValue().without(StartRisk.Kind.INCOMPLETE_FOLLOWER).startable()) {
        addBeforeMove(restart.getKey(), steps);
      }
    }
  }

  /**
   * The partitions that the restart would harm are elected before it, and the others wait for it.
   */
  private static void electFirst(int broker, Set<TopicPartition> endangered, List<Step> steps) {
    for (Step step : List.copyOf(steps)) {
      if (repairs(step, broker)) {
        steps.remove(step);
        steps.add(step.at(Stage.AFTER_ELECTIONS));
      } else if (step.insteadOfRepair()
          && step.offlineCase().orElseThrow().actOn().contains(broker)) {
        steps.remove(step);
        List<OfflineGroup> parts = OfflineGroup.only(endangered, step.groups());
        if (!parts.isEmpty()) {
          steps.add(Step.of(step.stage(), Action.ELECT, List.of(), parts));
        }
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
