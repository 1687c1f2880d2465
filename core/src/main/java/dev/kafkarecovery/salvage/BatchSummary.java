package dev.kafkarecovery.salvage;

import dev.kafkarecovery.salvage.SavedRange.SavedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.StreamSupport;
import java.util.zip.CRC32C;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Checks the record batches of a file one by one, and sums them up. */
final class BatchSummary {
  private final CRC32C crc = new CRC32C();
  private long bytes;
  private long records;
  private long firstOffset = -1;
  private long lastOffset = -1;
  private int lastEpoch;
  private boolean legacy;
  private long lastChecksum;
  private String fault = "";

  /** Reads a file as far as it is intact. */
  static BatchSummary of(Path file) throws IOException {
    BatchSummary summary = new BatchSummary();
    try (FileRecords batches = FileRecords.open(file.toFile(), /* mutable= */ false)) {
      ByteBuffer buffer = ByteBuffer.allocate(0);
      for (RecordBatch batch : batches.batches()) {
        if (buffer.capacity() < batch.sizeInBytes()) {
          buffer = ByteBuffer.allocate(batch.sizeInBytes());
        }
        batch.writeTo(buffer.clear());
        summary.add(buffer.flip(), Long.MAX_VALUE);
      }
      if (summary.bytes < batches.sizeInBytes()) {
        // Kafka's reader takes a batch that does not fit into the file for its end.
        summary.fault = "only %d of its bytes are whole batches".formatted(summary.bytes);
      }
    } catch (KafkaException e) {
      summary.fault = String.valueOf(e.getMessage());
    }
    return summary;
  }

  /** Compares a file with what the manifest says; empty if it is intact. */
  static Optional<String> fault(Path file, SavedFile expected) {
    try {
      BatchSummary found = of(file);
      String fault = found.fault.isEmpty() ? "it does not match the manifest" : found.fault;
      return found.is(expected)
          ? Optional.empty()
          : Optional.of("%s is damaged: %s".formatted(file, fault));
    } catch (NoSuchFileException e) {
      return Optional.of("%s is missing".formatted(file));
    } catch (IOException e) {
      return Optional.of("%s cannot be read: %s".formatted(file, SalvageException.reason(e)));
    }
  }

  /**
   * Adds the whole batches at the start of a buffer that begin before an offset.
   *
   * @return their size in bytes
   * @throws KafkaException if a batch is damaged; those before it are added
   */
  int add(ByteBuffer chunk, long before) {
    int size = 0;
    for (RecordBatch batch : MemoryRecords.readableRecords(chunk).batches()) {
      if (batch.baseOffset() >= before) {
        break;
      }
      if (!batch.isValid() || batch.baseOffset() <= lastOffset) {
        throw new CorruptRecordException(
            "the batch at offset %d is damaged or out of order".formatted(batch.baseOffset()));
      }
      crc.update(chunk.slice(chunk.position() + size, batch.sizeInBytes()));
      size += batch.sizeInBytes();
      bytes += batch.sizeInBytes();
      records += count(batch);
      legacy |= batch.countOrNull() == null;
      firstOffset = firstOffset < 0 ? batch.baseOffset() : firstOffset;
      lastOffset = batch.lastOffset();
      lastEpoch = batch.partitionLeaderEpoch();
      lastChecksum = batch.checksum();
    }
    return size;
  }

  /** Batches before format v2 do not say how many records they hold. */
  private static long count(RecordBatch batch) {
    Integer declared = batch.countOrNull();
    return declared != null ? declared : StreamSupport.stream(batch.spliterator(), false).count();
  }

  /** Whether this is the last batch, as far as its checksum tells. */
  boolean endsWith(RecordBatch batch) {
    return lastOffset == batch.lastOffset()
        && lastEpoch == batch.partitionLeaderEpoch()
        && lastChecksum == batch.checksum();
  }

  /** Whether the whole file is intact and as the manifest says. */
  boolean is(SavedFile expected) {
    // Earlier releases counted a compressed batch of format v0 or v1 as one record.
    long counted = legacy ? expected.records() : records;
    return fault.isEmpty()
        && new SavedFile(bytes, counted, firstOffset, lastOffset, file().crc32c()).equals(expected);
  }

  /** What the manifest says of the intact part of the file. */
  SavedFile file() {
    String checksum = String.format(Locale.ROOT, "%08x", crc.getValue());
    return new SavedFile(bytes, records, firstOffset, lastOffset, checksum);
  }

  int lastEpoch() {
    return lastEpoch;
  }
}
