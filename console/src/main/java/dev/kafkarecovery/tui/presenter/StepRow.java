package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * A row of the list of steps.
 *
 * @param key keeps the cursor on it while rows come and go
 * @param cost its cost or its reason; while it runs and afterwards, how it goes
 * @param progress from 0 to 1 while it runs
 * @param details what it means, then who is affected
 * @param review empty if there is nothing to review. While the step runs, this offers to stop it
 */
public record StepRow(
    String key,
    State state,
    String title,
    String cost,
    OptionalDouble progress,
    List<String> details,
    Optional<Runnable> review) {

  /** How far a step is. */
  public enum State {
    OPEN,
    RUNNING,
    FAILED,
    FINISHED,
    /** The recovery is done without it. */
    OPTIONAL
  }

  public static StepRow of(
      String key, State state, String title, String cost, List<String> details) {
    return new StepRow(
        key, state, Words.capital(title), cost, OptionalDouble.empty(), details, Optional.empty());
  }

  public StepRow reviewedBy(Runnable action) {
    return new StepRow(key, state, title, cost, progress, details, Optional.of(action));
  }

  public StepRow titled(String other) {
    return new StepRow(key, state, other, cost, progress, details, review);
  }

  /** Returns this row with the reason and the details of another one too. */
  public StepRow joining(StepRow other) {
    List<String> both = new ArrayList<>(details);
    both.addAll(other.details);
    return new StepRow(key, state, title, cost + "; " + other.cost, progress, both, review);
  }

  /** The same row in another state, with a new first part of its details. */
  StepRow showing(State now, String how, OptionalDouble part, List<String> news) {
    return new StepRow(
        key,
        now,
        title,
        how,
        part,
        Stream.concat(news.stream(), details.stream()).toList(),
        review);
  }

  /** Whether this is the row of that step of the advisor. */
  public boolean takes(Step step) {
    return switch (step.action()) {
      case FINDING ->
          key.equals(step.finding().orElseThrow().kind().code())
              || (key.equals(RepairPresenter.MOVE) && step.movesReplicas())
              || (key.equals(SavePresenter.KEY) && SavePresenter.asksForSave(step));
      case SAVE ->
          key.equals(SavePresenter.KEY) || key.equals(UnfinishedCheck.UNSAVED_RECORDS.code());
      case SAVE_DIFFERENCES -> key.equals(DifferencesPresenter.KEY);
      case COPY_SEGMENTS -> key.equals(SegmentPresenter.KEY);
      case RESTORE_ORDER -> key.startsWith(OrderPresenter.KEY);
      default -> false;
    };
  }
}
