package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.plan.Purge;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Marks the leaders whose logs begin inside a segment, where a {@link Purge} needs that proof. No
 * request lists segments. But the first batch may begin before the log start, or all batches
 * together may be smaller than the log's files. Thread-safe.
 */
final class TrimmedLogs {
  private static final int FETCH_BYTES = 1 << 20;
  private static final int FETCHES = 4;

  /** For all partitions of a snapshot. The others stay unproven until the next one. */
  private static final Duration BUDGET = Duration.ofSeconds(5);

  private record Start(String topicId, int leaderEpoch, long offset) {}

  private record Result(Start start, boolean trimmed) {}

  private final Cluster cluster;
  private final Map<TopicPartition, Result> results = new ConcurrentHashMap<>();

  TrimmedLogs(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the partitions, with {@link Replica.Storage#trimmed} where that is needed and true. */
  List<PartitionState> mark(
      List<PartitionState> partitions, Map<String, TopicPolicy> policies, Instant now)
      throws InterruptedException {
    Deadline deadline = Deadline.after(BUDGET);
    List<PartitionState> marked = new ArrayList<>(partitions.size());
    for (PartitionState partition : partitions) {
      Optional<TopicPolicy> policy = Optional.ofNullable(policies.get(partition.id().topic()));
      // The cleaner and remote storage make a log's size differ from that of its batches.
      boolean plain = policy.filter(topic -> !topic.compacted() && !topic.tiered()).isPresent();
      boolean trimmed =
          plain && new Purge(partition, policy).needsProof(now) && trimmed(partition, deadline);
      marked.add(trimmed ? withMark(partition) : partition);
    }
    return marked;
  }

  private static PartitionState withMark(PartitionState partition) {
    List<Replica> replicas = new ArrayList<>(partition.replicas());
    replicas.replaceAll(replica ->
        replica.broker() == partition.leader().orElseThrow()
            ? replica.withStorage(replica.storage().map(Replica.Storage::asTrimmed))
            : replica);
    return partition.withReplicas(replicas);
  }

  private boolean trimmed(PartitionState partition, Deadline deadline) throws InterruptedException {
    Replica leader = partition.replica(partition.leader().orElseThrow()).orElseThrow();
    Start start =
        new Start(
            partition.topicId(),
            partition.leaderEpoch(),
            leader.log().asOptional().orElseThrow().startOffset());
    Result known = results.get(partition.id());
    if (known != null && known.start().equals(start)) {
      return known.trimmed();
    }
    Optional<Boolean> found = read(partition, leader, start.offset(), deadline);
    found.ifPresent(trimmed -> results.put(partition.id(), new Result(start, trimmed)));
    return found.orElse(false);
  }

  /** Returns whether the first batches give the proof; empty if they were not read. */
  private Optional<Boolean> read(
      PartitionState partition, Replica leader, long start, Deadline deadline)
      throws InterruptedException {
    // The log end is read after the size, so that no later record can account for a part of that.
    Optional<LogChunk> bounds = fetch(partition, Long.MAX_VALUE, deadline);
    if (bounds.isEmpty()) {
      return Optional.empty();
    }
    long unexplained = leader.storage().map(Replica.Storage::sizeBytes).orElse(0L);
    long offset = start;
    for (int round = 0; round < FETCHES; round++) {
      LogChunk chunk = fetch(partition, offset, deadline).orElse(null);
      if (chunk == null || chunk.startOffset() > start) {
        return Optional.empty();
      }
      try {
        for (RecordBatch batch : MemoryRecords.readableRecords(chunk.batches()).batches()) {
          if (batch.baseOffset() < start) {
            return Optional.of(true);
          }
          unexplained -= batch.sizeInBytes();
          offset = batch.nextOffset();
        }
      } catch (KafkaException e) {
        DebugLog.failure("reading the first batches of a leader", e);
        return Optional.of(false);
      }
      if (offset >= bounds.get().endOffset()) {
        return Optional.of(unexplained > 0);
      }
    }
    return Optional.of(false);
  }

  private Optional<LogChunk> fetch(PartitionState partition, long offset, Deadline deadline)
      throws InterruptedException {
    if (deadline.passed()) {
      return Optional.empty();
    }
    return cluster
        .readLog(
            partition.id(),
            partition.topicId(),
            partition.leader().orElseThrow(),
            offset,
            FETCH_BYTES,
            deadline.remaining())
        .asOptional();
  }
}
