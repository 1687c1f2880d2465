package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent.ElectionsSuspected.Suspicion;
import dev.kafkarecovery.ledger.Observation;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.ledger.RecordLedger;
import dev.kafkarecovery.ledger.UnknownLoss;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The journalled readings and leaders' answers of one incident, by partition. */
public final class Observations {
  private record Seen(Instant at, Observation observation) {}

  private record WholeLog(Instant at, String directory) {}

  private final Map<TopicPartition, List<Seen>> partitions = new HashMap<>();
  private final Set<TopicPartition> recreated = new HashSet<>();
  private final Map<TopicPartition, List<IncidentEvent.LeaderVerified>> verified = new HashMap<>();

  /** When each log was saved whole that no restore has compared with its topic since. */
  private final Map<TopicPartition, WholeLog> wholeLogs = new HashMap<>();

  private Map<TopicPartition, List<Suspicion>> suspected = Map.of();
  private boolean quorumRebuilt;

  Observations() {}

  void take(IncidentEvent event, Instant at) {
    quorumRebuilt |= event instanceof IncidentEvent.QuorumRebuilt;
    if (event instanceof IncidentEvent.Read read) {
      add(read.reading(), at);
    } else if (event instanceof IncidentEvent.Answered answered) {
      add(answered.answer(), at);
    } else if (event instanceof IncidentEvent.ElectionsSuspected elections) {
      suspected = elections.open().stream().collect(Collectors.groupingBy(Suspicion::id));
    } else if (event instanceof IncidentEvent.LeaderVerified log) {
      verified.computeIfAbsent(log.id(), any -> new ArrayList<>()).add(log);
    } else if (event instanceof IncidentEvent.WholeLogsSaved save) {
      for (TopicPartition id : save.partitions().orElse(List.of())) {
        if (!id.internal()) {
          wholeLogs.put(id, new WholeLog(at, save.directory()));
        }
      }
    } else if (event instanceof IncidentEvent.Accounted restore) {
      WholeLog log = wholeLogs.get(restore.id());
      if (log != null && restore.directories().contains(log.directory())) {
        wholeLogs.remove(restore.id());
      }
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
    suspected = Map.of();
    verified.clear();
    wholeLogs.values().removeIf(log -> !log.at().isAfter(before));
    quorumRebuilt = false;
  }

  /** Returns those of the partition's latest topic ID, oldest first. */
  List<Observation> of(TopicPartition id) {
    return partitions.getOrDefault(id, List.of()).stream().map(Seen::observation).toList();
  }

  /** Whether a leader of this partition was found to lack records that its epochs claim. */
  public boolean leaderHadFlaws(TopicPartition id) {
    return of(id).stream()
        .anyMatch(seen -> seen instanceof PartitionReading reading && reading.leaderHasFlaws());
  }

  /**
   * Returns the verification of a partition's present leader beside these disks, if there was one.
   */
  public Optional<IncidentEvent.LeaderVerified> verified(
      PartitionState partition, List<Integer> brokers) {
    return verified.getOrDefault(partition.id(), List.of()).stream()
        .filter(
            log ->
                log.topicId().equals(partition.topicId())
                    && log.leaderEpoch() == partition.leaderEpoch()
                    && log.brokers().containsAll(brokers))
        .findFirst();
  }

  public Set<Suspicion> suspicions() {
    return suspected.values().stream().flatMap(List::stream).collect(Collectors.toSet());
  }

  boolean suspected(TopicPartition id) {
    return suspected.containsKey(id);
  }

  /** Returns the hints at a loss in a partition that no reading of its logs carries. */
  Set<UnknownLoss.Cause> hints(TopicPartition id) {
    Set<UnknownLoss.Cause> hints = EnumSet.noneOf(UnknownLoss.Cause.class);
    if (suspected(id)) {
      hints.add(UnknownLoss.Cause.LAST_LEADER_UNKNOWN);
    }
    if (wholeLogs.containsKey(id)) {
      hints.add(UnknownLoss.Cause.WHOLE_LOGS_NOT_COMPARED);
    }
    for (IncidentEvent.LeaderVerified log : verified.getOrDefault(id, List.of())) {
      if (!log.sharedGaps().isEmpty()) {
        hints.add(UnknownLoss.Cause.OFFSETS_SKIPPED);
      }
    }
    return hints;
  }

  /**
   * Returns the partitions that may have lost records, also if no outage of theirs is journalled.
   */
  Set<TopicPartition> concerned() {
    Set<TopicPartition> ids = readOffline();
    ids.addAll(wholeLogs.keySet());
    ids.addAll(suspected.keySet());
    verified.keySet().stream().filter(id -> !hints(id).isEmpty()).forEach(ids::add);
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
    partitions.forEach(
        (id, all) -> {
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
