package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.fake.Replication;
import java.util.function.IntFunction;

/** Runs the product's {@link EpochSearch} on simulated logs. */
public final class EpochLookups {
  private EpochLookups() {}

  /** Returns the partition with the epochs that a snapshot looks up in its live replicas. */
  public static PartitionState complete(
      PartitionState partition, IntFunction<Replication.Log> logs) {
    EpochSearch search = new EpochSearch(partition);
    while (!search.next().isEmpty()) {
      for (EpochSearch.Lookup lookup : search.next()) {
        search.answer(lookup, logs.apply(lookup.broker()).lookup(lookup.epoch()));
      }
    }
    return search.needed() ? search.result() : partition;
  }
}
