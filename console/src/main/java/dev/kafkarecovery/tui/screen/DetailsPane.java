package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.presenter.StepRow;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.time.Instant;
import java.util.List;

/** The box in the spare room of a tall window, about the step or the partition under the cursor. */
record DetailsPane(ConsoleState state, Instant now) {
  /** The lines to keep free for it in a window of this height. */
  static int reserve(int height) {
    return height < 42 ? 0 : height / 7;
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
    int lines = new PartitionPane(state, now).draw(inside(canvas), decision);
    frame(canvas, lines, decision.id().toString(), PartitionPane.metadata(decision.partition()));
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
