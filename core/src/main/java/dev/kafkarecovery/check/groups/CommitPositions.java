package dev.kafkarecovery.check.groups;

import dev.kafkarecovery.check.CorruptBatch;
import dev.kafkarecovery.check.FaultSearch;
import dev.kafkarecovery.check.groups.GroupCheck.CorruptCommit;
import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ConsumerGroups.Group;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the commits from which a group cannot read: deleted records, and corrupt batches. */
final class CommitPositions {
  /** Each costs a read on a broker's disk. */
  private static final int MOST_BATCHES = 2_000;

  private static final long MOST_MIB = 64;

  private record Position(TopicPartition id, long offset) {}

  /**
   * The commits that were found.
   *
   * @param limit says how many were not checked
   */
  record Unreadable(
      List<Rewind> beforeLogStart, List<CorruptCommit> corrupt, Optional<String> limit) {}

  private final RecoveryContext context;
  private final FaultSearch search;
  private final Set<Position> intact = new HashSet<>();

  /** Those of the last check. A commit that has changed since is not stuck. */
  private @Nullable Set<Position> earlier;

  CommitPositions(RecoveryContext context, FaultSearch search) {
    this.search = search;
    this.context = context;
  }

  Unreadable check(ClusterHealth health, ConsumerGroups groups, Map<TopicPartition, LeaderLog> logs)
      throws InterruptedException {
    List<Rewind> beforeLogStart = new ArrayList<>();
    Map<Position, List<Group>> behind = new LinkedHashMap<>();
    for (Group group : groups.groups()) {
      for (TopicPartition id : group.commits().keySet()) {
        LeaderLog log = logs.get(id);
        long offset = group.commit(id).offset();
        // A share group passes both by itself.
        if (group.share() || log == null || offset < 0) {
          continue;
        }
        if (offset < log.startOffset()) {
          beforeLogStart.add(
              Rewind.of(Rewind.Cause.BEFORE_LOG_START, group, id, log.startOffset(), log));
        } else if (offset < log.endOffset()) {
          behind.computeIfAbsent(new Position(id, offset), any -> new ArrayList<>(1)).add(group);
        }
      }
    }
    intact.retainAll(behind.keySet());
    List<Position> open = new ArrayList<>(behind.keySet());
    open.removeIf(
        position -> intact.contains(position) || (earlier != null && !earlier.contains(position)));
    earlier = behind.keySet();

    List<BatchCheck> checked = verify(health, open.subList(0, Math.min(open.size(), MOST_BATCHES)));
    List<CorruptCommit> corrupt = new ArrayList<>();
    for (BatchCheck batch : checked) {
      Position position = new Position(batch.id(), batch.offset());
      if (!batch.corrupt()) {
        intact.add(position);
        continue;
      }
      LeaderLog log = Objects.requireNonNull(logs.get(batch.id()));
      long next = batch.next().orElse(batch.offset());
      long to = next > batch.offset() && next <= log.endOffset() ? next : batch.offset();
      CorruptBatch copies =
          search.copiesOf(health, health.partition(batch.id()).orElseThrow(), batch.offset());
      for (Group group : behind.getOrDefault(position, List.of())) {
        corrupt.add(
            new CorruptCommit(Rewind.of(Rewind.Cause.CORRUPT, group, batch.id(), to, log), copies));
      }
    }
    Optional<String> limit = Optional.empty();
    if (checked.size() < open.size()) {
      limit =
          Optional.of(
              "Not checked for a corrupt batch: %d of %d commits that are behind. They are beyond a spot check (%d commits or %d MiB), in remote storage, or need READ permission."
                  .formatted(open.size() - checked.size(), behind.size(), MOST_BATCHES, MOST_MIB));
    }
    return new Unreadable(beforeLogStart, corrupt, limit);
  }

  private List<BatchCheck> verify(ClusterHealth health, List<Position> positions)
      throws InterruptedException {
    if (positions.isEmpty()) {
      return List.of();
    }
    Map<TopicPartition, Set<Long>> offsets = new HashMap<>();
    for (Position position : positions) {
      offsets.computeIfAbsent(position.id(), any -> new HashSet<>()).add(position.offset());
    }
    return context
        .cluster()
        .repairs()
        .batches(
            health,
            ClusterRepairs.LEADERS,
            offsets,
            MOST_MIB << 20,
            context.settings().readTimeout());
  }
}
