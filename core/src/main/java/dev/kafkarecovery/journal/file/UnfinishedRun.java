package dev.kafkarecovery.journal.file;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.OrderChange;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A run that changed orders of replicas and did not put them back, by its journal. */
public record UnfinishedRun(
    Path journal, String clusterId, Map<TopicPartition, OrderChange> orders) {
  public UnfinishedRun {
    orders = Map.copyOf(orders);
  }

  /** The changes of these runs, each from its first order to its last. */
  public static Map<TopicPartition, OrderChange> merged(List<UnfinishedRun> runs) {
    Map<TopicPartition, OrderChange> changes = new TreeMap<>();
    runs.forEach(
        run -> run.orders().forEach((id, change) -> changes.merge(id, change, OrderChange::then)));
    return changes;
  }
}
