package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.salvage.HoleSearch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Finds the followers that have other records than their leader. A leader that has lost its {@code
 * leader-epoch-checkpoint} makes them truncate too little, and only their batches show that.
 */
record DivergedFollowers(Cluster cluster, Deadline deadline) {
  /**
   * Returns a flaw for each follower that differs at one of these offsets; empty if a replica could
   * not be read. Blocks.
   */
  Optional<List<FlawedReplica>> find(
      PartitionHealth partition, Collection<Integer> live, Collection<Long> offsets)
      throws InterruptedException {
    List<Integer> followers = new ArrayList<>(partition.replicas());
    followers.retainAll(live);
    followers.remove(Integer.valueOf(partition.leader()));
    List<FlawedReplica> flaws = new ArrayList<>();
    for (long offset : offsets) {
      Optional<LogChunk> led = read(partition, partition.leader(), offset);
      for (int follower : List.copyOf(followers)) {
        Optional<LogChunk> own = read(partition, follower, offset);
        if (led.isEmpty() || own.isEmpty()) {
          return Optional.empty();
        }
        Optional<EpochRange> other =
            FlawedReplica.firstDifference(
                HoleSearch.firstBatch(own.get()).stream().toList(),
                HoleSearch.firstBatch(led.get()).stream().toList());
        if (other.isPresent()) {
          flaws.add(
              FlawedReplica.diverged(
                  partition.id(),
                  partition.topicId(),
                  follower,
                  partition.leaderEpoch(),
                  other.get()));
          followers.remove(Integer.valueOf(follower));
        }
      }
    }
    return Optional.of(flaws);
  }

  private Optional<LogChunk> read(PartitionHealth partition, int broker, long offset)
      throws InterruptedException {
    return cluster
        .readLog(partition.id(), partition.topicId(), broker, offset, 1, deadline.remaining())
        .asOptional();
  }
}
