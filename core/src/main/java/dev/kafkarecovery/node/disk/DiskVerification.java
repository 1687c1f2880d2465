package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Verifies the segments that brokers would recover, and knows for which the operator has asked
 * that. Thread-safe.
 */
public final class DiskVerification {
  private final Map<Integer, DiskReader> byBroker;
  private final Set<Integer> verifiedInFull = ConcurrentHashMap.newKeySet();

  DiskVerification(Map<Integer, DiskReader> byBroker) {
    this.byBroker = byBroker;
  }

  /** From now on, a verdict on one of these brokers verifies all that its start would recover. */
  public void verifyInFull(Collection<Integer> brokers) {
    verifiedInFull.addAll(brokers);
  }

  boolean verifiesInFull(int broker) {
    return verifiedInFull.contains(broker);
  }

  /**
   * Verifies what a broker's start would recover of these partitions, for its next verdict. Blocks.
   *
   * @return empty if its disk is not open
   * @throws java.util.concurrent.CancellationException once it is told to stop
   */
  public Optional<RecoveryDamage> verify(
      int broker, Collection<TopicPartition> partitions, BooleanSupplier stop) {
    return Optional.ofNullable(byBroker.get(broker))
        .map(reader -> RecoveryDamage.inFull(broker, reader.stopped().current(partitions), stop));
  }

  /**
   * Returns what a start would cut of these logs of a broker, as far as a budget allows. Blocks.
   */
  public RecoveryDamage damage(int broker, Collection<TopicPartition> partitions) {
    DiskReader reader = byBroker.get(broker);
    return reader == null
        ? RecoveryDamage.NONE
        : RecoveryDamage.of(reader.stopped().current(partitions));
  }
}
