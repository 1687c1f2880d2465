package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.BatchFetcher;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.plan.Truncation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Asks the leaders for the offsets that a node's disk lacks between its segments. A follower copies
 * the gaps of a compacted leader, so in such a topic only the leader's records show a lost segment.
 */
public final class GapSearch {
  private static final Duration LIMIT = Duration.ofSeconds(3);

  /** Each gap costs a fetch. A log with more is said not to be compared in full. */
  private static final int GAPS_OF_A_LOG = 32;

  private final Cluster cluster;
  private final BatchFetcher fetcher;
  private final int node;

  public GapSearch(Cluster cluster, int node) {
    this.cluster = cluster;
    fetcher = new BatchFetcher(cluster, Set.of());
    this.node = node;
  }

  /**
   * Returns the partitions with a hole for each of the node's gaps in which the leader has a batch.
   * Those without a leader lose their {@link CopiedGaps}. Blocks.
   */
  public List<PartitionState> withHoles(List<PartitionState> partitions) {
    List<PartitionState> cleared = partitions;
    try {
      cleared = cluster.withoutCopiedGaps(partitions);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return cleared.stream().map(this::withHoles).toList();
  }

  private PartitionState withHoles(PartitionState partition) {
    List<LogFlaw> gaps = keptGaps(partition);
    int skipped = Math.max(0, gaps.size() - GAPS_OF_A_LOG);
    List<LogFlaw> found = new ArrayList<>();
    // A cleaner works from the log start on, so the last gaps are the least likely to be its work.
    for (LogFlaw gap : gaps.subList(skipped, gaps.size())) {
      judge(partition, gap).ifPresent(found::add);
    }
    if (skipped > 0) {
      found.add(
          LogFlaw.unread(
              "only the last %d of its %d gaps were compared with its leader"
                  .formatted(GAPS_OF_A_LOG, gaps.size())));
    }
    PartitionState marked = partition;
    for (LogFlaw flaw : found) {
      marked =
          marked.mapReplicas(
              replica -> replica.broker() == node ? replica.withFlaw(flaw) : replica);
    }
    return marked;
  }

  /** Returns the gaps that the node would keep as a follower. */
  private List<LogFlaw> keptGaps(PartitionState partition) {
    List<LogFlaw> flaws = partition.replica(node).map(Replica::flaws).orElse(List.of());
    if (flaws.isEmpty() || partition.leader().isEmpty()) {
      return List.of();
    }
    long truncation = Truncation.offset(partition, partition.leader().getAsInt(), node).orElse(0);
    List<LogFlaw> gaps = new ArrayList<>(flaws);
    gaps.removeIf(flaw -> flaw.kind() != LogFlaw.Kind.GAP || flaw.from() >= truncation);
    return List.copyOf(gaps);
  }

  /** Empty if the leader has that gap too. */
  private Optional<LogFlaw> judge(PartitionState partition, LogFlaw gap) {
    Optional<LogChunk> chunk = read(partition, gap.from());
    if (chunk.isEmpty()) {
      return Optional.of(
          LogFlaw.unread(gap.description() + ", and its leader has not shown whether it has them"));
    }
    long start = chunk.get().startOffset();
    OptionalLong first = chunk.get().firstOffset();
    boolean filled =
        first.isPresent() ? first.getAsLong() < gap.to() : gap.from() < start && start < gap.to();
    return filled
        ? Optional.of(new LogFlaw(LogFlaw.Kind.HOLE, gap.from(), gap.to(), gap.description()))
        : Optional.empty();
  }

  private Optional<LogChunk> read(PartitionState partition, long offset) {
    int leader = partition.leader().orElseThrow();
    try {
      return fetcher.fetch(partition.id(), partition.topicId(), leader, offset, LIMIT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
