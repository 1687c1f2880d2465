package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.StatusRange;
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
 * @param blocked the records at and after the blocker; empty if the target could not be compared
 * @param renewed how many records get a new timestamp
 * @param exceedsRetention whether the saved files are larger than {@code retention.bytes}
 * @param statuses for the journal, by source partition
 * @param samples the first records of each class
 */
public record PartitionReview(
    RestoreTask task,
    Map<RecordStatus, Long> sending,
    Map<RecordStatus, Long> skipped,
    OptionalLong blocked,
    Optional<RestoreBlocker> blocker,
    long renewed,
    boolean exceedsRetention,
    Map<TopicPartition, List<StatusRange>> statuses,
    List<Sample> samples) {
  /** A record, with only the beginning of its key and value. */
  public record Sample(
      Position position,
      long timestampMs,
      Optional<ByteBuffer> key,
      Optional<ByteBuffer> value,
      boolean valueHidden,
      RecordStatus status,
      boolean sent) {}

  /** For a target that could not be compared. */
  public static PartitionReview closed(RestoreTask task, RestoreBlocker blocker) {
    return new PartitionReview(
        task,
        Map.of(),
        Map.of(),
        OptionalLong.empty(),
        Optional.of(blocker),
        0,
        /* exceedsRetention= */ false,
        Map.of(),
        List.of());
  }

  public long records() {
    return sending.values().stream().mapToLong(Long::longValue).sum();
  }
}
