package dev.kafkarecovery.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Lines up cells in columns, two spaces apart. Cells are made safe to print; the last column is not
 * padded, so long text belongs there.
 */
public final class TextTable {
  /** On which side a column's cells are filled up. */
  public enum Align {
    LEFT,
    RIGHT
  }

  private record Column(String title, Align align) {}

  private final List<Column> columns = new ArrayList<>();
  private int[] widths = {};

  /**
   * Cells joined by tabs, which clean cells never hold: a string per cell takes too much memory.
   */
  private final List<String> rows = new ArrayList<>();

  /** Adds a column. All columns come before the first row. */
  public TextTable column(String title, Align align) {
    columns.add(new Column(title, align));
    widths = Arrays.copyOf(widths, columns.size());
    widths[widths.length - 1] = length(title);
    return this;
  }

  /** Adds a row with a cell for each column. */
  public void row(String... cells) {
    if (cells.length != columns.size()) {
      throw new IllegalArgumentException(
          "%d cells for %d columns".formatted(cells.length, columns.size()));
    }
    List<String> row = new ArrayList<>(cells.length);
    for (String cell : cells) {
      String clean = Sanitizer.clean(cell);
      widths[row.size()] = Math.max(widths[row.size()], length(clean));
      row.add(clean);
    }
    rows.add(String.join("\t", row));
  }

  /** The titles and a line for each row, in the order of adding. */
  public List<String> lines() {
    List<String> titles = columns.stream().map(Column::title).toList();
    int[] widths = this.widths.clone();
    return new ComputedList<>(rows.size() + 1, i -> line(i == 0 ? titles : cells(i - 1), widths));
  }

  private List<String> cells(int row) {
    return List.of(rows.get(row).split("\t", -1));
  }

  /** The same as a table in Markdown. */
  public List<String> markdown() {
    List<String> lines = new ArrayList<>();
    lines.add(markdown(columns.stream().map(Column::title).toList()));
    lines.add(
        markdown(
            columns.stream()
                .map(column -> column.align() == Align.LEFT ? "---" : "---:")
                .toList()));
    return new ComputedList<>(rows.size() + 2, i -> i < 2 ? lines.get(i) : markdown(cells(i - 2)));
  }

  private static String markdown(List<String> cells) {
    return cells.stream().map(Markdown::escape).collect(Collectors.joining(" | ", "| ", " |"));
  }

  private String line(List<String> cells, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      String filler = " ".repeat(widths[i] - length(cells.get(i)));
      boolean left = columns.get(i).align() == Align.LEFT;
      line.append(i == 0 ? "" : "  ");
      line.append(left ? cells.get(i) : filler).append(left ? filler : cells.get(i));
    }
    return line.toString().stripTrailing();
  }

  private static int length(String cell) {
    return cell.codePointCount(0, cell.length());
  }
}
