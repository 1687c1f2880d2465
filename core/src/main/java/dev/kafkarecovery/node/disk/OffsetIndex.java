package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A segment's offset index, searched in few small reads. It is only a hint: a crash can leave
 * anything in it. That of an active segment has 10 MiB, of which the unused part is all zero.
 */
final class OffsetIndex {
  static final int ENTRY_BYTES = 8;

  /** The default {@code index.interval.bytes}. */
  static final int INTERVAL = 4096;

  /** The ends of many logs are searched together, so there bytes count, and not round trips. */
  private static final int FEW_ENTRIES = 32;

  private static final int MANY_ENTRIES = 1024;

  /**
   * An entry, or else the start of the segment.
   *
   * @param count of the entries up to and including this one
   */
  record Entry(long offset, int position, long count) {}

  private final DiskFile file;
  private final Entry segmentStart;
  private final int segmentBytes;
  private @Nullable Entry last;

  OffsetIndex(DiskFile segment, long baseOffset, int segmentBytes) {
    file = segment.sibling(segment.name().replace(".log", ".index"));
    segmentStart = new Entry(baseOffset, 0, 0);
    this.segmentBytes = segmentBytes;
  }

  /** The last entry that points into the segment. */
  Entry last() {
    if (last == null) {
      last = search(Long.MAX_VALUE, segmentBytes, Long.MAX_VALUE);
    }
    return last;
  }

  /**
   * The last entry up to an offset and before a position.
   *
   * @param used how many entries are in use at most. Tails are sought most, so the search begins
   *     there
   */
  Entry search(long offset, int before, long used) {
    Entry found = segmentStart;
    try (Host.Reader entries = file.open()) {
      long high = Math.min(used, entries.size() / ENTRY_BYTES);
      long usualEnd = segmentBytes / INTERVAL + 1L;
      for (int probe = 0; found.count() < high; probe++) {
        int count = probe == 0 || offset == Long.MAX_VALUE ? FEW_ENTRIES : MANY_ENTRIES;
        long end = (found.count() + high + count) / 2;
        if (probe == 0) {
          // The index of a closed segment is trimmed, so its last entry is the end of the file.
          end = high;
          count = offset == Long.MAX_VALUE ? 1 : count;
        } else if (found.count() < usualEnd && usualEnd < high) {
          end = usualEnd;
        }
        end = Math.min(end, high);
        long from = Math.max(found.count(), end - count);
        ByteBuffer page = entries.read(from * ENTRY_BYTES, (int) (end - from) * ENTRY_BYTES);
        for (long i = from; i < Math.min(end, high); i++) {
          Entry entry = new Entry(segmentStart.offset() + page.getInt(), page.getInt(), i + 1);
          boolean inUse = entry.offset() > segmentStart.offset() && entry.position() >= 0;
          if (inUse && entry.offset() <= offset && entry.position() < before) {
            found = entry;
          } else {
            high = i;
          }
        }
      }
    } catch (IOException e) {
      // Without an index the segment is read from its start.
    }
    return found;
  }
}
