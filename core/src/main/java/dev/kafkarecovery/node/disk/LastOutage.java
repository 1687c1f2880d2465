package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.DiskProof;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplacedLeader;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * What is known of the partitions that lost their leader when a broker last stopped.
 *
 * @param offline those of which it has a replica
 * @param led those that it led last
 */
record LastOutage(List<DiskProof.Offline> offline, List<Led> led) {

  /** A partition, and the epoch in which the broker led it. */
  record Led(TopicPartition id, String topicId, int epoch) {}

  /** Goes by the partitions that are still offline. Losing the last leader takes one epoch. */
  static LastOutage of(int broker, List<PartitionState> partitions) {
    LastOutage outage = new LastOutage(new ArrayList<>(), new ArrayList<>());
    for (PartitionState partition : partitions) {
      if (partition.offline() && partition.replica(broker).isPresent()) {
        outage.offline.add(new DiskProof.Offline(partition.id(), partition.leaderEpoch()));
      }
      if (partition.ledLastBy(broker)) {
        outage.led.add(new Led(partition.id(), partition.topicId(), partition.leaderEpoch() - 1));
      }
    }
    return outage;
  }

  /**
   * Goes by the unclean elections that ended the broker's last outage. A directory that was written
   * after an election may have been truncated since, and so is not tested against it.
   *
   * @param inPlace whether it lies where the broker runs. The file times of a copy prove nothing
   */
  static LastOutage before(
      List<ReplacedLeader> leaders, DirectoryLogs disk, BooleanSupplier inPlace) {
    List<ReplacedLeader> own =
        leaders.stream().filter(leader -> leader.led().broker() == disk.broker()).toList();
    boolean timesCount = !own.isEmpty() && inPlace.getAsBoolean();
    Instant since = Instant.ofEpochSecond(timesCount ? disk.servedAtSecond() : 0);
    for (ReplacedLeader leader : own) {
      since = leader.offlineSince().isAfter(since) ? leader.offlineSince() : since;
    }
    LastOutage outage = new LastOutage(new ArrayList<>(), new ArrayList<>());
    for (ReplacedLeader leader : own) {
      if (!leader.electedAt().isBefore(since)) {
        outage.offline.add(new DiskProof.Offline(leader.id(), leader.offlineEpoch()));
        outage.led.add(new Led(leader.id(), leader.topicId(), leader.led().epoch()));
      }
    }
    return outage;
  }
}
