package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The checkpoints that Kafka keeps for a whole log directory. Each can be stale after a crash. */
record DirectoryCheckpoints(
    Checkpoint logStarts,
    Checkpoint highWatermarks,
    Checkpoint recoveryPoints,
    Checkpoint cleaned) {
  static final DirectoryCheckpoints NONE = of(name -> Checkpoint.ABSENT);

  static DirectoryCheckpoints of(Function<String, Checkpoint> byFileName) {
    return new DirectoryCheckpoints(
        byFileName.apply(KafkaFiles.LOG_STARTS),
        byFileName.apply(KafkaFiles.HIGH_WATERMARKS),
        byFileName.apply(KafkaFiles.RECOVERY_POINTS),
        byFileName.apply(KafkaFiles.CLEANER_OFFSETS));
  }

  /** A log's segments from its recovery point on, by base offset. */
  <T> NavigableMap<Long, T> unflushed(TopicPartition id, NavigableMap<Long, T> segments) {
    Long first = segments.floorKey(recoveryPoints.offset(id).orElse(0L));
    return new TreeMap<>(segments.tailMap(first == null ? 0 : first));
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
