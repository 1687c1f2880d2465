package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Salvaged records that are still missing from their topics.
 *
 * @param directory what to give {@code kafka-recovery restore}
 * @param records each counted once. Until a restore has compared them with the leader's log, they
 *     include records that turn out to be resent or outdated
 * @param filesMissing whether none of their files is there any more
 */
public record Unrestored(
    Path directory, long records, Set<TopicPartition> partitions, boolean filesMissing) {
  public SortedSet<String> topics() {
    return partitions.stream()
        .map(TopicPartition::topic)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
