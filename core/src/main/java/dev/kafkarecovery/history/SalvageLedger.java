package dev.kafkarecovery.history;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.FateRange;
import dev.kafkarecovery.salvage.RecordSpan;
import dev.kafkarecovery.salvage.Salvage;
import dev.kafkarecovery.salvage.Unrestored;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What the journals say about saved and restored records. */
public final class SalvageLedger {
  private final Map<TopicPartition, PartitionLedger> partitions = new TreeMap<>();
  private final Set<Integer> collecting = new TreeSet<>();

  SalvageLedger() {}

  void take(IncidentEvent event) {
    if (event instanceof IncidentEvent.Saved saved) {
      open(saved.span().partition()).add(saved);
    } else if (event instanceof IncidentEvent.Restored restored) {
      open(restored.span().partition()).add(restored);
    } else if (event instanceof IncidentEvent.Accounted account) {
      open(account.id()).add(account);
    } else if (event instanceof IncidentEvent.Decided decided && !decided.impact().loss().none()) {
      of(decided.id()).elected();
    } else if (event instanceof IncidentEvent.Collected disk) {
      disk.complete().forEach(id -> open(id).collected(disk.broker()));
      if (disk.running()) {
        collecting.add(disk.broker());
      } else {
        collecting.remove(disk.broker());
      }
    }
  }

  private PartitionLedger open(TopicPartition id) {
    return partitions.computeIfAbsent(id, PartitionLedger::new);
  }

  PartitionLedger of(TopicPartition id) {
    return partitions.getOrDefault(id, new PartitionLedger(id));
  }

  Set<TopicPartition> partitions() {
    return partitions.keySet();
  }

  /** What a report cannot cover because a salvage did not record its end. */
  List<String> unfinished() {
    return collecting.stream()
        .map(
            "the end of the salvage of broker %d, which was killed or is still running. Repeat kafka-salvage collect"
                ::formatted)
        .toList();
  }

  /** Every directory in which records of this incident were saved. */
  public List<Path> directories() {
    return partitions.values().stream()
        .flatMap(one -> one.directories().stream())
        .distinct()
        .map(Path::of)
        .toList();
  }

  /** The records of a partition that were restored to a topic since its last election. */
  public List<FateRange> restored(TopicPartition source, String topic) {
    return of(source).restoredSinceElection(topic);
  }

  /** How many records have each fate. */
  public Map<Fate, Long> totals() {
    Map<Fate, Long> totals = new EnumMap<>(Fate.class);
    partitions
        .values()
        .forEach(
            one ->
                one.fates()
                    .forEach(range -> totals.merge(range.fate(), range.records(), Long::sum)));
    return totals;
  }

  /** How many records were saved from a broker. */
  public long savedFrom(int broker) {
    return partitions.values().stream()
        .flatMap(one -> one.saved().stream())
        .map(IncidentEvent.Saved::span)
        .filter(span -> span.broker() == broker)
        .distinct()
        .mapToLong(RecordSpan::records)
        .sum();
  }

  /** The records still to restore. Several run folders are named by their parent. */
  List<Unrestored> unrestored() {
    List<Path> all = directories();
    Map<Path, Long> siblings =
        new HashMap<>(
            all.stream()
                .collect(Collectors.groupingBy(SalvageLedger::root, Collectors.counting())));
    // A parent that also holds an earlier incident would restore too much.
    siblings.keySet().removeIf(root -> !all.containsAll(Salvage.runFolders(root)));
    Map<Path, Map<TopicPartition, Long>> pending = new LinkedHashMap<>();
    partitions.forEach(
        (id, ledger) -> {
          for (FateRange range : ledger.fates()) {
            if (range.fate() == Fate.PENDING) {
              ledger
                  .directoryOf(range)
                  .map(Path::of)
                  .map(
                      directory ->
                          siblings.getOrDefault(root(directory), 0L) > 1
                              ? root(directory)
                              : directory)
                  .ifPresent(
                      directory ->
                          pending
                              .computeIfAbsent(directory, any -> new TreeMap<>())
                              .merge(id, range.records(), Long::sum));
            }
          }
        });
    return pending.entrySet().stream()
        .map(
            one ->
                new Unrestored(
                    one.getKey(),
                    one.getValue().values().stream().mapToLong(Long::longValue).sum(),
                    one.getValue().keySet()))
        .toList();
  }

  private static Path root(Path directory) {
    Path parent = directory.getParent();
    return parent != null && Salvage.isRunFolder(directory) ? parent : directory;
  }
}
