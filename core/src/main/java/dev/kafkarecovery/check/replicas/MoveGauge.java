package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.ReplicaMove;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Turns the sizes of the replicas into the progress of a move. */
final class MoveGauge {
  private static final int RATE_SAMPLES = 30;

  private record Sample(long nanoTime, long bytesLeft) {}

  private final Deque<Sample> samples = new ArrayDeque<>();
  private final Map<Integer, DiskUsage> disks = new HashMap<>();
  private final int total;
  private int givenUp;
  private OptionalLong unsampledAt = OptionalLong.empty();
  private long mostBytes;

  MoveGauge(List<ReplicaMove> moves) {
    total = moves.size();
    mostBytes = ReplicaMove.bytes(moves).orElse(0);
  }

  /** A broker that did not answer keeps its last sizes. */
  void sizes(Map<Integer, DiskUsage> read, long nanoTime) {
    disks.putAll(read);
    unsampledAt = OptionalLong.of(nanoTime);
  }

  Optional<Long> size(int broker, TopicPartition id) {
    return Optional.ofNullable(disks.get(broker)).map(usage -> usage.sizes().get(id));
  }

  /**
   * Measures what is left.
   *
   * @param left the moves without a result, sent or not
   */
  MoveProgress measure(ClusterHealth health, List<ReplicaMove> left, int done) {
    boolean known = true;
    long bytes = 0;
    int blocked = 0;
    long blockingBytes = 0;
    boolean unblocks = true;
    for (ReplicaMove move : left) {
      PartitionHealth now = health.partition(move.id()).orElse(move.partition());
      List<Long> lags = lags(move, now);
      known &= lags.isEmpty() || move.size().isPresent();
      int needed =
          move.blocked(now) ? move.partition().minIsr().orElseThrow() - now.isr().size() : 0;
      blocked += needed > 0 ? 1 : 0;
      unblocks &=
          needed <= lags.size()
              || (move.partition().capped() && now.isr().size() + lags.size() >= move.to().size());
      // Copies that are under way share the bandwidth, whether writes wait for them or not.
      int first =
          Math.max(
              needed,
              (int)
                  now.reassignment().adding().stream()
                      .filter(id -> !now.isr().contains(id))
                      .count());
      for (int i = 0; i < lags.size(); i++) {
        bytes += lags.get(i);
        blockingBytes += i < first ? lags.get(i) : 0;
      }
    }
    mostBytes = Math.max(mostBytes, bytes);
    if (total - done - left.size() != givenUp) {
      // The bytes of a failed move were not copied.
      givenUp = total - done - left.size();
      samples.clear();
    }
    if (known && unsampledAt.isPresent()) {
      samples.add(new Sample(unsampledAt.getAsLong(), bytes));
      if (samples.size() > RATE_SAMPLES) {
        samples.remove();
      }
    }
    unsampledAt = OptionalLong.empty();

    double fraction =
        known && givenUp == 0 && mostBytes > 0
            ? 1 - (double) bytes / mostBytes
            : (double) done / Math.max(1, total);
    return new MoveProgress(
        done,
        total,
        known ? OptionalLong.of(bytes) : OptionalLong.empty(),
        done < total ? Math.min(0.99, fraction) : 1,
        known ? timeFor(bytes) : Optional.empty(),
        blocked,
        known && unblocks && blocked > 0 ? timeFor(blockingBytes) : Optional.empty());
  }

  /** The bytes that each new replica outside the ISR lacks, the fewest first. */
  private List<Long> lags(ReplicaMove move, PartitionHealth now) {
    long whole = size(now.leader(), move.id()).orElse(move.size().orElse(0));
    List<Long> lags = new ArrayList<>();
    for (int broker : move.toCopy(now)) {
      lags.add(Math.max(0, whole - size(broker, move.id()).orElse(0L)));
    }
    Collections.sort(lags);
    return lags;
  }

  /** By how fast the lag shrinks, since the leaders' logs grow meanwhile. */
  private Optional<Duration> timeFor(long bytes) {
    if (bytes == 0
        || samples.size() < 2
        || samples.getFirst().bytesLeft() <= samples.getLast().bytesLeft()) {
      return Optional.empty();
    }
    double nanosPerByte =
        (double) (samples.getLast().nanoTime() - samples.getFirst().nanoTime())
            / (samples.getFirst().bytesLeft() - samples.getLast().bytesLeft());
    return Optional.of(Duration.ofNanos((long) (bytes * nanosPerByte)));
  }
}
