package dev.kafkarecovery.screen;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.finding.Stage;
import dev.kafkarecovery.presenter.StepRow;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.NextText;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The advisor's next step above the table, with the keys that take it.
 *
 * @param onTable whether the cursor is on the partitions
 */
record NextLine(Advice advice, PartitionTable table, RecoveryTable rows, boolean onTable) {
  private static final String LABEL = "Next: ";

  /** Gives the lines that it used. */
  int draw(Canvas canvas) {
    List<String> lines = lines(advice, this::keys, canvas.width() - LABEL.length() - 2);
    for (int y = 0; y < lines.size(); y++) {
      canvas.put(1, y, y == 0 ? LABEL : "", Role.KEY);
      canvas.put(1 + LABEL.length(), y, lines.get(y), Role.STRONG);
    }
    return lines.size();
  }

  /** The same while there is no table; empty if nothing is known. */
  static Optional<String> withoutCluster(Advice advice, int width) {
    List<String> lines = lines(advice, NextLine::key, width - LABEL.length());
    return lines.isEmpty() ? Optional.empty() : Optional.of(LABEL + String.join(" ", lines));
  }

  /** The step after the next is shown if it fits, or if the next may stand for a long time. */
  private static List<String> lines(Advice advice, Function<Step, String> keys, int width) {
    // The console checks by itself.
    List<Step> steps =
        advice.upcoming().stream().filter(step -> step.action() != Action.CHECK).toList();
    if (steps.isEmpty()) {
      return List.of();
    }
    String first = new NextText(advice, steps.get(0)).sentence(keys.apply(steps.get(0)));
    List<String> lines = Text.wrap(first, width);
    if (steps.size() == 1) {
      return lines;
    }
    // A step for a broker may be impossible, so its alternative matters most.
    Step second =
        steps.stream()
            .skip(1)
            .filter(
                step ->
                    step.action() == Action.DECLARE_LOST
                        && !Collections.disjoint(step.nodes(), steps.get(0).nodes()))
            .findFirst()
            .orElse(steps.get(1));
    List<String> both =
        Text.wrap(
            first + " Then " + new NextText(advice, second).sentence(keys.apply(second)), width);
    int room =
        Math.max(
            advice.cluster().isEmpty() ? 3 : 0,
            lines.size() + (steps.get(0).action() == Action.ELECT ? 0 : 1));
    return both.size() <= room ? both : lines;
  }

  private String keys(Step step) {
    Optional<StepRow> row = rows.rowOf(step);
    if (row.isPresent() && row.get().progress().isPresent()) {
      return "under way";
    }
    if (row.isPresent() && (row.get().review().isPresent() || step.action() == Action.FINDING)) {
      String key = row.get().review().isPresent() ? "c" : "enter";
      if (rows.step().equals(row)) {
        return key;
      }
      return rows.nextRepair().equals(row) ? "tab, then " + key : key + " on its row";
    }
    if (step.action() != Action.ELECT && step.action() != Action.RECREATE) {
      return key(step);
    }
    boolean wholeGroup = !step.situation().orElseThrow().keepsDown();
    if (!wholeGroup
        || !step.situation().equals(advice.nextSituation())
        || rows.nextRepair().isPresent()) {
      return "c on their rows";
    }
    return (table.selection().count() > 0 ? "esc, " : "")
        + (onTable && table.atNextStep() ? "c" : "tab, then c");
  }

  /** The key that works wherever the cursor is; empty if there is none. */
  private static String key(Step step) {
    return switch (step.action()) {
      case HOLD_POD, RESUME_OPERATOR -> "f, then y";
      case ADD_READER -> "R";
      case KEEP_ALL_DOWN, RESTORE_CONTROLLER, START_CONTROLLERS -> "Q";
      case FINDING -> step.stage() == Stage.CONTROLLER ? "Q" : "";
      case STOP_STARTING,
          SAVE_DIFFERENCES,
          START,
          START_AT_RISK,
          START_UNCOMPARED,
          SAVE_LATER,
          FIX,
          FIX_LOG,
          REPAIR_DIRS,
          SETTLE_VERDICT,
          CHECK_PROCESS,
          KEEP_DOWN ->
          "f";
      case SAVE -> "r adds the disk";
      case READ_DISK -> "f; r adds a disk";
      case SUPPLY_DIRS -> "r";
      case AWAIT_ANSWER -> "d";
      case DECLARE_LOST -> "b";
      case AWAIT_LEADER -> "o";
      case INSPECT -> "enter";
      case STOP_EMPTY_LEADER,
          AWAIT_VERDICT,
          WAIT,
          COPY_SEGMENTS,
          ELECT,
          RECREATE,
          AWAIT_ELECTIONS,
          CHECK,
          RESTORE_ORDER ->
          "";
    };
  }
}
