package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.StatusText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.LineInput;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Draws the table of the main screen: each partition's replicas, who would lead, and the loss. */
final class TablePane {

  private final ConsoleState state;
  private final PartitionTable table;
  private TableLayout columns = new TableLayout(List.of());
  private List<Object> measured = List.of();

  /** The lines that wrapped headings take from the groups' previews. */
  private int wrapped;

  private int changesDrawn;
  private int firstRow;

  TablePane(ConsoleState state, PartitionTable table) {
    this.state = state;
    this.table = table;
  }

  /**
   * Draws the rows around the cursor.
   *
   * @param filter what is being typed to filter the rows
   * @param live whether what is shown is true now
   * @param focused whether the cursor is here
   * @return the lines that it used
   */
  int draw(Canvas canvas, Optional<LineInput> filter, boolean live, boolean focused) {
    List<Object> shape =
        List.of(table.order(), table.extent(), table.comparesWaiting(), canvas.width());
    if (!shape.equals(measured)) {
      measured = shape;
      wrapped = 0;
      columns = new TableLayout(table.columns());
    }
    if (changesDrawn != state.changes()) {
      changesDrawn = state.changes();
      wrapped = 0;
    }
    int head = state.decisions().isEmpty() ? 1 : 2;
    int height = Math.max(0, canvas.height() - head);
    Layout layout = layout(canvas.width(), height);
    int taken = layout.rows().stream().mapToInt(row -> TableLines.height(row) - 1).sum();
    if (taken > wrapped) {
      wrapped = taken;
      layout = layout(canvas.width(), height);
    }
    drawHead(
        canvas.part(0, 0, canvas.width(), head), filter, head == 1 ? List.of() : layout.columns());
    List<List<TableLines.Block>> rows = layout.rows();
    int cursor = Math.min(table.position() - firstRow, rows.size() - 1);
    // Wrapped rows above the cursor must not push it out of the window.
    int top = 0;
    while (top < cursor
        && rows.subList(top, cursor + 1).stream().mapToInt(TableLines::height).sum() > height) {
      top++;
    }
    int y = head;
    int next = top;
    for (;
        next < rows.size()
            && (next == top || y + TableLines.height(rows.get(next)) <= canvas.height());
        next++) {
      drawRow(canvas, y, rows.get(next), focused && next == cursor);
      y += TableLines.height(rows.get(next));
    }
    if (firstRow + next < table.rows().size() && y > head) {
      canvas.put(3, y - 1, "↓", Role.NOTICE);
    }
    return drawNothing(canvas, y + 1, live) ? y + 2 : y;
  }

  private record Layout(List<List<TableLines.Block>> rows, List<TableLayout.Placed> columns) {}

  private Layout layout(int width, int height) {
    table.fit(height - wrapped);
    firstRow = Frame.firstRow(firstRow, table.position(), table.rows().size(), height);
    int end = Math.min(table.rows().size(), firstRow + height);
    TableCells content = new TableCells(state, table);
    List<TableCells.Cells> window =
        table.rows().subList(Math.min(firstRow, end), end).stream().map(content::of).toList();
    window.forEach(columns::measure);
    TableLines lines = new TableLines(columns.place(width), width);
    return new Layout(
        IntStream.range(0, window.size())
            .mapToObj(i -> lines.of(window.get(i), table.isOpen(firstRow + i)))
            .toList(),
        lines.columns());
  }

  /** A rule with the titles of the sections, and below it the title of each column. */
  private void drawHead(
      Canvas canvas, Optional<LineInput> filter, List<TableLayout.Placed> placed) {
    canvas.put(0, 0, "─".repeat(canvas.width()), Role.BORDER);
    int taken = drawScope(canvas, filter);
    for (TableLayout.Placed at : placed) {
      Column column = at.column();
      canvas.put(at.start(column.title()), 1, column.title(), Role.COLUMN_HEAD);
      if (column.section().isEmpty()) {
        continue;
      }
      canvas.put(at.x() - 2, 1, "│", Role.BORDER);
      if (at.x() - 2 >= taken) {
        String title = column.section().get();
        canvas.put(at.x() - 2, 0, "┬", Role.BORDER);
        canvas.put(at.x() - 1, 0, title.isEmpty() ? "" : " " + title + " ", Role.TITLE);
      }
    }
  }

  /** Says which partitions are shown and selected. Gives where that ends. */
  private int drawScope(Canvas canvas, Optional<LineInput> filter) {
    int x = TableLayout.MARGIN - 1;
    int selected = table.selection().count();
    if (selected > 0) {
      x = canvas.put(x, 0, " %s selected ".formatted(Words.number(selected)), Role.SELECTED);
    }
    if (filter.isPresent()) {
      Canvas input = canvas.part(x, 0, Text.width(filter.get().text()) + 5, 1);
      input.clear();
      input.put(1, 0, "/", Role.KEY);
      filter.get().draw(input, 2, 0);
      return x + input.width();
    }
    if (!table.filter().isEmpty()) {
      return canvas.put(x, 0, " /" + table.filter() + " (esc: all) ", Role.NOTICE);
    }
    return selected > 0 ? x : canvas.put(x, 0, " Partitions ", Role.TITLE);
  }

  private boolean drawNothing(Canvas canvas, int y, boolean live) {
    boolean headless =
        state.snapshot().filter(seen -> seen.has(MissingEvidence.Kind.CONTROLLER)).isPresent();
    boolean uncertain =
        headless
            || !live
            || state.snapshot().filter(ClusterSnapshot::mayHidePartitions).isPresent();
    String words =
        table.filter().isEmpty()
            ? StatusText.noneOffline(headless, live, uncertain)
            : StatusText.NO_MATCH;
    boolean nothing =
        table.filter().isEmpty() ? state.decisions().isEmpty() : table.rows().isEmpty();
    if (nothing && y < canvas.height()) {
      canvas.put(3, y, Text.cut(words, canvas.width() - 3), uncertain ? Role.WAITING : Role.DONE);
    }
    return nothing;
  }

  private static void drawRow(
      Canvas canvas, int y, List<TableLines.Block> row, boolean underCursor) {
    if (underCursor) {
      for (int line = y; line < Math.min(canvas.height(), y + TableLines.height(row)); line++) {
        canvas.select(line);
      }
      canvas.put(0, y, "▶", Role.STRONG);
    }
    for (TableLines.Block block : row) {
      canvas.put(block.x(), y + block.line(), block.text(), block.role());
    }
  }
}
