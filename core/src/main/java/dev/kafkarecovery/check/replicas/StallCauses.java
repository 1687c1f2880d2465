package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.CorruptBatch;
import dev.kafkarecovery.check.FaultSearch;
import dev.kafkarecovery.check.replicas.FollowerWatch.Follower;
import dev.kafkarecovery.check.replicas.FollowerWatch.Link;
import dev.kafkarecovery.check.replicas.StalledFollower.Cause;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.RecoveryContext;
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
 * @param corrupt the offsets of corrupt batches that they would fetch next
 */
record StallCauses(
    RecoveryContext context,
    FaultSearch search,
    ClusterHealth health,
    Map<Follower, Observed<Long>> suspects,
    Map<Follower, Long> corrupt) {
  private static final Duration HOPELESS = Duration.ofDays(1);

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

    List<StalledFollower> stalled = new ArrayList<>();
    for (Map.Entry<Follower, Observed<Long>> suspect : suspects.entrySet()) {
      Follower follower = suspect.getKey();
      Map<SettingKey, Long> rates = throttles.getOrDefault(follower, Map.of());
      long left =
          size(disks, follower.link().leader(), follower.id())
              - size(disks, follower.link().broker(), follower.id());
      // Even the lowest throttle lets a fetch through now and then.
      boolean hopeless =
          rates.values().stream().anyMatch(rate -> left / Math.max(1, rate) > HOPELESS.toSeconds());
      if (advancing.contains(follower.link()) && !hopeless) {
        continue;
      }
      Cause cause = byLink.getOrDefault(follower.link(), Cause.UNCLEAR);
      String detail = "";
      Optional<CorruptBatch> batch = Optional.empty();
      Observed<Optional<ErrorLog.Entry>> logged =
          search.lastError(health, follower.link().broker(), partition(follower));
      boolean loggedBrokenLink =
          logged
              .asOptional()
              .flatMap(entry -> entry)
              .filter(entry -> entry.leader().isPresent())
              .isPresent();
      if (suspect.getValue().why().isPresent()) {
        cause = Cause.UNREADABLE;
        detail = whyUnreadable(suspect.getValue().why().get());
      } else if (corrupt.containsKey(follower)) {
        cause = Cause.CORRUPT_BATCH;
        batch =
            Optional.of(
                search.copiesOf(health, partition(follower), corrupt.getOrDefault(follower, 0L)));
      } else if (!rates.isEmpty()) {
        cause = Cause.THROTTLED;
        detail =
            rates.entrySet().stream()
                .map(rate -> "%s is %d bytes/s".formatted(rate.getKey(), rate.getValue()))
                .collect(Collectors.joining(", "));
      } else if (loggedBrokenLink) {
        cause = Cause.NO_CONNECTION;
      }
      stalled.add(
          new StalledFollower(
              follower.id(),
              follower.link().broker(),
              follower.link().leader(),
              follower.adding(),
              cause,
              detail,
              batch,
              logged));
    }
    return stalled;
  }

  private PartitionHealth partition(Follower follower) {
    return health.partition(follower.id()).orElseThrow();
  }

  private static String whyUnreadable(Observed.Unknown<?> why) {
    return switch (why.reason()) {
      case RECOVERING -> "it has no log of it";
      case LOG_DIR_OFFLINE -> "its log directory is offline";
      default -> why.detail();
    };
  }

  /**
   * What the other partitions of the same two brokers suggest. Idle ones stay in sync without a
   * connection.
   */
  private Map<Link, Cause> causesByLink() {
    Map<Link, Cause> causes = new HashMap<>();
    for (Follower follower : suspects.keySet()) {
      causes.merge(follower.link(), Cause.UNCLEAR, (first, another) -> Cause.NO_CONNECTION);
    }
    for (PartitionHealth partition : health.partitions().values()) {
      partition
          .isr()
          .forEach(broker -> causes.replace(new Link(broker, partition.leader()), Cause.FAILED));
    }
    return causes;
  }

  private Map<Follower, Map<SettingKey, Long>> throttles() throws InterruptedException {
    Set<SettingKey> keys = new HashSet<>();
    for (Follower follower : suspects.keySet()) {
      keys.addAll(Throttle.keys(follower.id(), follower.link().leader(), follower.link().broker()));
    }
    Map<SettingKey, String> values = new HashMap<>();
    context
        .cluster()
        .repairs()
        .settings(keys, context.settings().checkTimeout())
        .forEach((key, read) ->
            read.asOptional().flatMap(value -> value).ifPresent(value -> values.put(key, value)));
    Map<Follower, Map<SettingKey, Long>> rates = new HashMap<>();
    for (Follower follower : suspects.keySet()) {
      rates.put(
          follower,
          Throttle.limiting(
              follower.id(),
              follower.link().leader(),
              follower.link().broker(),
              key -> Optional.ofNullable(values.get(key))));
    }
    return rates;
  }

  private static long size(Map<Integer, DiskUsage> disks, int broker, TopicPartition id) {
    DiskUsage usage = disks.get(broker);
    return usage == null ? 0 : usage.sizes().getOrDefault(id, 0L);
  }
}
