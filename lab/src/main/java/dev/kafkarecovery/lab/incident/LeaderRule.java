package dev.kafkarecovery.lab.incident;

import dev.kafkarecovery.lab.ReplicaLog;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Who must lead an offline partition. */
final class LeaderRule {

  private LeaderRule() {}

  /**
   * Returns the live replica with the highest last written leader epoch, then the highest log end
   * offset, then the one that is or was an eligible leader replica, then the first in the
   * assignment; empty when no replica lives.
   *
   * @param assignment the replicas in assignment order
   * @param live the logs of the live replicas, by node id
   * @param eligible the members of ELR and last-known ELR
   */
  static Optional<Integer> best(
      List<Integer> assignment, Map<Integer, ReplicaLog> live, Set<Integer> eligible) {
    return live.entrySet().stream()
        .min(
            Comparator.comparingInt((Map.Entry<Integer, ReplicaLog> replica) ->
                    -replica.getValue().lastWrittenEpoch())
                .thenComparingLong(replica -> -replica.getValue().logEndOffset())
                .thenComparing(replica -> !eligible.contains(replica.getKey()))
                .thenComparingInt(replica -> assignment.indexOf(replica.getKey())))
        .map(Map.Entry::getKey);
  }
}
