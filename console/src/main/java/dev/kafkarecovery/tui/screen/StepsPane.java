package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.tui.presenter.CheckPresenter;
import dev.kafkarecovery.tui.presenter.RecordSum;
import dev.kafkarecovery.tui.presenter.StepRow;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Draws the list of steps around its cursor, with the account of the records. */
final class StepsPane {
  private static final int LEFT = 7;
  private static final int GAUGE = 10;

  /** The lines that the pane gets in a small window, which leave no room for the previous step. */
  static final int LEAST = 2;

  /** With no more lines than this, the last screen leaves out the finished steps. */
  private static final int FEW = 5;

  /** A title can name many partitions. Its details have them all. */
  private static final int LONGEST_TITLE = 120;

  private final Session session;
  private final StepList list;

  /** Empty while the cursor follows the current step. */
  private Optional<String> chosen = Optional.empty();

  StepsPane(Session session) {
    this.session = session;
    list = new StepList(session);
  }

  void update() {
    list.update();
    if (position() == list.current()) {
      follow();
    }
  }

  void follow() {
    chosen = Optional.empty();
  }

  boolean following() {
    return chosen.isEmpty();
  }

  boolean done() {
    return list.done();
  }

  StepList.Item cursor() {
    return list.items().get(position());
  }

  private int position() {
    for (int i = 0; i < list.items().size(); i++) {
      if (chosen.equals(Optional.of(list.items().get(i).row().key()))) {
        return i;
      }
    }
    return list.current();
  }

  /** False if the cursor is at that end already. */
  boolean move(int by) {
    int from = position();
    int to = Math.max(0, Math.min(list.items().size() - 1, from + by));
    chosen = Optional.of(list.items().get(to).row().key());
    return to != from;
  }

  /**
   * Gives the lines that it used.
   *
   * @param lines for the rows. Only the row under the cursor can make the pane higher
   */
  int draw(Canvas canvas, int lines, boolean focused) {
    int width = canvas.width() - 4;
    int cursor = position();
    List<TextScreen.Line> result =
        list.done()
            ? session.checks().result().map(known -> ResultLines.of(known, width)).orElse(List.of())
            : List.of();
    RecordSum sum = list.sum();
    boolean saidAbove = list.done() && sum.terms().stream().noneMatch(term -> term.count() > 0);
    RecordBar bar = new RecordBar(saidAbove ? RecordSum.NONE : sum);
    int barLines = bar.height(width);
    int beside = result.size() + Math.max(0, barLines - 1);
    int own = 1 + below(list.items().get(cursor), width).size();
    int worthShowing = list.items().size() - (lines > FEW ? 0 : list.last());
    int wanted = list.done() ? Math.min(lines, worthShowing) : lines;
    if (lines > LEAST && !list.done()) {
      // A long caveat must not hide the step that has just ended.
      wanted = Math.max(wanted, own + Math.min(1, cursor));
    }
    int height = Math.max(own, Math.min(wanted, canvas.height() - 2 - beside));
    int count = height - own + 1;
    // What is optional waits for "Done", unless there is room to spare or the cursor is on it.
    int known =
        list.done() || cursor >= list.last() || count > list.last()
            ? list.items().size()
            : list.last() + 1;
    int first =
        Math.max(
            0,
            Math.min(cursor - (count > 1 && showsPrevious(cursor, height) ? 1 : 0), known - count));
    int end = Math.min(known, first + count);
    Canvas box = canvas.part(0, 0, canvas.width(), height + beside + 2);
    boolean whole =
        list.done() && session.checks().result().map(CheckPresenter.Result::whole).orElse(true);
    Canvas inside =
        Frame.draw(
            box,
            whole ? Role.DONE : focused ? Role.BORDER_ACTIVE : Role.BORDER,
            title(),
            more(end));
    int y = 0;
    for (TextScreen.Line line : result) {
      inside.put(0, y++, line.text(), line.role());
    }
    int column =
        LEFT
            + 2
            + Math.min(
                width / 2,
                Text.widest(list.items().subList(first, end), item -> item.row().title()));
    for (int i = first; i < end; i++) {
      StepRow row = i == cursor ? list.items().get(i).row() : list.items().get(i).brief();
      if (costFits(row, width)) {
        column = Math.min(column, width - Text.width(cost(row)));
      }
    }
    for (int i = first; i < end && y < inside.height(); i++) {
      Canvas row = inside.part(0, y, width, i == cursor ? own : 1);
      draw(row, i, column, i == cursor);
      if (i == cursor && focused) {
        IntStream.range(0, row.height()).forEach(row::select);
        row.put(0, 0, "▶", Role.STRONG);
      } else if (i == cursor) {
        row.put(0, 0, "▸", Role.KEY);
      }
      y += row.height();
    }
    var unused = bar.draw(box.part(2, box.height() - barLines, width, barLines));
    return box.height();
  }

  private boolean showsPrevious(int cursor, int height) {
    boolean failed =
        cursor > 0 && list.items().get(cursor - 1).row().state() == StepRow.State.FAILED;
    return !list.done() && (failed || height > LEAST);
  }

  private String title() {
    if (!list.done()) {
      return "Steps";
    }
    return "Done. No blocking problem found";
  }

  private String more(int end) {
    if (end <= list.last()) {
      return (list.last() + 1 - end) + " more ↓";
    }
    return end == list.items().size() ? "" : (list.items().size() - end) + " optional ↓";
  }

  private static String cost(StepRow row) {
    return row.progress().isEmpty()
        ? row.cost()
        : " ".repeat(GAUGE)
            + " %d %% %s".formatted((int) (row.progress().getAsDouble() * 100), row.cost());
  }

  private static boolean costFits(StepRow row, int width) {
    return LEFT + Text.width(row.title()) + 2 + Text.width(cost(row)) <= width;
  }

  private static List<String> titleLines(StepRow row, int width) {
    return Text.wrap(Text.cutWords(row.title(), LONGEST_TITLE), width - LEFT);
  }

  /** The further lines of the row under the cursor. */
  private static List<String> below(StepList.Item item, int width) {
    List<String> lines = new ArrayList<>(titleLines(item.row(), width));
    lines.remove(0);
    String cost = costFits(item.row(), width) ? "" : cost(item.row()).strip();
    String rest = cost + (cost.isEmpty() || item.caveat().isEmpty() ? "" : ". ") + item.caveat();
    if (!rest.isEmpty()) {
      lines.addAll(Text.wrap(rest, width - LEFT));
    }
    return lines;
  }

  private void draw(Canvas canvas, int index, int column, boolean inFull) {
    StepList.Item item = list.items().get(index);
    StepRow row = inFull ? item.row() : item.brief();
    int width = canvas.width();
    Role role =
        index == list.current() ? Role.STRONG : index < list.current() ? Role.DIM : Role.TEXT;
    switch (row.state()) {
      case FINISHED -> canvas.put(1, 0, "✔", Role.DONE);
      case FAILED -> canvas.put(1, 0, "✖", Role.LOSS);
      case OPEN, RUNNING, OPTIONAL -> {}
    }
    canvas.putRight(LEFT - 2, 0, index > list.last() ? "•" : String.valueOf(index + 1), role);
    int end =
        canvas.put(
            LEFT,
            0,
            inFull ? titleLines(row, width).get(0) : Text.cutWords(row.title(), width - LEFT),
            role);
    // Half of a cost could say the opposite of the whole.
    if (costFits(row, width)) {
      int x = Math.max(end + 2, column);
      canvas.put(
          x,
          0,
          cost(row),
          row.state() == StepRow.State.FAILED
              ? Role.LOSS
              : row.state() == StepRow.State.RUNNING ? Role.WAITING : role);
      row.progress().ifPresent(part -> BrokersPane.gauge(canvas.part(x, 0, GAUGE, 1), part));
    }
    int y = 1;
    for (String line : inFull ? below(item, width) : List.<String>of()) {
      canvas.put(LEFT, y++, line, Role.TEXT);
    }
  }
}
