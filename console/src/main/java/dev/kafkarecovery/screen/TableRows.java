package dev.kafkarecovery.screen;

import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.screen.PartitionTable.Row;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The rows of the main table, made on demand: opening a group costs the same at any size. */
final class TableRows extends AbstractList<Row> {
  private record Section(Situation cause, List<Decision> partitions) {}

  /** By the index of the group's own row. */
  private final NavigableMap<Integer, Section> sections = new TreeMap<>();

  private int size;

  /** Appends the row of a group, and a row for each of these partitions. */
  void addGroup(Situation cause, List<Decision> partitions) {
    sections.put(size, new Section(cause, partitions));
    size += 1 + partitions.size();
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Row get(int index) {
    Map.Entry<Integer, Section> entry =
        Objects.requireNonNull(sections.floorEntry(Objects.checkIndex(index, size)));
    Section section = entry.getValue();
    int below = index - entry.getKey();
    return new Row(
        section.cause(),
        below == 0 ? Optional.empty() : Optional.of(section.partitions().get(below - 1).id()));
  }

  /** The index of a row, or of its group if the partition is hidden or has left it. */
  Optional<Integer> locate(Row row) {
    for (Map.Entry<Integer, Section> entry : sections.entrySet()) {
      if (entry.getValue().cause().equals(row.cause())) {
        List<Decision> partitions = entry.getValue().partitions();
        for (int i = 0; row.partition().isPresent() && i < partitions.size(); i++) {
          if (partitions.get(i).id().equals(row.partition().get())) {
            return Optional.of(entry.getKey() + 1 + i);
          }
        }
        return Optional.of(entry.getKey());
      }
    }
    return Optional.empty();
  }
}
