package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.tui.presenter.StepRow;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.List;

/** The box in a wide or tall window, about the step or the partition under the cursor. */
final class DetailsPane {
  private static final int WIDE = 160;
  private static final int TALL = 42;

  private final Session session;

  /**
   * The most that a partition has needed, so that the table keeps its rows while the cursor moves.
   */
  private int partitionLines;

  DetailsPane(Session session) {
    this.session = session;
  }

  private static int mostLines(Canvas window) {
    return window.width() >= WIDE || window.height() >= TALL ? window.height() / 3 : 0;
  }

  /** Returns the lines to keep free in this window. */
  int height(Canvas window, StepRow step) {
    int most = mostLines(window);
    List<String> shown = step.details().subList(0, Math.min(most, step.details().size()));
    return shown.isEmpty()
        ? 0
        : Math.min(most, TextScreen.wrap(shown, window.width() - 4).size() + 2);
  }

  int height(Canvas window, Decision decision) {
    if (partitionLines + 2 < mostLines(window)) {
      partitionLines =
          Math.max(partitionLines, pane().draw(window.part(0, 0, window.width() - 4, 0), decision));
    }
    return Math.min(mostLines(window), partitionLines + 2);
  }

  private PartitionPane pane() {
    return new PartitionPane(session.state(), session.now());
  }

  void draw(Canvas canvas, StepRow step) {
    Canvas inside = inside(canvas);
    List<String> details = step.details();
    int shown = Math.min(details.size(), inside.height());
    int y = 0;
    for (TextScreen.Line line : TextScreen.wrap(details.subList(0, shown), inside.width())) {
      inside.put(0, y++, line.text(), Role.TEXT);
    }
    if (y > 0) {
      frame(canvas, y + details.size() - shown, step.title(), "");
    }
  }

  void draw(Canvas canvas, Decision decision) {
    int lines =
        Math.max(
            pane().draw(inside(canvas), decision), Math.min(partitionLines, canvas.height() - 2));
    frame(
        canvas,
        lines,
        decision.id().toString(),
        PartitionPane.metadata(session.state(), decision.partition()));
  }

  private static Canvas inside(Canvas canvas) {
    return canvas.part(2, 1, canvas.width() - 4, canvas.height() - 2);
  }

  private static void frame(Canvas canvas, int lines, String title, String right) {
    Canvas box = canvas.part(0, 0, canvas.width(), lines + 2);
    var unused = Frame.draw(box, Role.BORDER, title, right);
    Frame.markOverflow(box, lines, "press enter");
  }
}
