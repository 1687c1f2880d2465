package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The records that some brokers' disks have and others lack. Without a controller nothing tells
 * which replica will lead, so a start may truncate any of them.
 *
 * @param clusterId that of most of the disks
 * @param unread the brokers with a log that could not be compared
 * @param directory a new salvage directory for the tails; empty if none is known
 * @param differing the partitions of the tails, saved or not, and those with a damaged log
 */
public record DiskDifferences(
    String clusterId,
    List<LogTail> tails,
    Set<Integer> unread,
    Optional<Path> directory,
    List<PartitionState> differing) {
  public static final DiskDifferences NONE =
      new DiskDifferences("", List.of(), Set.of(), Optional.empty(), List.of());

  public DiskDifferences withTails(List<LogTail> others) {
    return new DiskDifferences(clusterId, others, unread, directory, differing);
  }
}
