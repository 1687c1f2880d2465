package dev.kafkarecovery.screen;

import dev.kafkarecovery.screen.TableCells.Cells;
import dev.kafkarecovery.terminal.Text;
import java.util.List;

/**
 * Where the columns of the main table start, sized by their content.
 *
 * @param fits whether every cell fits on one line
 */
record TableColumns(int leader, int loss, int step, boolean fits) {
  static final int NAME = 6;
  private static final int NARROWEST = 11;
  private static final int WIDEST_NAME = 54;

  /** Room for the heading beside the count of selected partitions. */
  private static final int HEADING = 24;

  /** Lays out rows in which the cause of a group follows a count that is {@code indent} wide. */
  static TableColumns of(List<Cells> rows, int indent, int width) {
    int name = Math.max(HEADING, rows.stream().mapToInt(row -> name(row, indent)).max().orElse(0));
    int leader =
        Math.max(leaderTitle(width).length(), Text.widest(rows, row -> row.leader().text()));
    int loss = Math.max("DATA LOSS".length(), Text.widest(rows, row -> row.loss().text()));
    int step = Math.max(NARROWEST, rows.stream().mapToInt(TableColumns::step).max().orElse(0));
    int gap = Math.min(4, (width - NAME - name - leader - loss - step) / 3);
    boolean fits = gap > 0;
    if (!fits) {
      gap = 1;
      loss = Math.min(loss, width * 3 / 10);
      name = split(rows, indent, width - NAME - leader - loss - 3 * gap);
    }
    int start = NAME + name + gap;
    return new TableColumns(start, start + leader + gap, start + leader + loss + 2 * gap, fits);
  }

  static String leaderTitle(int width) {
    return width < 90 ? "LEADER" : "NEW LEADER";
  }

  /**
   * The share of the first column, of the room it has with the last, that wraps the fewest rows.
   */
  private static int split(List<Cells> rows, int indent, int room) {
    int best = room / 2;
    for (int name = room * 2 / 5; name <= room * 2 / 3; name++) {
      if (overflowing(rows, indent, name, room) < overflowing(rows, indent, best, room)) {
        best = name;
      }
    }
    return best;
  }

  private static long overflowing(List<Cells> rows, int indent, int name, int room) {
    return rows.stream().filter(row -> name(row, indent) > name || step(row) > room - name).count();
  }

  private static int name(Cells row, int indent) {
    return Math.min(WIDEST_NAME, Text.width(row.name().text()) + (row.group() ? indent : 0));
  }

  /** A partition's note or failure takes what is left: the pane below has all of it. */
  private static int step(Cells row) {
    return row.group() ? Text.width(row.step().text()) : 0;
  }
}
