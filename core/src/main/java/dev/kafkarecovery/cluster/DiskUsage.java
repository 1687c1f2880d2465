package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Map;

/** A live broker's log directories, and the local size in bytes of some of its replicas. */
public record DiskUsage(List<LogDirectory> directories, Map<TopicPartition, Long> sizes) {}
