package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.BatchFetcher;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.plan.Truncation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Clears the gaps that a stopped replica of an offline, compacted partition shares with the live
 * ones. A follower copies the gaps of a cleaned leader, and its disk cannot tell them from lost
 * segments. Thread-safe.
 */
public final class CopiedGaps {

  /** For all partitions of a snapshot. The other gaps count as damage until the next one. */
  private static final Duration BUDGET = Duration.ofSeconds(5);

  private static final long UNREAD = -1;

  private record Question(String topicId, int epoch, int broker, long offset) {}

  private final Cluster cluster;

  /** A partition's answers are kept until it is seen with a leader. */
  private final Map<TopicPartition, Map<Question, Long>> asked = new ConcurrentHashMap<>();

  public CopiedGaps(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Blocks. */
  public List<PartitionState> clear(
      List<PartitionState> partitions, Map<String, TopicPolicy> policies)
      throws InterruptedException {
    Search search = new Search(new BatchFetcher(cluster, Set.of()), Deadline.after(BUDGET));
    List<PartitionState> cleared = new ArrayList<>(partitions.size());
    for (PartitionState partition : partitions) {
      if (!partition.offline()) {
        asked.remove(partition.id());
      }
      TopicPolicy policy = policies.get(partition.id().topic());
      boolean mayHaveCopiedGaps =
          policy != null
              && policy.compacted()
              && partition.offline()
              && partition.replicas().stream().anyMatch(replica -> !replica.flaws().isEmpty());
      cleared.add(mayHaveCopiedGaps ? clear(partition, search) : partition);
    }
    return cleared;
  }

  private record Search(BatchFetcher fetcher, Deadline deadline) {}

  private PartitionState clear(PartitionState partition, Search search)
      throws InterruptedException {
    List<Replica> replicas = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      List<LogFlaw> left = new ArrayList<>();
      for (LogFlaw flaw : replica.flaws()) {
        boolean isGap = flaw.kind() == LogFlaw.Kind.GAP && replica.onDisk();
        if (!isGap || !isShared(partition, replica, flaw, search)) {
          left.add(flaw);
        }
      }
      replicas.add(left.equals(replica.flaws()) ? replica : withOnly(left, replica));
    }
    return partition.withReplicas(replicas);
  }

  private static Replica withOnly(List<LogFlaw> flaws, Replica replica) {
    boolean nowIntact =
        replica.state() == Replica.State.ON_DISK_DAMAGED && flaws.stream().noneMatch(LogFlaw::seen);
    Replica cleared = replica.withFlaws(flaws);
    return nowIntact ? cleared.withLog(Replica.State.ON_DISK, replica.log()) : cleared;
  }

  /**
   * Whether a live replica has the same gap, and no other known log may have any of its offsets.
   */
  private boolean isShared(PartitionState partition, Replica stopped, LogFlaw gap, Search search)
      throws InterruptedException {
    ReplicaLog own = stopped.log().asOptional().orElseThrow();
    boolean shown = false;
    for (Replica other : partition.replicas()) {
      ReplicaLog log = other.log().asOptional().orElse(null);
      if (log == null || !gap.overlaps(log) || hasGap(other, gap)) {
        continue;
      }
      int broker = other.broker();
      if (!other.online() || nextBatch(partition, broker, gap.from(), search) < gap.to()) {
        return false;
      }
      // Its cleaner may have removed those offsets for newer values, which this log needs too.
      boolean continued = Truncation.divergence(own, log).orElse(-1) >= log.endOffset();
      if (!shown && continued && log.startOffset() <= gap.from() && gap.to() < log.endOffset()) {
        // If it has also removed the record before them, they may have been tombstones for this
        // log.
        boolean nothingBefore = gap.from() <= Math.max(own.startOffset(), log.startOffset());
        long before = nothingBefore ? 0 : nextBatch(partition, broker, gap.from() - 1, search);
        shown = nothingBefore || (before != UNREAD && before < gap.from());
      }
    }
    return shown;
  }

  private static boolean hasGap(Replica replica, LogFlaw gap) {
    for (LogFlaw flaw : replica.flaws()) {
      if (flaw.kind() == LogFlaw.Kind.GAP && flaw.from() <= gap.from() && gap.to() <= flaw.to()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the base offset of a live replica's batch at or behind an offset. */
  private long nextBatch(PartitionState partition, int broker, long offset, Search search)
      throws InterruptedException {
    Question question = new Question(partition.topicId(), partition.leaderEpoch(), broker, offset);
    Map<Question, Long> answers =
        asked.computeIfAbsent(partition.id(), any -> new ConcurrentHashMap<>());
    if (!answers.containsKey(question) && !search.deadline().passed()) {
      Duration limit = search.deadline().remaining();
      search
          .fetcher()
          .fetch(partition.id(), partition.topicId(), broker, offset, limit)
          .map(LogChunk::firstOffset)
          .ifPresent(first -> first.ifPresent(found -> answers.put(question, found)));
    }
    return answers.getOrDefault(question, UNREAD);
  }
}
