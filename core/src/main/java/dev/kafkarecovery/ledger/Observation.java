package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.TopicPartition;

/** Something that was seen of one partition's logs. Taking it twice changes nothing. */
public sealed interface Observation permits PartitionReading, LeaderAnswer {
  TopicPartition id();

  String topicId();

  /**
   * The partition's leader epoch at that time; {@link ReplicaLog#NO_EPOCH} if no broker answered.
   */
  int leaderEpoch();
}
