package dev.kafkarecovery.cluster;

import java.util.Map;

/**
 * Who depends on partitions besides those who have their records.
 *
 * @param committed the offsets that consumer groups have committed, by partition and group
 * @param openTransactions how many transactions without an end each online replica's log holds, by
 *     partition and broker; without those that could not be read
 * @param complete false if a part of that could not be read
 * @param minIsr {@code min.insync.replicas} by topic, where it was read
 */
public record AffectedClients(
    Map<TopicPartition, Map<String, Long>> committed,
    Map<TopicPartition, Map<Integer, Integer>> openTransactions,
    boolean complete,
    Map<String, Integer> minIsr) {
  public static final AffectedClients NONE =
      new AffectedClients(Map.of(), Map.of(), /* complete= */ true, Map.of());

  public static final AffectedClients UNKNOWN =
      new AffectedClients(Map.of(), Map.of(), /* complete= */ false, Map.of());

  public AffectedClients {
    committed = Map.copyOf(committed);
    openTransactions = Map.copyOf(openTransactions);
  }

  public AffectedClients withMinIsr(Map<String, Integer> byTopic) {
    return new AffectedClients(committed, openTransactions, complete, byTopic);
  }

  /** Transactions without an end in this replica's log; read-committed consumers stop at them. */
  public int openTransactions(TopicPartition partition, int broker) {
    return openTransactions.getOrDefault(partition, Map.of()).getOrDefault(broker, 0);
  }

  /** Whether a commit or an open transaction is known in this partition. */
  public boolean concerns(TopicPartition id) {
    return committed.containsKey(id) || openTransactions.containsKey(id);
  }
}
