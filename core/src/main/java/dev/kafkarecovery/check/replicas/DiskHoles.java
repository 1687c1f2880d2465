package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.replicas.FlawReadings.Records;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.PartitionHealth;
import java.util.Map;

/**
 * Decides whether a hole that was found with a stopped broker's disk counts as a flaw of the live
 * replicas. In a compacted log, a disk does not tell a hole from a gap that its broker copied from
 * a cleaned leader.
 */
record DiskHoles(ClusterHealth health) {

  /** Whether the live replicas can settle a hole now. */
  boolean canTest(FlawedReplica hole) {
    PartitionHealth partition = health.partition(hole.id()).orElse(null);
    if (partition == null) {
      return true;
    }
    // Cleaners run at different times, so other compacted replicas alone prove nothing.
    boolean outOfSync =
        partition.replicas().contains(hole.broker()) && !partition.isr().contains(hole.broker());
    return !partition.offline() && !(hole.compacted() && outOfSync);
  }

  /** Whether a compacted log's hole is filled, or is a gap that the other replicas have too. */
  boolean isHarmless(FlawedReplica hole, FlawReadings readings) {
    PartitionHealth partition = health.partition(hole.id()).orElse(null);
    if (partition == null || !hole.compacted()) {
      return false;
    }
    Map<Integer, Records> replicas = readings.of(hole, partition);
    if (replicas.containsValue(Records.CORRUPT)) {
      return false;
    }
    if (replicas.getOrDefault(hole.broker(), Records.SERVED) == Records.SERVED) {
      return true;
    }
    boolean otherLeaderRead =
        partition.leader() != hole.broker() && replicas.get(partition.leader()) != Records.UNKNOWN;
    boolean allRead = !replicas.containsValue(Records.UNKNOWN);
    return !replicas.containsValue(Records.SERVED) && (otherLeaderRead || allRead);
  }

  /** Whether no replica that was read has a hole's records, and retention has not passed them. */
  boolean inAllReplicas(FlawedReplica hole, FlawReadings readings) {
    PartitionHealth partition = health.partition(hole.id()).orElse(null);
    if (partition == null || !partition.topicId().equals(hole.topicId())) {
      return false;
    }
    Map<Integer, Records> replicas = readings.of(hole, partition);
    return !replicas.containsValue(Records.SERVED) && !replicas.containsValue(Records.EXPIRED);
  }
}
