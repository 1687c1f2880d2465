package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The selected offline partitions, also those that the filter hides. */
final class Selection {
  private PartitionIndex index;

  /** How many of each profile are selected. */
  private int[] counts;

  private int count;

  Selection(PartitionIndex index) {
    this.index = index;
    counts = new int[index.profiles().size()];
  }

  /** Keeps the same partitions selected in a new index, as far as they are offline. */
  void moveTo(PartitionIndex next) {
    List<TopicPartition> ids = entries().map(entry -> entry.decision.id()).toList();
    index = next;
    counts = new int[next.profiles().size()];
    count = 0;
    replace(ids);
  }

  void replace(Collection<TopicPartition> ids) {
    Set<TopicPartition> wanted = new HashSet<>(ids);
    var unused = set(entries().toList(), /* selected= */ false);
    if (!wanted.isEmpty()) {
      unused =
          set(
              index.all().stream()
                  .filter(entry ->
                      index.profiles().get(entry.profile).offline()
                          && wanted.contains(entry.decision.id()))
                  .toList(),
              /* selected= */ true);
    }
  }

  /** Gives how many more are selected than before. */
  int set(List<PartitionIndex.Entry> entries, boolean selected) {
    int before = count;
    for (PartitionIndex.Entry entry : entries) {
      if (entry.selected != selected) {
        entry.selected = selected;
        counts[entry.profile] += selected ? 1 : -1;
        count += selected ? 1 : -1;
      }
    }
    return count - before;
  }

  Stream<PartitionIndex.Entry> entries() {
    return count == 0 ? Stream.empty() : index.all().stream().filter(entry -> entry.selected);
  }

  int count() {
    return count;
  }

  int count(Predicate<PartitionIndex.Profile> wanted) {
    return IntStream.range(0, counts.length)
        .filter(id -> wanted.test(index.profiles().get(id)))
        .map(id -> counts[id])
        .sum();
  }
}
