package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.text.TextTable;
import java.util.Optional;
import java.util.function.Function;

/**
 * A column of the main table.
 *
 * @param section present if a divider comes before it, with the title of the columns that follow
 * @param dropOrder the lowest goes first from a window that is too narrow
 * @param least the width that is kept free, so that changing cells do not move the columns
 * @param standIn the narrower column that takes its place then
 */
record Column(
    String title,
    Function<TableCells.Cells, TableCells.Cell> cell,
    TextTable.Align align,
    int dropOrder,
    int least,
    Optional<String> section,
    Optional<Column> standIn) {
  static final int NEVER = Integer.MAX_VALUE;

  static Column left(String title, Function<TableCells.Cells, TableCells.Cell> cell, int drop) {
    return new Column(
        title, cell, TextTable.Align.LEFT, drop, 0, Optional.empty(), Optional.empty());
  }

  static Column right(String title, Function<TableCells.Cells, TableCells.Cell> cell, int drop) {
    return new Column(
        title, cell, TextTable.Align.RIGHT, drop, 0, Optional.empty(), Optional.empty());
  }

  Column opening(String sectionTitle) {
    return new Column(title, cell, align, dropOrder, least, Optional.of(sectionTitle), standIn);
  }

  Column or(Column narrower) {
    return new Column(title, cell, align, dropOrder, least, section, Optional.of(narrower));
  }

  Column atLeast(int width) {
    return new Column(title, cell, align, dropOrder, width, section, standIn);
  }
}
