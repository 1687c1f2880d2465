package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.plan.KeepDown;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The offline partitions, other than the requested ones, that decide whether the broker of a
 * supplied disk may be started. Once all were read, only the endangered ones are read again.
 */
final class UnlistedPartitions {
  private record Inputs(Set<Integer> live, int disks) {}

  private final BrokerClient brokers;
  private final BrokerDisks disks;
  private final CachedRead<Inputs, Set<TopicPartition>> endangered = new CachedRead<>();

  /**
   * The partitions to read in addition.
   *
   * @param remember takes them and the requested ones, with their logs, if all could be read
   */
  record Found(List<PartitionState> partitions, Consumer<List<PartitionState>> remember) {}

  UnlistedPartitions(BrokerClient brokers, BrokerDisks disks) {
    this.brokers = brokers;
    this.disks = disks;
  }

  Found find(Targets targets, Set<Integer> live, Duration timeLimit) throws InterruptedException {
    Inputs inputs = new Inputs(live, disks.revision());
    Set<Integer> stopped = disks.brokers();
    if (stopped.isEmpty()) {
      return new Found(List.of(), all -> {});
    }
    Consumer<List<PartitionState>> remember =
        all ->
            endangered.put(
                inputs,
                KeepDown.of(all, Set.of()).values().stream()
                    .flatMap(List::stream)
                    .collect(Collectors.toSet()));
    if (targets.listed().isEmpty()) {
      return new Found(List.of(), remember);
    }
    Set<TopicPartition> listed = targets.listed().get();
    Optional<Set<TopicPartition>> known = endangered.get(inputs);
    if (known.filter(listed::containsAll).isPresent()) {
      return new Found(List.of(), all -> {});
    }
    Deadline deadline = Deadline.after(timeLimit);
    return new Found(
        brokers
            .askAny(
                broker -> new MetadataReader(broker, deadline).read(new Targets(known)), deadline)
            .partitions()
            .stream()
            .filter(partition -> partition.offline() && !listed.contains(partition.id()))
            .filter(partition -> !Collections.disjoint(stopped, partition.lastInSync()))
            .toList(),
        known.isEmpty() ? remember : all -> {});
  }
}
