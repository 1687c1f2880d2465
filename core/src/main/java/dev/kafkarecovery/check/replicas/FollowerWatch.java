package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.time.Deadline;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Watches the live replicas outside the ISR from one check to the next, and finds those that stand
 * still.
 */
final class FollowerWatch {
  /** After an error, a follower backs off for 1 s by default. */
  private static final Duration WINDOW = Duration.ofSeconds(4);

  private static final Duration HOPELESS = Duration.ofDays(1);

  private record Follower(TopicPartition id, int broker, int leader, int leaderEpoch) {
    List<Integer> link() {
      return List.of(broker, leader);
    }
  }

  /** A log end, and since when it has been the same. */
  private record Sample(Observed<Long> end, Deadline still) {}

  private final RecoveryContext context;
  private Map<Follower, Sample> samples = Map.of();

  FollowerWatch(RecoveryContext context) {
    this.context = context;
  }

  /** How long it takes until a look can tell about all that the last one saw. */
  Duration undecided() {
    return samples.values().stream()
        .map(one -> one.still().remaining())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  List<StalledFollower> look(ClusterHealth health, RepairHistory history)
      throws InterruptedException {
    List<Follower> followers = new ArrayList<>();
    for (PartitionHealth one :
        health.where(one -> health.reassignmentsKnown() && one.served() && one.underReplicated())) {
      // A move of this tool has its own progress, and a finding as long as a replica is offline.
      Stream.concat(
              one.outOfSync().stream(),
              history.move(one.id()).isPresent() && !one.down().isEmpty()
                  ? Stream.empty()
                  : one.reassignment().adding().stream()
                      .filter(id -> !one.isr().contains(id) && !one.down().contains(id)))
          .forEach(
              broker ->
                  followers.add(new Follower(one.id(), broker, one.leader(), one.leaderEpoch())));
    }
    Map<Follower, Sample> next = new LinkedHashMap<>();
    var ends =
        followers.isEmpty()
            ? Map.<Integer, Map<TopicPartition, Observed<Long>>>of()
            : context
                .cluster()
                .repairs()
                .logEnds(
                    health,
                    followers.stream()
                        .collect(
                            Collectors.groupingBy(
                                Follower::broker,
                                Collectors.mapping(Follower::id, Collectors.toList()))),
                    context.settings().checkTimeout());
    Set<List<Integer>> moving = new HashSet<>();
    for (Follower follower : followers) {
      Observed<Long> end = ends.getOrDefault(follower.broker(), Map.of()).get(follower.id());
      if (end != null) {
        Sample sample =
            Optional.ofNullable(samples.get(follower))
                .filter(old -> old.end().equals(end))
                .orElseGet(() -> new Sample(end, context.ticker().after(WINDOW)));
        next.put(follower, sample);
        if (!sample.still().passed()) {
          moving.add(follower.link());
        }
      }
    }
    samples = next;
    // The partitions of one leader take turns.
    List<StalledFollower> still =
        explained(
            next.keySet().stream()
                .filter(one -> !moving.contains(one.link()) || adding(one, health))
                .toList(),
            moving,
            health);
    health
        .partitions()
        .values()
        .forEach(
            one ->
                history
                    .recreating(one)
                    .ifPresent(
                        begun ->
                            still.add(
                                new StalledFollower(
                                    one.id(),
                                    begun.broker(),
                                    one.leader(),
                                    /* adding= */ false,
                                    StalledFollower.Cause.REMOVED,
                                    ""))));
    return still;
  }

  private static boolean adding(Follower one, ClusterHealth health) {
    return health.partition(one.id()).orElseThrow().reassignment().adding().contains(one.broker());
  }

  /**
   * Gives each its probable cause.
   *
   * @param moving a replica on one of these links counts only if its throttle makes the copy
   *     hopeless
   */
  private List<StalledFollower> explained(
      List<Follower> suspects, Set<List<Integer>> moving, ClusterHealth health)
      throws InterruptedException {
    if (suspects.isEmpty()) {
      return new ArrayList<>();
    }
    List<StalledFollower> explained = new ArrayList<>();
    Set<List<Integer>> working = new HashSet<>();
    health
        .partitions()
        .values()
        .forEach(one -> one.isr().forEach(broker -> working.add(List.of(broker, one.leader()))));
    Map<List<Integer>, Long> counts =
        suspects.stream().collect(Collectors.groupingBy(Follower::link, Collectors.counting()));
    ClusterRepairs cluster = context.cluster().repairs();
    var settings =
        cluster.settings(
            suspects.stream()
                .flatMap(one -> Throttle.keys(one.id(), one.leader(), one.broker()).stream())
                .collect(Collectors.toSet()),
            context.settings().checkTimeout());
    Map<Integer, DiskUsage> disks =
        cluster.disks(
            health,
            suspects.stream().map(Follower::id).collect(Collectors.toSet()),
            context.settings().checkTimeout());
    for (Follower one : suspects) {
      Map<SettingKey, Long> rates =
          Throttle.limiting(
              one.id(),
              one.leader(),
              one.broker(),
              key ->
                  Optional.ofNullable(settings.get(key))
                      .flatMap(Observed::asOptional)
                      .flatMap(value -> value));
      long left = size(disks, one.leader(), one.id()) - size(disks, one.broker(), one.id());
      // Even the lowest throttle lets a fetch through now and then.
      if (moving.contains(one.link())
          && rates.values().stream()
              .noneMatch(rate -> left / Math.max(1, rate) > HOPELESS.toSeconds())) {
        continue;
      }
      Optional<String> error =
          Objects.requireNonNull(samples.get(one))
              .end()
              .why()
              .map(
                  why ->
                      switch (why.reason()) {
                        case RECOVERING -> "it has no log of it";
                        case LOG_DIR_OFFLINE -> "its log directory is offline";
                        default -> why.detail();
                      });
      StalledFollower.Cause cause =
          error.isPresent()
              ? StalledFollower.Cause.UNREADABLE
              : !rates.isEmpty()
                  ? StalledFollower.Cause.THROTTLED
                  : working.contains(one.link())
                      ? StalledFollower.Cause.FAILED
                      : counts.getOrDefault(one.link(), 0L) > 1
                          ? StalledFollower.Cause.NO_CONNECTION
                          : StalledFollower.Cause.UNCLEAR;
      explained.add(
          new StalledFollower(
              one.id(),
              one.broker(),
              one.leader(),
              adding(one, health),
              cause,
              error.orElseGet(
                  () ->
                      rates.entrySet().stream()
                          .map(rate -> "%s is %d bytes/s".formatted(rate.getKey(), rate.getValue()))
                          .collect(Collectors.joining(", ")))));
    }
    return explained;
  }

  private static long size(Map<Integer, DiskUsage> disks, int broker, TopicPartition id) {
    return Optional.ofNullable(disks.get(broker)).map(usage -> usage.sizes().get(id)).orElse(0L);
  }
}
