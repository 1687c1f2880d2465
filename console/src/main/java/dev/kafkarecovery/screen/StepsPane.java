package dev.kafkarecovery.screen;

import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.presenter.StepRow;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The part of the main screen's table that follows the elections. */
final class StepsPane {
  private static final int LEFT = 4;
  private static final int GAUGE = 8;

  private final Supplier<List<StepRow>> source;
  private List<StepRow> rows = List.of();

  /** Empty until the operator moves; the cursor is on the first row then. */
  private Optional<String> chosen = Optional.empty();

  StepsPane(Supplier<List<StepRow>> source) {
    this.source = source;
  }

  /** The rows follow the advisor's steps. Those that are no step come last, unless they run. */
  void update(List<Step> steps) {
    List<StepRow> others = new ArrayList<>(source.get());
    rows = new ArrayList<>();
    for (Step step : steps) {
      others.stream().filter(row -> row.takes(step)).forEach(rows::add);
      others.removeIf(row -> row.takes(step));
    }
    others.sort(Comparator.comparing(row -> row.role() == Role.DIM));
    for (StepRow row : others) {
      rows.add(row.progress().isPresent() ? 0 : rows.size(), row);
    }
    chosen = chosen.filter(key -> rows.stream().anyMatch(row -> row.key().equals(key)));
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  Optional<StepRow> cursor() {
    return rows.isEmpty() ? Optional.empty() : Optional.of(rows.get(position()));
  }

  int position() {
    for (int i = 0; i < rows.size(); i++) {
      if (chosen.equals(Optional.of(rows.get(i).key()))) {
        return i;
      }
    }
    return 0;
  }

  Optional<StepRow> rowOf(Step step) {
    return rows.stream().filter(row -> row.takes(step)).findFirst();
  }

  void goTo(StepRow row) {
    chosen = Optional.of(row.key());
  }

  void moveTo(int position) {
    chosen = Optional.of(rows.get(Math.max(0, Math.min(rows.size() - 1, position))).key());
  }

  /** Lines that it needs, with its head. */
  int height(int width) {
    return rows.isEmpty() ? 0 : 1 + height(0, rows.size(), widths(width));
  }

  private int height(int from, int to, int[] widths) {
    return rows.subList(from, to).stream()
        .mapToInt(row -> cells(row, widths).stream().mapToInt(List::size).max().orElse(1))
        .sum();
  }

  /** Cells wrap where the window is narrow, so that no number is cut off. */
  private int[] widths(int width) {
    int[] widths = {
      Text.widest(rows, StepRow::problem),
      Math.max(6, Text.widest(rows, StepRow::effect)),
      Math.max(GAUGE + 12, Text.widest(rows, StepRow::next))
    };
    while (LEFT + widths[0] + widths[1] + widths[2] + 4 > width) {
      widths[
          widths[0] >= widths[1] + 6 && widths[0] >= widths[2]
              ? 0
              : widths[1] >= widths[2] - 4 ? 1 : 2]--;
    }
    widths[2] = width - LEFT - widths[0] - widths[1] - 4;
    return widths;
  }

  private static List<List<String>> cells(StepRow row, int[] widths) {
    return List.of(
        Text.wrap(row.problem(), widths[0]),
        Text.wrap(row.effect(), widths[1]),
        row.progress().isPresent()
            ? Text.wrap(
                "%d %% %s".formatted((int) (row.progress().getAsDouble() * 100), row.next()),
                widths[2] - GAUGE - 1)
            : Text.wrap(row.next(), widths[2]));
  }

  void draw(Canvas canvas, boolean focused) {
    int[] widths = widths(canvas.width());
    int effect = LEFT + widths[0] + 2;
    int next = effect + widths[1] + 2;
    canvas.put(2, 0, "PROBLEM", Role.COLUMN_HEAD);
    canvas.put(effect, 0, "EFFECT", Role.COLUMN_HEAD);
    canvas.put(next, 0, "NEXT STEP", Role.COLUMN_HEAD);
    int cursor = focused ? position() : -1;
    int top = 0;
    while (top < cursor && height(top, cursor + 1, widths) >= canvas.height()) {
      top++;
    }
    int y = 1;
    int i = top;
    for (; i < rows.size() && (i == top || y + height(i, i + 1, widths) <= canvas.height()); i++) {
      StepRow row = rows.get(i);
      int end = Math.min(canvas.height(), y + height(i, i + 1, widths));
      if (i == cursor) {
        IntStream.range(y, end).forEach(canvas::select);
        canvas.put(0, y, "▶", Role.STRONG);
      }
      canvas.put(2, y, "▸", Role.KEY);
      List<List<String>> cells = cells(row, widths);
      put(canvas, LEFT, y, cells.get(0), Role.TEXT);
      put(canvas, effect, y, cells.get(1), row.role());
      if (row.progress().isPresent() && y < end) {
        BrokersPane.gauge(canvas.part(next, y, GAUGE, 1), row.progress().getAsDouble());
      }
      put(
          canvas,
          row.progress().isPresent() ? next + GAUGE + 1 : next,
          y,
          cells.get(2),
          i == 0 && row.role() != Role.DIM ? Role.STRONG : Role.TEXT);
      y = end;
    }
    if (i - top < rows.size()) {
      canvas.putRight(canvas.width(), 0, (rows.size() - i + top) + " more", Role.NOTICE);
    }
  }

  private static void put(Canvas canvas, int x, int y, List<String> lines, Role role) {
    for (int line = 0; line < lines.size(); line++) {
      canvas.put(x, y + line, lines.get(line), role);
    }
  }
}
