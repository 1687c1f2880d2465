package dev.kafkarecovery.check;

import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.LogRange;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.operation.RecoveryContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** Looks for the cause of a live broker's fault, in the batch concerned and in the broker's log. */
public record FaultSearch(RecoveryContext context, ErrorLog logs) {

  /**
   * Verifies the leaders' whole logs, until so many bytes are read. Gives the offset of the first
   * corrupt batch of each, if it has one. A log that could not be read to its end is missing.
   */
  public static Map<TopicPartition, OptionalLong> verifyLogs(
      RecoveryContext context, ClusterHealth health, Collection<TopicPartition> ids, long mostBytes)
      throws InterruptedException {
    ClusterRepairs cluster = context.cluster().repairs();
    Duration limit = context.settings().checkTimeout();
    Map<TopicPartition, Set<Integer>> noEpochs = new HashMap<>();
    ids.forEach(id -> noEpochs.put(id, Set.of()));
    Map<TopicPartition, LogRange> ranges = new HashMap<>();
    cluster.logs(health, noEpochs, limit).forEach((id, log) -> ranges.put(id, LogRange.all(log)));
    return Activity.during(
        "Searching the leaders' logs for a corrupt batch",
        () -> cluster.firstCorruptBatches(health, ranges, mostBytes, limit));
  }

  /** Asks the in-sync followers for a batch that is corrupt on the leader. */
  public CorruptBatch copiesOf(ClusterHealth health, PartitionHealth partition, long offset)
      throws InterruptedException {
    List<Integer> intact = new ArrayList<>();
    for (int broker : partition.isr()) {
      if (broker == partition.leader()) {
        continue;
      }
      List<BatchCheck> copies =
          context
              .cluster()
              .repairs()
              .batches(
                  health,
                  broker,
                  Map.of(partition.id(), Set.of(offset)),
                  Long.MAX_VALUE,
                  context.settings().readTimeout());
      if (copies.stream().anyMatch(copy -> !copy.corrupt())) {
        intact.add(broker);
      }
    }
    return new CorruptBatch(offset, intact);
  }

  /**
   * The last error of a broker about a partition, or else about fetching from its leader.
   *
   * @return a known value that is empty if its log has none
   */
  public Observed<Optional<ErrorLog.Entry>> lastError(
      ClusterHealth health, int broker, PartitionHealth partition) throws InterruptedException {
    Optional<Broker> known = health.cluster().broker(broker);
    Observed<List<ErrorLog.Entry>> errors =
        known.isPresent()
            ? logs.of(known.get())
            : Observed.unknown(Observed.Reason.NOT_REQUESTED, "");
    return errors.map(entries -> lastAbout(partition, entries));
  }

  private static Optional<ErrorLog.Entry> lastAbout(
      PartitionHealth partition, List<ErrorLog.Entry> entries) {
    String name = partition.id().toString();
    Optional<ErrorLog.Entry> aboutLeader = Optional.empty();
    for (int i = entries.size() - 1; i >= 0; i--) {
      ErrorLog.Entry entry = entries.get(i);
      if (entry.partitions().contains(name)) {
        return Optional.of(entry);
      }
      if (aboutLeader.isEmpty() && entry.leader().equals(OptionalInt.of(partition.leader()))) {
        aboutLeader = Optional.of(entry);
      }
    }
    return aboutLeader;
  }
}
