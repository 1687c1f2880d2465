package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.ledger.LeaderAnswer;
import dev.kafkarecovery.ledger.LogReading;
import dev.kafkarecovery.ledger.PartitionReading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The emptied logs that were read, until a check has compared them with a leader. */
final class EmptiedLogs {
  private final Map<TopicPartition, List<EmptiedLog>> open = new HashMap<>();

  void take(PartitionReading reading) {
    List<EmptiedLog> logs = new ArrayList<>(of(reading.id()));
    logs.removeIf(log -> !log.topicId().equals(reading.topicId()));
    for (LogReading log : reading.logs()) {
      Optional<EmptiedLog> earlier =
          logs.stream().filter(known -> known.broker() == log.broker()).findFirst();
      if (log.emptied()) {
        earlier.ifPresent(logs::remove);
        EmptiedLog now = withLeader(reading, log);
        // The logs of a later outage may begin late because this one has followed or led.
        if (earlier.isPresent()
            && reading.leader().isEmpty()
            && earlier.get().ledFrom() < now.ledFrom()) {
          now = now.ledFrom(earlier.get().ledFrom(), earlier.get().ledIn());
        }
        logs.add(now);
      } else {
        // A log that begins as early as its leader's has been copied again.
        earlier.filter(known -> log.start() <= known.ledFrom()).ifPresent(logs::remove);
      }
    }
    put(reading.id(), logs);
  }

  /** During an outage, the in-sync replicas stand for the next leader. */
  private static EmptiedLog withLeader(PartitionReading reading, LogReading emptied) {
    List<Integer> leaders =
        reading.leader().isPresent() ? List.of(reading.leader().getAsInt()) : reading.inSync();
    long start =
        reading.logs().stream()
            .filter(log -> leaders.contains(log.broker()))
            .mapToLong(LogReading::start)
            .max()
            .orElse(emptied.end());
    int epoch = reading.leaderEpoch() + (reading.leader().isPresent() ? 0 : 1);
    return new EmptiedLog(
        reading.id(), reading.topicId(), emptied.broker(), emptied.end(), start, epoch);
  }

  void take(LeaderAnswer answer) {
    List<EmptiedLog> logs = new ArrayList<>(of(answer.id()));
    logs.removeIf(log -> answer.following().contains(log.broker()) || log.end() <= answer.start());
    logs.replaceAll(log -> log.ledFrom(answer.start(), answer.leaderEpoch()));
    put(answer.id(), logs);
  }

  private void put(TopicPartition id, List<EmptiedLog> logs) {
    if (logs.isEmpty()) {
      open.remove(id);
    } else {
      open.put(id, List.copyOf(logs));
    }
  }

  List<EmptiedLog> of(TopicPartition id) {
    return open.getOrDefault(id, List.of());
  }

  Map<TopicPartition, List<EmptiedLog>> all() {
    return Map.copyOf(open);
  }
}
