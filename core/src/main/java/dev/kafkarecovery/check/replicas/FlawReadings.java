package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.salvage.HoleSearch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the in-sync replicas serve at the offsets of known flaws. The brokers are asked in parallel,
 * under one deadline.
 */
final class FlawReadings {
  enum Records {
    SERVED,
    /** The log begins right after them, as it would without its first segments. */
    DELETED,
    /** Retention has passed them. */
    EXPIRED,
    MISSING,
    /** The log has a damaged batch there, which no cleaner leaves. */
    CORRUPT,
    UNKNOWN
  }

  /**
   * @param from the flaw's first offset that is not before the replica's log start
   */
  private record Reading(Records records, long from) {}

  private final Cluster cluster;
  private final Deadline deadline;
  private final Map<FlawedReplica, Reading> read = new HashMap<>();

  /** Blocks. */
  FlawReadings(RecoveryContext context, ClusterHealth health, List<FlawedReplica> flaws)
      throws InterruptedException {
    cluster = context.cluster();
    deadline = context.ticker().after(context.settings().checkTimeout());
    Map<Integer, Set<FlawedReplica>> byBroker = new HashMap<>();
    // The deadline may not reach all. Only another leader can have passed a flaw on.
    List<FlawedReplica> ordered = new ArrayList<>(flaws);
    ordered.sort(
        Comparator.comparing(flaw ->
            health
                .partition(flaw.id())
                .filter(partition -> partition.leaderEpoch() != flaw.leaderEpoch())
                .isEmpty()));
    for (FlawedReplica flaw : ordered) {
      // A replica outside the ISR may be a new one that has not copied those offsets yet.
      for (int broker : health.partition(flaw.id()).map(PartitionHealth::isr).orElse(List.of())) {
        byBroker.computeIfAbsent(broker, any -> new LinkedHashSet<>()).add(flaw.on(broker));
      }
      // Records of its own can keep a follower out of the ISR.
      if (flaw.ownEpoch().isPresent()) {
        byBroker.computeIfAbsent(flaw.broker(), any -> new LinkedHashSet<>()).add(flaw);
      }
    }
    byBroker.keySet().retainAll(health.liveBrokers());
    byBroker.keySet().removeAll(health.silent());
    List<BackgroundTask<Map<FlawedReplica, Reading>>> tasks = new ArrayList<>();
    for (Set<FlawedReplica> ofBroker : byBroker.values()) {
      tasks.add(new BackgroundTask<>("read-flaws", () -> readAll(ofBroker)));
    }
    for (BackgroundTask<Map<FlawedReplica, Reading>> task : tasks) {
      read.putAll(task.get());
    }
  }

  /** Returns what each replica of a partition has at the offsets of a flaw. */
  Map<Integer, Records> of(FlawedReplica flaw, PartitionHealth partition) {
    Map<Integer, Records> replicas = new TreeMap<>();
    for (int broker : partition.replicas()) {
      replicas.put(broker, at(flaw.on(broker)).records());
    }
    return replicas;
  }

  /** Returns a flaw without the offsets that an intact leader has deleted since. */
  FlawedReplica narrowed(FlawedReplica flaw, PartitionHealth partition) {
    Reading leader = at(flaw.on(partition.leader()));
    return leader.records() == Records.SERVED ? flaw.startingAt(leader.from()) : flaw;
  }

  private Reading at(FlawedReplica flaw) {
    return read.getOrDefault(flaw, new Reading(Records.UNKNOWN, flaw.from()));
  }

  private Map<FlawedReplica, Reading> readAll(Set<FlawedReplica> flaws)
      throws InterruptedException {
    Map<FlawedReplica, Reading> results = new HashMap<>();
    for (FlawedReplica flaw : flaws) {
      results.put(flaw, readAt(flaw, flaw.from()));
    }
    return results;
  }

  private Reading readAt(FlawedReplica flaw, long offset) throws InterruptedException {
    if (deadline.passed()) {
      return new Reading(Records.UNKNOWN, offset);
    }
    Observed<LogChunk> answer =
        cluster.readLog(flaw.id(), flaw.topicId(), flaw.broker(), offset, 1, deadline.remaining());
    long start = answer.asOptional().map(LogChunk::startOffset).orElse(offset);
    boolean startsInHole = offset < start && start < flaw.to() && flaw.to() != Long.MAX_VALUE;
    return startsInHole ? readAt(flaw, start) : new Reading(judge(flaw, offset, answer), offset);
  }

  private static Records judge(FlawedReplica flaw, long offset, Observed<LogChunk> answer) {
    LogChunk chunk = answer.asOptional().orElse(null);
    if (chunk == null) {
      return answer.equals(LogChunk.CORRUPT) ? Records.CORRUPT : Records.UNKNOWN;
    }
    if (chunk.endOffset() <= flaw.from()) {
      // A log that was truncated or created again has no flaw. The ledger counts what it lacks.
      return Records.SERVED;
    }
    if (flaw.ownEpoch().isPresent() && chunk.startOffset() <= offset) {
      return HoleSearch.firstBatch(chunk)
          .map(first ->
              first.epoch() == flaw.ownEpoch().getAsInt() ? Records.MISSING : Records.SERVED)
          .orElse(Records.UNKNOWN);
    }
    if (chunk.startOffset() > flaw.to()) {
      return Records.EXPIRED;
    }
    if (chunk.startOffset() > offset) {
      // A corrupt batch is gone with its segment.
      return flaw.to() == Long.MAX_VALUE ? Records.SERVED : Records.DELETED;
    }
    if (chunk.batches().hasRemaining() && HoleSearch.firstBatch(chunk).isEmpty()) {
      return Records.CORRUPT;
    }
    return HoleSearch.beginsBefore(chunk, flaw.to()) ? Records.SERVED : Records.MISSING;
  }
}
