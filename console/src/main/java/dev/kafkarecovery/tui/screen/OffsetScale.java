package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.plan.ReplicaHistory;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Spaces evenly the offsets at which a partition's logs begin, diverge and end, so that a short
 * tail of a long log stays visible.
 */
final class OffsetScale {
  private static final int WIDEST_STEP = 16;

  private final NavigableSet<Long> labelled;
  private final NavigableSet<Long> offsets;
  private final int width;

  OffsetScale(PartitionState partition, int room) {
    labelled = ReplicaHistory.endsAndDivergences(partition);
    offsets = new TreeSet<>(labelled);
    for (Replica replica : partition.replicas()) {
      replica.latestLog().ifPresent(log -> offsets.add(log.startOffset()));
    }
    width = Math.max(0, Math.min(room - 1, WIDEST_STEP * (offsets.size() - 1)));
  }

  /** Whether a cell is left between each two offsets. */
  boolean readable() {
    return width >= 2 * (offsets.size() - 1);
  }

  int lastColumn() {
    return width;
  }

  /**
   * Returns the column of any offset. One that is not on the scale is halfway between its
   * neighbours.
   */
  int column(long offset) {
    int before = offsets.headSet(offset, /* inclusive= */ false).size();
    if (offsets.contains(offset) || before == 0) {
      return at(before);
    }
    return before == offsets.size() ? width + 2 : (at(before - 1) + at(before)) / 2;
  }

  private int at(int index) {
    return index * width / Math.max(1, offsets.size() - 1);
  }

  /**
   * Returns the lines of the axis. A log start is labelled only where that takes no further line.
   */
  List<String> labels() {
    List<StringBuilder> lines = new ArrayList<>();
    for (long offset : labelled) {
      while (!place(offset, lines)) {
        lines.add(new StringBuilder());
      }
    }
    for (long offset : offsets) {
      if (!labelled.contains(offset)) {
        var unused = place(offset, lines);
      }
    }
    return lines.stream().map(line -> line.toString().stripTrailing()).toList();
  }

  private boolean place(long offset, List<StringBuilder> lines) {
    String label = "▾" + Words.number(offset) + " ";
    int from = column(offset);
    int to = from + label.length();
    for (StringBuilder line : lines) {
      line.append(" ".repeat(Math.max(0, to - line.length())));
      if (line.substring(Math.max(0, from - 1), to).isBlank()) {
        line.replace(from, to, label);
        return true;
      }
    }
    return false;
  }
}
