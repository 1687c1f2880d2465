package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.WaitOrElect;
import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.WaitOrElectText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.terminal.Role;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The columns of the view by topic while a broker recovers its logs. */
final class WaitOrElectCells {
  /** Wide enough for an estimate, so that its arrival moves no column. */
  private static final int TIME_WIDTH = 14;

  private static final int COST_WIDTH = 20;

  private final ConsoleState state;
  private final BooleanSupplier saves;

  /** A topic can have many partitions, so it is compared once for each advice. */
  private final IdentityHashMap<PartitionGroup, WaitOrElect> topics = new IdentityHashMap<>();

  private @Nullable Advice compared;

  WaitOrElectCells(ConsoleState state, BooleanSupplier saves) {
    this.state = state;
    this.saves = saves;
  }

  List<Column> columns(PartitionIndex.Order order) {
    List<Column> columns = new ArrayList<>();
    columns.add(
        Column.left(
            order == PartitionIndex.Order.NAME ? "TOPIC ▴" : "TOPIC",
            TableCells.Cells::name,
            Column.NEVER));
    columns.add(Column.right("OFFLINE", cells -> offline(cells.row()), Column.NEVER));
    if (order == PartitionIndex.Order.SIZE) {
      columns.add(Column.right("SIZE ▾", TableCells.Cells::size, Column.NEVER));
    }
    columns.add(
        Column.left("IF YOU WAIT", cells -> ifWaiting(cells.row()), Column.NEVER)
            .opening("")
            .atLeast(TIME_WIDTH));
    String cost = "IF YOU ELECT NOW" + (order == PartitionIndex.Order.LOSS ? " ▾" : "");
    columns.add(
        Column.left(cost, cells -> ifElected(cells.row()), Column.NEVER)
            .opening("")
            .atLeast(COST_WIDTH));
    return columns;
  }

  private static boolean hasChoice(TableRows.Row row) {
    return row.more() == 0 && !row.group().key().online();
  }

  private static TableCells.Cell offline(TableRows.Row row) {
    return hasChoice(row) && row.heading()
        ? new TableCells.Cell(Words.number(row.group().entries().size()), Role.TEXT)
        : TableCells.Cell.EMPTY;
  }

  private TableCells.Cell ifWaiting(TableRows.Row row) {
    if (!hasChoice(row)) {
      return TableCells.Cell.EMPTY;
    }
    WaitOrElect choice = choice(row);
    return new TableCells.Cell(
        new WaitOrElectText(choice).ifWaiting(state.recovery()),
        choice.waiting().harms() ? Role.LOSS : Role.WAITING);
  }

  private TableCells.Cell ifElected(TableRows.Row row) {
    if (!hasChoice(row)) {
      return TableCells.Cell.EMPTY;
    }
    WaitOrElect choice = choice(row);
    return new TableCells.Cell(
        new WaitOrElectText(choice).ifElected(row.group().key().title()), role(choice));
  }

  private static Role role(WaitOrElect choice) {
    WaitOrElect.Electing electing = choice.electing();
    ElectionCost cost = electing.cost();
    if (!cost.allSaved()) {
      return Role.LOSS;
    }
    boolean allServe = electing.count() == choice.partitions() && !electing.belowMinIsr();
    return cost.saved() == 0 && allServe ? Role.DONE : Role.TEXT;
  }

  private WaitOrElect choice(TableRows.Row row) {
    if (!state.advice().equals(compared)) {
      compared = state.advice();
      topics.clear();
    }
    return row.heading()
        ? topics.computeIfAbsent(row.group(), group -> compare(group.entries()))
        : compare(List.of(row.entry().orElseThrow()));
  }

  private WaitOrElect compare(List<PartitionIndex.Entry> entries) {
    WaitOrElect choice =
        WaitOrElect.of(
            state.advice(),
            entries.stream().map(entry -> entry.decision).toList(),
            decision -> state.leader(decision).isPresent() && state.blocker(decision).isEmpty());
    return saves.getAsBoolean() ? choice : choice.withoutSave();
  }
}
