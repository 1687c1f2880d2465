package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.ledger.Observation;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.ledger.RecordLedger;
import dev.kafkarecovery.salvage.RecordSpan;
import dev.kafkarecovery.salvage.SavedRange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/** The journalled readings and leaders' answers of one incident, by partition. */
public final class Observations {
  private record Seen(Instant at, Observation observation) {}

  private final Map<TopicPartition, List<Seen>> partitions = new HashMap<>();
  private final Set<TopicPartition> recreated = new HashSet<>();
  private final LossHints hints = new LossHints();
  private boolean quorumRebuilt;

  Observations() {}

  void take(IncidentEvent event, Instant at) {
    hints.take(event, at);
    quorumRebuilt |= event instanceof IncidentEvent.QuorumRebuilt;
    if (event instanceof IncidentEvent.Read read) {
      add(read.reading(), at);
    } else if (event instanceof IncidentEvent.Answered answered) {
      add(answered.answer(), at);
    }
  }

  private void add(Observation next, Instant at) {
    List<Seen> all = partitions.computeIfAbsent(next.id(), any -> new ArrayList<>(2));
    if (all.removeIf(
        seen -> !RecordLedger.sameTopic(seen.observation().topicId(), next.topicId()))) {
      recreated.add(next.id());
    }
    all.add(new Seen(at, next));
  }

  /** Whether the cluster has shown another topic ID for this partition. */
  boolean isOtherTopic(TopicPartition id, String topicId) {
    return of(id).stream()
        .anyMatch(
            seen -> seen.leaderEpoch() >= 0 && !RecordLedger.sameTopic(seen.topicId(), topicId));
  }

  /**
   * Whether a reading shows that the topic was created again. Disks alone do not tell which of two
   * is the present one.
   */
  boolean replacesTopic(PartitionReading reading) {
    return reading.leaderEpoch() >= 0
        && partitions.containsKey(reading.id())
        && isOtherTopic(reading.id(), reading.topicId());
  }

  void forget(TopicPartition id) {
    partitions.remove(id);
  }

  /** What was seen before this time belongs to an earlier incident. */
  void forget(Instant before) {
    partitions.values().forEach(all -> all.removeIf(seen -> !seen.at().isAfter(before)));
    partitions.values().removeIf(List::isEmpty);
    recreated.clear();
    hints.forget(before);
    quorumRebuilt = false;
  }

  /** Returns those of the partition's latest topic ID, oldest first. */
  List<Observation> of(TopicPartition id) {
    return partitions.getOrDefault(id, List.of()).stream().map(Seen::observation).toList();
  }

  /** Returns what full reads have found any of a partition's leaders to lack. */
  public Set<SavedRange.Offsets> holesOfLeaders(TopicPartition id) {
    Set<SavedRange.Offsets> holes = new HashSet<>();
    for (Observation seen : of(id)) {
      if (seen instanceof PartitionReading reading) {
        reading.flawsOfLeader().ifPresent(holes::addAll);
      }
    }
    return holes;
  }

  /**
   * Returns the leader epoch of the outage that followed this epoch of these records, if no log
   * that was read then had it.
   */
  OptionalInt outageWithoutLogOf(RecordSpan records, int epoch) {
    for (Observation seen : of(records.partition())) {
      if (seen instanceof PartitionReading reading
          && leaderless(seen)
          && reading.leaderEpoch() >= Math.max(0, epoch)) {
        boolean unread = reading.logs().stream().allMatch(log -> log.lastEpoch() < epoch);
        return unread ? OptionalInt.of(reading.leaderEpoch()) : OptionalInt.empty();
      }
    }
    return OptionalInt.empty();
  }

  public LossHints hints() {
    return hints;
  }

  /**
   * Returns the partitions that may have lost records, also if no outage of theirs is journalled.
   */
  Set<TopicPartition> concerned() {
    Set<TopicPartition> ids = readOffline();
    ids.addAll(hints.partitions());
    return ids;
  }

  /** Whether the journals lack this observation. */
  public boolean isNews(Observation next) {
    List<Observation> all = of(next.id());
    if (next instanceof PartitionReading reading) {
      return all.stream()
          .filter(PartitionReading.class::isInstance)
          .reduce((older, newer) -> newer)
          .filter(reading::repeats)
          .isEmpty();
    }
    return all.isEmpty() || !all.get(all.size() - 1).equals(next);
  }

  /** Returns the partitions whose logs were read while they had no leader. */
  Set<TopicPartition> readOffline() {
    Set<TopicPartition> ids = new HashSet<>();
    partitions.forEach((id, all) -> {
      if (all.stream().anyMatch(seen -> leaderless(seen.observation()))) {
        ids.add(id);
      }
    });
    return ids;
  }

  private static boolean leaderless(Observation seen) {
    return seen instanceof PartitionReading reading && reading.leader().isEmpty();
  }

  /** Whether the disks of any of these partitions were compared while no broker answered. */
  boolean anyWithoutCluster(List<TopicPartition> ids) {
    return ids.stream().flatMap(id -> of(id).stream()).anyMatch(seen -> seen.leaderEpoch() < 0);
  }

  /** Whether the disks had two topics of this name, whose saves cannot be told apart. */
  boolean recreated(TopicPartition id) {
    return recreated.contains(id);
  }

  /**
   * Whether an epoch and an offset may stand for two records, as after the metadata went back in
   * time.
   */
  boolean reusesPositions(TopicPartition id) {
    return quorumRebuilt || recreated(id);
  }
}
