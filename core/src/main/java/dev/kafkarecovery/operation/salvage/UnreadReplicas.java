package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.BrokerSite;
import dev.kafkarecovery.node.disk.NodeLayout;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;

/**
 * Finds the replicas that keep a volume from being released, since they were neither read, saved
 * nor given up.
 *
 * @param snapshot of the partitions on the disks
 */
record UnreadReplicas(
    Cluster cluster,
    IncidentHistory history,
    BrokerDisks disks,
    ClusterSnapshot snapshot,
    Set<Integer> lost) {
  /** A reason for each of these brokers whose volume has to be kept. Blocks. */
  Map<Integer, String> of(Set<Integer> brokers) throws InterruptedException {
    Map<Integer, String> reasons = new TreeMap<>();
    for (int id : brokers) {
      Broker broker = snapshot.broker(id).orElse(Broker.unknown(id));
      if (!broker.live()) {
        own(broker)
            .or(() -> ofOthers(id))
            .or(() -> flawed(id))
            .ifPresent(why -> reasons.put(id, why));
      }
    }
    return reasons;
  }

  /** Why the directories that were read may not be all that the broker has. */
  private Optional<String> own(Broker broker) throws InterruptedException {
    try {
      BrokerSite site = disks.awaitSite(broker);
      if (!site.problem().isEmpty()) {
        return Optional.of(site.problem());
      }
      NodeLayout layout = disks.layouts().read(broker.id(), site);
      if (layout.named() && !layout.uncertainty().isEmpty()) {
        return Optional.of(layout.uncertainty());
      }
      if (layout.complete()) {
        return layout.missing().stream().findFirst().map(path -> path + " does not exist");
      }
      Set<TopicPartition> absent =
          new TreeSet<>(cluster.assignedTo(broker.id(), DiskComparison.READ_TIMEOUT));
      Optional.ofNullable(disks.listing().contents().get(broker.id()))
          .ifPresent(disk -> absent.removeAll(disk.folders().keySet()));
      return absent.stream()
          .filter(id -> !history.salvage().collected(id, broker.id()))
          .findFirst()
          .map("its log of %s is in none of the directories that were read"::formatted);
    } catch (IOException | ExecutionException | HostException | ClusterException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private Optional<String> flawed(int broker) {
    for (PartitionState partition : snapshot.partitions()) {
      boolean mayFillHole =
          partition.log(broker).isPresent()
              && history.observations().hints().flawed().of(partition.id()).stream()
                  .anyMatch(flaw -> !history.salvage().mayFill(flaw, Set.of(broker)).isEmpty());
      if (mayFillHole) {
        return Optional.of(
            "a replica of %s was found to lack records: repeat this with --verify-leaders"
                .formatted(partition.id()));
      }
    }
    return Optional.empty();
  }

  /** Names another stopped broker whose replica of a partition on this volume is unknown. */
  private Optional<String> ofOthers(int broker) {
    Set<Integer> settled = new HashSet<>(snapshot.liveIds());
    settled.add(broker);
    settled.addAll(lost);
    for (PartitionState partition : snapshot.partitions()) {
      for (int other : partition.brokers(DiskComparison::isUnreadable)) {
        if (partition.log(broker).isPresent()
            && !settled.contains(other)
            && !history.salvage().collected(partition.id(), other)) {
          return Optional.of(
              "broker %d also has %s, and is neither read, saved nor declared lost"
                  .formatted(other, partition.id()));
        }
      }
    }
    return Optional.empty();
  }
}
