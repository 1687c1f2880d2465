package dev.kafkarecovery.screen;

import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.presenter.StepRow;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.Binding;
import dev.kafkarecovery.ui.LineInput;
import dev.kafkarecovery.ui.TextScreen;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The main screen's table: the partitions, then the steps that follow, under one cursor. */
final class RecoveryTable {
  /** The verdict is left out before the steps get fewer lines than this. */
  private static final int MIN_STEP_LINES = 5;

  private final Session session;
  private final PartitionTable partitions;
  private final TablePane pane;
  private final StepsPane steps;
  private boolean onSteps;
  private boolean offline = true;

  RecoveryTable(Session session, PartitionTable partitions) {
    this.session = session;
    this.partitions = partitions;
    pane = new TablePane(session.incident(), partitions);
    steps = new StepsPane(() -> partitions.filter().isEmpty() ? session.steps() : List.of());
  }

  /** The cursor goes to the steps when the last partition is online, and back at a new outage. */
  void update() {
    steps.update(session.incident().advice().steps());
    boolean now = !session.incident().decisions().isEmpty();
    if (now != offline) {
      offline = now;
      onSteps = !now;
    }
  }

  /** The step under the cursor; empty while that is on the partitions. */
  Optional<StepRow> step() {
    return onSteps || partitions.rows().isEmpty() ? steps.cursor() : Optional.empty();
  }

  void move(int by) {
    if (step().isPresent()) {
      onSteps = steps.position() + by >= 0;
      steps.moveTo(steps.position() + by);
      if (!onSteps) {
        partitions.move(partitions.rows().size());
      }
    } else if (by > 0
        && !steps.isEmpty()
        && partitions.position() >= partitions.rows().size() - 1) {
      onSteps = true;
      steps.moveTo(0);
    } else {
      partitions.move(by);
    }
  }

  void goToNextStep() {
    onSteps = nextRepair().isPresent();
    nextRepair().ifPresent(steps::goTo);

    partitions.goToNextStep();
  }

  Optional<StepRow> rowOf(Step step) {
    return steps.rowOf(step);
  }

  /** The row of the first step that has one, unless a step for partitions comes before it. */
  Optional<StepRow> nextRepair() {
    for (Step step : session.incident().advice().steps()) {
      Optional<StepRow> row = steps.rowOf(step);
      if (row.isPresent() || !step.groups().isEmpty()) {
        return row;
      }
    }
    return Optional.empty();
  }

  boolean atNextRepair() {
    return step().map(StepRow::key).equals(nextRepair().map(StepRow::key));
  }

  void home() {
    onSteps = false;
    partitions.move(-partitions.rows().size());
  }

  void end() {
    if (step().isPresent()) {
      steps.moveTo(Integer.MAX_VALUE);
    } else {
      partitions.move(partitions.rows().size());
    }
  }

  /** Gives the keys for partitions their meaning on a step. */
  void bindStep(App app, StepRow step, List<Binding> bindings) {
    bindings.removeIf(
        one ->
            !Collections.disjoint(
                one.keys(),
                List.of(
                    Key.of(' '),
                    Key.of('o'),
                    Key.of('c'),
                    Key.of('/'),
                    Key.of('a'),
                    Key.of(Key.Kind.ENTER))));
    Runnable details = () -> app.open(TextScreen.of(app, step.problem(), step.details()));
    bindings.replaceAll(Binding::ifRoom);
    bindings.add(
        0, Binding.of(Key.Kind.ENTER, "details", "show the details of this step", details));
    bindings.add(
        1,
        Binding.of(
            'c',
            step.review().isPresent() ? "review step" : "",
            "review this step, then apply it",
            step.review().orElse(details)));
  }

  /**
   * Gives the number of lines that it used.
   *
   * @param extra how many of the lines come and go as the cursor moves
   * @param live whether what is shown is true now
   */
  int draw(Canvas canvas, int extra, Optional<LineInput> filter, boolean live) {
    int width = canvas.width();
    TextScreen.Line verdict =
        session
            .checks()
            .verdict(
                session.operations().running()
                    || session.steps().stream().anyMatch(row -> row.role() != Role.DIM));
    boolean allSeen =
        session.incident().snapshot().filter(seen -> !seen.mayHidePartitions()).isPresent();
    List<String> closing =
        live && allSeen && !offline && partitions.filter().isEmpty()
            ? Text.wrap(verdict.text(), width - 4)
            : List.of();
    int wanted = steps.height(width) + closing.size();
    // The part with the cursor gets the room.
    int least = step().isPresent() ? (offline ? 3 : 0) : canvas.height() * 2 / 3;
    int above = Math.min(canvas.height(), Math.max(least, canvas.height() - wanted));
    int y =
        above < (partitions.rows().isEmpty() && filter.isEmpty() ? 3 : 2)
            ? 0
            : Math.min(
                above,
                pane.draw(canvas.part(0, 0, width, above), extra, filter, live, step().isEmpty()));
    for (String done : session.checks().done()) {
      if (y + wanted + 2 < canvas.height()) {
        canvas.put(3, y++, done, Role.DONE);
      }
    }
    if (!steps.isEmpty() && y + 1 < canvas.height()) {
      y += y > 0 && y + wanted < canvas.height() ? 1 : 0;
      int room = canvas.height() - y;
      int height =
          Math.min(
              steps.height(width),
              room - closing.size() >= MIN_STEP_LINES ? room - closing.size() : room);
      steps.draw(canvas.part(0, y, width, height), step().isPresent());
      y += height + (y + wanted < canvas.height() ? 1 : 0);
    }
    for (String line : closing) {
      canvas.put(3, y++, line, verdict.role());
    }
    return y;
  }

  boolean atTop() {
    return step().isEmpty()
        ? partitions.position() <= 0
        : partitions.rows().isEmpty() && steps.position() == 0;
  }
}
