package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.SalvagedRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Writes a record batch of format v2. Kafka's own builder encodes every header key again through a
 * stream, which is slow with six headers on each record.
 */
final class BatchBuilder {
  private static final int HEAD = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

  private final ByteBuffer buffer;
  private int count;
  private long baseTimestamp;
  private long maxTimestamp;

  /**
   * @param room an upper bound of the records' size
   */
  BatchBuilder(int room) {
    buffer = ByteBuffer.allocate(HEAD + room).position(HEAD);
  }

  /** A header as a record holds it. */
  static byte[] header(byte[] key, byte @Nullable [] value) {
    int length = value == null ? -1 : value.length;
    ByteBuffer header = ByteBuffer.allocate(sized(key.length) + sized(length));
    ByteUtils.writeVarint(key.length, header);
    ByteUtils.writeVarint(length, header.put(key));
    return (value == null ? header : header.put(value)).array();
  }

  /** Adds a record's key and value with these encoded headers. */
  void append(SalvagedRecord record, long timestampMs, List<byte[]> headers) {
    baseTimestamp = count == 0 ? timestampMs : baseTimestamp;
    maxTimestamp = Math.max(maxTimestamp, timestampMs);
    long delta = timestampMs - baseTimestamp;
    int size =
        1
            + ByteUtils.sizeOfVarlong(delta)
            + ByteUtils.sizeOfVarint(count)
            + sized(length(record.key()))
            + sized(length(record.value()))
            + ByteUtils.sizeOfVarint(headers.size());
    for (byte[] header : headers) {
      size += header.length;
    }
    ByteUtils.writeVarint(size, buffer);
    buffer.put((byte) 0);
    ByteUtils.writeVarlong(delta, buffer);
    ByteUtils.writeVarint(count++, buffer);
    put(record.key());
    put(record.value());
    ByteUtils.writeVarint(headers.size(), buffer);
    for (byte[] header : headers) {
      buffer.put(header);
    }
  }

  private void put(Optional<ByteBuffer> bytes) {
    ByteUtils.writeVarint(length(bytes), buffer);
    if (bytes.isPresent()) {
      buffer.put(bytes.get().duplicate());
    }
  }

  private static int length(Optional<ByteBuffer> bytes) {
    return bytes.isPresent() ? bytes.get().remaining() : -1;
  }

  private static int sized(int length) {
    return ByteUtils.sizeOfVarint(length) + Math.max(0, length);
  }

  ByteBuffer build(Compression compression, long producerId, int sequence) {
    ByteBuffer batch =
        (compression.type() == CompressionType.NONE ? buffer : compressed(compression)).flip();
    DefaultRecordBatch.writeHeader(
        batch,
        0,
        count - 1,
        batch.limit(),
        RecordBatch.MAGIC_VALUE_V2,
        compression.type(),
        TimestampType.CREATE_TIME,
        baseTimestamp,
        maxTimestamp,
        producerId,
        (short) 0,
        sequence,
        /* isTransactional= */ false,
        /* isControlBatch= */ false,
        /* isDeleteHorizonSet= */ false,
        RecordBatch.NO_PARTITION_LEADER_EPOCH,
        count);
    return batch.rewind();
  }

  private ByteBuffer compressed(Compression compression) {
    ByteBufferOutputStream batch = new ByteBufferOutputStream(buffer.position());
    batch.position(HEAD);
    try (OutputStream out = compression.wrapForOutput(batch, RecordBatch.MAGIC_VALUE_V2)) {
      out.write(buffer.array(), HEAD, buffer.position() - HEAD);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return batch.buffer();
  }
}
