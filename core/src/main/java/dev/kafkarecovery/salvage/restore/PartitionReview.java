package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.RestoredCopy;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.StatusRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * What a restore would do to one target partition.
 *
 * @param sending the records to write, by class; PENDING for the plainly lost ones
 * @param skipped the records to leave out; PENDING for those up to the position to resume after
 * @param blocked the records at and after the blocker; empty if the target could not be compared
 * @param renewed how many records get a new timestamp
 * @param againstRetention about how many bytes are written, if that is a notable part of {@code
 *     retention.bytes}
 * @param missedTombstones whether tombstones may be gone from the saved range, whose keys the
 *     target still has
 * @param traffic what goes on in the target beside the restore
 * @param statuses for the journal, by source partition
 * @param copies where the target has its own restored records
 * @param samples the first records of each class
 */
public record PartitionReview(
    RestoreTask task,
    Map<RecordStatus, Long> sending,
    Map<RecordStatus, Long> skipped,
    OptionalLong blocked,
    Optional<RestoreBlocker> blocker,
    long renewed,
    OptionalLong againstRetention,
    boolean missedTombstones,
    Traffic traffic,
    Map<TopicPartition, List<StatusRange>> statuses,
    List<RestoredCopy> copies,
    List<Sample> samples) {
  /**
   * The writes of others to a target.
   *
   * @param live whether it grew during the review, or its last record is recent
   * @param guarded whether the restore preserves newer values of its keys
   * @param unsettledKeys present after an interrupted restore: how many keys may have an older
   *     value
   */
  public record Traffic(boolean live, boolean guarded, OptionalInt unsettledKeys) {
    static final Traffic NOT_SEEN =
        new Traffic(/* live= */ false, /* guarded= */ false, OptionalInt.empty());
  }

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
        OptionalLong.empty(),
        /* missedTombstones= */ false,
        Traffic.NOT_SEEN,
        Map.of(),
        List.of(),
        List.of());
  }

  /** Whether there are records to restore, or keys of an interrupted restore to settle. */
  public boolean hasWork() {
    return records() > 0 || traffic.unsettledKeys().isPresent();
  }

  /** Whether it writes, without being asked to, records that their save took for abandoned. */
  public boolean restoresAbandoned() {
    if (sending.containsKey(RecordStatus.ABANDONED) || records() == 0) {
      return false;
    }
    for (RestoreTask.Source source : task.sources()) {
      for (SavedRange saved : source.salvage().ranges()) {
        for (StatusRange range : statuses.getOrDefault(source.id(), List.of())) {
          boolean inAbandonedPart =
              range.broker() == saved.range().broker()
                  && range.leaderEpoch() <= saved.lastEpoch().orElse(Integer.MAX_VALUE)
                  && Math.max(range.fromOffset(), saved.abandonedFrom())
                      < Math.min(range.toOffset(), saved.range().to());
          if (inAbandonedPart && range.status() == RecordStatus.PENDING) {
            return true;
          }
        }
      }
    }
    return false;
  }

  public long records() {
    return sending.values().stream().mapToLong(Long::longValue).sum();
  }
}
