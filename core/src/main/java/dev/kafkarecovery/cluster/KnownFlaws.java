package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the journals know of logs that begin late, which their disks do not show. */
public record KnownFlaws(
    Map<TopicPartition, List<FlawedReplica>> found, Map<TopicPartition, List<EmptiedLog>> emptied) {
  public static final KnownFlaws NONE = new KnownFlaws(Map.of(), Map.of());

  /** Returns the hole before the start of a broker's log. */
  public Optional<LogFlaw> before(PartitionState partition, int broker, ReplicaLog log) {
    List<FlawedReplica> flaws = new ArrayList<>(found.getOrDefault(partition.id(), List.of()));
    for (EmptiedLog earlier : emptied.getOrDefault(partition.id(), List.of())) {
      boolean hasFollowed = !log.empty() || partition.wasInSync(broker);
      if (hasFollowed) {
        beside(partition, earlier)
            .skipped(earlier.broker(), log.startOffset(), earlier.ledIn())
            .ifPresent(flaws::add);
      }
    }
    for (FlawedReplica flaw : flaws) {
      boolean ofThisLog = flaw.broker() == broker && flaw.topicId().equals(partition.topicId());
      if (ofThisLog && flaw.ownEpoch().isEmpty() && flaw.to() == log.startOffset()) {
        return Optional.of(flaw.asHole());
      }
    }
    return Optional.empty();
  }

  /** Whether one replica's log can show a hole in another's. */
  public boolean dependOnOtherLogs(TopicPartition id) {
    return emptied.getOrDefault(id, List.of()).stream().anyMatch(EmptiedLog::dependsOnElection);
  }

  private static EmptiedLog beside(PartitionState partition, EmptiedLog earlier) {
    EmptiedLog known = earlier;
    for (Replica replica : partition.replicas()) {
      Optional<ReplicaLog> log = replica.latestLog();
      if (log.isPresent()) {
        known = known.beside(log.get().startOffset(), log.get().lastEpoch());
      }
    }
    return known;
  }
}
