package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.repair.RepairResult.Status;
import dev.kafkarecovery.repair.ReplicaMove;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Follows reassignments until they complete or stop making progress. */
final class MoveTracker {
  /** The whole move gets this many times the patience that its next wave has with it. */
  private static final int FINAL_PATIENCE = 6;

  private static final long SIZES_EVERY_NANOS = Duration.ofSeconds(2).toNanos();
  private static final int RATE_SAMPLES = 30;

  /** Polls compete with the copying, so each is followed by this many times its duration. */
  private static final int REST = 6;

  private static final long LONGEST_REST_MS = 3_000;

  private record Sample(long nanoTime, long bytesLeft) {}

  /** A number that changes as a broker copies blocked partitions, and when it last did. */
  private record Copying(long mark, long since) {}

  private final RepairRun run;
  private final Map<Integer, Copying> copies = new HashMap<>();
  private final BooleanSupplier stop;
  private final Duration patience;
  private final Map<TopicPartition, ReplicaMove> unsent = new HashMap<>();
  private final Map<TopicPartition, ReplicaMove> open = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> divergedSince = new HashMap<>();
  private final Deque<Sample> samples = new ArrayDeque<>();
  private Map<Integer, DiskUsage> disks = Map.of();
  private long sizesRead = System.nanoTime();
  private long mostBytes;
  private int done;
  private boolean blocked;
  private boolean betweenSteps = true;

  /** Changes whenever a new replica grows or joins the ISR. */
  private long activity;

  private volatile Optional<MoveProgress> progress = Optional.empty();

  MoveTracker(RepairRun run, List<ReplicaMove> moves, BooleanSupplier stop) {
    this.run = run;
    this.stop = stop;
    patience = run.context().settings().verifyTimeout();
    moves.forEach(move -> unsent.put(move.id(), move));
    mostBytes = ReplicaMove.bytes(moves).orElse(0);
  }

  Optional<MoveProgress> progress() {
    return progress;
  }

  /** Follows those moves of a wave that are in flight, and gives up the others. */
  void follow(List<ReplicaMove> wave, List<ReplicaMove> inFlight) {
    wave.forEach(move -> unsent.remove(move.id()));
    inFlight.forEach(move -> open.put(move.id(), move));
  }

  boolean follows(ReplicaMove move) {
    return open.containsKey(move.id());
  }

  /** No further step will be sent. These partitions are left with their first one. */
  void lastStepSent(Set<TopicPartition> ids) {
    betweenSteps = false;
    ids.forEach(open::remove);
  }

  /** Waits while partitions are blocked, unless one of their target brokers makes no progress. */
  void awaitWritable() throws InterruptedException {
    blocked = open.values().stream().anyMatch(move -> move.partition().belowMinIsr());
    copies.clear();
    waitWhile(
        () ->
            blocked
                && copies.values().stream()
                    .allMatch(one -> System.nanoTime() - one.since() < patience.toNanos()),
        patience);
  }

  void awaitAll() throws InterruptedException {
    Duration limit = patience.multipliedBy(FINAL_PATIENCE);
    waitWhile(() -> true, limit);
    String why =
        (stop.getAsBoolean()
                ? "still in progress"
                : "no progress for %d s; check the brokers and the throttle"
                    .formatted(limit.toSeconds()))
            + ". Kafka continues it: run this again to follow it";
    run.report(
        open.values().stream().map(move -> move.planned().as(Status.UNVERIFIED, why)).toList(),
        List.of());
  }

  private void waitWhile(BooleanSupplier wanted, Duration idleLimit) throws InterruptedException {
    long active = System.nanoTime();
    long rest = 0;
    for (long pause = 100;
        !open.isEmpty()
            && wanted.getAsBoolean()
            && !stop.getAsBoolean()
            && System.nanoTime() - active < idleLimit.toNanos();
        pause = Math.min(1_000, pause * 3 / 2)) {
      Thread.sleep(Math.max(pause, rest));
      long begun = System.nanoTime();
      long before = activity;
      try {
        poll();
      } catch (ClusterException e) {
        // Copying can take hours, and outlasts a restart of the broker that was asked.
        continue;
      }
      rest =
          Math.min(LONGEST_REST_MS, REST * Duration.ofNanos(System.nanoTime() - begun).toMillis());
      active = activity == before ? active : System.nanoTime();
    }
  }

  private void poll() throws InterruptedException {
    ClusterHealth now = run.assignments(open.keySet());
    if (!now.reassignmentsKnown()) {
      return;
    }
    List<RepairResult> ended = new ArrayList<>();
    open.values().removeIf(move -> outcome(move, now).map(ended::add).isPresent());
    done += (int) ended.stream().filter(RepairResult::success).count();
    run.report(ended, List.of());
    boolean measured = !open.isEmpty() && System.nanoTime() - sizesRead >= SIZES_EVERY_NANOS;
    if (measured) {
      disks = run.cluster().disks(now, open.keySet(), run.limit());
      sizesRead = System.nanoTime();
    }
    watchBlocked(now);
    measure(now, measured);
  }

  private Optional<RepairResult> outcome(ReplicaMove move, ClusterHealth health) {
    PartitionHealth now = health.partitions().get(move.id());
    if (betweenSteps && now != null && move.partlySent(now)) {
      divergedSince.remove(move.id());
      return Optional.empty();
    }
    if (now == null || !Set.copyOf(now.target()).equals(Set.copyOf(move.to()))) {
      // The metadata lags behind the controller.
      boolean lasting =
          System.nanoTime() - divergedSince.computeIfAbsent(move.id(), any -> System.nanoTime())
              > patience.toNanos() * (FINAL_PATIENCE / 2);
      return lasting
          ? Optional.of(
              move.planned()
                  .as(
                      Status.FAILED,
                      "the cluster does not show this assignment; somebody may have changed it: check again"))
          : Optional.empty();
    }
    divergedSince.remove(move.id());
    if (now.offline()) {
      return Optional.of(
          move.planned()
              .as(Status.UNVERIFIED, "it lost its leader: elect one, then run this again"));
    }
    List<Integer> missing =
        move.to().stream().filter(broker -> !now.isr().contains(broker)).toList();
    if (!now.down().containsAll(missing)) {
      return Optional.empty();
    }
    if (!now.reassignment().inFlight() && Collections.disjoint(missing, move.added())) {
      return Optional.of(move.planned().done());
    }
    return missing.stream()
        .findFirst()
        .map(
            broker ->
                move.planned()
                    .as(
                        Status.UNVERIFIED,
                        "it completes when broker %d is back: start it, or declare it lost too"
                            .formatted(broker)));
  }

  private void watchBlocked(ClusterHealth health) {
    Map<Integer, Long> marks = new HashMap<>();
    blocked = false;
    for (ReplicaMove move : open.values()) {
      PartitionHealth now = health.partition(move.id()).orElse(move.partition());
      if (move.partition().belowMinIsr()
          && !now.satisfies(move.partition().minIsr().orElseThrow())) {
        blocked = true;
        for (int broker : move.added()) {
          if (now.replicas().contains(broker) && !now.isr().contains(broker)) {
            marks.merge(broker, 2 + size(broker, move.id()).orElse(-1L), Long::sum);
          }
        }
      }
    }
    copies
        .entrySet()
        .removeIf(one -> !Objects.equals(marks.get(one.getKey()), one.getValue().mark()));
    marks.forEach(
        (broker, mark) -> copies.putIfAbsent(broker, new Copying(mark, System.nanoTime())));
  }

  private void measure(ClusterHealth health, boolean measured) {
    OptionalLong waiting = ReplicaMove.bytes(unsent.values());
    boolean known = waiting.isPresent();
    long left = waiting.orElse(0);

    activity = done;
    for (ReplicaMove move : open.values()) {
      PartitionHealth now = health.partition(move.id()).orElse(move.partition());

      activity = 31 * activity + now.isr().size();
      for (int broker : move.to()) {
        if (!now.isr().contains(broker)) {
          long copied = size(broker, move.id()).orElse(0L);
          activity += copied;
          if (!move.from().contains(broker)) {
            known &= move.size().isPresent();
            left +=
                Math.max(0, size(now.leader(), move.id()).orElse(move.size().orElse(0)) - copied);
          }
        }
      }
    }
    mostBytes = Math.max(mostBytes, left);
    if (known && measured) {
      samples.add(new Sample(System.nanoTime(), left));
      if (samples.size() > RATE_SAMPLES) {
        samples.remove();
      }
    }
    int total = done + open.size() + unsent.size();
    double fraction =
        known && mostBytes > 0 ? 1 - (double) left / mostBytes : (double) done / Math.max(1, total);
    progress =
        Optional.of(
            new MoveProgress(
                done,
                total,
                known ? OptionalLong.of(left) : OptionalLong.empty(),
                done < total ? Math.min(0.99, fraction) : 1,
                known ? timeLeft(left) : Optional.empty()));
  }

  /** By how fast the gap closes, since the leaders' logs grow meanwhile. */
  private Optional<Duration> timeLeft(long left) {
    if (left == 0
        || samples.size() < 2
        || samples.getFirst().bytesLeft() <= samples.getLast().bytesLeft()) {
      return Optional.empty();
    }
    double nanosPerByte =
        (double) (samples.getLast().nanoTime() - samples.getFirst().nanoTime())
            / (samples.getFirst().bytesLeft() - samples.getLast().bytesLeft());
    return Optional.of(Duration.ofNanos((long) (left * nanosPerByte)));
  }

  private Optional<Long> size(int broker, TopicPartition id) {
    return Optional.ofNullable(disks.get(broker)).map(usage -> usage.sizes().get(id));
  }
}
