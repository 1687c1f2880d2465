package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Map;
import java.util.Set;

/**
 * What the operator has decided.
 *
 * @param lost brokers that will not come back with their data
 * @param leaders designated in place of the recommended ones
 * @param electing partitions whose elections are under way
 */
public record OperatorChoices(
    Set<Integer> lost, Map<TopicPartition, Integer> leaders, Set<TopicPartition> electing) {
  public static OperatorChoices ofLost(Set<Integer> lost) {
    return new OperatorChoices(lost, Map.of(), Set.of());
  }
}
