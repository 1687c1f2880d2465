package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.StatusText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.ui.Frame;
import dev.kafkarecovery.ui.LineInput;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Draws the table of the main screen: each partition's replicas, who would lead, the loss and the
 * next step.
 */
final class TablePane {
  private static final int NAME = TableColumns.NAME;

  private final Incident incident;
  private final PartitionTable table;
  private final Clock clock;
  private TableColumns.Needs needs = new TableColumns.Needs();
  private List<Integer> measured = List.of();

  /** The lines that wrapped headings take from the groups' previews. */
  private int wrapped;

  private int firstRow;

  TablePane(Incident incident, PartitionTable table, Clock clock) {
    this.incident = incident;
    this.table = table;
    this.clock = clock;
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
    List<Integer> state = List.of(table.version(), canvas.width());
    if (!state.equals(measured)) {
      measured = state;
      needs = new TableColumns.Needs();
      wrapped = 0;
    }
    int height = Math.max(0, canvas.height() - 1);
    Layout layout = layout(canvas.width(), height);
    int extra = layout.rows().stream().mapToInt(row -> TableLines.height(row) - 1).sum();
    if (extra > wrapped) {
      wrapped = extra;
      layout = layout(canvas.width(), height);
    }
    drawHead(canvas, filter, layout.columns());
    List<List<TableLines.Block>> rows = layout.rows();
    int cursor = Math.min(table.position() - firstRow, rows.size() - 1);
    // Wrapped rows above the cursor must not push it out of the window.
    int top = 0;
    while (top < cursor
        && rows.subList(top, cursor + 1).stream().mapToInt(TableLines::height).sum() > height) {
      top++;
    }
    int y = 1;
    int next = top;
    for (;
        next < rows.size()
            && (next == top || y + TableLines.height(rows.get(next)) <= canvas.height());
        next++) {
      drawRow(canvas, y, rows.get(next), focused && next == cursor);
      y += TableLines.height(rows.get(next));
    }
    if (firstRow + next < table.rows().size() && y > 1) {
      canvas.put(1, y - 1, "↓", Role.NOTICE);
    }
    return drawNothing(canvas, y + 1, live) ? y + 2 : y;
  }

  private record Layout(List<List<TableLines.Block>> rows, TableColumns columns) {}

  private Layout layout(int width, int height) {
    table.fit(height - wrapped);
    firstRow = Frame.firstRow(firstRow, table.position(), table.rows().size(), height);
    int end = Math.min(table.rows().size(), firstRow + height);
    TableCells content = new TableCells(incident, table, clock.instant());
    List<TableCells.Cells> window =
        table.rows().subList(Math.min(firstRow, end), end).stream().map(content::of).toList();
    TableLines lines =
        new TableLines(
            needs.layout(window, table.order() == PartitionIndex.Order.SIZE, width),
            width,
            table.countWidth(),
            Text.widest(window, cells -> cells.row().heading() ? cells.name().text() : ""));
    return new Layout(
        IntStream.range(0, window.size())
            .mapToObj(i -> lines.of(window.get(i), table.isOpen(firstRow + i)))
            .toList(),
        lines.columns());
  }

  private void drawHead(Canvas canvas, Optional<LineInput> filter, TableColumns columns) {
    int end =
        columns.size() >= 0
            ? columns.size() - "SIZE ▾".length()
            : columns.leader() >= 0 ? columns.leader() : columns.loss();
    String selected =
        table.selection().count() == 0 ? "" : Words.number(table.selection().count()) + " selected";
    int room = end - 2 - Text.width(selected);
    if (filter.isPresent()) {
      canvas.put(1, 0, "/", Role.KEY);
      filter.get().draw(canvas.part(0, 0, room, 1), 2, 0);
    } else if (!table.filter().isEmpty()) {
      canvas.put(1, 0, Text.cut("/" + table.filter() + " (esc: all)", room - 1), Role.NOTICE);
    } else {
      canvas.put(
          NAME,
          0,
          "PARTITION" + (table.order() == PartitionIndex.Order.NAME ? " ▴" : ""),
          Role.COLUMN_HEAD);
      int x = NAME + columns.nameWidth() + 1;
      int start = columns.slots().isEmpty() ? x : columns.slots().get(0).x();
      Stream.of("REPLICAS: broker, log end, epoch", "BROKER, LOG END, EPOCH", "REPLICAS")
          .filter(title -> start + title.length() <= room && !columns.slots().isEmpty())
          .findFirst()
          .ifPresent(title -> canvas.put(start, 0, title, Role.COLUMN_HEAD));
    }
    canvas.putRight(end - 1, 0, selected, Role.SELECTED);
    if (columns.size() >= 0) {
      canvas.putRight(columns.size(), 0, "SIZE ▾", Role.COLUMN_HEAD);
    }
    if (columns.leader() >= 0) {
      canvas.put(columns.leader(), 0, "LEADER", Role.COLUMN_HEAD);
    }
    canvas.put(
        columns.loss(),
        0,
        "DATA LOSS" + (table.order() == PartitionIndex.Order.LOSS ? " ▾" : ""),
        Role.COLUMN_HEAD);
    if (columns.step() >= 0) {
      canvas.put(columns.step(), 0, "NEXT STEP", Role.COLUMN_HEAD);
    }
  }

  private boolean drawNothing(Canvas canvas, int y, boolean live) {
    boolean headless =
        incident.snapshot().filter(seen -> seen.has(Gap.Kind.CONTROLLER)).isPresent();
    boolean uncertain =
        headless
            || !live
            || incident.snapshot().filter(seen -> seen.has(Gap.Kind.HIDDEN_TOPICS)).isPresent();
    String words =
        table.filter().isEmpty()
            ? StatusText.noneOffline(headless, live, uncertain)
            : StatusText.NO_MATCH;
    boolean nothing =
        table.filter().isEmpty() ? incident.decisions().isEmpty() : table.rows().isEmpty();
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
