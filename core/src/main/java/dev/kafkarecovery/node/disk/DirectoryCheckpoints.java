package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.stream.Stream;

/** The checkpoints that Kafka keeps for a whole log directory. Each can be stale after a crash. */
record DirectoryCheckpoints(
    Checkpoint logStarts,
    Checkpoint highWatermarks,
    Checkpoint recoveryPoints,
    Checkpoint cleaned) {
  static final DirectoryCheckpoints NONE =
      new DirectoryCheckpoints(
          Checkpoint.ABSENT, Checkpoint.ABSENT, Checkpoint.ABSENT, Checkpoint.ABSENT);

  static DirectoryCheckpoints read(DiskFile directory) {
    return new DirectoryCheckpoints(
        Checkpoint.ofPartitions(directory.resolve("log-start-offset-checkpoint")),
        Checkpoint.ofPartitions(directory.resolve("replication-offset-checkpoint")),
        Checkpoint.ofPartitions(directory.resolve("recovery-point-offset-checkpoint")),
        Checkpoint.ofPartitions(directory.resolve("cleaner-offset-checkpoint")));
  }

  /** Whether the directory held this partition when a checkpoint was last written. */
  boolean list(TopicPartition id) {
    return all().anyMatch(checkpoint -> checkpoint.offset(id).isPresent());
  }

  /** True if they say nothing about which partitions the directory held. */
  boolean blank() {
    return all().allMatch(checkpoint -> checkpoint.offsets().isEmpty());
  }

  Stream<String> faults() {
    return all().flatMap(checkpoint -> checkpoint.fault().stream());
  }

  private Stream<Checkpoint> all() {
    return Stream.of(logStarts, highWatermarks, recoveryPoints);
  }
}
