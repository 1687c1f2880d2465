package dev.kafkarecovery.fake;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Builds cluster snapshots for tests. */
public final class Snapshots {
  private Snapshots() {}

  /** One that knows nothing of the quorum or its controllers. */
  public static ClusterSnapshot of(
      String clusterId,
      Instant takenAt,
      List<Broker> brokers,
      int totalPartitions,
      List<PartitionState> partitions,
      List<MissingEvidence> gaps) {
    return new ClusterSnapshot(
        clusterId,
        takenAt,
        brokers,
        totalPartitions,
        partitions,
        gaps,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
