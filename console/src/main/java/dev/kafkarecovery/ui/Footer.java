package dev.kafkarecovery.ui;

import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The labelled keys of a screen, on one line, or on two in a tall window. */
final class Footer {
  private static final int TALL = 30;

  private final List<List<Binding>> lines;

  /** Where not all keys fit, the minor ones go first, from the end. Then the first ones do. */
  Footer(List<Binding> bindings, int width, int height) {
    List<Binding> shown = new ArrayList<>(bindings);
    shown.removeIf(one -> one.label().isEmpty());
    List<List<Binding>> wrapped = wrap(shown, width);
    while (wrapped.size() > (height >= TALL ? 2 : 1)) {
      int last = shown.size() - 1;
      while (last > 0 && !shown.get(last).minor()) {
        last--;
      }
      shown.remove(last);
      wrapped = wrap(shown, width);
    }
    lines = wrapped;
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
