package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What the live cluster tells about how to read a stopped broker's disks.
 *
 * @param tiered {@code remote.storage.enable} of the topics for which it is known
 * @param logDirsPerBroker the most log directories that a live broker has; 0 if unknown
 * @param flaws those that were found while the brokers ran
 */
public record DiskHints(
    Map<String, Boolean> tiered,
    int logDirsPerBroker,
    Map<TopicPartition, List<FlawedReplica>> flaws) {
  public static final DiskHints NONE = new DiskHints(Map.of(), 0);

  public DiskHints {
    tiered = Map.copyOf(tiered);
  }

  public DiskHints(Map<String, Boolean> tiered, int logDirsPerBroker) {
    this(tiered, logDirsPerBroker, Map.of());
  }

  DiskHints with(List<FlawedReplica> found) {
    return new DiskHints(
        tiered, logDirsPerBroker, found.stream().collect(Collectors.groupingBy(FlawedReplica::id)));
  }
}
