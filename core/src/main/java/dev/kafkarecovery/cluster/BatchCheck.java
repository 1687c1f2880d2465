package dev.kafkarecovery.cluster;

import java.util.OptionalLong;

/**
 * The record batch that holds an offset.
 *
 * @param next the first offset after a corrupt batch; empty if the damage hides it
 */
public record BatchCheck(TopicPartition id, long offset, boolean corrupt, OptionalLong next) {}
