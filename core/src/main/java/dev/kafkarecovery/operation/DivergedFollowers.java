package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.salvage.HoleSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the followers that have other records than their leader. A leader that has lost its {@code
 * leader-epoch-checkpoint} makes them truncate too little, and only their batches show that.
 */
final class DivergedFollowers {
  private static final Duration SILENCE = Duration.ofSeconds(3);

  private final Cluster cluster;
  private final Deadline deadline;

  /** The brokers that are not asked again, so that they leave time for the others. */
  private final Set<Integer> silent;

  DivergedFollowers(Cluster cluster, Deadline deadline, Set<Integer> silent) {
    this.cluster = cluster;
    this.deadline = deadline;
    this.silent = new HashSet<>(silent);
  }

  /**
   * Compares the live followers with their leader at these offsets, and returns whether all were
   * read. Blocks.
   *
   * @param found takes the first difference of each follower
   */
  boolean compare(
      PartitionHealth partition,
      Collection<Integer> live,
      Collection<Long> offsets,
      Consumer<FlawedReplica> found)
      throws InterruptedException {
    List<Integer> followers = new ArrayList<>(partition.replicas());
    followers.removeIf(broker -> broker == partition.leader() || !live.contains(broker));
    boolean allRead = true;
    for (long offset : offsets) {
      Optional<List<EpochRange>> led = batchAt(partition, partition.leader(), offset);
      if (led.isEmpty()) {
        return false;
      }
      for (Integer follower : List.copyOf(followers)) {
        Optional<List<EpochRange>> own = batchAt(partition, follower, offset);
        allRead &= own.isPresent();
        Optional<EpochRange> other =
            FlawedReplica.firstDifference(own.orElse(List.of()), led.get());
        if (other.isPresent()) {
          found.accept(
              FlawedReplica.diverged(
                  partition.id(),
                  partition.topicId(),
                  follower,
                  partition.leaderEpoch(),
                  other.get()));
          followers.remove(follower);
        }
      }
    }
    return allRead;
  }

  /** Returns a replica's batch at an offset, if it has one; empty if it could not be read. */
  private Optional<List<EpochRange>> batchAt(PartitionHealth partition, int broker, long offset)
      throws InterruptedException {
    if (silent.contains(broker) || deadline.passed()) {
      return Optional.empty();
    }
    Duration limit = deadline.atMost(SILENCE).remaining();
    Observed<LogChunk> answer =
        cluster.readLog(partition.id(), partition.topicId(), broker, offset, 1, limit);
    if (answer.isUnknown(Observed.Reason.NOT_RESPONDING)) {
      silent.add(broker);
    }
    return answer.asOptional().map(chunk -> HoleSearch.firstBatch(chunk).stream().toList());
  }
}
