package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the supplied disks that cannot stand for the logs which elections went without: old copies,
 * and directories that lack such a log. The assignments do not tell, since the replicas may have
 * been moved since.
 *
 * @param expected see {@link UnsavedCheck#electedUnread}
 */
public record DoubtfulDisks(ElectionSources sources, Map<Integer, Set<TopicPartition>> expected) {

  public static DoubtfulDisks of(RecoveryContext context, IncidentHistory history) {
    return new DoubtfulDisks(context.sources(), new UnsavedCheck(context).electedUnread(history));
  }

  /** Returns why a save of each of these brokers leaves such a log unsaved. */
  public Map<Integer, String> forSave(Set<Integer> brokers) {
    Map<Integer, String> reasons = new TreeMap<>();
    Map<Integer, Set<TopicPartition>> onDisks = brokers.isEmpty() ? Map.of() : sources.onDisks();
    for (Map.Entry<Integer, Set<TopicPartition>> disk : onDisks.entrySet()) {
      int broker = disk.getKey();
      if (brokers.contains(broker)) {
        sources
            .oldCopy(broker)
            .or(() -> missingLog(broker, disk.getValue()))
            .ifPresent(why -> reasons.put(broker, why));
      }
    }
    return reasons;
  }

  /** Returns the doubt about each broker of which a log is expected. */
  Map<Integer, UnsavedRecords.Doubt> all() {
    Map<Integer, UnsavedRecords.Doubt> doubts = new TreeMap<>();
    forSave(expected.keySet())
        .forEach((broker, why) -> {
          boolean endangered =
              sources.oldCopy(broker).isPresent() || !sources.hasAllDirectories(broker);
          doubts.put(broker, new UnsavedRecords.Doubt(why, endangered));
        });
    return doubts;
  }

  private Optional<String> missingLog(int broker, Set<TopicPartition> found) {
    return expected.getOrDefault(broker, Set.of()).stream()
        .filter(id -> !found.contains(id))
        .min(Comparator.naturalOrder())
        .map("none has its log of %s, which a start may truncate"::formatted);
  }
}
