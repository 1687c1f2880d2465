package dev.kafkarecovery.presenter;

import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.controller.ControllerCheck;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.terminal.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * A step after the elections, as a row of the main screen.
 *
 * @param key keeps the cursor on it while rows come and go
 * @param progress from 0 to 1 while it runs
 * @param details what it means, then who is affected
 * @param review empty if there is nothing to review
 */
public record StepRow(
    String key,
    String problem,
    String effect,
    String next,
    Role role,
    OptionalDouble progress,
    List<String> details,
    Optional<Runnable> review) {
  /** Whether this is the row of that step of the advisor. */
  public boolean takes(Step step) {
    return switch (step.action()) {
      case FINDING -> key.equals(step.finding().orElseThrow().kind().code());
      case RESTORE_CONTROLLER -> key.equals(ControllerCheck.NO_CONTROLLER.code());
      case SAVE ->
          key.equals(CollectStep.KEY) || key.equals(UnfinishedCheck.UNSAVED_RECORDS.code());
      case COPY_SEGMENTS -> key.equals(SegmentStep.KEY);
      case RESTORE_ORDER -> key.startsWith(OrderStep.KEY);
      default -> false;
    };
  }

  /** The same row while or after it is worked on, with a new first part of its details. */
  public StepRow showing(String state, OptionalDouble part, List<String> news) {
    return new StepRow(
        key,
        problem,
        effect,
        state,
        role,
        part,
        Stream.concat(news.stream(), details.stream()).toList(),
        review);
  }
}
