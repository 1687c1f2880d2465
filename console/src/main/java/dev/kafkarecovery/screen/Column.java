package dev.kafkarecovery.screen;

import dev.kafkarecovery.text.TextTable;
import java.util.Optional;
import java.util.function.Function;

/**
 * A column of the main table.
 *
 * @param section present if a divider comes before it, with the title of the columns that follow
 * @param dropOrder the lowest goes first from a window that is too narrow
 * @param standIn the narrower column that takes its place then
 */
record Column(
    String title,
    Function<TableCells.Cells, TableCells.Cell> cell,
    TextTable.Align align,
    int dropOrder,
    Optional<String> section,
    Optional<Column> standIn) {
  static final int NEVER = Integer.MAX_VALUE;

  static Column left(String title, Function<TableCells.Cells, TableCells.Cell> cell, int drop) {
    return new Column(title, cell, TextTable.Align.LEFT, drop, Optional.empty(), Optional.empty());
  }

  static Column right(String title, Function<TableCells.Cells, TableCells.Cell> cell, int drop) {
    return new Column(title, cell, TextTable.Align.RIGHT, drop, Optional.empty(), Optional.empty());
  }

  Column opening(String sectionTitle) {
    return new Column(title, cell, align, dropOrder, Optional.of(sectionTitle), standIn);
  }

  Column or(Column narrower) {
    return new Column(title, cell, align, dropOrder, section, Optional.of(narrower));
  }
}
