package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.screen.PartitionTable.Row;
import dev.kafkarecovery.screen.TableCells.Cell;
import dev.kafkarecovery.screen.TableCells.Cells;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.StatusText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.ui.Frame;
import dev.kafkarecovery.ui.LineInput;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Draws the table of the main screen: what is wrong, who would lead, the loss, the next step. */
final class TablePane {
  private static final int NAME = TableColumns.NAME;

  private final Incident incident;
  private final PartitionTable table;
  private int firstRow;
  private boolean warm;

  TablePane(Incident incident, PartitionTable table) {
    this.incident = incident;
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
    int height = Math.max(0, canvas.height() - 1);
    firstRow = Frame.firstRow(firstRow, table.position(), table.rows().size(), height);
    int end = Math.min(table.rows().size(), firstRow + height);
    List<Row> window = table.rows().subList(Math.min(firstRow, end), end);
    Layout layout = layout(window, canvas.width());
    TableColumns columns = layout.columns();
    if (!warm && !window.isEmpty()) {
      warm = true;
      warmUp(window.get(0).cause(), columns, canvas.width());
    }
    drawHead(canvas, filter, columns);
    List<List<Block>> rows =
        layout.window().stream().map(cells -> blocks(cells, columns, canvas.width())).toList();
    int cursor = Math.min(table.position() - firstRow, rows.size() - 1);
    // Wrapped rows above the cursor must not push it out of the window.
    int top = 0;
    while (top < cursor
        && rows.subList(top, cursor + 1).stream().mapToInt(TablePane::height).sum() > height) {
      top++;
    }
    int y = 1;
    for (int i = top;
        i < rows.size() && (i == top || y + height(rows.get(i)) <= canvas.height());
        i++) {
      drawRow(canvas, y, rows.get(i), focused && i == cursor);
      y += height(rows.get(i));
    }
    return drawNothing(canvas, y + 1, live) ? y + 2 : y;
  }

  /**
   * Draws one partition off screen, so that the first key that shows one need not wait for Java to
   * link that code.
   */
  private void warmUp(Situation cause, TableColumns columns, int width) {
    Decision example = table.example(cause);
    Canvas hidden = new Canvas(width, 1, /* ascii= */ false);
    Row row = new Row(cause, Optional.of(example.id()));
    drawRow(
        hidden,
        0,
        blocks(new TableCells(incident, table, /* brief= */ false).of(row), columns, width),
        /* underCursor= */ false);
    hidden.put(0, 0, PartitionPane.metadata(example.partition()), Role.TEXT);
    new PartitionPane(incident, Instant.EPOCH).draw(hidden, example);
  }

  private record Layout(List<Cells> window, TableColumns columns) {}

  private Layout layout(List<Row> window, int width) {
    Layout full = layout(new TableCells(incident, table, /* brief= */ false), window, width);
    return full.columns().fits()
        ? full
        : layout(new TableCells(incident, table, /* brief= */ true), window, width);
  }

  /** Groups outside the window count too, so that scrolling seldom moves the columns. */
  private Layout layout(TableCells cells, List<Row> window, int width) {
    List<Cells> all = new ArrayList<>();
    Set<Situation> shown = new HashSet<>();
    for (Row row : window) {
      all.add(cells.of(row));
      if (row.partition().isEmpty()) {
        shown.add(row.cause());
      }
    }
    table
        .groupRows()
        .filter(row -> !shown.contains(row.cause()))
        .forEach(row -> all.add(cells.of(row)));
    return new Layout(
        all.subList(0, window.size()), TableColumns.of(all, table.countWidth() + 1, width));
  }

  private void drawHead(Canvas canvas, Optional<LineInput> filter, TableColumns columns) {
    int leader = columns.leader();
    String selected = table.selected() == 0 ? "" : Words.number(table.selected()) + " selected";
    canvas.putRight(leader - 1, 0, selected, Role.SELECTED);
    int room = leader - 2 - Text.width(selected);
    if (filter.isPresent()) {
      canvas.put(1, 0, "/", Role.KEY);
      filter.get().draw(canvas.part(0, 0, room, 1), 2, 0);
    } else if (!table.filter().isEmpty()) {
      canvas.put(1, 0, Text.cut("/" + table.filter() + " (esc: all)", room - 1), Role.NOTICE);
    } else {
      canvas.put(2, 0, "PARTITIONS", Role.COLUMN_HEAD);
    }
    canvas.put(leader, 0, TableColumns.leaderTitle(canvas.width()), Role.COLUMN_HEAD);
    canvas.put(columns.loss(), 0, "DATA LOSS", Role.COLUMN_HEAD);
    canvas.put(columns.step(), 0, "NEXT STEP", Role.COLUMN_HEAD);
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

  /** Text at a column, wrapped where cutting it could hide a number or a condition. */
  private record Block(int x, List<String> lines, Role role) {
    static Block wrapped(Cell cell, int from, int to) {
      return new Block(from, Text.wrap(cell.text(), to - from), cell.role());
    }

    static Block line(int x, String text, Role role) {
      return new Block(x, List.of(text), role);
    }
  }

  private List<Block> blocks(Cells cells, TableColumns columns, int width) {
    Row row = cells.row();
    List<Block> blocks = new ArrayList<>();
    boolean selected =
        row.partition().map(table::isSelected).orElseGet(() -> table.isSelected(row.cause()));
    blocks.add(Block.line(4, selected ? "✔" : " ", Role.SELECTED));
    if (cells.group()) {
      String count = Words.number(table.group(row.cause()).decisions().size());
      blocks.add(Block.line(2, table.isOpen(row.cause()) ? "▾" : "▸", Role.KEY));
      blocks.add(Block.line(NAME, Text.right(count, table.countWidth()), Role.STRONG));
      blocks.add(Block.wrapped(cells.name(), NAME + table.countWidth() + 1, columns.leader() - 1));
      blocks.add(Block.wrapped(cells.step(), columns.step(), width));
    } else {
      blocks.add(
          Block.line(
              NAME,
              Text.cutMiddle(cells.name().text(), columns.leader() - NAME - 1),
              cells.name().role()));
      blocks.add(
          Block.line(
              columns.step(),
              Text.cutWords(cells.step().text(), width - columns.step()),
              cells.step().role()));
    }
    blocks.add(Block.line(columns.leader(), cells.leader().text(), cells.leader().role()));
    blocks.add(Block.wrapped(cells.loss(), columns.loss(), columns.step() - 1));
    blocks.add(Block.wrapped(cells.outcome(), columns.loss(), width));
    return blocks;
  }

  private static int height(List<Block> row) {
    return row.stream().mapToInt(block -> block.lines().size()).max().orElse(1);
  }

  private static void drawRow(Canvas canvas, int y, List<Block> row, boolean underCursor) {
    if (underCursor) {
      for (int line = y; line < Math.min(canvas.height(), y + height(row)); line++) {
        canvas.select(line);
      }
      canvas.put(0, y, "▶", Role.STRONG);
    }
    for (Block block : row) {
      for (int line = 0; line < block.lines().size(); line++) {
        canvas.put(block.x(), y + line, block.lines().get(line), block.role());
      }
    }
  }
}
