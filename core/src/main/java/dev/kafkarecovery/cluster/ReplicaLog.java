package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a replica's log holds. Offsets are Kafka's offsets.
 *
 * @param startOffset the first offset that was not deleted
 * @param endOffset the offset after the last record, committed or not
 * @param epochs leader epochs of this log, newest first. Complete enough to find where it and each
 *     other log of the partition that was read diverge; empty where the log knows no epoch
 * @param highWatermark what this replica knows to be committed; out of date after a kill
 * @param lastTimestampMs the time of the last record, in milliseconds since 1970
 * @param localStartOffset present if the records before this offset are only in tiered storage
 * @param sparse present if offsets may outnumber records, because of compaction or transaction
 *     markers
 * @param epochsLost present if its broker misstates where an epoch ends, so that followers truncate
 *     too little. A log on a disk has it if Kafka would not load its first epochs, and so not
 *     truncate it either
 * @param mayBePurgedBefore present if its disk does not show whether DeleteRecords has removed the
 *     records before this offset
 * @param mayBeCleanedBefore present if its cleaner may have removed values for newer ones before
 *     this offset. Of live replicas, only those of offline partitions have it
 */
public record ReplicaLog(
    long startOffset,
    long endOffset,
    List<EpochEnd> epochs,
    long highWatermark,
    OptionalLong lastTimestampMs,
    OptionalLong localStartOffset,
    Optional<Boolean> sparse,
    Optional<Boolean> epochsLost,
    OptionalLong mayBePurgedBefore,
    OptionalLong mayBeCleanedBefore) {
  /** The epoch of a log that knows none: nothing was written, or all records were deleted. */
  public static final int NO_EPOCH = -1;

  public ReplicaLog {
    epochs = List.copyOf(epochs);
    if (startOffset < 0 || endOffset < startOffset) {
      throw new IllegalArgumentException(
          "no log can start at %d and end at %d".formatted(startOffset, endOffset));
    }
  }

  /** A log without offloaded records. */
  public ReplicaLog(
      long startOffset,
      long endOffset,
      List<EpochEnd> epochs,
      long highWatermark,
      OptionalLong lastTimestampMs) {
    this(
        startOffset,
        endOffset,
        epochs,
        highWatermark,
        lastTimestampMs,
        OptionalLong.empty(),
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty(),
        OptionalLong.empty());
  }

  /** The leader epoch of the last record; {@link #NO_EPOCH} if there is none. */
  public int lastEpoch() {
    return epochs.isEmpty() ? NO_EPOCH : epochs.get(0).epoch();
  }

  /** Whether it ends in an older epoch, or in the same one at a lower offset. */
  public boolean endsBefore(int otherLastEpoch, long otherEndOffset) {
    return lastEpoch() < otherLastEpoch
        || (lastEpoch() == otherLastEpoch && endOffset < otherEndOffset);
  }

  /** Whether it has less than another log. An empty log has no epoch, so only its offset counts. */
  public boolean isBehind(ReplicaLog other) {
    return empty() ? endOffset < other.endOffset : endsBefore(other.lastEpoch(), other.endOffset);
  }

  /**
   * The log as it was when this epoch ended, by the epochs that are known; empty if they do not
   * tell.
   */
  public Optional<ReplicaLog> until(int epoch) {
    if (lastEpoch() <= epoch) {
      return Optional.of(this);
    }
    // If a later epoch ends at 0, so did this one.
    List<EpochEnd> earlier =
        epochs.stream().filter(end -> end.epoch() <= epoch || end.endOffset() == 0).toList();
    // Where the log begins later, records were deleted, and nobody knows which there were.
    return earlier.stream()
        .findFirst()
        .map(EpochEnd::endOffset)
        .filter(end -> end > startOffset || end == 0)
        .map(end ->
            new ReplicaLog(
                startOffset,
                end,
                // A broker that has none so old answers with the start of the log.
                end == 0 ? List.of() : earlier,
                Math.min(highWatermark, end),
                OptionalLong.empty()));
  }

  public boolean empty() {
    return startOffset == endOffset;
  }

  public ReplicaLog withEpochs(List<EpochEnd> newEpochs) {
    return new ReplicaLog(
        startOffset,
        endOffset,
        newEpochs,
        highWatermark,
        lastTimestampMs,
        localStartOffset,
        sparse,
        epochsLost,
        mayBePurgedBefore,
        mayBeCleanedBefore);
  }

  public ReplicaLog withEpochsLost() {
    return new ReplicaLog(
        startOffset,
        endOffset,
        epochs,
        highWatermark,
        lastTimestampMs,
        localStartOffset,
        sparse,
        Optional.of(true),
        mayBePurgedBefore,
        mayBeCleanedBefore);
  }

  public ReplicaLog possiblyPurgedBefore(OptionalLong offset) {
    return new ReplicaLog(
        startOffset,
        endOffset,
        epochs,
        highWatermark,
        lastTimestampMs,
        localStartOffset,
        sparse,
        epochsLost,
        offset,
        mayBeCleanedBefore);
  }

  /** Returns this log with {@link #mayBeCleanedBefore}, if the condition holds. */
  public ReplicaLog cleanableIf(boolean condition, long before) {
    return condition
        ? new ReplicaLog(
            startOffset,
            endOffset,
            epochs,
            highWatermark,
            lastTimestampMs,
            localStartOffset,
            sparse,
            epochsLost,
            mayBePurgedBefore,
            OptionalLong.of(before))
        : this;
  }

  /** The same log without its records before this offset. */
  public ReplicaLog startingAt(long offset) {
    return new ReplicaLog(
        offset,
        endOffset,
        epochs,
        Math.max(offset, highWatermark),
        lastTimestampMs,
        localStartOffset,
        sparse,
        epochsLost,
        mayBePurgedBefore,
        mayBeCleanedBefore);
  }

  /** The same log, whose records before this offset are only in tiered storage. */
  public ReplicaLog offloadedBefore(long offset) {
    long localStart = Math.min(offset, endOffset);
    return new ReplicaLog(
        startOffset,
        endOffset,
        epochs,
        highWatermark,
        lastTimestampMs,
        localStart > startOffset ? OptionalLong.of(localStart) : OptionalLong.empty(),
        sparse,
        epochsLost,
        mayBePurgedBefore,
        mayBeCleanedBefore);
  }

  /** True if it ends in message format v0 or v1, which has no leader epochs. */
  public boolean legacyFormat() {
    return !empty() && epochs.isEmpty();
  }

  /** True if both logs end with the same record. */
  public boolean sameEnd(ReplicaLog other) {
    return lastEpoch() == other.lastEpoch() && endOffset == other.endOffset;
  }

  /** The same log, marked as {@link #sparse} if the condition holds. */
  public ReplicaLog sparseIf(boolean condition) {
    return condition
        ? new ReplicaLog(
            startOffset,
            endOffset,
            epochs,
            highWatermark,
            lastTimestampMs,
            localStartOffset,
            Optional.of(true),
            epochsLost,
            mayBePurgedBefore,
            mayBeCleanedBefore)
        : this;
  }
}
