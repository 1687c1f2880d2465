package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * Fits a list of columns into a window. Columns are dropped in their order until the rest fits.
 * Only the first column, the name, is ever shortened, so no number is cut.
 */
final class TableLayout {
  /** Left of the first column are the cursor and the marks. */
  static final int MARGIN = 4;

  private static final int DIVIDER = 3;

  /** The last column gets this much more room before the gaps do. */
  private static final int SPARE = 12;

  private static final int LEAST_NAME = 12;
  private static final int WIDEST_NAME = 54;

  /** A column at its place. */
  record Placed(Column column, int x, int width) {
    /** Where a text begins in this column. */
    int start(String text) {
      return column.align() == TextTable.Align.RIGHT ? x + width - Text.width(text) : x;
    }
  }

  private final List<Column> columns;

  /** The widest cells so far. A column grows only for a cell that would be cut. */
  private final IdentityHashMap<Column, Integer> widest = new IdentityHashMap<>();

  TableLayout(List<Column> columns) {
    this.columns = columns;
  }

  /** Takes in the cells of a row. The last column wraps, and so never grows. */
  void measure(TableCells.Cells row) {
    for (Column column : columns.subList(0, columns.size() - 1)) {
      widest.merge(column, column.cell().apply(row).width(), Math::max);
    }
  }

  List<Placed> place(int width) {
    List<Column> shown = new ArrayList<>(columns);
    Column name = shown.remove(0);

    int wholeName = Math.min(WIDEST_NAME, width(name));
    int drop = nextDrop(shown);
    while (drop != Column.NEVER) {
      int wanted = drop < TableColumns.LEADER_END ? width / 3 : LEAST_NAME;
      if (MARGIN + Math.min(wholeName, wanted) + total(shown, 1) <= width) {
        break;
      }
      shown = without(shown, drop);
      drop = nextDrop(shown);
    }
    int gap = MARGIN + wholeName + total(shown, 2) + SPARE <= width ? 2 : 1;
    int room = Math.max(Math.min(wholeName, LEAST_NAME), width - MARGIN - total(shown, gap));
    int nameWidth = Math.min(room, wholeName);
    List<Placed> placed = new ArrayList<>(List.of(new Placed(name, MARGIN, nameWidth)));
    placed.addAll(lineUp(shown, MARGIN + nameWidth, gap));
    return placed;
  }

  private static int nextDrop(List<Column> shown) {
    return shown.stream().mapToInt(Column::dropOrder).min().orElse(Column.NEVER);
  }

  private static List<Column> without(List<Column> shown, int drop) {
    List<Column> kept = new ArrayList<>();
    for (Column column : shown) {
      if (column.dropOrder() > drop) {
        kept.add(column);
      } else {
        column.standIn().ifPresent(kept::add);
      }
    }
    return kept;
  }

  private int width(Column column) {
    return Math.max(
        Math.max(Text.width(column.title()), column.least()), widest.getOrDefault(column, 0));
  }

  private int total(List<Column> shown, int gap) {
    int end = 0;
    for (Placed placed : lineUp(shown, 0, gap)) {
      int title = Text.width(placed.column().section().orElse(""));
      end = Math.max(end, placed.x() + Math.max(placed.width(), title));
    }
    return end;
  }

  /** Puts the columns side by side. A section is at least as wide as its title. */
  private List<Placed> lineUp(List<Column> shown, int from, int gap) {
    List<Placed> placed = new ArrayList<>();
    int end = from;
    int titleEnd = from;
    for (Column column : shown) {
      int x = end + gap;
      if (column.section().isPresent()) {
        x = Math.max(end, titleEnd) + DIVIDER;
        titleEnd = x + Text.width(column.section().get());
      }
      placed.add(new Placed(column, x, width(column)));
      end = x + width(column);
    }
    return placed;
  }
}
