package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.FaultSearch;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.LogRange;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.operation.RecoveryContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Watches the live replicas outside the ISR from one check to the next, and finds the stalled ones.
 */
final class FollowerWatch {
  /** After an error, a follower backs off for 1 s by default. */
  private static final Duration WINDOW = Duration.ofSeconds(4);

  /** Twice the default {@code replica.fetch.max.bytes}. */
  private static final long FETCH_BYTES = 2 << 20;

  /** For one position in each partition. */
  private static final long ROUND_MIB = 256;

  private static final Observed<Long> NO_ANSWER =
      Observed.unknown(Observed.Reason.NOT_RESPONDING, "it does not answer");

  /** The connection over which a broker fetches from a leader. Its partitions take turns. */
  record Link(int broker, int leader) {}

  record Follower(TopicPartition id, Link link, int leaderEpoch, boolean adding) {}

  /** A log end, and when it will have been the same for long enough. */
  private record Sample(Observed<Long> end, Deadline stalled) {}

  /** A place in one leader's log. */
  private record Position(TopicPartition id, int leaderEpoch, long offset) {}

  private final RecoveryContext context;
  private final FaultSearch search;

  /** The first corrupt batch after each position that was read. */
  private final Map<Position, OptionalLong> verified = new HashMap<>();

  private Map<Follower, Sample> samples = Map.of();

  FollowerWatch(RecoveryContext context, FaultSearch search) {
    this.context = context;
    this.search = search;
  }

  /** How long it takes until a look can tell about all that the last one saw. */
  Duration undecided() {
    return samples.values().stream()
        .map(sample -> sample.stalled().remaining())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  List<StalledFollower> sample(ClusterHealth health, RepairHistory history, FindingList found)
      throws InterruptedException {
    samples = sample(health, lagging(health, history));
    Set<Link> advancing = new HashSet<>();
    samples.forEach((follower, sample) -> {
      if (!sample.stalled().passed()) {
        advancing.add(follower.link());
      }
    });
    Map<Follower, Observed<Long>> suspects = new LinkedHashMap<>();
    samples.forEach((follower, sample) -> {
      if (!advancing.contains(follower.link()) || follower.adding()) {
        suspects.put(follower, sample.end());
      }
    });
    List<StalledFollower> stalled = new ArrayList<>();
    if (!suspects.isEmpty()) {
      Map<Follower, Position> positions = positions(suspects, advancing);
      verify(health, positions.values());
      Map<Follower, Long> corrupt = new HashMap<>();
      Set<TopicPartition> unverified = new TreeSet<>();
      for (Map.Entry<Follower, Position> entry : positions.entrySet()) {
        OptionalLong offset = verified.get(entry.getValue());
        if (offset == null) {
          unverified.add(entry.getKey().id());
        } else if (offset.isPresent()) {
          corrupt.put(entry.getKey(), offset.getAsLong());
        }
      }
      found.limit(
          "Not ruled out: a corrupt batch on the leader. The search, which ends after %d MiB, did not finish for"
              .formatted(ROUND_MIB),
          unverified);
      stalled.addAll(new StallCauses(context, search, health, suspects, corrupt).find(advancing));
    }
    for (PartitionHealth partition : health.partitions().values()) {
      history
          .reassignments()
          .recreating(partition)
          .ifPresent(begun -> stalled.add(removed(partition, begun.broker())));
    }
    return stalled;
  }

  /** Where each stalled follower would fetch next. */
  private static Map<Follower, Position> positions(
      Map<Follower, Observed<Long>> suspects, Set<Link> advancing) {
    Map<Follower, Position> positions = new LinkedHashMap<>();
    suspects.forEach((follower, end) -> {
      if (end.isKnown() && !advancing.contains(follower.link())) {
        positions.put(
            follower,
            new Position(follower.id(), follower.leaderEpoch(), end.asOptional().orElseThrow()));
      }
    });
    return positions;
  }

  /**
   * Verifies a fetch's worth at each position, because one corrupt batch fails the whole fetch.
   * What is not read is left for the next look.
   */
  private void verify(ClusterHealth health, Collection<Position> positions)
      throws InterruptedException {
    verified.keySet().retainAll(Set.copyOf(positions));
    Set<Position> open = new LinkedHashSet<>(positions);
    open.removeAll(verified.keySet());
    while (!open.isEmpty()) {
      // A request takes one position for each partition.
      Map<TopicPartition, Position> round = new HashMap<>();
      open.forEach(position -> round.putIfAbsent(position.id(), position));
      open.removeAll(Set.copyOf(round.values()));
      Map<TopicPartition, LogRange> ranges = new HashMap<>();
      round.forEach((id, position) -> ranges.put(id, new LogRange(position.offset(), FETCH_BYTES)));
      context
          .cluster()
          .repairs()
          .firstCorruptBatches(health, ranges, ROUND_MIB << 20, context.settings().readTimeout())
          .forEach((id, corrupt) -> verified.put(Objects.requireNonNull(round.get(id)), corrupt));
    }
  }

  private static StalledFollower removed(PartitionHealth partition, int broker) {
    return new StalledFollower(
        partition.id(),
        broker,
        partition.leader(),
        /* adding= */ false,
        StalledFollower.Cause.REMOVED,
        "",
        Optional.empty(),
        Observed.unknown(Observed.Reason.NOT_REQUESTED, ""));
  }

  private static List<Follower> lagging(ClusterHealth health, RepairHistory history) {
    List<Follower> followers = new ArrayList<>();
    for (PartitionHealth partition : health.partitions().values()) {
      if (!health.reassignmentsKnown() || !partition.served() || !partition.underReplicated()) {
        continue;
      }
      List<Integer> brokers = new ArrayList<>(partition.outOfSync());
      // A move of this tool has its own progress, and a finding as long as a replica is offline.
      boolean ownMove =
          history.reassignments().move(partition.id()).isPresent() && !partition.down().isEmpty();
      List<Integer> adding = partition.reassignment().adding();
      for (int broker : adding) {
        if (!ownMove && !partition.isr().contains(broker) && !partition.down().contains(broker)) {
          brokers.add(broker);
        }
      }
      for (int broker : brokers) {
        followers.add(
            new Follower(
                partition.id(),
                new Link(broker, partition.leader()),
                partition.leaderEpoch(),
                adding.contains(broker)));
      }
    }
    return followers;
  }

  private Map<Follower, Sample> sample(ClusterHealth health, List<Follower> followers)
      throws InterruptedException {
    if (followers.isEmpty()) {
      return Map.of();
    }
    Map<Integer, List<TopicPartition>> replicas = new HashMap<>();
    for (Follower follower : followers) {
      replicas
          .computeIfAbsent(follower.link().broker(), any -> new ArrayList<>())
          .add(follower.id());
    }
    var ends =
        context.cluster().repairs().logEnds(health, replicas, context.settings().checkTimeout());
    Map<Follower, Sample> next = new LinkedHashMap<>();
    for (Follower follower : followers) {
      Observed<Long> end =
          ends.getOrDefault(follower.link().broker(), Map.of())
              .getOrDefault(follower.id(), NO_ANSWER);
      Sample last = samples.get(follower);
      next.put(
          follower,
          last != null && last.end().equals(end)
              ? last
              : new Sample(end, context.ticker().after(WINDOW)));
    }
    return Collections.unmodifiableMap(next);
  }
}
