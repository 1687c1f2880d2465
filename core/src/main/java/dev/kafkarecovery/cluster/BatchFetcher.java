package dev.kafkarecovery.cluster;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Fetches single batches from live replicas. A broker that has not responded is not asked again, so
 * that it delays the others only once. Thread-safe.
 */
public final class BatchFetcher {
  private final Cluster cluster;
  private final Set<Integer> silent = ConcurrentHashMap.newKeySet();

  /**
   * @param silent the brokers that are already known not to respond
   */
  public BatchFetcher(Cluster cluster, Set<Integer> silent) {
    this.cluster = cluster;
    this.silent.addAll(silent);
  }

  /** Returns a replica's log from this offset on; empty if it could not be read. Blocks. */
  public Optional<LogChunk> fetch(
      TopicPartition id, String topicId, int broker, long offset, Duration timeLimit)
      throws InterruptedException {
    if (silent.contains(broker)) {
      return Optional.empty();
    }
    Observed<LogChunk> answer = cluster.readLog(id, topicId, broker, offset, 1, timeLimit);
    if (answer.isUnknown(Observed.Reason.NOT_RESPONDING)) {
      silent.add(broker);
    }
    return answer.asOptional();
  }
}
