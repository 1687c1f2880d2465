package dev.kafkarecovery.cluster;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Keeps the last reading of each replica of an offline partition. A newer reading replaces it, and
 * silence or a shorter log on the same disk does not. It ends once the topic was recreated or the
 * partition may have had a leader. Not thread-safe.
 */
public final class LastSeenLogs {
  private final Map<TopicPartition, SeenLogs> partitions = new HashMap<>();

  /**
   * Takes in readings from a journal or a plan, unless newer ones are known; gives whether any is
   * news.
   */
  public boolean learn(SeenLogs seen) {
    SeenLogs known = partitions.get(seen.id());
    if (known != null && known.sameOutage(seen)) {
      List<LastSeen> changed = new ArrayList<>();
      List<LastSeen> newer = new ArrayList<>();
      for (LastSeen log : seen.logs()) {
        if (known.log(log.broker()).filter(old -> old.at().isAfter(log.at())).isEmpty()) {
          newer.add(log);
        }
      }
      partitions.put(seen.id(), merged(known, seen.with(List.copyOf(newer)), changed));
      return !changed.isEmpty();
    }
    boolean later =
        known == null
            || (known.topicId().equals(seen.topicId())
                ? seen.leaderEpoch() > known.leaderEpoch()
                : seen.newest().isAfter(known.newest()));
    if (later) {
      partitions.put(seen.id(), seen);
    }
    return later;
  }

  /** Whether this offline partition has had no leader since it was offline at that epoch. */
  public boolean sameOutage(PartitionState now, int earlierEpoch) {
    SeenLogs known = partitions.get(now.id());
    return PartitionState.sameOutage(earlierEpoch, now.leaderEpoch())
        || (known != null
            && known.topicId().equals(now.topicId())
            && known.spans(earlierEpoch)
            && known.spans(now.leaderEpoch()));
  }

  /** The logs of these brokers were still the same at these times. */
  public void confirm(Map<Integer, Instant> times) {
    partitions.replaceAll((id, seen) ->
        seen.with(
            seen.logs().stream()
                .map(log -> {
                  Instant time = times.getOrDefault(log.broker(), Instant.MIN);
                  return time.isAfter(log.at()) ? log.seenAt(time) : log;
                })
                .toList()));
  }

  /**
   * Takes in a snapshot, and gives it with the last readings of the logs that it lacks.
   *
   * @param news takes the readings that differ from those known so far
   */
  public ClusterSnapshot withLastSeen(ClusterSnapshot snapshot, Consumer<SeenLogs> news) {
    List<PartitionState> recalled = new ArrayList<>(snapshot.partitions().size());
    for (PartitionState partition : snapshot.partitions()) {
      recalled.add(withLastSeen(partition, snapshot.takenAt(), news));
    }
    return snapshot.with(recalled);
  }

  private PartitionState withLastSeen(
      PartitionState partition, Instant at, Consumer<SeenLogs> news) {
    SeenLogs known = partitions.get(partition.id());
    if (known != null
        && known.topicId().equals(partition.topicId())
        && partition.leaderEpoch() < known.leaderEpoch() - (partition.offline() ? 1 : 0)) {
      // The metadata of this broker lags behind.
      return partition;
    }
    if (!partition.offline()) {
      partitions.remove(partition.id());
      return partition;
    }
    SeenLogs now = SeenLogs.of(partition, at);
    List<LastSeen> changed = new ArrayList<>();
    boolean continues = known != null && known.sameOutage(now);
    SeenLogs all = merged(known != null && continues ? known : now.with(List.of()), now, changed);
    partitions.put(partition.id(), all);
    if (!changed.isEmpty()
        || (known != null && continues && known.leaderEpoch() < now.leaderEpoch())) {
      news.accept(all.with(changed));
    }
    return continues ? described(withCuts(partition, all), all) : partition;
  }

  /**
   * Marks the disks that have less than earlier in this outage, as after a log recovery has met a
   * bad batch.
   */
  private static PartitionState withCuts(PartitionState partition, SeenLogs all) {
    PartitionState marked = partition;
    for (LastSeen seen : all.logs()) {
      long end = partition.log(seen.broker()).map(ReplicaLog::endOffset).orElse(Long.MAX_VALUE);
      if (seen.onDisk() && end < seen.log().endOffset()) {
        marked = marked.damagedAt(seen.broker(), end);
      }
    }
    return marked;
  }

  /** A log that cannot be read gets its last reading, and the others their epochs to compare it. */
  private static PartitionState described(PartitionState partition, SeenLogs all) {
    Function<Replica, Optional<LastSeen>> remembered =
        replica -> all.log(replica.broker()).filter(seen -> !seen.log().equals(LastSeen.NO_LOG));
    if (partition.replicas().stream()
        .allMatch(replica -> replica.log().isKnown() || remembered.apply(replica).isEmpty())) {
      return partition;
    }
    return partition.mapReplicas(replica -> {
      Optional<LastSeen> seen = remembered.apply(replica);
      if (!(replica.log() instanceof Observed.Known<ReplicaLog> now)) {
        return replica.withLastSeen(seen);
      }
      ReplicaLog log = now.value();
      if (seen.isPresent() && seen.get().log().sameEnd(log)) {
        log = log.withEpochs(seen.get().log().epochs());
      }
      return replica.withLog(Observed.known(log));
    });
  }

  private static SeenLogs merged(SeenLogs known, SeenLogs other, List<LastSeen> changed) {
    List<LastSeen> logs = new ArrayList<>(known.logs());
    for (LastSeen next : other.logs()) {
      Optional<LastSeen> old = known.log(next.broker());
      LastSeen kept = old.map(before -> updated(before, next)).orElse(next);
      old.ifPresent(logs::remove);
      logs.add(kept);
      if (old.isEmpty() || !old.get().log().equals(kept.log())) {
        changed.add(kept);
      }
    }
    return other.spanning(known, logs);
  }

  /** A broker is asked only for the epochs that the other readable logs need, so they add up. */
  private static LastSeen updated(LastSeen before, LastSeen next) {
    ReplicaLog log = next.log();
    boolean cut =
        log.endOffset() < before.log().endOffset() && log.lastEpoch() <= before.log().lastEpoch();
    if (cut && before.onDisk() && next.onDisk()) {
      return before;
    }
    if (!log.equals(before.log()) && !log.empty() && log.sameEnd(before.log())) {
      Map<Integer, EpochEnd> epochs = new TreeMap<>(Comparator.reverseOrder());
      before.log().epochs().forEach(end -> epochs.put(end.epoch(), end));
      log.epochs().forEach(end -> epochs.put(end.epoch(), end));
      log = log.withEpochs(List.copyOf(epochs.values()));
    }
    // An equal log is shared with the snapshot that the console keeps.
    return new LastSeen(
        next.broker(), next.at(), log.equals(before.log()) ? before.log() : log, next.onDisk());
  }
}
