package dev.kafkarecovery.cluster;

import java.util.Map;

/**
 * Who depends on partitions besides those who have their records.
 *
 * @param committed the offsets that consumer groups have committed, by partition and group
 * @param openTransactions how many transactions without an end each online replica's log holds, by
 *     partition and broker; without those that could not be read
 * @param complete false if a part of that could not be read
 */
public record Dependents(
    Map<TopicPartition, Map<String, Long>> committed,
    Map<TopicPartition, Map<Integer, Integer>> openTransactions,
    boolean complete) {
  public static final Dependents NONE = new Dependents(Map.of(), Map.of(), /* complete= */ true);

  public static final Dependents UNKNOWN =
      new Dependents(Map.of(), Map.of(), /* complete= */ false);

  public Dependents {
    committed = Map.copyOf(committed);
    openTransactions = Map.copyOf(openTransactions);
  }

  /** Transactions without an end in this replica's log; read-committed consumers stop at them. */
  public int openTransactions(TopicPartition partition, int broker) {
    return openTransactions.getOrDefault(partition, Map.of()).getOrDefault(broker, 0);
  }
}
