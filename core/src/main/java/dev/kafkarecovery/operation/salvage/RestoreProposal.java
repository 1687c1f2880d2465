package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.AffectedGroups;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.salvage.restore.PartitionReview;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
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
 * @param omitsDismissed whether dismissed records stay out
 * @param unchecked groups past the divergence of an election by others, which no check has compared
 *     yet
 */
public record RestoreProposal(
    RestoreOptions options,
    List<PartitionReview> partitions,
    int internalRanges,
    boolean omitsDismissed,
    AffectedGroups groups,
    Set<String> unchecked) {
  /** The topics that were taken for an application's, or that the operator said are none. */
  public List<Recognition> recognized() {
    return partitions.stream()
        .map(partition -> partition.task().purpose())
        .filter(recognition -> !recognition.signs().isEmpty())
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
      for (String topic : topics()) {
        names.addAll(groups.pastTruncation(topic));
        // A lost commit may have been past the truncation offset.
        names.addAll(groups.lostCommits(topic));
      }
      names.addAll(unchecked);
    }
    return names;
  }

  /** See {@link PartitionReview#hasWork}. */
  public boolean hasWork() {
    return partitions.stream().anyMatch(PartitionReview::hasWork);
  }

  public long records() {
    return partitions.stream().mapToLong(PartitionReview::records).sum();
  }

  /** See {@link PartitionReview#sending}. */
  public Map<RecordStatus, Long> sending() {
    return sum(PartitionReview::sending);
  }

  /** See {@link PartitionReview#skipped}. */
  public Map<RecordStatus, Long> skipped() {
    return sum(PartitionReview::skipped);
  }

  private Map<RecordStatus, Long> sum(Function<PartitionReview, Map<RecordStatus, Long>> counts) {
    Map<RecordStatus, Long> sum = new EnumMap<>(RecordStatus.class);
    for (PartitionReview review : partitions) {
      counts.apply(review).forEach((status, count) -> sum.merge(status, count, Long::sum));
    }
    return sum;
  }

  /** The source topics of the records to write. */
  public SortedSet<String> topics() {
    SortedSet<String> topics = new TreeSet<>();
    for (PartitionReview review : partitions) {
      if (review.records() > 0) {
        for (Map.Entry<TopicPartition, List<StatusRange>> source : review.statuses().entrySet()) {
          if (source.getValue().stream()
              .anyMatch(range -> range.status() == RecordStatus.PENDING)) {
            topics.add(source.getKey().topic());
          }
        }
      }
    }
    return topics;
  }

  /** The target partitions that cannot take all their records. */
  public Map<TopicPartition, RestoreBlocker> blockers() {
    Map<TopicPartition, RestoreBlocker> blockers = new TreeMap<>();
    partitions.forEach(partition ->
        partition.blocker().ifPresent(why -> blockers.put(partition.task().target(), why)));
    return blockers;
  }

  /** Whether new timestamps would remove a blocker. */
  public boolean needsNewTimestamps() {
    return blockers().values().stream()
        .anyMatch(blocker ->
            blocker.cause() == Cause.TIMESTAMP_EXPIRED
                || blocker.cause() == Cause.TIMESTAMP_REJECTED);
  }
}
