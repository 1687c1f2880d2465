package dev.kafkarecovery.cluster;

/**
 * An internal topic that needs more brokers than there are.
 *
 * @param setting the broker setting with its replication factor
 */
public record MissingTopic(String name, String setting, int replicas, int liveBrokers) {}
