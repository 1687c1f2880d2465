package dev.kafkarecovery.node.disk;

import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * The segments of one log that Kafka scans at its next start. It truncates the log at the first bad
 * batch, and deletes all later segments.
 *
 * @param files by base offset
 */
record RecoveredSegments(NavigableMap<Long, DiskFile> files, long bytes, SegmentCache cache) {
  private static final long INTACT = -1;

  /**
   * What a segment's checksums show.
   *
   * @param cut the offset at which a recovery stops, or {@link #INTACT}
   * @param recordsFollow an intact batch comes after that
   */
  private record Verified(long cut, boolean recordsFollow, boolean hasRecords) {}

  static RecoveredSegments of(NavigableMap<Long, DiskFile> files, SegmentCache cache)
      throws IOException {
    long bytes = 0;
    for (DiskFile file : files.values()) {
      bytes += file.stat().size();
    }
    return new RecoveredSegments(new TreeMap<>(files), bytes, cache);
  }

  /**
   * Takes damage that a save has met, which withdraws an earlier finding that the file is intact.
   */
  static void sawDamage(DiskFile file, long offset, SegmentCache cache) throws IOException {
    long earlier =
        cache.get(SegmentCache.Fact.DAMAGE_MET, file).map(numbers -> numbers[0]).orElse(offset);
    cache.put(SegmentCache.Fact.DAMAGE_MET, file, Math.min(earlier, offset));
    if (cache
        .get(SegmentCache.Fact.VERIFIED, file)
        .filter(numbers -> numbers.length > 0 && numbers[0] == INTACT)
        .isPresent()) {
      cache.put(SegmentCache.Fact.VERIFIED, file);
    }
    cache.sawDamage();
  }

  /** The first offset at which a save has met damage. A verification may find an earlier one. */
  OptionalLong damageMet() throws IOException {
    for (DiskFile file : files.values()) {
      Optional<long[]> met = cache.get(SegmentCache.Fact.DAMAGE_MET, file);
      if (met.isPresent()) {
        return OptionalLong.of(met.get()[0]);
      }
    }
    return OptionalLong.empty();
  }

  /** How much {@link #firstDamage} has yet to read at most. */
  long unverifiedBytes() throws IOException {
    long left = 0;
    boolean cut = false;
    for (DiskFile file : files.values()) {
      Optional<Verified> known = cached(file);
      if (known.isEmpty()) {
        left += file.stat().size();
      } else if (known.get().recordsFollow() || (cut && known.get().hasRecords())) {
        break;
      } else {
        cut |= known.get().cut() != INTACT;
      }
    }
    return left;
  }

  /**
   * Reads the segments in full, unless that was done.
   *
   * @param progress takes the size of each batch, and may throw to stop
   * @return the offset at which a recovery would truncate the log, if intact records follow it
   */
  OptionalLong firstDamage(LongConsumer progress) throws IOException {
    long cut = INTACT;
    for (Map.Entry<Long, DiskFile> file : files.entrySet()) {
      Optional<Verified> known = cached(file.getValue());
      Verified segment =
          known.isPresent() ? known.get() : verify(file.getKey(), file.getValue(), progress);
      boolean losesRecords = cut == INTACT ? segment.recordsFollow() : segment.hasRecords();
      cut = cut == INTACT ? segment.cut() : cut;
      if (losesRecords) {
        return OptionalLong.of(cut);
      }
    }
    return OptionalLong.empty();
  }

  private Optional<Verified> cached(DiskFile file) throws IOException {
    return cache
        .get(SegmentCache.Fact.VERIFIED, file)
        .filter(numbers -> numbers.length > 0)
        .map(numbers -> new Verified(numbers[0], numbers[1] == 1, numbers[2] == 1));
  }

  private Verified verify(long baseOffset, DiskFile file, LongConsumer progress)
      throws IOException {
    try (Segment segment = new Segment(baseOffset, file)) {
      long expected = baseOffset;
      int position = 0;
      Segment.ValidBatch next = segment.first();
      while (next != null && next.position() == position) {
        progress.accept(next.batch().sizeInBytes());
        expected = next.batch().nextOffset();
        position = next.end();
        next = segment.after(next);
      }
      // Kafka deletes all later segments, whatever the bytes behind the last batch are.
      Verified found =
          new Verified(
              position < segment.size() ? expected : INTACT,
              next != null,
              position > 0 || next != null);
      cache.put(
          SegmentCache.Fact.VERIFIED,
          file,
          found.cut(),
          found.recordsFollow() ? 1 : 0,
          found.hasRecords() ? 1 : 0);
      cache.write();
      return found;
    }
  }
}
