package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.Stage;
import java.util.Optional;

/** The keys of the main screen that take the steps without a review. */
final class StepKeys {
  private StepKeys() {}

  /** The key that {@code c} stands for; empty if it shows the step's details. */
  static Optional<Character> of(Advice advice, Step step) {
    return switch (step.action()) {
      case ADD_READER -> Optional.of('R');
      case KEEP_ALL_DOWN, RESTORE_CONTROLLER, START_CONTROLLERS -> Optional.of('Q');
      case FINDING -> step.stage() == Stage.CONTROLLER ? Optional.of('Q') : Optional.empty();
      case HOLD_POD,
          RESTORE_HOLD,
          AWAIT_VOTER,
          RESUME_OPERATOR,
          END_HOLD,
          STOP_STARTING,
          START,
          START_AT_RISK,
          START_UNCOMPARED,
          SAVE_LATER,
          FIX,
          FIX_LOG,
          SETTLE_VERDICT,
          CHECK_PROCESS,
          KEEP_DOWN,
          READ_DISK ->
          Optional.of('f');
      case REPAIR_DIRS -> advice.needsRestart(step) ? Optional.empty() : Optional.of('f');
      case SUPPLY_DIRS -> Optional.of('r');
      case CHECK, SEARCH_ELECTIONS -> Optional.of('p');
      case AWAIT_ANSWER -> Optional.of('d');
      case DECLARE_LOST -> Optional.of('b');
      case AWAIT_LEADER -> Optional.of('o');
      case SAVE,
          SAVE_DIFFERENCES,
          INSPECT,
          STOP_EMPTY_LEADER,
          AWAIT_VERDICT,
          WAIT,
          COPY_SEGMENTS,
          ELECT,
          RECREATE,
          AWAIT_ELECTIONS,
          READ_SOURCES,
          RESTORE_ORDER ->
          Optional.empty();
    };
  }

  /** Whether this is a wait beside which an election is offered. */
  static boolean opensTopics(Advice advice, Step step) {
    return step.action() == Action.WAIT && advice.steps().stream().anyMatch(Step::insteadOfWaiting);
  }

  /** A sentence after a blank, if the step needs a disk that was not read. */
  static String hint(Advice advice, Step step) {
    if (step.insteadOfWaiting()) {
      return " v shows the cost for each topic, and space selects one.";
    }
    if (opensTopics(advice, step)) {
      return " If you cannot wait, c shows the cost for each topic.";
    }
    if (step.action() == Action.START && advice.pod(step.nodes().get(0)).isEmpty()) {
      return " Do that outside the console.";
    }
    if (advice.needsReaders(step)) {
      return " R adds one.";
    }
    if (step.action() == Action.READ_SOURCES) {
      return " It is tried again; a changed option needs a restart of the console.";
    }
    boolean unread =
        step.action() == Action.SAVE
            && !step.nodes().stream().allMatch(node -> advice.start(node).logsCompared());
    return unread || step.action() == Action.READ_DISK ? " r reads a disk." : "";
  }
}
