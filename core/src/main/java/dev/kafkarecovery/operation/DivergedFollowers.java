package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.BatchFetcher;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.DecidedRecords;
import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.salvage.HoleSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds the live replicas that differ although they follow each other. A leader that has lost its
 * {@code leader-epoch-checkpoint} makes followers truncate too little, and one of those may lead by
 * now. Only their batches show that. A follower whose log was emptied skips the leader's first
 * records.
 */
final class DivergedFollowers {
  private static final Duration SILENCE = Duration.ofSeconds(3);

  private final BatchFetcher fetcher;
  private final Deadline deadline;
  private final Map<Integer, Map<TopicPartition, OffsetSet>> notTruncated;

  /**
   * @param notTruncated the dropped records that each returned broker may still have, if it has
   *     answered
   */
  DivergedFollowers(
      Cluster cluster,
      Deadline deadline,
      Set<Integer> silent,
      Map<Integer, Map<TopicPartition, OffsetSet>> notTruncated) {
    this.notTruncated = notTruncated;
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
    if (followers.isEmpty() || offsets.isEmpty()) {
      return true;
    }
    Map<Long, List<EpochRange>> led = batchesAt(partition, partition.leader(), offsets);
    boolean allRead = led.size() == offsets.size();
    for (int follower : followers) {
      Map<Long, List<EpochRange>> own = batchesAt(partition, follower, led.keySet());
      allRead &= own.size() == led.size();
      flaw(partition, follower, own, led, decided).ifPresent(found);
    }
    return allRead;
  }

  /**
   * Returns the first offsets of the dropped records that a returned follower still has; empty if
   * it could not be read. One that has lost its own checkpoint truncates only to its high
   * watermark. Blocks.
   */
  Optional<List<Long>> keptDropped(PartitionHealth partition, int follower)
      throws InterruptedException {
    Map<TopicPartition, OffsetSet> suspects = notTruncated.get(follower);
    if (suspects == null) {
      return Optional.empty();
    }
    List<Long> kept = new ArrayList<>();
    for (EpochRange range : suspects.getOrDefault(partition.id(), OffsetSet.EMPTY).ranges()) {
      Optional<List<EpochRange>> read = batchAt(partition, follower, range.from());
      if (read.isEmpty()) {
        return Optional.empty();
      }
      for (EpochRange batch : read.get()) {
        if (batch.epoch() == range.epoch() && batch.from() < range.to()) {
          kept.add(range.from());
        }
      }
    }
    return Optional.of(kept);
  }

  /**
   * Compares the start of a follower whose log was once empty with its leader's, and returns
   * whether that is final. Kafka copies nothing before the end of such a log. Blocks.
   *
   * @param found takes the leader's first offsets, if the follower has skipped them
   */
  boolean compareStart(
      PartitionHealth partition, LeaderLog led, EmptiedLog emptied, Consumer<FlawedReplica> found)
      throws InterruptedException {
    int follower = emptied.broker();
    if (follower == partition.leader() || emptied.end() <= led.startOffset()) {
      return true;
    }
    Optional<Long> start = fetch(partition, follower, led.startOffset()).map(LogChunk::startOffset);
    // A log that begins beyond the leader's end has not followed it yet.
    if (start.isEmpty() || start.get() > led.endOffset()) {
      return false;
    }
    emptied
        .ledFrom(led.startOffset(), partition.leaderEpoch())
        .skipped(follower, start.get(), partition.leaderEpoch())
        .ifPresent(found);
    return true;
  }

  /**
   * Looks for an emptied log's purged records in the leader, and returns whether its batches were
   * read. Blocks.
   *
   * @param found takes the older records that it has behind the end of the log that led after an
   *     outage
   */
  boolean findPurged(
      PartitionHealth partition,
      LeaderLog led,
      EmptiedLog emptied,
      List<EpochEnd> outageEnds,
      Consumer<FlawedReplica> found)
      throws InterruptedException {
    for (EpochEnd outage : outageEnds) {
      long from = Math.max(outage.endOffset(), led.startOffset());
      if (from >= Math.min(emptied.end(), led.endOffset())) {
        continue;
      }
      Optional<List<EpochRange>> read = batchAt(partition, partition.leader(), from);
      if (read.isEmpty()) {
        return false;
      }
      for (EpochRange batch : read.get()) {
        if (batch.epoch() >= 0 && batch.epoch() <= outage.epoch()) {
          found.accept(
              new FlawedReplica(
                  partition.id(),
                  partition.topicId(),
                  partition.leader(),
                  ReplicaLog.NO_EPOCH,
                  /* compacted= */ false,
                  from,
                  emptied.end(),
                  OptionalInt.of(batch.epoch())));
          return true;
        }
      }
    }
    return true;
  }

  private static Optional<FlawedReplica> flaw(
      PartitionHealth partition,
      int follower,
      Map<Long, List<EpochRange>> own,
      Map<Long, List<EpochRange>> led,
      DecidedRecords decided) {
    int epoch = partition.leaderEpoch();
    Set<EpochRange> ofFollower = new LinkedHashSet<>();
    Set<EpochRange> ofLeader = new LinkedHashSet<>();
    boolean differ = false;
    for (var read : own.entrySet()) {
      long offset = read.getKey();
      List<EpochRange> leading = led.getOrDefault(offset, List.of());
      if (read.getValue().isEmpty() || leading.isEmpty()) {
        continue;
      }
      EpochRange mine = read.getValue().get(0);
      EpochRange theirs = leading.get(0);
      if (!differ && skips(mine, theirs, offset)) {
        return Optional.of(hole(partition, follower, epoch, offset, mine));
      }
      if (!differ
          && skips(theirs, mine, offset)
          && !decided.dropped().contains(mine.epoch(), offset)) {
        return Optional.of(
            hole(partition, partition.leader(), ReplicaLog.NO_EPOCH, offset, theirs));
      }
      ofFollower.add(mine);
      ofLeader.add(theirs);
      differ |=
          mine.epoch() != theirs.epoch() && mine.from() < theirs.to() && theirs.from() < mine.to();
    }
    return FlawedReplica.diverged(
        partition.id(),
        partition.topicId(),
        epoch,
        new FlawedReplica.Batches(partition.leader(), List.copyOf(ofLeader)),
        new FlawedReplica.Batches(follower, List.copyOf(ofFollower)),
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

  /** Returns a replica's batches by offset, up to the first one that could not be read. */
  private Map<Long, List<EpochRange>> batchesAt(
      PartitionHealth partition, int broker, Collection<Long> offsets) throws InterruptedException {
    Map<Long, List<EpochRange>> batches = new TreeMap<>();
    for (long offset : offsets) {
      Optional<List<EpochRange>> batch = batchAt(partition, broker, offset);
      if (batch.isEmpty()) {
        break;
      }
      batches.put(offset, batch.get());
    }
    return batches;
  }

  /** Returns a replica's batch at an offset, if it has one; empty if it could not be read. */
  private Optional<List<EpochRange>> batchAt(PartitionHealth partition, int broker, long offset)
      throws InterruptedException {
    return fetch(partition, broker, offset)
        .map(chunk -> HoleSearch.firstBatch(chunk).stream().toList());
  }

  private Optional<LogChunk> fetch(PartitionHealth partition, int broker, long offset)
      throws InterruptedException {
    if (deadline.passed()) {
      return Optional.empty();
    }
    Duration limit = deadline.atMost(SILENCE).remaining();
    return fetcher.fetch(partition.id(), partition.topicId(), broker, offset, limit);
  }
}
