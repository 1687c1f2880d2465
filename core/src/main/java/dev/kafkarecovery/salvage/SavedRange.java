package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A truncated range whose records are on disk: a line of the manifest.
 *
 * @param savedAt when, in UTC: {@code 2026-11-30T04:00:00Z}
 * @param deleted offsets that the broker had deleted, or that are damaged on its disk
 * @param files in the order of their offsets. The first can begin before the truncation offset,
 *     because batches are saved whole
 * @param election what was known at the election; empty if the partition already had a leader
 * @param folder where its manifest is, if not in the directory that was asked for
 * @param lastEpoch the leader epoch of its last record, if that is known
 * @param lostSegments those of the deleted offsets that another copy of the disk may have
 */
public record SavedRange(
    TruncatedRange range,
    String savedAt,
    List<Offsets> deleted,
    List<SavedFile> files,
    Optional<Election> election,
    Optional<String> folder,
    OptionalInt lastEpoch,
    Optional<List<Offsets>> lostSegments) {
  /**
   * The election that truncates a range.
   *
   * @param offlineEpoch the partition's leader epoch while it was offline
   * @param abandonedFrom the offset from which an earlier election had dropped the records
   * @param inSync whether the replica had every committed record
   */
  public record Election(int offlineEpoch, long abandonedFrom, boolean inSync) {}

  /** The offsets from one up to, but not including, another. */
  public record Offsets(long from, long to) {
    public OffsetSet asSet() {
      return OffsetSet.plain(from, to);
    }

    public static OffsetSet setOf(Collection<Offsets> ranges) {
      return new OffsetSet(
          ranges.stream()
              .map(range -> new EpochRange(ReplicaLog.NO_EPOCH, range.from, range.to))
              .toList());
    }

    /** Returns the ranges of a set in the form that is stored. */
    public static List<Offsets> listOf(OffsetSet set) {
      return set.ranges().stream().map(range -> new Offsets(range.from(), range.to())).toList();
    }

    /** The parts that none of the others covers. */
    public List<Offsets> without(Collection<Offsets> others) {
      return listOf(asSet().minus(setOf(others)));
    }
  }

  /**
   * A file of whole record batches.
   *
   * @param records as its batches count them
   * @param firstOffset the base offset of its first batch
   * @param crc32c of all its bytes, in hexadecimal digits
   */
  public record SavedFile(
      long bytes, long records, long firstOffset, long lastOffset, String crc32c) {
    boolean skipsOffsets() {
      return records < lastOffset - firstOffset + 1;
    }

    /** Its name, by Kafka's rule for segment files. */
    public String name() {
      return String.format(Locale.ROOT, "%020d.log", firstOffset);
    }
  }

  public SavedRange {
    deleted = List.copyOf(deleted);
    files = List.copyOf(files);
  }

  /** Bytes of all its files. */
  public long bytes() {
    return files.stream().mapToLong(SavedFile::bytes).sum();
  }

  /** Records in all its files. */
  public long records() {
    return files.stream().mapToLong(SavedFile::records).sum();
  }

  /**
   * Whether unsaved offsets lie between two of its batches. Those may have held any transaction's
   * marker.
   */
  public boolean hasGapBetween(long previousEnd, long baseOffset) {
    return previousEnd < baseOffset
        && deleted.stream().anyMatch(gap -> gap.from() < baseOffset && gap.to() > previousEnd);
  }

  /** The offset from which its records are known to be abandoned; its end if none are. */
  public long abandonedFrom() {
    return election.map(Election::abandonedFrom).orElse(range.to());
  }

  /** Whether its files are there, with their sizes. Their content is not read. */
  public boolean inPlace(Path salvage) {
    return files.stream()
        .allMatch(
            file -> directory(salvage).resolve(file.name()).toFile().length() == file.bytes());
  }

  /** The directory with its manifest. */
  public Path home(Path salvage) {
    return folder.map(salvage::resolve).orElse(salvage);
  }

  /** The directory with its files. */
  public Path directory(Path salvage) {
    return range.directory(home(salvage));
  }

  SavedRange in(Optional<String> other) {
    return new SavedRange(range, savedAt, deleted, files, election, other, lastEpoch, lostSegments);
  }
}
