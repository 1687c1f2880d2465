package dev.kafkarecovery.cluster;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the supplied log directories of one broker contain.
 *
 * @param folders how many each partition has, stray and future ones included
 */
public record DiskContents(Map<TopicPartition, Long> folders, boolean metadataLog) {
  /** Assumes that each broker has all of these partitions. */
  public static Map<Integer, DiskContents> assumed(
      Set<Integer> brokers, Set<TopicPartition> partitions) {
    DiskContents all =
        new DiskContents(
            partitions.stream().collect(Collectors.toMap(id -> id, id -> 1L)),
            /* metadataLog= */ true);
    return brokers.stream().collect(Collectors.toMap(id -> id, id -> all));
  }
}
