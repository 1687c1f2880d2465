package dev.kafkarecovery.cluster;

import java.util.OptionalLong;

/**
 * How Kafka removes the records of a topic, and elects its leaders.
 *
 * @param retentionMs {@code retention.ms}; empty if age deletes nothing
 * @param retentionBytes {@code retention.bytes}; empty if size deletes nothing
 */
public record TopicPolicy(
    boolean compacted,
    boolean tiered,
    boolean uncleanElections,
    OptionalLong retentionMs,
    OptionalLong retentionBytes) {}
