package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.PlannedElection;

/** An election that can be sent, with the partition as it was seen. */
record ReadyElection(PlannedElection election, PartitionState partition) {
  TopicPartition id() {
    return election.id();
  }
}
