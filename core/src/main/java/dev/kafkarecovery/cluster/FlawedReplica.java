package dev.kafkarecovery.cluster;

/**
 * A live replica that a full read has found to lack records which its leader had.
 *
 * @param intact the broker that led then
 * @param to {@link Long#MAX_VALUE} if a corrupt batch is at {@code from}
 */
public record FlawedReplica(
    TopicPartition id, String topicId, int broker, int intact, long from, long to) {}
