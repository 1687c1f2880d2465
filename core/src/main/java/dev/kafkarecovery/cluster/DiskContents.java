package dev.kafkarecovery.cluster;

import java.util.Map;

/**
 * What the supplied log directories of one broker contain.
 *
 * @param folders how many each partition has, stray and future ones included
 * @param locked whether a process ran on any of them when it was opened
 */
public record DiskContents(
    Map<TopicPartition, Long> folders, boolean metadataLog, boolean locked) {}
