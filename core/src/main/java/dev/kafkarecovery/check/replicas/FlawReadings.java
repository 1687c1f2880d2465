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
    UNKNOWN
  }

  private final Cluster cluster;
  private final Deadline deadline;
  private final Map<FlawedReplica, Records> read = new HashMap<>();

  /** Blocks. */
  FlawReadings(RecoveryContext context, ClusterHealth health, List<FlawedReplica> flaws)
      throws InterruptedException {
    cluster = context.cluster();
    deadline = context.ticker().after(context.settings().checkTimeout());
    Map<Integer, Set<FlawedReplica>> byBroker = new HashMap<>();
    for (FlawedReplica flaw : flaws) {
      // A replica outside the ISR may be a new one that has not copied those offsets yet.
      for (int broker : health.partition(flaw.id()).map(PartitionHealth::isr).orElse(List.of())) {
        byBroker.computeIfAbsent(broker, any -> new LinkedHashSet<>()).add(flaw.on(broker));
      }
    }
    byBroker.keySet().retainAll(health.liveBrokers());
    byBroker.keySet().removeAll(health.silent());
    List<BackgroundTask<Map<FlawedReplica, Records>>> tasks = new ArrayList<>();
    for (Set<FlawedReplica> ofBroker : byBroker.values()) {
      tasks.add(new BackgroundTask<>("read-flaws", () -> readAll(ofBroker)));
    }
    for (BackgroundTask<Map<FlawedReplica, Records>> task : tasks) {
      read.putAll(task.get());
    }
  }

  /** Returns what each replica of a partition has at the offsets of a flaw. */
  Map<Integer, Records> of(FlawedReplica flaw, PartitionHealth partition) {
    Map<Integer, Records> replicas = new TreeMap<>();
    for (int broker : partition.replicas()) {
      replicas.put(broker, read.getOrDefault(flaw.on(broker), Records.UNKNOWN));
    }
    return replicas;
  }

  private Map<FlawedReplica, Records> readAll(Set<FlawedReplica> flaws)
      throws InterruptedException {
    Map<FlawedReplica, Records> results = new HashMap<>();
    for (FlawedReplica flaw : flaws) {
      results.put(flaw, readAt(flaw, flaw.from()));
    }
    return results;
  }

  private Records readAt(FlawedReplica flaw, long offset) throws InterruptedException {
    if (deadline.passed()) {
      return Records.UNKNOWN;
    }
    Observed<LogChunk> answer =
        cluster.readLog(flaw.id(), flaw.topicId(), flaw.broker(), offset, 1, deadline.remaining());
    LogChunk chunk = answer.asOptional().orElse(null);
    if (chunk == null) {
      return answer.equals(LogChunk.CORRUPT) ? Records.MISSING : Records.UNKNOWN;
    }
    if (chunk.startOffset() > flaw.to()) {
      return Records.EXPIRED;
    }
    if (chunk.startOffset() > offset) {
      // A corrupt batch is gone with its segment, but a hole can reach beyond the log start.
      if (flaw.to() == Long.MAX_VALUE) {
        return Records.SERVED;
      }
      return chunk.startOffset() < flaw.to() ? readAt(flaw, chunk.startOffset()) : Records.DELETED;
    }
    return HoleSearch.beginsBefore(chunk, flaw.to()) ? Records.SERVED : Records.MISSING;
  }
}
