package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Names, of which some can be left out. */
public final class ChecklistScreen extends Screen {
  private static final int WIDTH = 70;

  private final App app;
  private final String title;
  private final List<String> names;
  private final Set<String> leftOut;
  private final Consumer<Set<String>> done;
  private int cursor;
  private int first;

  /** Gives {@code done} the names that are left out then. */
  public ChecklistScreen(
      App app, String title, List<String> names, Set<String> leftOut, Consumer<Set<String>> done) {
    this.app = app;
    this.title = title;
    this.names = names;
    this.leftOut = new TreeSet<>(leftOut);
    this.done = done;
  }

  @Override
  public List<Binding> bindings() {
    return List.of(
        Binding.of(' ', "include or leave out", "include it, or leave it out", this::toggle),
        Binding.of('a', "all or none", "include all, or none", this::toggleAll),
        Binding.of(
                Key.Kind.ENTER,
                "review",
                "review with these",
                () -> {
                  app.close(this);
                  done.accept(leftOut);
                })
            .unless(() ->
                leftOut.size() < names.size()
                    ? Optional.empty()
                    : Optional.of("Include at least one.")),
        Binding.move(Key.Kind.DOWN, () -> cursor = Math.min(names.size() - 1, cursor + 1))
            .or(Key.of('j')),
        Binding.move(Key.Kind.UP, () -> cursor = Math.max(0, cursor - 1)).or(Key.of('k')),
        Binding.of(Key.Kind.ESCAPE, "cancel", "change nothing", () -> app.close(this)));
  }

  private void toggle() {
    if (!leftOut.remove(names.get(cursor))) {
      leftOut.add(names.get(cursor));
    }
  }

  private void toggleAll() {
    if (leftOut.isEmpty()) {
      leftOut.addAll(names);
    } else {
      leftOut.clear();
    }
  }

  @Override
  public void draw(Canvas canvas) {
    Canvas inside = Frame.dialog(canvas, WIDTH, names.size() + 2, title);
    first = Frame.firstRow(first, cursor, names.size(), inside.height());
    for (int y = 0; y < inside.height() && first + y < names.size(); y++) {
      String name = names.get(first + y);
      if (first + y == cursor) {
        inside.select(y);
        inside.put(0, y, "▶", Role.STRONG);
      }
      boolean included = !leftOut.contains(name);
      inside.put(2, y, included ? "✔" : " ", Role.SELECTED);
      inside.put(4, y, Text.cutMiddle(name, inside.width() - 14), included ? Role.TEXT : Role.DIM);
      inside.putRight(inside.width(), y, included ? "" : "left out", Role.DIM);
    }
  }
}
