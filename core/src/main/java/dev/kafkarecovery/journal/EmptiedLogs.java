package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.ledger.LeaderAnswer;
import dev.kafkarecovery.ledger.LogReading;
import dev.kafkarecovery.ledger.PartitionReading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The emptied logs that were read, until a check has compared them with a leader. A later reading
 * that begins early ends none, since that log may have its purged records again.
 */
final class EmptiedLogs {
  private final Map<TopicPartition, List<EmptiedLog>> open = new HashMap<>();

  void take(PartitionReading reading) {
    if (!open.containsKey(reading.id()) && reading.logs().stream().noneMatch(LogReading::emptied)) {
      return;
    }
    List<EmptiedLog> logs = new ArrayList<>(of(reading.id()));
    logs.removeIf(earlier -> !earlier.topicId().equals(reading.topicId()));
    for (LogReading log : reading.logs()) {
      logs.replaceAll(earlier -> earlier.beside(log.start(), log.lastEpoch()));
    }
    for (LogReading log : reading.logs()) {
      if (log.emptied()) {
        EmptiedLog now = withLeader(reading, log);
        // A leader that begins later may have taken this log's start, so that reading stays.
        logs.removeIf(now::covers);
        logs.add(now);
      }
    }
    put(reading.id(), logs);
  }

  /** During an outage, the in-sync replicas stand for the next leader. */
  private static EmptiedLog withLeader(PartitionReading reading, LogReading emptied) {
    boolean offline = reading.leader().isEmpty();
    List<Integer> leaders = offline ? reading.inSync() : List.of(reading.leader().getAsInt());
    long start =
        reading.logs().stream()
            .filter(log -> leaders.contains(log.broker()))
            .mapToLong(LogReading::start)
            .max()
            .orElse(emptied.end());
    long electable = start;
    // Without the outage's epoch, no later log or leader can be told from those of that time.
    if (offline && reading.leaderEpoch() != ReplicaLog.NO_EPOCH) {
      for (LogReading log : reading.logs()) {
        electable = Math.min(electable, log.start());
      }
    }
    int epoch = reading.leaderEpoch() + (offline ? 1 : 0);
    return new EmptiedLog(
        reading.id(), reading.topicId(), emptied.broker(), emptied.end(), start, epoch, electable);
  }

  void take(LeaderAnswer answer) {
    List<EmptiedLog> logs = of(answer.id());
    long deleted = answer.deletedBefore(logs);
    List<EmptiedLog> left = new ArrayList<>();
    for (EmptiedLog log : logs) {
      // A broker that is down may yet follow a later leader, whose log can begin earlier.
      boolean compared = answer.following().contains(log.broker());
      // Only the leader's own reading shows a later check that its first records were purged.
      boolean showsPurge = log.broker() == answer.leader() && deleted > answer.start();
      if (showsPurge) {
        left.add(log.ledFrom(deleted, answer.leaderEpoch()));
      } else if (!compared) {
        left.add(log.ledFrom(answer.start(), answer.leaderEpoch()));
      }
    }
    put(answer.id(), left);
  }

  void take(IncidentEvent.Emptied event) {
    List<EmptiedLog> logs = new ArrayList<>(of(event.log().id()));
    if (event.left()) {
      logs.removeIf(log -> log.broker() == event.log().broker());
    } else {
      logs.add(event.log());
    }
    put(event.log().id(), logs);
  }

  private void put(TopicPartition id, List<EmptiedLog> logs) {
    if (logs.isEmpty()) {
      open.remove(id);
    } else {
      open.put(id, logs.stream().distinct().toList());
    }
  }

  List<EmptiedLog> of(TopicPartition id) {
    return open.getOrDefault(id, List.of());
  }

  Map<TopicPartition, List<EmptiedLog>> all() {
    return Map.copyOf(open);
  }
}
