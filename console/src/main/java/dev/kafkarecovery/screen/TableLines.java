package dev.kafkarecovery.screen;

import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;

/**
 * Fits the cells of a row into the columns. What could hide a number or a condition is wrapped, and
 * not cut.
 *
 * @param countWidth of the largest group's count
 * @param headingWidth of the longest name of a group
 */
record TableLines(TableColumns columns, int width, int countWidth, int headingWidth) {
  private static final int NAME = TableColumns.NAME;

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
      blocks.add(new Block(4, 0, "✔", Role.SELECTED));
    }
    if (row.heading()) {
      blocks.add(new Block(2, 0, open ? "▾" : "▸", Role.KEY));
      heading(cells, blocks);
    } else {
      blocks.add(new Block(2, 0, cells.mark().text(), cells.mark().role()));
      partition(cells, blocks);
    }
    return blocks;
  }

  private TableCells.Cell loss(TableCells.Cells cells) {
    return columns.brief() ? cells.briefLoss() : cells.loss();
  }

  private void heading(TableCells.Cells cells, List<Block> blocks) {
    int name = NAME + countWidth + 1;
    blocks.add(
        new Block(
            NAME,
            0,
            Text.right(Words.number(cells.row().group().entries().size()), countWidth),
            Role.STRONG));
    int limit =
        cells.loss().text().isEmpty()
            ? width
            : columns.size() >= 0
                ? columns.size() - cells.size().width()
                : columns.leader() >= 0 ? columns.leader() : columns.loss();
    int line = wrap(cells.name(), name, limit - 1, 0, blocks);
    int x = line > 0 ? width : name + cells.name().width() + 2;
    // Without a column of its own, the next step follows the name.
    if (columns.step() < 0 && name + headingWidth + 2 + cells.step().width() < limit) {
      x = Math.max(x, name + headingWidth + 2);
    }
    for (TableCells.Cell cell :
        columns.step() < 0 ? List.of(cells.step(), cells.remark()) : List.of(cells.remark())) {
      if (!cell.text().isEmpty() && x + cell.width() < (line == 0 ? limit - 1 : width)) {
        blocks.add(new Block(x, line, cell.text(), cell.role()));
        x += cell.width() + 2;
      } else if (!cell.text().isEmpty()) {
        int first = line + 1;
        line = wrap(cell, name, columns.step() < 0 ? width : limit - 1, first, blocks);
        x = line > first ? width : name + cell.width() + 2;
      }
    }
    totals(cells, blocks);
    if (columns.step() >= 0) {
      var unused = wrap(cells.step(), columns.step(), width, 0, blocks);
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

  private void totals(TableCells.Cells cells, List<Block> blocks) {
    if (columns.size() >= 0) {
      blocks.add(
          new Block(
              columns.size() - cells.size().width(), 0, cells.size().text(), cells.size().role()));
    }
    if (columns.leader() >= 0) {
      blocks.add(new Block(columns.leader(), 0, cells.leader().text(), cells.leader().role()));
    }
    blocks.add(new Block(columns.loss(), 0, loss(cells).text(), loss(cells).role()));
  }

  private void partition(TableCells.Cells cells, List<Block> blocks) {
    blocks.add(
        new Block(
            NAME,
            0,
            cells.row().more() > 0
                ? cells.name().text()
                : Text.cutMiddle(cells.name().text(), columns.nameWidth()),
            cells.name().role()));
    TableCells.Cell remark = cells.remark();
    boolean beside =
        columns.step() >= 0
            && !cells.replicas().isEmpty()
            && remark.width() <= width - columns.step();
    if (!remark.text().isEmpty() && !beside) {
      // It takes the place of the replicas, which the pane below the table has too.
      int x = columns.slots().isEmpty() ? columns.loss() : columns.slots().get(0).x();
      var unused = wrap(remark, x, width, 0, blocks);
      return;
    }
    List<TableCells.ReplicaCell> replicas =
        TableColumns.shown(cells.replicas(), columns.slots().size());
    for (int i = 0; i < replicas.size(); i++) {
      TableCells.ReplicaCell cell = replicas.get(i);
      TableColumns.Slot slot = columns.slots().get(i);
      String broker = (cell.leads() ? "●" : "") + cell.broker();
      blocks.add(
          new Block(
              slot.x() + slot.broker() - broker.length(),
              0,
              broker,
              cell.leads() ? Role.STRONG : Role.DIM));
      blocks.add(
          new Block(
              slot.x() + slot.broker() + 1 + slot.end() - cell.end().length(),
              0,
              cell.end() + TableColumns.rest(cell),
              cell.role()));
    }
    totals(cells, blocks);
    TableCells.Cell step = remark.text().isEmpty() ? cells.step() : remark;
    if (columns.step() >= 0) {
      blocks.add(
          new Block(
              columns.step(), 0, Text.cutWords(step.text(), width - columns.step()), step.role()));
    }
  }
}
