package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.replicas.FollowerWatch.Follower;
import dev.kafkarecovery.check.replicas.FollowerWatch.Link;
import dev.kafkarecovery.check.replicas.StalledFollower.Cause;
import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.finding.CorruptBatch;
import dev.kafkarecovery.finding.FaultSearch;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Works out why followers do not advance.
 *
 * @param suspects each with its log end
 */
record StallCauses(
    RecoveryContext context,
    FaultSearch search,
    ClusterHealth health,
    Map<Follower, Observed<Long>> suspects) {
  private static final Duration HOPELESS = Duration.ofDays(1);

  /** Each costs a read on the leader's disk. */
  private static final int MOST_BATCHES = 200;

  /**
   * Gives each its probable cause.
   *
   * @param advancing a replica on one of these links counts only if its throttle makes the copy
   *     hopeless
   */
  List<StalledFollower> find(Set<Link> advancing) throws InterruptedException {
    Map<Follower, Map<SettingKey, Long>> throttles = throttles();
    Map<Integer, DiskUsage> disks =
        context
            .cluster()
            .repairs()
            .disks(
                health,
                suspects.keySet().stream().map(Follower::id).collect(Collectors.toSet()),
                context.settings().checkTimeout());
    Map<Link, Cause> byLink = causesByLink();
    Map<Follower, CorruptBatch> corrupt = corruptBatches(advancing);
    List<StalledFollower> stalled = new ArrayList<>();
    for (Map.Entry<Follower, Observed<Long>> suspect : suspects.entrySet()) {
      Follower one = suspect.getKey();
      Map<SettingKey, Long> rates = throttles.getOrDefault(one, Map.of());
      long left =
          size(disks, one.link().leader(), one.id()) - size(disks, one.link().broker(), one.id());
      // Even the lowest throttle lets a fetch through now and then.
      boolean hopeless =
          rates.values().stream().anyMatch(rate -> left / Math.max(1, rate) > HOPELESS.toSeconds());
      if (advancing.contains(one.link()) && !hopeless) {
        continue;
      }
      Cause cause = byLink.getOrDefault(one.link(), Cause.UNCLEAR);
      String detail = "";
      if (suspect.getValue().why().isPresent()) {
        cause = Cause.UNREADABLE;
        detail = whyUnreadable(suspect.getValue().why().get());
      } else if (corrupt.containsKey(one)) {
        cause = Cause.CORRUPT_BATCH;
      } else if (!rates.isEmpty()) {
        cause = Cause.THROTTLED;
        detail =
            rates.entrySet().stream()
                .map(rate -> "%s is %d bytes/s".formatted(rate.getKey(), rate.getValue()))
                .collect(Collectors.joining(", "));
      }
      stalled.add(
          new StalledFollower(
              one.id(),
              one.link().broker(),
              one.link().leader(),
              one.adding(),
              cause,
              detail,
              Optional.ofNullable(corrupt.get(one)),
              search.lastError(health, one.link().broker(), partition(one))));
    }
    return stalled;
  }

  private PartitionHealth partition(Follower one) {
    return health.partition(one.id()).orElseThrow();
  }

  private static String whyUnreadable(Observed.Unknown<?> why) {
    return switch (why.reason()) {
      case RECOVERING -> "it has no log of it";
      case LOG_DIR_OFFLINE -> "its log directory is offline";
      default -> why.detail();
    };
  }

  /** What the other partitions of the same two brokers suggest. */
  private Map<Link, Cause> causesByLink() {
    Map<Link, Cause> causes = new HashMap<>();
    for (Follower one : suspects.keySet()) {
      causes.merge(one.link(), Cause.UNCLEAR, (first, another) -> Cause.NO_CONNECTION);
    }
    for (PartitionHealth one : health.partitions().values()) {
      one.isr().forEach(broker -> causes.replace(new Link(broker, one.leader()), Cause.FAILED));
    }
    return causes;
  }

  private Map<Follower, Map<SettingKey, Long>> throttles() throws InterruptedException {
    Set<SettingKey> keys = new HashSet<>();
    for (Follower one : suspects.keySet()) {
      keys.addAll(Throttle.keys(one.id(), one.link().leader(), one.link().broker()));
    }
    Map<SettingKey, String> values = new HashMap<>();
    context
        .cluster()
        .repairs()
        .settings(keys, context.settings().checkTimeout())
        .forEach(
            (key, read) ->
                read.asOptional()
                    .flatMap(value -> value)
                    .ifPresent(value -> values.put(key, value)));
    Map<Follower, Map<SettingKey, Long>> rates = new HashMap<>();
    for (Follower one : suspects.keySet()) {
      rates.put(
          one,
          Throttle.limiting(
              one.id(),
              one.link().leader(),
              one.link().broker(),
              key -> Optional.ofNullable(values.get(key))));
    }
    return rates;
  }

  /** Verifies, on the leader, the batch that each follower needs next. */
  private Map<Follower, CorruptBatch> corruptBatches(Set<Link> advancing)
      throws InterruptedException {
    Map<Follower, Long> ends = new HashMap<>();
    Map<TopicPartition, Set<Long>> offsets = new HashMap<>();
    for (Map.Entry<Follower, Observed<Long>> suspect : suspects.entrySet()) {
      Follower one = suspect.getKey();
      Optional<Long> end = suspect.getValue().asOptional();
      if (end.isPresent() && !advancing.contains(one.link()) && ends.size() < MOST_BATCHES) {
        ends.put(one, end.get());
        offsets.computeIfAbsent(one.id(), any -> new HashSet<>()).add(end.get());
      }
    }
    Map<Follower, CorruptBatch> corrupt = new HashMap<>();
    for (BatchCheck batch :
        context
            .cluster()
            .repairs()
            .batches(health, ClusterRepairs.LEADERS, offsets, context.settings().readTimeout())) {
      for (Map.Entry<Follower, Long> end : ends.entrySet()) {
        if (batch.corrupt()
            && end.getKey().id().equals(batch.id())
            && end.getValue() == batch.offset()) {
          corrupt.put(
              end.getKey(), search.copiesOf(health, partition(end.getKey()), batch.offset()));
        }
      }
    }
    return corrupt;
  }

  private static long size(Map<Integer, DiskUsage> disks, int broker, TopicPartition id) {
    DiskUsage usage = disks.get(broker);
    return usage == null ? 0 : usage.sizes().getOrDefault(id, 0L);
  }
}
