package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;

/** A line of text that is typed. */
public final class LineInput {
  private static final int LONGEST = 1_000;

  private final StringBuilder text;

  public LineInput(String start) {
    text = new StringBuilder(start);
  }

  public String text() {
    return text.toString();
  }

  public void clear() {
    text.setLength(0);
  }

  /** Takes characters and the keys that delete; false for all others. */
  public boolean type(Key key) {
    switch (key.kind()) {
      case CHARACTER -> append(String.valueOf(key.character()));
      case BACKSPACE -> text.setLength(Math.max(0, text.length() - 1));
      case CTRL -> {
        if (key.character() != 'u') {
          return false;
        }
        clear();
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Control characters and line ends become blanks. */
  public void append(String more) {
    text.append(more.replaceAll("\\p{Cntrl}+", " "));
    text.setLength(Math.min(text.length(), LONGEST));
  }

  /** Draws the end of the text with a cursor behind it. */
  public void draw(Canvas canvas, int x, int y) {
    int room = canvas.width() - x - 1;
    String shown = text();
    int tooMany = Text.width(shown) - room;
    if (tooMany > 0) {
      shown = shown.substring(shown.offsetByCodePoints(0, tooMany));
    }
    int end = canvas.put(x, y, shown, Role.INPUT);
    canvas.put(end, y, "▌", Role.INPUT);
  }
}
