package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.BatchFetcher;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.DecidedRecords;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.salvage.HoleSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the live replicas that differ although they follow each other. A leader that has lost its
 * {@code leader-epoch-checkpoint} makes followers truncate too little, and one of those may lead by
 * now. Only their batches show that.
 */
final class DivergedFollowers {
  private static final Duration SILENCE = Duration.ofSeconds(3);

  private final BatchFetcher fetcher;
  private final Deadline deadline;

  DivergedFollowers(Cluster cluster, Deadline deadline, Set<Integer> silent) {
    fetcher = new BatchFetcher(cluster, silent);
    this.deadline = deadline;
  }

  /**
   * Compares the live followers with their leader at these offsets, and returns whether all were
   * read. Blocks.
   *
   * @param found takes the first difference of each follower, as a flaw of one of the two
   */
  boolean compare(
      PartitionHealth partition,
      Collection<Integer> live,
      Collection<Long> offsets,
      DecidedRecords decided,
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
        Optional<FlawedReplica> flaw =
            flaw(partition, offset, follower, own.orElse(List.of()), led.get(), decided);
        if (flaw.isPresent()) {
          found.accept(flaw.get());
          followers.remove(follower);
        }
      }
    }
    return allRead;
  }

  private static Optional<FlawedReplica> flaw(
      PartitionHealth partition,
      long offset,
      int follower,
      List<EpochRange> own,
      List<EpochRange> led,
      DecidedRecords decided) {
    if (own.isEmpty() || led.isEmpty()) {
      return Optional.empty();
    }
    int epoch = partition.leaderEpoch();
    if (skips(own.get(0), led.get(0), offset)) {
      return Optional.of(hole(partition, follower, epoch, offset, own.get(0)));
    }
    if (skips(led.get(0), own.get(0), offset)
        && !decided.dropped().contains(own.get(0).epoch(), offset)) {
      return Optional.of(
          hole(partition, partition.leader(), ReplicaLog.NO_EPOCH, offset, led.get(0)));
    }
    return FlawedReplica.diverged(
        partition.id(),
        partition.topicId(),
        epoch,
        new FlawedReplica.Batches(partition.leader(), led),
        new FlawedReplica.Batches(follower, own),
        decided);
  }

  /**
   * Whether a replica's next batch begins behind the one that another has at this offset. A
   * follower that truncates within a batch drops all of it, and still fetches from the truncation
   * offset.
   */
  private static boolean skips(EpochRange next, EpochRange other, long offset) {
    return other.from() <= offset && other.to() <= next.from();
  }

  private static FlawedReplica hole(
      PartitionHealth partition, int broker, int intactIn, long offset, EpochRange next) {
    return new FlawedReplica(
        partition.id(),
        partition.topicId(),
        broker,
        intactIn,
        /* compacted= */ true,
        offset,
        next.from(),
        OptionalInt.empty());
  }

  /** Returns a replica's batch at an offset, if it has one; empty if it could not be read. */
  private Optional<List<EpochRange>> batchAt(PartitionHealth partition, int broker, long offset)
      throws InterruptedException {
    if (deadline.passed()) {
      return Optional.empty();
    }
    Duration limit = deadline.atMost(SILENCE).remaining();
    return fetcher
        .fetch(partition.id(), partition.topicId(), broker, offset, limit)
        .map(chunk -> HoleSearch.firstBatch(chunk).stream().toList());
  }
}
