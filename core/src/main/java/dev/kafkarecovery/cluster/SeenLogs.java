package dev.kafkarecovery.cluster;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The last readings of the logs of a partition while it had no leader. */
public record SeenLogs(TopicPartition id, String topicId, int leaderEpoch, List<LastSeen> logs) {
  public SeenLogs {
    logs = List.copyOf(logs);
  }

  /** What was read of this partition at this time, and what was remembered then. */
  public static SeenLogs of(PartitionState partition, Instant at) {
    List<LastSeen> logs = new ArrayList<>(partition.replicas().size());
    for (Replica replica : partition.replicas()) {
      if (replica.log() instanceof Observed.Known<ReplicaLog> known) {
        logs.add(new LastSeen(replica.broker(), at, known.value(), replica.onDisk()));
      } else if (replica.log().isUnknown(Observed.Reason.NO_REPLICA)) {
        logs.add(new LastSeen(replica.broker(), at, LastSeen.NO_LOG, replica.onDisk()));
      } else {
        replica.lastSeen().ifPresent(logs::add);
      }
    }
    return new SeenLogs(partition.id(), partition.topicId(), partition.leaderEpoch(), logs);
  }

  /** Whether no replica can have followed a leader between these readings and those. */
  boolean sameOutage(SeenLogs other) {
    return topicId.equals(other.topicId)
        && (PartitionState.sameOutage(leaderEpoch, other.leaderEpoch)
            || PartitionState.sameOutage(other.leaderEpoch, leaderEpoch));
  }

  Optional<LastSeen> log(int broker) {
    for (LastSeen log : logs) {
      if (log.broker() == broker) {
        return Optional.of(log);
      }
    }
    return Optional.empty();
  }

  Instant newest() {
    return logs.stream().map(LastSeen::at).max(Comparator.naturalOrder()).orElse(Instant.MIN);
  }

  public SeenLogs with(List<LastSeen> others) {
    return new SeenLogs(id, topicId, leaderEpoch, others);
  }
}
