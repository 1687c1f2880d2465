package dev.kafkarecovery.cluster;

import java.util.OptionalLong;

/**
 * How Kafka removes the records of a topic.
 *
 * @param ms {@code retention.ms}; empty if age deletes nothing
 * @param bytes {@code retention.bytes}; empty if size deletes nothing
 */
public record TopicRetention(
    boolean compacted, boolean tiered, OptionalLong ms, OptionalLong bytes) {}
