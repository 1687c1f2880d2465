package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.AffectedGroups;
import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.restore.Obstacle;
import dev.kafkarecovery.salvage.restore.Obstacle.Cause;
import dev.kafkarecovery.salvage.restore.PartitionReview;
import dev.kafkarecovery.salvage.restore.RestoreOptions;
import dev.kafkarecovery.salvage.topics.Recognition;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * What a restore would write and leave out.
 *
 * @param internalRanges saved ranges of Kafka's own topics, which brokers would not read again
 * @param unchecked groups past the divergence of an election by others, which no check has compared
 *     yet
 */
public record RestoreProposal(
    RestoreOptions options,
    List<PartitionReview> partitions,
    int internalRanges,
    AffectedGroups groups,
    Set<String> unchecked) {
  /** The topics that were taken for an application's, or that the operator said are none. */
  public List<Recognition> recognized() {
    return partitions.stream()
        .map(one -> one.task().purpose())
        .filter(one -> !one.signs().isEmpty())
        .distinct()
        .toList();
  }

  /**
   * The groups that had read, or may have read, truncated records of the topics that get records
   * back.
   */
  public SortedSet<String> repeatingGroups() {
    SortedSet<String> names = new TreeSet<>();
    if (options.topic().isEmpty()) {
      topics().forEach(topic -> names.addAll(groups.pastTruncation(topic)));
      names.addAll(unchecked);
    }
    return names;
  }

  public long records() {
    return partitions.stream().mapToLong(PartitionReview::records).sum();
  }

  /** See {@link PartitionReview#sending}. */
  public Map<Fate, Long> sending() {
    return sum(PartitionReview::sending);
  }

  /** See {@link PartitionReview#skipped}. */
  public Map<Fate, Long> skipped() {
    return sum(PartitionReview::skipped);
  }

  private Map<Fate, Long> sum(Function<PartitionReview, Map<Fate, Long>> counts) {
    Map<Fate, Long> sum = new EnumMap<>(Fate.class);
    partitions.forEach(
        one -> counts.apply(one).forEach((fate, count) -> sum.merge(fate, count, Long::sum)));
    return sum;
  }

  /** The source topics of the records to write. */
  public SortedSet<String> topics() {
    SortedSet<String> topics = new TreeSet<>();
    partitions.stream()
        .filter(one -> one.records() > 0)
        .forEach(
            one ->
                one.fates()
                    .forEach(
                        (source, ranges) -> {
                          if (ranges.stream().anyMatch(range -> range.fate() == Fate.PENDING)) {
                            topics.add(source.topic());
                          }
                        }));
    return topics;
  }

  /** The target partitions that cannot take all their records. */
  public Map<TopicPartition, Obstacle> obstacles() {
    Map<TopicPartition, Obstacle> obstacles = new TreeMap<>();
    partitions.forEach(
        one -> one.obstacle().ifPresent(why -> obstacles.put(one.task().target(), why)));
    return obstacles;
  }

  /** Whether new timestamps would remove an obstacle. */
  public boolean needsNewTimestamps() {
    return obstacles().values().stream()
        .anyMatch(
            one ->
                one.cause() == Cause.TIMESTAMP_EXPIRED || one.cause() == Cause.TIMESTAMP_REJECTED);
  }
}
