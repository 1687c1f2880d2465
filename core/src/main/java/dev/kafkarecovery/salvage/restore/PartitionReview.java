package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.FateRange;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a restore would do to one target partition.
 *
 * @param sending the records to write, by class; PENDING for the plainly lost ones
 * @param skipped the records to leave out; PENDING for those up to the position to resume after
 * @param blocked the records at and after the obstacle; empty if the target could not be compared
 * @param renewed how many records get a new timestamp
 * @param exceedsRetention whether the saved files are larger than {@code retention.bytes}
 * @param fates for the journal, by source partition
 * @param samples the first records of each class
 */
public record PartitionReview(
    RestoreTask task,
    Map<Fate, Long> sending,
    Map<Fate, Long> skipped,
    OptionalLong blocked,
    Optional<Obstacle> obstacle,
    long renewed,
    boolean exceedsRetention,
    Map<TopicPartition, List<FateRange>> fates,
    List<Sample> samples) {
  /** A record, with only the beginning of its key and value. */
  public record Sample(
      Position position,
      long timestampMs,
      Optional<ByteBuffer> key,
      Optional<ByteBuffer> value,
      boolean valueHidden,
      Fate fate,
      boolean sent) {}

  /** For a target that could not be compared. */
  public static PartitionReview closed(RestoreTask task, Obstacle obstacle) {
    return new PartitionReview(
        task,
        Map.of(),
        Map.of(),
        OptionalLong.empty(),
        Optional.of(obstacle),
        0,
        /* exceedsRetention= */ false,
        Map.of(),
        List.of());
  }

  public long records() {
    return sending.values().stream().mapToLong(Long::longValue).sum();
  }
}
