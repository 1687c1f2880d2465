package dev.kafkarecovery.node.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds an offset in a part of a segment that its index does not cover, as while a log recovery
 * rebuilds that. It probes back from the end, where tails are, and then bisects.
 */
record UnindexedSearch(Segment segment) {
  /** A shorter run of batches is cheaper to read than to probe. */
  static final int SHORT_RUN = 4 << 20;

  private static final int WINDOW = 64 << 10;

  /** A probe reads no further than this for the start of a batch, and verifies no longer one. */
  private static final int LONGEST_BATCH = 16 << 20;

  /** Returns this batch, or a later one that does not begin after the offset. */
  Segment.ValidBatch advance(Segment.ValidBatch from, long offset) throws IOException {
    Segment.ValidBatch low = from;
    long high = segment.size();
    for (long back = SHORT_RUN / 2; high - low.end() > SHORT_RUN; back = Math.min(high, 4 * back)) {
      long position = Math.max(high - back, (low.end() + high) / 2);
      Segment.ValidBatch found = firstBetween(position, Math.min(high, position + LONGEST_BATCH));
      if (found != null
          && low.batch().lastOffset() < found.batch().baseOffset()
          && found.batch().baseOffset() <= offset) {
        low = found;
      } else {
        high = position;
      }
    }
    return low;
  }

  private Segment.@Nullable ValidBatch firstBetween(long from, long to) throws IOException {
    for (long start = from; start < to; start += WINDOW) {
      ByteBuffer window = segment.bytes((int) start, WINDOW + BatchHeader.BYTES);
      if (Segment.zero(window)) {
        return null;
      }
      for (int i = 0; i < WINDOW && i + BatchHeader.BYTES <= window.limit(); i++) {
        Segment.ValidBatch found =
            segment.plausible(window, i, (int) start + i)
                ? verified(BatchHeader.parse(window.slice(i, BatchHeader.BYTES), (int) start + i))
                : null;
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  /** A record's value can hold a whole batch, so the next header has to continue this one. */
  private Segment.@Nullable ValidBatch verified(@Nullable BatchHeader header) throws IOException {
    if (header == null || header.size() > LONGEST_BATCH) {
      return null;
    }
    BatchHeader next =
        BatchHeader.parse(segment.exactly(header.end(), BatchHeader.BYTES), header.end());
    return next != null && next.baseOffset() == header.nextOffset()
        ? segment.at(header.position())
        : null;
  }
}
