package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.RepairResult.Status;
import dev.kafkarecovery.journal.repairs.ReplicaMove;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Follows reassignments until they complete or stop making progress. */
final class MoveTracker {
  /** The whole move gets this many times the patience that its next wave has with it. */
  private static final int FINAL_PATIENCE = 6;

  private static final Duration SIZES_EVERY = Duration.ofSeconds(2);
  private static final Backoff POLLS = new Backoff(100, 1_000);

  /** Polls compete with the copying, so each is followed by this many times its duration. */
  private static final int REST = 10;

  private static final long LONGEST_REST_MS = 5_000;

  /** A number that changes as a broker copies blocked partitions, and when patience ends. */
  private record Copying(long mark, Deadline stalled) {}

  private final RepairRun run;
  private final Ticker ticker;
  private final Map<Integer, Copying> copies = new HashMap<>();
  private final Consumer<MoveProgress> progress;
  private final BooleanSupplier stop;
  private final Predicate<TopicPartition> unanswered;
  private final Duration patience;
  private final Map<TopicPartition, ReplicaMove> unsent = new HashMap<>();
  private final Map<TopicPartition, ReplicaMove> open = new LinkedHashMap<>();
  private final Map<TopicPartition, Deadline> diverged = new HashMap<>();
  private final MoveGauge gauge;
  private final SpaceWatch space;
  private Optional<ClusterHealth> last = Optional.empty();
  private Deadline sizesDue;

  private int done;
  private boolean blocked;
  private boolean betweenSteps = true;

  /** Changes whenever a new replica grows or joins the ISR. */
  private long activity;

  MoveTracker(
      RepairRun run,
      List<ReplicaMove> moves,
      Predicate<TopicPartition> unanswered,
      Consumer<MoveProgress> progress,
      BooleanSupplier stop) {
    this.progress = progress;
    this.run = run;
    this.stop = stop;
    this.unanswered = unanswered;
    ticker = run.context().ticker();
    sizesDue = ticker.after(SIZES_EVERY);
    patience = run.context().settings().verifyTimeout();
    moves.forEach(move -> unsent.put(move.id(), move));
    gauge = new MoveGauge(moves);
    space = new SpaceWatch(run);
  }

  /** Follows those moves of a wave that are in flight, and gives up the others. */
  void follow(List<ReplicaMove> wave, List<ReplicaMove> inFlight) {
    wave.forEach(move -> unsent.remove(move.id()));
    inFlight.forEach(move -> open.put(move.id(), move));
  }

  /** See {@link SpaceWatch#ranShort}. */
  boolean ranShort() {
    return space.ranShort();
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
        () -> blocked && copies.values().stream().noneMatch(copying -> copying.stalled().passed()),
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
    run.report(open.values().stream().map(move -> leftOpen(move, why)).toList(), List.of());
  }

  /** A replica that was kept and does not catch up is a finding of the check. */
  private RepairResult leftOpen(ReplicaMove move, String why) {
    PartitionHealth now = last.flatMap(health -> health.partition(move.id())).orElse(null);
    if (now == null || now.outOfSync().isEmpty() || stop.getAsBoolean()) {
      return move.planned().as(Status.UNVERIFIED, why);
    }
    boolean moved =
        !now.reassignment().inFlight()
            && Set.copyOf(now.replicas()).equals(Set.copyOf(move.to()))
            && now.isr().containsAll(move.added());
    return moved
        ? move.planned().done()
        : move.planned()
            .as(
                Status.UNVERIFIED,
                "its replica on broker %d is live but not in sync: run the check for advice"
                    .formatted(now.outOfSync().get(0)));
  }

  private void waitWhile(BooleanSupplier wanted, Duration idleLimit) throws InterruptedException {
    Deadline idle = ticker.after(idleLimit);
    // Brokers need more than a millisecond to create a replica.
    long rest = Math.min(LONGEST_REST_MS, open.size());
    for (int round = 0;
        !open.isEmpty() && wanted.getAsBoolean() && !stop.getAsBoolean() && !idle.passed();
        round++) {
      ticker.sleep(Duration.ofMillis(Math.max(POLLS.after(round).toMillis(), rest)));
      long begun = ticker.nanoTime();
      long before = activity;
      try {
        poll();
      } catch (ClusterException e) {
        // Copying can take hours, and outlasts a restart of the broker that was asked.
        continue;
      }
      rest = Math.min(LONGEST_REST_MS, REST * ticker.since(begun).toMillis());
      idle = activity == before ? idle : ticker.after(idleLimit);
    }
  }

  private void poll() throws InterruptedException {
    last = Optional.empty();
    ClusterHealth now = run.assignments(open.keySet());
    if (!now.reassignmentsKnown()) {
      return;
    }
    List<RepairResult> ended = new ArrayList<>();
    open.values().removeIf(move -> outcome(move, now).map(ended::add).isPresent());
    done += (int) ended.stream().filter(RepairResult::success).count();
    run.report(ended, List.of());
    if (!open.isEmpty() && sizesDue.passed()) {
      Map<Integer, DiskUsage> disks = run.cluster().disks(now, open.keySet(), run.limit());
      gauge.sizes(disks, ticker.nanoTime());
      space.relieve(now, open.values(), disks).forEach(open::remove);
      sizesDue = ticker.after(space.tight() ? Duration.ZERO : SIZES_EVERY);
    }
    last = Optional.of(now);
    watchBlocked(now);
    watchActivity(now);
    progress.accept(
        gauge.measure(
            now, Stream.concat(open.values().stream(), unsent.values().stream()).toList(), done));
  }

  private Optional<RepairResult> outcome(ReplicaMove move, ClusterHealth health) {
    PartitionHealth now = health.partitions().get(move.id());
    if (betweenSteps && now != null && move.partlySent(now)) {
      diverged.remove(move.id());
      return Optional.empty();
    }
    if (now == null || !Set.copyOf(now.target()).equals(Set.copyOf(move.to()))) {
      // The metadata lags behind the controller.
      boolean lasting =
          diverged
              .computeIfAbsent(
                  move.id(), any -> ticker.after(patience.multipliedBy(FINAL_PATIENCE / 2)))
              .passed();
      if (!lasting) {
        return Optional.empty();
      }
      return Optional.of(
          unanswered.test(move.id())
              ? move.planned()
                  .as(
                      Status.UNVERIFIED,
                      "the controller did not answer, and the cluster does not show this assignment: check, then run it again")
              : move.planned()
                  .as(
                      Status.FAILED,
                      "the cluster does not show this assignment; somebody may have changed it: check again"));
    }
    diverged.remove(move.id());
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
        .map(broker ->
            move.planned()
                .as(
                    Status.UNVERIFIED,
                    "it completes when broker %d is back: bring it back once check says that is safe, or declare it lost too"
                        .formatted(broker)));
  }

  private void watchBlocked(ClusterHealth health) {
    Map<Integer, Long> marks = new HashMap<>();
    blocked = false;
    for (ReplicaMove move : open.values()) {
      PartitionHealth now = health.partition(move.id()).orElse(move.partition());
      if (move.blocked(now)) {
        blocked = true;
        for (int broker : move.added()) {
          if (now.replicas().contains(broker) && !now.isr().contains(broker)) {
            marks.merge(broker, 2 + gauge.size(broker, move.id()).orElse(-1L), Long::sum);
          }
        }
      }
    }
    copies
        .entrySet()
        .removeIf(entry -> !Objects.equals(marks.get(entry.getKey()), entry.getValue().mark()));
    marks.forEach(
        (broker, mark) -> copies.putIfAbsent(broker, new Copying(mark, ticker.after(patience))));
  }

  private void watchActivity(ClusterHealth health) {
    activity = done;
    for (ReplicaMove move : open.values()) {
      PartitionHealth now = health.partition(move.id()).orElse(move.partition());
      activity = 31 * activity + now.isr().size();
      for (int broker : move.to()) {
        if (!now.isr().contains(broker)) {
          activity += gauge.size(broker, move.id()).orElse(0L);
        }
      }
    }
  }
}
