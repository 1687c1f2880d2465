package dev.kafkarecovery.cluster;

import java.util.Map;

/**
 * What the supplied log directories of one broker contain.
 *
 * @param folders how many each partition has, stray and future ones included
 */
public record DiskContents(Map<TopicPartition, Long> folders, boolean metadataLog) {}
