package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Finds a segment's newest timestamp. Producers set the timestamps, so any batch can have it. */
record TimeIndex(Segment segment, long baseOffset) {
  static final int ENTRY_BYTES = 12;

  private static final int PAGE_ENTRIES = 32;

  /** An index has at most one entry for each batch, whose header has this size. */
  private static final int LEAST_BATCH_BYTES = 61;

  /** Older followers index one batch of each fetch, which has 1 MiB by default. */
  private static final int MOST_SCANNED_BYTES = 4 << 20;

  private static final int MOST_SCANNED_BYTES_IN_ALL = 64 << 20;

  /** No record before the offset is newer than the one at it. */
  private record Entry(long timestampMs, long offset) {}

  /**
   * The newest timestamp that was found.
   *
   * @param exact false if too many batches lie beyond the index to read them all
   */
  record Newest(long timestampMs, boolean exact) {}

  /** Returns the timestamp by which retention judges a flushed segment; empty without an entry. */
  static Optional<Long> lastTimestampMs(DiskFile index) throws IOException {
    return index.lastEntry(ENTRY_BYTES).map(entry -> entry.getLong(0));
  }

  /**
   * Whether an active segment's time index ends in zeros. The sizes settle nearly every case
   * without a read.
   */
  static boolean padded(DiskFile index, long bytes, long offsetIndexBytes, long segmentBytes)
      throws IOException {
    // Kafka reserves the same size for both indexes.
    if (Math.abs(bytes - offsetIndexBytes) >= ENTRY_BYTES || bytes <= ENTRY_BYTES) {
      return false;
    }
    boolean moreThanBatches = bytes / ENTRY_BYTES > segmentBytes / LEAST_BATCH_BYTES + 1;
    return moreThanBatches || lastTimestampMs(index).equals(Optional.of(0L));
  }

  /** Returns how many bytes beyond its index may be read of each of so many segments. */
  static int scanLimit(int segments) {
    return Math.min(MOST_SCANNED_BYTES, MOST_SCANNED_BYTES_IN_ALL / segments);
  }

  /**
   * Returns the newest timestamp up to and including an offset.
   *
   * @param flushed whether the index is complete. Otherwise an entry counts only if its batch
   *     confirms it
   */
  Newest upTo(long offset, boolean flushed, int scanLimit) throws IOException {
    Optional<Entry> entry = search(offset);
    long newest = -1;
    Segment.ValidBatch batch = null;
    if (entry.isPresent()) {
      Segment.ValidBatch found =
          flushed ? segment.near(offset) : segment.find(entry.get().offset());
      if (found != null && (flushed || found.batch().maxTimestamp() == entry.get().timestampMs())) {
        newest = entry.get().timestampMs();
        batch = found;
      }
    }
    if (batch == null) {
      batch = segment.first();
    }

    int from = batch == null ? 0 : batch.end();
    while (batch != null && batch.batch().baseOffset() <= offset) {
      newest = Math.max(newest, batch.batch().maxTimestamp());
      if (batch.batch().lastOffset() >= offset) {
        break;
      }
      if (batch.end() - from > scanLimit) {
        Segment.ValidBatch last = segment.find(offset);
        return new Newest(
            Math.max(newest, last == null ? -1 : last.batch().maxTimestamp()), /* exact= */ false);
      }
      batch = segment.after(batch);
    }
    return new Newest(newest, /* exact= */ true);
  }

  /**
   * Returns the last entry up to an offset. The unused part of an active segment's index is all
   * zero.
   */
  private Optional<Entry> search(long offset) {
    DiskFile file = segment.file().sibling(segment.file().name().replace(".log", ".timeindex"));
    Optional<Entry> found = Optional.empty();
    try (Host.Reader entries = file.open()) {
      long low = 0;
      long high = Math.min(entries.size() / ENTRY_BYTES, offset - baseOffset + 1);
      while (low < high) {
        long from = Math.max(low, (low + high - PAGE_ENTRIES) / 2);
        long to = Math.min(high, from + PAGE_ENTRIES);
        ByteBuffer page = entries.read(from * ENTRY_BYTES, (int) (to - from) * ENTRY_BYTES);
        for (long i = from; i < Math.min(to, high); i++) {
          Entry entry = new Entry(page.getLong(), baseOffset + page.getInt());
          if (entry.timestampMs() > 0 && entry.offset() >= baseOffset && entry.offset() <= offset) {
            found = Optional.of(entry);
            low = i + 1;
          } else {
            high = i;
          }
        }
      }
    } catch (IOException e) {
      // Without an index the segment is read from its start.
      return Optional.empty();
    }
    return found;
  }
}
