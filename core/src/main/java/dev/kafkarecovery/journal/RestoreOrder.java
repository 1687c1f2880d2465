package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.Unrestored;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Names and orders the salvage directories that are still to be restored.
 *
 * @param restorable all that a restore may include
 * @param withFiles those that still have files of unrestored records. The others come last
 * @param first those with remote segments that other directories continue
 */
record RestoreOrder(List<Path> restorable, Set<Path> withFiles, Set<Path> first) {
  /**
   * Takes the unrestored records of each directory. Several run folders are named by their parent.
   */
  List<Unrestored> of(Map<Path, Map<TopicPartition, Long>> pending) {
    Map<Path, Long> siblings =
        new HashMap<>(
            restorable.stream()
                .collect(Collectors.groupingBy(RestoreOrder::root, Collectors.counting())));
    // A parent that also holds an earlier incident would restore too much.
    siblings.keySet().removeIf(root -> !restorable.containsAll(SalvageContents.runFolders(root)));
    Map<Path, Map<TopicPartition, Long>> byName = new TreeMap<>();
    Set<Path> present = new HashSet<>();
    pending.forEach((directory, records) -> {
      Path named = siblings.getOrDefault(root(directory), 0L) > 1 ? root(directory) : directory;
      Map<TopicPartition, Long> sums = byName.computeIfAbsent(named, any -> new TreeMap<>());
      records.forEach((id, count) -> sums.merge(id, count, Long::sum));
      if (withFiles.contains(directory)) {
        present.add(named);
      }
    });
    List<Unrestored> all = new ArrayList<>();
    byName.forEach((named, records) ->
        all.add(
            new Unrestored(
                named,
                records.values().stream().mapToLong(Long::longValue).sum(),
                records.keySet(),
                !present.contains(named))));
    all.sort(
        Comparator.comparing(Unrestored::filesMissing)
            .thenComparing(saved -> !first.contains(saved.directory())));
    return List.copyOf(all);
  }

  /** Returns the salvage directory that a run folder lies in, and any other directory itself. */
  static Path root(Path directory) {
    Path parent = directory.getParent();
    return parent != null && SalvageContents.isRunFolder(directory) ? parent : directory;
  }
}
