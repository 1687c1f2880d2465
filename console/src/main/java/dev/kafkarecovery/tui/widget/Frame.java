package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;

/** Draws boxes with titles. */
public final class Frame {
  private Frame() {}

  /** A box over the whole canvas; gives the part inside it, with a blank at either side. */
  public static Canvas draw(Canvas canvas, Role border, String title, String right) {
    Canvas inside = canvas.frame(border);

    canvas.put(2, 0, " " + Text.cutMiddle(title, titleWidth(canvas, right)) + " ", Role.TITLE);
    if (!right.isEmpty()) {
      canvas.putRight(canvas.width() - 2, 0, " " + right + " ", Role.DIM);
    }
    return inside.part(1, 0, inside.width() - 2, inside.height());
  }

  /** Returns the columns that a box has for its title. */
  public static int titleWidth(Canvas canvas, String right) {
    return canvas.width() - 6 - (right.isEmpty() ? 0 : Text.width(right) + 3);
  }

  /**
   * The first row to show of a list, so that the cursor is in the window and the window is full.
   */
  public static int firstRow(int before, int cursor, int rows, int height) {
    int first = Math.max(cursor - height + 1, Math.min(before, cursor));
    return Math.max(0, Math.min(first, rows - height));
  }

  /** A box in the middle of the window, as high as needed and possible. */
  public static Canvas dialog(Canvas canvas, int width, int height, String title) {
    int w = Math.min(canvas.width(), width);
    int h = Math.min(canvas.height() - 1, height);
    Canvas box =
        canvas.part((canvas.width() - w) / 2, Math.max(0, (canvas.height() - h) / 2), w, h);
    box.clear();
    return draw(box, Role.BORDER_ACTIVE, title, "");
  }

  /** Says in the bottom border of a box how many of its lines do not fit, and how to see them. */
  public static void markOverflow(Canvas box, int lines, String hint) {
    int hidden = lines - (box.height() - 2);
    if (hidden > 0) {
      box.putRight(
          box.width() - 2,
          box.height() - 1,
          " … %s: %s ".formatted(Words.count(hidden, "more line"), hint),
          Role.NOTICE);
    }
  }
}
