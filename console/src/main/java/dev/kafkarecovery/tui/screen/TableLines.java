package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.ArrayList;
import java.util.List;

/**
 * Fits the cells of a row into the columns. What could hide a number or a condition is wrapped, and
 * not cut.
 */
record TableLines(List<TableLayout.Placed> columns, int width) {
  private static final int MARGIN = TableLayout.MARGIN;

  /** Text on a line of a row. */
  record Block(int x, int line, String text, Role role) {}

  static int height(List<Block> row) {
    int last = 0;
    for (Block block : row) {
      last = Math.max(last, block.line());
    }
    return last + 1;
  }

  /**
   * @param open whether the row's group shows any partition
   */
  List<Block> of(TableCells.Cells cells, boolean open) {
    List<Block> blocks = new ArrayList<>();
    TableRows.Row row = cells.row();
    if (row.entry().map(entry -> entry.selected).orElseGet(() -> row.group().selected())) {
      blocks.add(new Block(1, 0, "✔", Role.SELECTED));
    }
    if (row.heading()) {
      blocks.add(new Block(2, 0, open ? "▾" : "▸", Role.KEY));
      if (cells.phrases().isEmpty()) {
        inColumns(cells, blocks);
      } else {
        heading(cells, blocks);
      }
    } else if (row.more() > 0) {
      blocks.add(new Block(MARGIN, 0, "… %s more".formatted(Words.number(row.more())), Role.DIM));
    } else {
      blocks.add(new Block(2, 0, cells.mark().text(), cells.mark().role()));
      inColumns(cells, blocks);
    }
    return blocks;
  }

  /** The phrases run across the columns, up to the group's first total. */
  private void heading(TableCells.Cells cells, List<Block> blocks) {
    int limit = width;
    for (TableLayout.Placed column : columns) {
      TableCells.Cell total = column.column().cell().apply(cells);
      if (total.width() > 0) {
        int start = Math.min(column.start(total.text()), width - total.width());
        boolean first = limit == width;
        limit = Math.min(limit, start - 2);
        var unused = wrap(total, first ? start : column.x(), width, 0, blocks);
      }
    }
    int x = MARGIN;
    int line = 0;
    for (TableCells.Cell phrase : cells.phrases()) {
      if (x > MARGIN && x + phrase.width() > (line == 0 ? limit : width)) {
        x = MARGIN;
        line++;
      }
      line = wrap(phrase, x, line == 0 ? limit : width, line, blocks);
      Block last = blocks.get(blocks.size() - 1);
      x = last.x() + Text.width(last.text()) + 1;
    }
  }

  /** Gives the last line that it took. */
  private static int wrap(TableCells.Cell cell, int from, int to, int line, List<Block> blocks) {
    List<String> lines = Text.wrap(cell.text(), Math.max(1, to - from));
    for (int i = 0; i < lines.size(); i++) {
      blocks.add(new Block(from, line + i, lines.get(i), cell.role()));
    }
    return line + lines.size() - 1;
  }

  private void inColumns(TableCells.Cells cells, List<Block> blocks) {
    int nameWidth = columns.get(0).width();
    blocks.add(
        new Block(MARGIN, 0, Text.cutMiddle(cells.name().text(), nameWidth), cells.name().role()));
    if (!cells.phrases().isEmpty()) {
      // They take the place of the replicas, which the partition's details have too.
      int x = MARGIN + nameWidth + 3;
      int line = 0;
      for (TableCells.Cell phrase : cells.phrases()) {
        line = wrap(phrase, x, width, line, blocks) + 1;
      }
      return;
    }
    for (TableLayout.Placed column : columns.subList(1, columns.size())) {
      if (column.column().section().isPresent()) {
        blocks.add(new Block(column.x() - 2, 0, "│", Role.BORDER));
      }
      TableCells.Cell cell = column.column().cell().apply(cells);
      var unused = wrap(cell, column.start(cell.text()), width, 0, blocks);
    }
    TableLayout.Placed last = columns.get(columns.size() - 1);
    int after = last.x() + last.column().cell().apply(cells).width() + 2;
    if (after + cells.remark().width() <= width) {
      blocks.add(new Block(after, 0, cells.remark().text(), cells.remark().role()));
    } else if (cells.row().heading() && cells.remark().width() > 0) {
      // A folded topic shows its failures nowhere else.
      var unused = wrap(cells.remark(), last.x(), width, height(blocks), blocks);
    }
  }
}
