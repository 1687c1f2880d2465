package dev.kafkarecovery.tui.screen;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Decides how many of its partitions each group of the table shows. */
final class Previews {
  /** A preview of fewer rows than this, with its last line, is not worth showing. */
  private static final int LEAST = 2;

  private final List<PartitionGroup> groups;
  private final Function<PartitionGroup, Optional<Boolean>> opened;
  private final int[] shown;

  /**
   * @param opened whether a group is open or closed; empty if it shows as much as fits
   */
  Previews(List<PartitionGroup> groups, Function<PartitionGroup, Optional<Boolean>> opened) {
    this.groups = groups;
    this.opened = opened;
    shown = new int[groups.size()];
  }

  int[] shown() {
    return shown;
  }

  /**
   * Shares the lines evenly. Small groups leave their share to the larger ones.
   *
   * @param withOpen whether open groups take a share, so that opening one moves no row above it
   */
  void share(int lines, boolean withOpen) {
    List<Integer> withLogs = new ArrayList<>();
    List<Integer> without = new ArrayList<>();
    int left = lines - groups.size();
    for (int i = 0; i < shown.length; i++) {
      Optional<Boolean> state = opened.apply(groups.get(i));
      shown[i] = state.orElse(false) ? size(i) : 0;
      if (left > 0 && (state.isEmpty() || (state.get() && withOpen))) {
        boolean noLog =
            groups.get(i).entries().get(0).decision.partition().replicas().stream()
                .allMatch(replica -> replica.latestLog().isEmpty());
        (state.isEmpty() && noLog ? without : withLogs).add(i);
      }
    }
    // Rows without any log end tell the least.
    var unused = share(without, share(withLogs, left));
  }

  /** Gives the lines that remain. */
  private int share(List<Integer> sharing, int available) {
    int left = available;
    // Where there is too little for all, the first groups get it.
    boolean scarce = sharing.stream().mapToInt(i -> Math.min(LEAST, size(i))).sum() > left;
    if (!scarce) {
      sharing.sort(Comparator.comparingInt(this::size));
    }
    for (int done = 0; done < sharing.size(); done++) {
      int i = sharing.get(done);
      int share = scarce ? Math.min(left, LEAST + 1) : left / (sharing.size() - done);
      int preview = preview(i, share);
      left -= lines(i, preview);
      shown[i] = Math.max(shown[i], preview);
    }
    return left;
  }

  /**
   * Gives lines that are still blank to folded groups, from the cursor's group down, so that the
   * cursor seldom moves on the screen.
   *
   * @param inside whether the cursor is among that group's rows, which then stay as they are
   */
  void fill(int lines, int cursorGroup, boolean inside) {
    int left = lines - groups.size();
    for (int i = 0; i < shown.length && left > 0; i++) {
      left -= lines(i, shown[i]);
    }
    for (int step = 0; step < shown.length && left > 0; step++) {
      int i = (Math.max(0, cursorGroup) + step) % shown.length;
      if (opened.apply(groups.get(i)).isEmpty() && !(inside && i == cursorGroup)) {
        left += lines(i, shown[i]);
        shown[i] = preview(i, left);
        left -= lines(i, shown[i]);
      }
    }
  }

  private int size(int group) {
    return groups.get(group).entries().size();
  }

  /** How many partitions of a group fit on so many lines. */
  private int preview(int group, int lines) {
    if (size(group) <= lines) {
      return size(group);
    }
    return lines < LEAST ? 0 : lines - 1;
  }

  private int lines(int group, int partitions) {
    return partitions == 0 || partitions == size(group) ? partitions : partitions + 1;
  }
}
