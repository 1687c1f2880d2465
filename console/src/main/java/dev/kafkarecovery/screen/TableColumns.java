package dev.kafkarecovery.screen;

import dev.kafkarecovery.terminal.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where the columns of the main table are. As the window narrows, the loss is shortened, then the
 * leader and the next step go, then the replicas that matter least. No number is cut.
 *
 * @param slots the replicas' columns
 * @param size where the sizes end; negative, like {@code leader} and {@code step}, if the column is
 *     not shown
 * @param brief whether the loss is shown without its brokers
 */
record TableColumns(
    int nameWidth, List<Slot> slots, int size, int leader, int loss, int step, boolean brief) {
  static final int NAME = 6;
  private static final int LEAST_NAME = 12;
  private static final int WIDEST_NAME = 54;
  private static final int WIDEST_STEP = 36;
  private static final int MOST_SLOTS = 8;

  /** The widths of a replica's parts, and where it begins. */
  record Slot(int x, int broker, int end, int rest) {
    private static final Slot NONE = new Slot(0, 0, 0, 0);

    int width() {
      return broker + 1 + end + rest;
    }

    private Slot widened(TableCells.ReplicaCell cell) {
      return new Slot(
          0,
          Math.max(broker, 1 + String.valueOf(cell.broker()).length()),
          Math.max(end, cell.end().length()),
          Math.max(rest, Text.width(TableColumns.rest(cell))));
    }
  }

  /** What follows a log end. */
  static String rest(TableCells.ReplicaCell cell) {
    return (cell.epoch().isEmpty() ? "" : " " + cell.epoch())
        + (cell.source().isEmpty() ? "" : " " + cell.source());
  }

  /** The replicas of a row that so many columns show. */
  static List<TableCells.ReplicaCell> shown(List<TableCells.ReplicaCell> replicas, int slots) {
    return replicas.subList(0, Math.min(slots, replicas.size()));
  }

  /** The widest cells so far. They only grow, so that scrolling seldom moves the columns. */
  static final class Needs {
    private int name = "PARTITION ▴".length();
    private int size = "SIZE ▾".length();
    private int leader = "LEADER".length();
    private int loss = "DATA LOSS ▾".length();
    private int briefLoss = loss;
    private int step = "NEXT STEP".length();
    private int replicas = 1;

    /** For each number of columns, their widths. */
    private final Map<Integer, List<Slot>> slots = new HashMap<>();

    /** Takes in these rows, and lays them out. */
    TableColumns layout(List<TableCells.Cells> rows, boolean withSize, int width) {
      for (TableCells.Cells row : rows) {
        name =
            row.row().entry().isPresent()
                ? Math.max(name, Math.min(WIDEST_NAME, row.name().width()))
                : name;
        size = Math.max(size, row.size().width());
        leader = Math.max(leader, row.leader().width());
        loss = Math.max(loss, row.loss().width());
        briefLoss = Math.max(briefLoss, row.briefLoss().width());
        step = Math.max(step, Math.min(WIDEST_STEP, row.step().width()));
        replicas = Math.max(replicas, Math.min(MOST_SLOTS, row.replicas().size()));
      }
      List<Slot> all = slots(rows, replicas);
      List<Integer> sizes = withSize ? List.of(size) : List.of();
      Optional<TableColumns> found =
          place(width, name, all, sizes, List.of(leader), loss, List.of(step))
              .or(() -> place(width, name, all, sizes, List.of(leader), briefLoss, List.of(step)))
              .or(() -> place(width, name, all, sizes, List.of(), briefLoss, List.of(step)));
      for (int count = replicas; found.isEmpty() && count >= Math.min(2, replicas); count--) {
        found = place(width, name, slots(rows, count), sizes, List.of(), briefLoss, List.of());
      }
      for (int count = Math.min(2, replicas); found.isEmpty() && count >= 0; count--) {
        List<Slot> few = slots(rows, count);
        int room =
            width
                - NAME
                - briefLoss
                - 1
                - few.stream().mapToInt(slot -> slot.width() + 1).sum()
                - (withSize ? size + 1 : 0);
        found =
            room < LEAST_NAME && count > 0
                ? found
                : place(
                    Math.max(width, width - room + LEAST_NAME),
                    Math.min(name, Math.max(LEAST_NAME, room)),
                    few,
                    sizes,
                    List.of(),
                    briefLoss,
                    List.of());
      }
      return found.orElseThrow();
    }

    private List<Slot> slots(List<TableCells.Cells> rows, int count) {
      List<Slot> widths =
          slots.computeIfAbsent(
              count, any -> new ArrayList<>(Collections.nCopies(count, Slot.NONE)));
      for (TableCells.Cells row : rows) {
        List<TableCells.ReplicaCell> shown = shown(row.replicas(), count);
        for (int i = 0; i < shown.size(); i++) {
          widths.set(i, widths.get(i).widened(shown.get(i)));
        }
      }
      return widths;
    }

    /** Empty if these columns do not fit. Each list has a width if that column is wanted. */
    private Optional<TableColumns> place(
        int width,
        int names,
        List<Slot> widths,
        List<Integer> sizes,
        List<Integer> leaders,
        int losses,
        List<Integer> steps) {
      List<Integer> all = new ArrayList<>(List.of(names));
      widths.forEach(slot -> all.add(slot.width()));
      Stream.of(sizes, leaders, List.of(losses), steps).forEach(all::addAll);
      int spare = width - NAME - all.stream().mapToInt(Integer::intValue).sum();
      int gap = Math.min(width / 32, spare / (all.size() - 1));
      if (gap < (steps.isEmpty() ? 1 : 2)) {
        return Optional.empty();
      }
      int x = NAME + names + gap;
      List<Slot> placed = new ArrayList<>();
      for (Slot slot : widths) {
        placed.add(new Slot(x, slot.broker(), slot.end(), slot.rest()));
        x += slot.width() + gap;
      }
      int sizeAt = sizes.isEmpty() ? -1 : x + size;
      x += sizes.isEmpty() ? 0 : size + gap;
      int lossAt = x + (leaders.isEmpty() ? 0 : leader + gap);
      return Optional.of(
          new TableColumns(
              names,
              placed,
              sizeAt,
              leaders.isEmpty() ? -1 : x,
              lossAt,
              steps.isEmpty() ? -1 : lossAt + losses + gap,
              losses < loss));
    }
  }
}
