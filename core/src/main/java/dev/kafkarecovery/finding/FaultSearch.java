package dev.kafkarecovery.finding;

import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Looks for the cause of a live broker's fault, in the batch concerned and in the broker's log. */
public record FaultSearch(RecoveryContext context, ErrorLog logs) {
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
  public Observed<Optional<String>> lastError(
      ClusterHealth health, int broker, PartitionHealth partition) throws InterruptedException {
    Optional<Broker> known = health.cluster().broker(broker);
    Observed<List<ErrorLog.Entry>> errors =
        known.isPresent()
            ? logs.of(known.get())
            : Observed.unknown(Observed.Reason.NOT_REQUESTED, "");
    return errors.map(entries -> lastAbout(partition, entries));
  }

  private static Optional<String> lastAbout(
      PartitionHealth partition, List<ErrorLog.Entry> entries) {
    String name = partition.id().toString();
    Optional<String> aboutLeader = Optional.empty();
    for (int i = entries.size() - 1; i >= 0; i--) {
      ErrorLog.Entry entry = entries.get(i);
      if (entry.partitions().contains(name)) {
        return Optional.of(entry.text());
      }
      if (aboutLeader.isEmpty() && entry.leader().equals(OptionalInt.of(partition.leader()))) {
        aboutLeader = Optional.of(entry.text());
      }
    }
    return aboutLeader;
  }
}
