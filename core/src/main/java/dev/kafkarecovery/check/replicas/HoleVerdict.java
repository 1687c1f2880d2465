package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.replicas.FlawReadings.Records;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.PartitionHealth;
import java.util.Map;

/**
 * Whether a hole that was only seen on a disk counts as a flaw. In a compacted log it may be a gap
 * that the broker copied from a cleaned leader, and its disk does not tell the two apart.
 */
enum HoleVerdict {
  COUNTS,
  CLEANED,
  TOO_EARLY;

  static HoleVerdict of(FlawedReplica hole, ClusterHealth health, FlawReadings readings) {
    PartitionHealth partition = health.partition(hole.id()).orElse(null);
    if (partition != null && partition.offline()) {
      return TOO_EARLY;
    }
    if (partition == null || !hole.compacted()) {
      return COUNTS;
    }
    int own = hole.broker();
    if (partition.replicas().contains(own) && !partition.isr().contains(own)) {
      // Cleaners run at different times, so the other replicas alone prove nothing.
      return TOO_EARLY;
    }
    Map<Integer, Records> replicas = readings.of(hole, partition);
    if (replicas.getOrDefault(own, Records.SERVED) == Records.SERVED) {
      return CLEANED;
    }
    if (replicas.containsValue(Records.SERVED)) {
      return COUNTS;
    }
    boolean otherLeaderLacks =
        partition.leader() != own && replicas.get(partition.leader()) != Records.UNKNOWN;
    boolean allLack = !replicas.containsValue(Records.UNKNOWN);
    return otherLeaderLacks || allLack ? CLEANED : COUNTS;
  }
}
