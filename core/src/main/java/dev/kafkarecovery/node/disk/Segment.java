package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * A segment file of a log. Damaged bytes are skipped, and every intact batch behind them is found.
 * The offset index is only a hint: a crash can leave anything in it.
 */
final class Segment implements AutoCloseable {

  // Positions in a batch header. The first three are the same in all message formats.
  static final int LENGTH = 8;
  static final int BODY = 12;
  static final int MAGIC = 16;
  static final int V2_ATTRIBUTES = 21;
  private static final int SMALLEST_BATCH = 26;

  private static final int WINDOW = 64 * 1024;
  private static final int[] TAILS = {4 << 10, 32 << 10, 256 << 10, 1 << 20, 4 << 20};

  /** Enough for a header, or for a batch with one short record. */
  private static final int LEAST_AHEAD = 256;

  /** A longer batch is checked before it is loaded, in case its length is corrupt. */
  private static final int LARGE_BATCH = 2 * 1024 * 1024;

  /** A batch up to this size is loaded at once behind a shell, so that it crosses the line once. */
  private static final int LARGE_REMOTE_BATCH = 16 * 1024 * 1024;

  /** So many zeros behind the last indexed batch are the unused part of a preallocated file. */
  private static final int PREALLOCATED = 4 * 1024 * 1024;

  /** A batch whose checksum is right, and where it is in the file. */
  record ValidBatch(int position, RecordBatch batch) {
    int end() {
      return position + batch.sizeInBytes();
    }
  }

  /**
   * The position of an offset, which saves the search for it.
   *
   * @param ahead the bytes from there on that were fetched already
   */
  record Bookmark(DiskFile file, long offset, int position, ByteBuffer ahead) {}

  private final long baseOffset;
  private final DiskFile file;
  private final Host.Reader channel;
  private final int size;
  private final FileWindow buffer;
  private final OffsetIndex index;
  private long indexEntries = Long.MAX_VALUE;
  private boolean damaged;
  private long firstDamage = Long.MAX_VALUE;
  private boolean onlyTorn = true;

  /** Opens a segment to read its batches one after the other. */
  Segment(long baseOffset, DiskFile file) throws IOException {
    this(baseOffset, file, WINDOW);
  }

  private Segment(long baseOffset, DiskFile file, int leastAhead) throws IOException {
    this.baseOffset = baseOffset;
    this.file = file;
    channel = file.open();
    size = (int) Math.min(Integer.MAX_VALUE, channel.size());
    buffer = new FileWindow(channel, leastAhead);
    index = new OffsetIndex(file, baseOffset, size);
  }

  /** Opens a segment of which only a few batches are wanted. */
  static Segment forEnds(long baseOffset, DiskFile file) throws IOException {
    return new Segment(baseOffset, file, LEAST_AHEAD);
  }

  DiskFile file() {
    return file;
  }

  int size() {
    return size;
  }

  OffsetIndex index() {
    return index;
  }

  /** Shortens the searches in the index, by an earlier count of its entries. */
  void indexEndsAt(long entries) {
    indexEntries = entries;
  }

  /** Whether damaged bytes were skipped so far. */
  boolean damaged() {
    return damaged;
  }

  /** The offset that was expected where damaged bytes were first met. */
  long firstDamage() {
    return firstDamage;
  }

  /** Whether the only damage is a last batch that was not written to its end. */
  boolean onlyTorn() {
    return onlyTorn;
  }

  /** The batch with which the file ends. Reads less than {@link #last} where there is one. */
  @Nullable ValidBatch atEnd() throws IOException {
    for (int length : TAILS) {
      ValidBatch last = atEnd(length);
      if (last != null || length >= size) {
        return last;
      }
    }
    return null;
  }

  /** The batch with which the file ends, if it is no longer than this. */
  @Nullable ValidBatch atEnd(int length) throws IOException {
    int start = Math.max(0, size - length);
    return endingAt(exactly(start, length), start, size);
  }

  @Nullable ValidBatch first() throws IOException {
    return from(0, baseOffset);
  }

  @Nullable ValidBatch after(ValidBatch batch) throws IOException {
    return from(batch.end(), batch.batch().nextOffset());
  }

  /** The first intact batch that holds this offset or follows it. */
  @Nullable ValidBatch find(long offset) throws IOException {
    ValidBatch found = near(offset);
    while (found != null && found.batch().lastOffset() < offset) {
      // Damage before the offset is of no concern to the caller.
      damaged = false;
      found = after(found);
    }
    return found;
  }

  @Nullable ValidBatch last() throws IOException {
    boolean unindexed = size > LARGE_BATCH && size - index.last().position() > LARGE_BATCH;
    ValidBatch last = unindexed && file.host().remote() ? lastByTail() : null;
    if (last != null) {
      return last;
    }
    for (ValidBatch next = near(Long.MAX_VALUE); next != null; next = after(next)) {
      last = next;
    }
    return last;
  }

  /**
   * The last batch of a file that ends in two intact, consecutive batches. It saves reading all
   * that a missing or stale index leaves out.
   */
  private @Nullable ValidBatch lastByTail() throws IOException {
    for (int length : TAILS) {
      int start = Math.max(0, size - length);
      ByteBuffer tail = exactly(start, length);
      ValidBatch last = endingAt(tail, start, size);
      ValidBatch before = last == null ? null : endingAt(tail, start, last.position());
      if (last != null && (before != null || last.position() == 0)) {
        return last.batch().baseOffset()
                == (before == null ? baseOffset : before.batch().nextOffset())
            ? last
            : null;
      }
      if (start == 0 || (last == null && zero(tail))) {
        break;
      }
    }
    return null;
  }

  private @Nullable ValidBatch endingAt(ByteBuffer tail, int start, int end) {
    for (int i = end - start - SMALLEST_BATCH; i >= 0; i--) {
      if (start + i + BODY + tail.getInt(i + LENGTH) == end && plausible(tail, i, start + i)) {
        RecordBatch batch = parse(tail.slice(i, end - start - i));
        if (batch != null) {
          return new ValidBatch(start + i, batch);
        }
      }
    }
    return null;
  }

  /** Whole, intact batches from this one on: at least one, and else at most so many bytes. */
  ByteBuffer read(ValidBatch first, int maxBytes) throws IOException {
    ByteBuffer bytes = bytes(first.position(), Math.max(maxBytes, first.batch().sizeInBytes()));
    int end = first.batch().sizeInBytes();
    long expected = first.batch().nextOffset();
    while (true) {
      RecordBatch batch = parse(bytes.slice(end, bytes.limit() - end));
      if (batch == null || !inOrder(new ValidBatch(first.position() + end, batch), expected)) {
        return bytes.limit(end);
      }
      end += batch.sizeInBytes();
      expected = batch.nextOffset();
    }
  }

  /** The first intact batch at or behind a position that begins at or after the expected offset. */
  private @Nullable ValidBatch from(int position, long expected) throws IOException {
    if (position >= size) {
      return null;
    }
    ValidBatch found = at(position);
    if (found != null && inOrder(found, expected)) {
      return found;
    }
    int indexed = index.last().position();
    boolean torn = endsWithinBatch(position, expected);
    long zeros = 0;
    for (long start = position; start < size; start += WINDOW) {
      ByteBuffer window = bytes((int) start, WINDOW + SMALLEST_BATCH);
      if (zero(window)) {
        zeros += WINDOW;
        if (zeros >= PREALLOCATED && start > indexed && zero(exactly(size - WINDOW, WINDOW))) {
          break;
        }
        continue;
      }
      zeros = 0;
      damaged = true;
      firstDamage = Math.min(firstDamage, expected);
      onlyTorn &= torn;
      for (int i = 0; i < WINDOW && i + SMALLEST_BATCH <= window.limit(); i++) {
        found = plausible(window, i, (int) start + i) ? at((int) start + i) : null;
        if (found != null && inOrder(found, expected)) {
          onlyTorn = false;
          return found;
        }
      }
    }
    return null;
  }

  private boolean endsWithinBatch(int position, long expected) throws IOException {
    ByteBuffer header = bytes(position, BODY);
    return header.limit() < BODY
        || (header.getLong(0) == expected && header.getInt(LENGTH) > size - position - BODY);
  }

  /**
   * The checksum does not cover the base offset. A gap before a batch is normal after compaction,
   * unless the next batch belongs into that gap or overlaps this one.
   */
  private boolean inOrder(ValidBatch candidate, long expected) throws IOException {
    RecordBatch batch = candidate.batch();
    if (batch.baseOffset() <= expected) {
      return batch.baseOffset() == expected;
    }
    ValidBatch next = at(candidate.end());
    return inRange(batch.baseOffset())
        && (next == null
            || next.batch().baseOffset() > batch.lastOffset()
            || next.batch().baseOffset() <= expected);
  }

  private boolean inRange(long offset) {
    return offset >= baseOffset && offset - baseOffset <= Integer.MAX_VALUE;
  }

  boolean plausible(ByteBuffer bytes, int index, int position) {
    int length = bytes.getInt(index + LENGTH);
    return inRange(bytes.getLong(index))
        && length >= SMALLEST_BATCH - BODY
        && length <= size - position - BODY
        && Byte.toUnsignedInt(bytes.get(index + MAGIC)) <= RecordBatch.CURRENT_MAGIC_VALUE;
  }

  /** The batch that begins exactly here, if its checksum is right. */
  @Nullable ValidBatch at(int position) throws IOException {
    if (position < 0 || position > size - SMALLEST_BATCH) {
      return null;
    }
    ByteBuffer header = bytes(position, SMALLEST_BATCH);
    int length = BODY + header.getInt(LENGTH);
    int large = file.host().remote() ? LARGE_REMOTE_BATCH : LARGE_BATCH;
    if (!plausible(header, 0, position)
        || (length > large && !intactLargeBatch(header, position, length))) {
      return null;
    }
    RecordBatch batch = parse(bytes(position, length));
    return batch == null ? null : new ValidBatch(position, batch);
  }

  private boolean intactLargeBatch(ByteBuffer header, int position, int length) throws IOException {
    boolean legacy = header.get(MAGIC) < RecordBatch.MAGIC_VALUE_V2;
    Checksum checksum = legacy ? new CRC32() : new CRC32C();
    int covered = legacy ? MAGIC : V2_ATTRIBUTES;
    for (long done = covered; done < length; done += WINDOW) {
      checksum.update(bytes(position + (int) done, (int) Math.min(WINDOW, length - done)));
    }
    return (int) checksum.getValue() == header.getInt(covered - Integer.BYTES);
  }

  private static @Nullable RecordBatch parse(ByteBuffer bytes) {
    try {
      RecordBatch batch = MemoryRecords.readableRecords(bytes).firstBatch();
      return batch != null && batch.isValid() && batch.baseOffset() >= 0 ? batch : null;
    } catch (KafkaException e) {
      return null;
    }
  }

  static boolean zero(ByteBuffer bytes) {
    return bytes.equals(ByteBuffer.allocate(bytes.remaining()));
  }

  ByteBuffer bytes(int position, int most) throws IOException {
    return buffer.read(position, Math.min(most, size - position));
  }

  /** Reads these bytes, and none ahead of them. */
  ByteBuffer exactly(int position, int most) throws IOException {
    return channel.read(position, Math.min(most, size - position));
  }

  /** A batch from which reading on reaches this offset. */
  @Nullable ValidBatch near(long offset) throws IOException {
    int small = offset == Long.MAX_VALUE ? FileWindow.NEAR_END : WINDOW;
    if (offset <= baseOffset || (file.host().remote() && size <= small)) {
      return first();
    }
    OffsetIndex.Entry entry =
        offset == Long.MAX_VALUE ? index.last() : index.search(offset, size, indexEntries);
    ValidBatch next = offset == Long.MAX_VALUE ? null : following(entry.position(), offset);
    if (next != null) {
      return next;
    }
    ValidBatch indexed = indexed(entry, offset);
    boolean farBeyondIndex =
        indexed != null
            && size - indexed.end() > UnindexedSearch.SHORT_RUN
            && entry.count() >= Math.min(indexEntries, index.last().count());
    return indexed != null && farBeyondIndex
        ? new UnindexedSearch(this).advance(indexed, offset)
        : indexed;
  }

  /** Returns the batch of this index entry, or of an earlier one. */
  private @Nullable ValidBatch indexed(OffsetIndex.Entry found, long offset) throws IOException {
    OffsetIndex.Entry entry = found;
    // After a power cut the last entries can point to pages that were never written.
    for (long back = WINDOW; entry.position() > 0; back *= 4) {
      ValidBatch batch = at(entry.position());
      if (batch != null && batch.batch().lastOffset() <= entry.offset()) {
        return batch;
      }
      entry = index.search(offset, (int) Math.max(0, entry.position() - back), entry.count());
    }
    return first();
  }

  /**
   * The intact batch that begins with an offset, if it follows the one at this position. A tail's
   * index entry is that of the batch before it, which may be large.
   */
  private @Nullable ValidBatch following(int position, long offset) throws IOException {
    ByteBuffer bytes = bytes(position, BatchHeader.BYTES);
    BatchHeader before = BatchHeader.parse(bytes, position);
    if (before == null || !plausible(bytes, 0, position) || before.nextOffset() != offset) {
      return null;
    }
    ValidBatch next = at(before.end());
    return next != null && next.batch().baseOffset() == offset ? next : null;
  }

  /** Where reading can go on behind these batches, which {@link #read} has given. */
  Bookmark bookmark(ValidBatch first, ByteBuffer batches) {
    int position = first.position() + batches.limit();
    ByteBuffer ahead = buffer.heldFrom(position);
    long offset = MemoryRecords.readableRecords(batches).lastBatch().orElseThrow().nextOffset();
    return new Bookmark(
        file, offset, position, ByteBuffer.allocate(ahead.limit()).put(ahead).flip());
  }

  /** The first intact batch from a bookmark on. It fetches the bytes to be read in one go. */
  @Nullable ValidBatch resume(Bookmark mark, int maxBytes) throws IOException {
    buffer.hold(mark.position(), mark.ahead());
    var unused = bytes(mark.position(), maxBytes);
    return from(mark.position(), mark.offset());
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
