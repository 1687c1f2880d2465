package dev.kafkarecovery.cluster;

import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * A part of a replica's log as it lies on the broker's disk.
 *
 * @param batches whole record batches, the last one possibly cut off. The first holds the offset
 *     that was asked for, or follows it. Empty where the log does not reach that far
 * @param startOffset where the log begins now: later than the offset that was asked for if
 *     retention deleted records meanwhile
 * @param endOffset where the log ends now
 */
public record LogChunk(ByteBuffer batches, long startOffset, long endOffset) {
  /** The answer of a broker that finds no batch where its index has one. */
  public static final Observed<LogChunk> CORRUPT =
      Observed.unknown(Observed.Reason.FAILED, "the broker returned CORRUPT_MESSAGE");

  /** The base offset of its first batch, with which a batch begins in every message format. */
  public OptionalLong firstOffset() {
    return batches.remaining() >= Long.BYTES
        ? OptionalLong.of(batches.getLong(batches.position()))
        : OptionalLong.empty();
  }
}
