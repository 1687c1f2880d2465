package dev.kafkarecovery.check;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What is known about the brokers that have offline replicas.
 *
 * @param failedDirs the offline log directories of live brokers
 * @param restarts what a restart of each of those brokers would do
 * @param unsaved what stopped brokers would remove from their logs
 * @param nodes what the logs, disks and pods of the stopped ones show
 * @param lost those that the journals record as declared lost
 * @param minIsr of the topics with offline partitions; read only while a broker is starting
 * @param suspected by broker, the partitions that an unrecorded election may have given a leader
 *     without its records
 */
public record OfflineBrokers(
    Map<Integer, List<String>> failedDirs,
    Map<Integer, StartVerdict> restarts,
    UnsavedRecords unsaved,
    Map<Integer, BrokerRecovery> nodes,
    Set<Integer> lost,
    Map<String, Integer> minIsr,
    Map<Integer, Set<TopicPartition>> suspected) {

  public boolean anyInPod(Collection<Integer> brokers) {
    return nodes.values().stream()
        .anyMatch(node -> brokers.contains(node.broker()) && node.start().pod().isPresent());
  }
}
