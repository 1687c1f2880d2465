package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The rows of the main table, made on demand: opening a group costs the same at any size. */
final class TableRows extends AbstractList<TableRows.Row> {
  /**
   * A line of the table.
   *
   * @param entry empty for the heading of a group, and for the line that stands for its other
   *     partitions
   * @param more how many those are; 0 on any other line
   */
  record Row(PartitionGroup group, Optional<PartitionIndex.Entry> entry, int more) {
    Optional<TopicPartition> partition() {
      return entry.map(entry -> entry.decision.id());
    }

    boolean heading() {
      return entry.isEmpty() && more == 0;
    }
  }

  private record Section(PartitionGroup group, int shown) {
    int heading() {
      return group.key().equals(PartitionGroup.Key.ALL) ? 0 : 1;
    }

    int more() {
      return shown == 0 ? 0 : group.entries().size() - shown;
    }
  }

  private final List<Section> sections = new ArrayList<>();
  private final int[] starts;
  private int size;

  TableRows(int groups) {
    starts = new int[groups];
  }

  /** Appends a group with so many of its partitions. */
  void add(PartitionGroup group, int shown) {
    Section section = new Section(group, shown);
    starts[sections.size()] = size;
    sections.add(section);
    size += section.heading() + shown + Math.min(1, section.more());
  }

  @Override
  public int size() {
    return size;
  }

  private int section(int index) {
    int found = Arrays.binarySearch(starts, 0, sections.size(), Objects.checkIndex(index, size));
    return found >= 0 ? found : -found - 2;
  }

  @Override
  public Row get(int index) {
    int at = section(index);
    Section section = sections.get(at);
    int below = index - starts[at] - section.heading();
    return below >= 0 && below < section.shown()
        ? new Row(section.group(), Optional.of(section.group().entries().get(below)), 0)
        : new Row(section.group(), Optional.empty(), below < 0 ? 0 : section.more());
  }

  /** How many partitions are shown of the group that this row belongs to. */
  int shown(int index) {
    return sections.get(section(index)).shown();
  }

  /** The index of a group's heading, or of the row so far below it if that is shown. */
  int indexOf(int group, int place) {
    Section section = sections.get(group);
    return starts[group]
        + (place >= 0 && section.shown() > 0
            ? section.heading() + Math.min(place, section.shown() - (section.more() > 0 ? 0 : 1))
            : 0);
  }
}
