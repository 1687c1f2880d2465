package dev.kafkarecovery.node.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first and the last batch of a segment by their headers, so that the cost does not grow
 * with the batches. Wherever the headers do not add up, the {@link Segment} reads whole batches.
 */
record SegmentEnds(Segment segment, SegmentCache cache) {
  /** A batch up to this size costs little more than its header, so its checksum is verified. */
  private static final int SMALL_BATCH = 1024;

  private static final int TINY_BATCH = 256;

  /** So many zeros at the end of a file may be a page that was never written. */
  private static final int ZEROS = 32;

  /** Older followers index one batch of each fetch, and a search from the end is then cheaper. */
  private static final int MOST_UNINDEXED = 8;

  /** The first intact batch. */
  @Nullable BatchHeader first() throws IOException {
    BatchHeader first = cached(SegmentCache.Fact.FIRST_BATCH);
    if (first != null) {
      return first;
    }
    first = header(segment.bytes(0, BatchHeader.BYTES), 0);
    if (first == null || first.size() <= SMALL_BATCH) {
      first = BatchHeader.of(segment.first());
    }
    return keep(SegmentCache.Fact.FIRST_BATCH, first);
  }

  /** The last intact batch of a closed segment. The next segment's name confirms its offsets. */
  @Nullable BatchHeader lastOfClosed(boolean flushed) throws IOException {
    BatchHeader last = cached(SegmentCache.Fact.CLOSED_END);
    if (last != null) {
      return last;
    }
    last = BatchHeader.of(segment.atEnd(TINY_BATCH));
    if (last == null && (flushed || !endsInZeros())) {
      last = lastByHeaders();
      if (last != null && last.size() <= SMALL_BATCH) {
        last = BatchHeader.of(segment.atEnd(last.size()));
      }
    }
    if (last == null) {
      last = BatchHeader.of(segment.atEnd());
    }
    return keep(SegmentCache.Fact.CLOSED_END, last == null ? BatchHeader.of(segment.last()) : last);
  }

  /**
   * The intact batch with which a log ends. Its header is always read from the disk.
   *
   * @param mayLackWrites whether pages within the file may be lost, which only a checksum shows
   */
  @Nullable BatchHeader lastOfLog(boolean mayLackWrites) throws IOException {
    BatchHeader known = cached(SegmentCache.Fact.LOG_END);
    if (known != null
        && known.equals(
            header(segment.exactly(known.position(), BatchHeader.BYTES), known.position()))) {
      return known;
    }
    BatchHeader last = null;
    if (segment.size() > FileWindow.NEAR_END) {
      OffsetIndex.Entry indexed = segment.index().last();
      cache.put(SegmentCache.Fact.INDEX_ENTRIES, segment.file(), indexed.count());
      boolean costly =
          segment.file().host().remote()
              && segment.size() - indexed.position() > FileWindow.NEAR_END;
      if (costly && !mayLackWrites && !endsInZeros()) {
        last = lastByHeaders();
      }
    }
    return keep(SegmentCache.Fact.LOG_END, last == null ? BatchHeader.of(segment.last()) : last);
  }

  /** Follows the headers from the last index entry; null unless they lead exactly to the end. */
  private @Nullable BatchHeader lastByHeaders() throws IOException {
    OffsetIndex.Entry indexed = segment.index().last();
    BatchHeader last =
        header(segment.exactly(indexed.position(), BatchHeader.BYTES), indexed.position());
    if (last != null && indexed.count() > 0 && last.nextOffset() - 1 > indexed.offset()) {
      return null;
    }
    int unindexed = 0;
    while (last != null && last.end() < segment.size()) {
      if (last.end() - indexed.position() > OffsetIndex.INTERVAL && ++unindexed > MOST_UNINDEXED) {
        return null;
      }
      ByteBuffer bytes =
          last.size() < TINY_BATCH
              ? segment.bytes(last.end(), BatchHeader.BYTES)
              : segment.exactly(last.end(), BatchHeader.BYTES);
      BatchHeader next = header(bytes, last.end());
      last = next != null && next.baseOffset() >= last.nextOffset() ? next : null;
    }
    return last;
  }

  private @Nullable BatchHeader header(ByteBuffer bytes, int position) {
    BatchHeader header = BatchHeader.parse(bytes, position);
    return header != null && segment.plausible(bytes, 0, position) ? header : null;
  }

  private boolean endsInZeros() throws IOException {
    return Segment.zero(segment.exactly(Math.max(0, segment.size() - ZEROS), ZEROS));
  }

  private @Nullable BatchHeader cached(SegmentCache.Fact fact) throws IOException {
    return cache.get(fact, segment.file()).map(BatchHeader::ofNumbers).orElse(null);
  }

  /** A damaged segment is read in each run, so that each reports it. */
  private @Nullable BatchHeader keep(SegmentCache.Fact fact, @Nullable BatchHeader header)
      throws IOException {
    if (header != null && !segment.damaged()) {
      cache.put(fact, segment.file(), header.toNumbers());
    }
    return header;
  }
}
