package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The labelled keys of a screen, on one line, or on two in a tall window. */
final class Footer {
  private static final int TALL = 30;
  private static final int MOST_KEYS = 8;

  private final List<List<Binding>> lines;

  /**
   * Minor keys go, from the end, until a few are left on one line. Where the others do not fit, the
   * first ones go.
   */
  Footer(List<Binding> bindings, int width, int height) {
    List<Binding> shown = new ArrayList<>(bindings);
    shown.removeIf(binding -> binding.label().isEmpty());
    for (int i = shown.size() - 1; i >= 0; i--) {
      if (shown.get(i).minor() && (shown.size() > MOST_KEYS || wrap(shown, width).size() > 1)) {
        shown.remove(i);
      }
    }
    while (wrap(shown, width).size() > (height >= TALL ? 2 : 1)) {
      shown.remove(0);
    }
    lines = wrap(shown, width);
  }

  private static List<List<Binding>> wrap(List<Binding> bindings, int width) {
    List<List<Binding>> lines = new ArrayList<>(List.of(new ArrayList<>()));
    int x = 0;
    for (Binding binding : bindings) {
      int needed = Text.width(binding.key()) + Text.width(binding.label()) + 3;
      if (x > 0 && x + needed > width + 1) {
        lines.add(new ArrayList<>());
        x = 0;
      }
      lines.get(lines.size() - 1).add(binding);
      x += needed;
    }
    return lines;
  }

  int lines() {
    return lines.size();
  }

  void draw(Canvas canvas, Predicate<Binding> disabled) {
    for (int y = 0; y < lines.size(); y++) {
      int x = 1;
      for (Binding binding : lines.get(y)) {
        boolean off = disabled.test(binding);
        x = canvas.put(x, y, binding.key(), off ? Role.DISABLED : Role.KEY);
        x = canvas.put(x + 1, y, binding.label(), off ? Role.DISABLED : Role.KEY_LABEL) + 2;
      }
    }
  }
}
