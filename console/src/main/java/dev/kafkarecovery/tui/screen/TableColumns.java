package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;

/** The columns of the main table. */
final class TableColumns {
  private static final int MOST_OTHERS = 7;
  private static final int LOSS_WIDTH = 14;

  // The drop order. Of the other replicas, the one that decides the loss is first and goes last.
  private static final int EPOCHS = MOST_OTHERS;

  /** Names are shortened before this column or a later one is dropped. */
  static final int LEADER_END = EPOCHS + 1;

  private static final int DECIDING_REPLICA = LEADER_END + 1;

  private TableColumns() {}

  /** Wide enough for all these partitions. The first is the name, and the last the loss. */
  static List<Column> of(PartitionIndex.Order order, PartitionIndex.Extent extent) {
    List<Column> columns = new ArrayList<>();
    String name = order == PartitionIndex.Order.NAME ? "PARTITION ▴" : "PARTITION";
    int end = Words.number(extent.logEnd()).length();
    int others = Math.min(MOST_OTHERS, Math.max(1, extent.others()));
    columns.add(Column.left(name, TableCells.Cells::name, Column.NEVER).atLeast(extent.name()));
    columns.add(
        Column.left("BROKER", row -> row.leader().broker(), Column.NEVER).opening("New leader"));
    columns.add(Column.right("LOG END", row -> row.leader().end(), LEADER_END).atLeast(end));
    columns.add(Column.right("EPOCH", row -> row.leader().epoch(), EPOCHS));
    for (int place = 0; place < others; place++) {
      addOther(place, (extent.broker() + " older").length(), end + "▲ ".length(), columns);
    }
    columns.add(hidden(others));
    if (order == PartitionIndex.Order.SIZE) {
      columns.add(Column.right("SIZE ▾", TableCells.Cells::size, Column.NEVER).opening(""));
    }
    String loss = order == PartitionIndex.Order.LOSS ? "TRUNCATED ▾" : "TRUNCATED";
    columns.add(
        Column.left(loss, TableCells.Cells::loss, Column.NEVER)
            .opening("If elected")
            .atLeast(LOSS_WIDTH));
    return columns;
  }

  private static void addOther(int place, int brokerWidth, int endWidth, List<Column> columns) {
    int drop = dropOrder(place);
    columns.add(
        Column.left("BROKER", row -> row.other(place).broker(), drop)
            .opening(place == 0 ? "Other replicas" : "")
            .atLeast(brokerWidth)
            .or(hidden(place)));
    columns.add(Column.right("LOG END", row -> row.other(place).end(), drop).atLeast(endWidth));
    columns.add(Column.right("EPOCH", row -> row.other(place).epoch(), Math.min(drop, EPOCHS)));
  }

  private static int dropOrder(int place) {
    return place == 0 ? DECIDING_REPLICA : EPOCHS - place;
  }

  /** Stands for the replicas from this place on. It goes when the replica before it does. */
  private static Column hidden(int place) {
    return Column.right(
            "", row -> row.hidden(place), place == 0 ? Column.NEVER : dropOrder(place - 1))
        .atLeast(1);
  }
}
