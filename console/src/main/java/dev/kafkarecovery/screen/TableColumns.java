package dev.kafkarecovery.screen;

import java.util.ArrayList;
import java.util.List;

/** The columns of the main table. One that is empty in every row is not shown. */
final class TableColumns {
  private static final int MOST_OTHERS = 7;

  // The drop order. Of the other replicas, the one that decides the loss is first and goes last.
  private static final int STEP = 0;
  private static final int EPOCHS = STEP + MOST_OTHERS;

  /** Names are shortened before this column or a later one is dropped. */
  static final int LEADER_END = EPOCHS + 1;

  private static final int DECIDING_REPLICA = LEADER_END + 1;

  private TableColumns() {}

  /** The first is the partition's name. */
  static List<Column> of(PartitionIndex.Order order) {
    List<Column> columns = new ArrayList<>();
    String name = order == PartitionIndex.Order.NAME ? "PARTITION ▴" : "PARTITION";
    columns.add(Column.left(name, TableCells.Cells::name, Column.NEVER));

    columns.add(
        Column.left("BROKER", row -> row.leader().broker(), Column.NEVER).opening("New leader"));
    columns.add(Column.right("LOG END", row -> row.leader().end(), LEADER_END));
    columns.add(Column.right("EPOCH", row -> row.leader().epoch(), EPOCHS));
    for (int place = 0; place < MOST_OTHERS; place++) {
      addOther(place, columns);
    }
    columns.add(hidden(MOST_OTHERS));
    if (order == PartitionIndex.Order.SIZE) {
      columns.add(Column.right("SIZE ▾", TableCells.Cells::size, Column.NEVER).opening(""));
    }
    String loss = order == PartitionIndex.Order.LOSS ? "DATA LOSS ▾" : "DATA LOSS";
    columns.add(Column.left(loss, TableCells.Cells::loss, Column.NEVER).opening("If elected"));
    columns.add(Column.left("NEXT STEP", TableCells.Cells::step, STEP).opening(""));
    return columns;
  }

  private static void addOther(int place, List<Column> columns) {
    int drop = dropOrder(place);
    columns.add(
        Column.left("BROKER", row -> row.other(place).broker(), drop)
            .opening(place == 0 ? "Other replicas" : "")
            .or(hidden(place)));
    columns.add(Column.right("LOG END", row -> row.other(place).end(), drop));
    columns.add(Column.right("EPOCH", row -> row.other(place).epoch(), Math.min(drop, EPOCHS)));
  }

  private static int dropOrder(int place) {
    return place == 0 ? DECIDING_REPLICA : EPOCHS - place;
  }

  /** Counts the replicas from this place on. It goes when the replica before it does. */
  private static Column hidden(int place) {
    return Column.right(
        "MORE", row -> row.hidden(place), place == 0 ? Column.NEVER : dropOrder(place - 1));
  }
}
