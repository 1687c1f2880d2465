package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.DiskProof;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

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
   */
  static LastOutage before(List<ElectionTraces.Elected> elections, DirectoryLogs disk) {
    List<ElectionTraces.Elected> own = new ArrayList<>();
    Instant since = Instant.ofEpochSecond(disk.servedAtSecond());
    for (ElectionTraces.Elected election : elections) {
      boolean led =
          election.lastLeader().filter(last -> last.broker() == disk.broker()).isPresent();
      if (led && election.at().isPresent() && !election.rejoined().contains(disk.broker())) {
        own.add(election);
        Instant stopped = election.offlineSince().orElse(election.at().get().instant());
        since = stopped.isAfter(since) ? stopped : since;
      }
    }
    LastOutage outage = new LastOutage(new ArrayList<>(), new ArrayList<>());
    for (ElectionTraces.Elected election : own) {
      if (!election.at().orElseThrow().instant().isBefore(since)) {
        outage.offline.add(new DiskProof.Offline(election.id(), election.epoch()));
        outage.led.add(
            new Led(
                election.id(), election.topicId(), election.lastLeader().orElseThrow().epoch()));
      }
    }
    return outage;
  }
}
