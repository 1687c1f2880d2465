package dev.kafkarecovery.check;

import dev.kafkarecovery.check.Symptoms;
import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.repair.Rewind;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the commits from which a group cannot read: deleted records, and corrupt batches. */
public final class CommitPositions {
  /** Each costs a read on a broker's disk. */
  private static final int MOST_BATCHES = 2_000;

  private record Position(TopicPartition id, long offset) {}

  /** The parts of {@link Symptoms} that are about commits. */
  public record Found(
      List<Rewind> resets,
      Map<TopicPartition, List<Integer>> soundCopies,
      Optional<String> limit) {}

  private final RecoveryContext context;
  private final Set<Position> sound = new HashSet<>();

  /** Those of the last check. A commit that has changed since is not stuck. */
  private @Nullable Set<Position> earlier;

  public CommitPositions(RecoveryContext context) {
    this.context = context;
  }

  public Found check(
      ClusterHealth health, ConsumerGroups groups, Map<TopicPartition, LeaderLog> logs)
      throws InterruptedException {
    List<Rewind> resets = new ArrayList<>();
    Map<Position, List<ConsumerGroups.Group>> positions = new LinkedHashMap<>();
    // A share group passes both by itself.
    groups.groups().stream()
        .filter(group -> !group.share())
        .forEach(
            group ->
                group
                    .commits()
                    .forEach(
                        (id, commit) -> {
                          LeaderLog log = logs.get(id);
                          if (log != null
                              && commit.offset() >= 0
                              && commit.offset() < log.startOffset()) {
                            resets.add(
                                Rewind.of(
                                    Rewind.Cause.BEFORE_LOG_START,
                                    group,
                                    id,
                                    log.startOffset(),
                                    log));
                          } else if (log != null
                              && commit.offset() >= 0
                              && commit.offset() < log.endOffset()) {
                            positions
                                .computeIfAbsent(
                                    new Position(id, commit.offset()), any -> new ArrayList<>(1))
                                .add(group);
                          }
                        }));
    sound.retainAll(positions.keySet());
    List<Position> open =
        positions.keySet().stream()
            .filter(one -> !sound.contains(one) && (earlier == null || earlier.contains(one)))
            .toList();
    earlier = positions.keySet();
    List<BatchCheck> checked = verify(health, -1, open.stream().limit(MOST_BATCHES));
    Map<TopicPartition, List<Integer>> copies = new HashMap<>();
    for (BatchCheck batch : checked) {
      Position position = new Position(batch.id(), batch.offset());
      if (!batch.corrupt()) {
        sound.add(position);
        continue;
      }
      LeaderLog log = Objects.requireNonNull(logs.get(batch.id()));
      long next =
          batch.next().stream()
              .filter(offset -> offset > batch.offset() && offset <= log.endOffset())
              .findFirst()
              .orElse(batch.offset());
      positions
          .getOrDefault(position, List.of())
          .forEach(
              group -> resets.add(Rewind.of(Rewind.Cause.CORRUPT, group, batch.id(), next, log)));
      copies.put(batch.id(), soundCopies(health, position));
    }
    return new Found(
        resets,
        copies,
        Optional.of(
                "Not checked for a corrupt batch: %d of %d commits that are behind. They are too many, in remote storage, or need READ permission."
                    .formatted(open.size() - checked.size(), positions.size()))
            .filter(any -> checked.size() < open.size()));
  }

  private List<Integer> soundCopies(ClusterHealth health, Position position)
      throws InterruptedException {
    PartitionHealth partition = health.partition(position.id()).orElseThrow();
    List<Integer> brokers = new ArrayList<>();
    for (int broker : partition.isr()) {
      if (broker != partition.leader()
          && verify(health, broker, Stream.of(position)).stream()
              .anyMatch(copy -> !copy.corrupt())) {
        brokers.add(broker);
      }
    }
    return brokers;
  }

  private List<BatchCheck> verify(ClusterHealth health, int replica, Stream<Position> positions)
      throws InterruptedException {
    Map<TopicPartition, Set<Long>> offsets =
        positions.collect(
            Collectors.groupingBy(
                Position::id, Collectors.mapping(Position::offset, Collectors.toSet())));
    return offsets.isEmpty()
        ? List.of()
        : context
            .cluster()
            .repairs()
            .batches(health, replica, offsets, context.settings().readTimeout());
  }
}
