package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;

/**
 * Collects what keeps one folder from being a plain log
 * (docs/reference/stopped-brokers.md#plain-logs). Each check may be abandoned and repeated, as
 * {@link dev.kafkarecovery.host.Host#batch} demands.
 */
final class LogFlawCollector {
  /** Of the files that are named after an offset. Remedies leave those that are set aside. */
  private static final Pattern KNOWN_FILE =
      Pattern.compile(
          "\\d{20}\\.(log|index|timeindex|txnindex|snapshot)(\\.(deleted|cleaned|swap|tmp))*|.*\\.set-aside-.*|(?!\\d{20}\\.).*");

  private static final Comparator<LogFlaw> ORDER =
      Comparator.comparingLong(LogFlaw::from).thenComparing(LogFlaw::description);

  /** A broker with a sound disk writes its high watermarks every 5 s by default. */
  private static final Duration CHECKPOINT_LAG = Duration.ofSeconds(30);

  private final TopicPartition id;
  private final DiskFile folder;
  private final DirectoryCheckpoints checkpoints;
  private final SegmentCache cache;
  private final Set<LogFlaw> flaws = new ConcurrentSkipListSet<>(ORDER);
  private final Map<Long, Runnable> unchecked = new ConcurrentHashMap<>();
  private final NavigableMap<Long, Long> timestamps = new ConcurrentSkipListMap<>();

  /** Whether the newest timestamp is exact, by the offset before which a segment was searched. */
  private final Map<Long, Boolean> dated = new ConcurrentHashMap<>();

  private volatile long writtenAtMs = Long.MAX_VALUE;
  private volatile Optional<LogFlaw> missingStart = Optional.empty();
  private volatile NavigableMap<Long, DiskFile> present = new TreeMap<>();
  private volatile boolean shutDown;
  private volatile boolean merelyKilled;

  LogFlawCollector(
      TopicPartition id, DiskFile folder, DirectoryCheckpoints checkpoints, SegmentCache cache) {
    this.cache = cache;
    this.id = id;
    this.folder = folder;
    this.checkpoints = checkpoints;
  }

  /** Never blocks. */
  List<LogFlaw> flaws(boolean mayBeTiered) {
    List<LogFlaw> all = new ArrayList<>(flaws);
    if (!unchecked.isEmpty()) {
      all.add(LogFlaw.unread("the closed segments of " + folder + " are not read yet"));
    }
    if (!mayBeTiered) {
      missingStart.ifPresent(flaw -> all.add(0, flaw));
    }
    return all;
  }

  /** Whether a clean shutdown followed its last write, so that its high watermark is current. */
  boolean shutDown() {
    return shutDown;
  }

  /** When its broker last served, if it was then merely killed. */
  OptionalLong killedAtMs() {
    Optional<Instant> served = checkpoints.highWatermarks().written();
    boolean shown =
        merelyKilled && served.isPresent() && !cache.diskFailed() && !cache.damageSeen();
    return shown ? OptionalLong.of(served.get().toEpochMilli()) : OptionalLong.empty();
  }

  /** Keeps the time of a batch that was read. */
  void sample(BatchHeader batch) {
    timestamps.merge(batch.baseOffset(), batch.maxTimestamp(), Math::max);
  }

  /**
   * Returns a reading for each segment whose newest timestamp between two offsets was not looked
   * for yet. Each takes a {@link TimeIndex#scanLimit}.
   */
  List<IntConsumer> undated(long from, long to) {
    List<IntConsumer> readings = new ArrayList<>();
    for (Map.Entry<Long, DiskFile> file : between(from, to).entrySet()) {
      long end = Math.min(to, nextBase(file.getKey()));
      if (!dated.containsKey(end)) {
        readings.add(scanLimit -> date(file.getKey(), file.getValue(), end, scanLimit));
      }
    }
    return readings;
  }

  /**
   * Returns how far {@link #newestTimestamp} holds for all records between two offsets. Never
   * blocks.
   */
  Replica.Dated dated(long from, long to) {
    long before = from;
    for (long base : between(from, to).keySet()) {
      long end = Math.min(to, nextBase(base));
      if (!dated.getOrDefault(end, false)) {
        break;
      }
      before = end;
    }
    return new Replica.Dated(before, writtenAtMs);
  }

  private Map<Long, DiskFile> between(long from, long to) {
    return from >= to
        ? Map.of()
        : present.subMap(Objects.requireNonNullElse(present.floorKey(from), from), to);
  }

  private long nextBase(long base) {
    return Objects.requireNonNullElse(present.higherKey(base), Long.MAX_VALUE);
  }

  private void date(long base, DiskFile file, long end, int scanLimit) {
    try (Segment segment = Segment.forEnds(base, file)) {
      long[] known = cache.get(SegmentCache.Fact.NEWEST_TIMESTAMP_BEFORE, file).orElse(null);
      if (known == null || known[0] != end) {
        TimeIndex.Newest newest =
            new TimeIndex(segment, base).upTo(end - 1, flushed(nextBase(base)), scanLimit);
        if (segment.damaged()) {
          damage(segment.firstDamage(), file + " is damaged");
          return;
        }
        known = new long[] {end, newest.timestampMs(), newest.exact() ? 1 : 0};
        cache.put(SegmentCache.Fact.NEWEST_TIMESTAMP_BEFORE, file, known);
      }
      timestamps.merge(end - 1, known[1], Math::max);
      dated.put(end, known[2] == 1);
    } catch (IOException | UncheckedIOException | KafkaException e) {
      failed(base, e);
    }
  }

  /** The newest time of the flushed segments, and of the batches read, between two offsets. */
  OptionalLong newestTimestamp(long from, long to) {
    return timestamps.subMap(from, Math.max(from, to)).values().stream()
        .mapToLong(Long::longValue)
        .max();
  }

  /** A check for the end of each closed segment that was not read yet. */
  Collection<Runnable> uncheckedSegments() {
    return unchecked.values();
  }

  /**
   * Takes a segment with bad bytes. A kill can tear the last write, which nobody has acknowledged
   * and which Kafka removes during recovery.
   *
   * @return whether records may be missing
   */
  boolean damaged(Segment segment, DiskFile file, boolean active) throws IOException {
    boolean torn = active && segment.onlyTorn() && !closedCleanly();
    if (!torn) {
      damage(segment.firstDamage(), file + " is damaged");
    }
    return !torn || mayLackWrites(file);
  }

  void damage(long from, String description) {
    flaws.add(LogFlaw.onwards(from, LogFlaw.Kind.DAMAGE, description));
  }

  /**
   * Takes a segment that could not be read. A file that is forbidden or has changed is not damaged.
   */
  void failed(long baseOffset, Exception failure) {
    cache.failed(failure);
    if (failure instanceof FileSystemException && !DiskFile.deviceFailed(failure)) {
      flaws.add(LogFlaw.unread(DiskFile.reason(failure)));
    } else {
      damage(baseOffset, DiskFile.reason(failure));
    }
  }

  /** Whether it has damage that no kill leaves behind. */
  boolean anyDamage() {
    return flaws.stream().anyMatch(flaw -> flaw.kind() == LogFlaw.Kind.DAMAGE);
  }

  /** Whether a power cut or a disk error may have taken pages from within this segment. */
  boolean mayLackWrites(DiskFile segment) throws IOException {
    Instant written = segment.stat().modified();
    Checkpoint served = checkpoints.highWatermarks();
    boolean killed = cache.sameBoot() && served.writtenAfter(written.minus(CHECKPOINT_LAG));
    // A start that fails after a power cut writes the marker too, but no high watermarks.
    boolean flushed = closedCleanly() && served.writtenAfter(written);
    return cache.diskFailed() || cache.damageSeen() || !(killed || flushed);
  }

  /** Checks what the listing and the checkpoints show. */
  void check(ReplicaLog log, SegmentFiles segments, Checkpoint epochs) throws IOException {
    merelyKilled = !closedCleanly() && !mayLackWrites(segments.present().lastEntry().getValue());
    present = segments.present();
    writtenAtMs = present.lastEntry().getValue().stat().modified().toEpochMilli();
    checkFiles(log, segments);
    if (closedCleanly()) {
      Map.Entry<Long, DiskFile> active = segments.present().lastEntry();
      checkActiveIndex(active.getKey(), active.getValue());
      if (active.getKey() < log.endOffset()) {
        checkTimeIndex(active.getKey(), log.endOffset(), log.lastTimestampMs().orElse(0));
      }
      // A start that fails after a crash writes the marker too, but no high watermarks.
      shutDown = checkpoints.highWatermarks().writtenAfter(active.getValue().stat().modified());
    }
    checkStart(log, segments.present().firstKey(), epochs.epochStarts());
    for (Map.Entry<Long, DiskFile> gone : segments.missing().entrySet()) {
      long next = nextBase(gone.getKey());
      flaws.add(
          new LogFlaw(LogFlaw.Kind.HOLE, gone.getKey(), next, gone.getValue() + " is missing"));
    }
    for (Map.Entry<Long, DiskFile> file : segments.present().entrySet()) {
      long base = file.getKey();
      Long next = segments.present().higherKey(base);
      if (next != null && next > log.startOffset()) {
        unchecked.put(base, () -> checkEnd(base, file.getValue(), next));
      }
    }
  }

  /** A kill during compaction leaves at most one swap file, which replaces closed segments. */
  private void checkFiles(ReplicaLog log, SegmentFiles segments) throws IOException {
    List<Long> swaps = new ArrayList<>();
    long firstCleaned = Long.MAX_VALUE;
    for (String name : folder.names()) {
      if (!KNOWN_FILE.matcher(name).matches()) {
        damage(log.endOffset(), folder.resolve(name) + " is no file of Apache Kafka");
      } else if (name.endsWith(".log.swap") && KafkaFiles.segment(name)) {
        swaps.add(KafkaFiles.offset(name));
      } else if (name.endsWith(".cleaned") && KafkaFiles.beginsWithOffset(name)) {
        firstCleaned = Math.min(firstCleaned, KafkaFiles.offset(name));
      }
    }
    for (long base : swaps) {
      DiskFile swap = SegmentFiles.file(folder, base, "log.swap");
      boolean isRead = swap.equals(segments.present().get(base));
      // Kafka deletes the swap files from the first unfinished one on, and adopts the others.
      boolean deleted = base >= firstCleaned;
      boolean expected =
          swaps.size() == 1
              && base < segments.present().lastKey()
              && (isRead || checkpoints.cleaned().offset(id).isPresent());
      if (deleted ? isRead : !expected) {
        damage(base, swap + " may replace records, or be deleted");
      }
    }
  }

  private void checkStart(
      ReplicaLog log, long firstSegment, NavigableMap<Integer, Long> epochStarts) {
    long start = checkpoints.logStarts().offset(id).orElse(0L);
    if (start > log.startOffset()) {
      damage(
          log.startOffset(),
          "%s would begin at offset %d, by a checkpoint that its files contradict"
              .formatted(folder, start));
    }
    if (!epochStarts.isEmpty()) {
      // Kafka moves the first entry along whenever it deletes segments.
      start = Math.max(start, epochStarts.firstEntry().getValue());
    }
    boolean hadEpochs = !epochStarts.isEmpty() || !log.epochs().isEmpty();
    if (hadEpochs && start < firstSegment) {
      missingStart =
          Optional.of(
              new LogFlaw(LogFlaw.Kind.HOLE, start, firstSegment, lacks(start, firstSegment)));
    }
  }

  /** A closed segment ends where the next begins, unless the cleaner has been there. */
  private void checkEnd(long base, DiskFile file, long next) {
    if (!unchecked.containsKey(base)) {
      return;
    }
    try (Segment segment = Segment.forEnds(base, file)) {
      BatchHeader last = new SegmentEnds(segment, cache).lastOfClosed(flushed(next));
      long end = last == null ? base : last.nextOffset();
      Optional<Long> cleaned = checkpoints.cleaned().offset(id);
      boolean compacted =
          cleaned.isPresent() && (cleaned.get() >= next || file.name().endsWith(".swap"));
      boolean zeroed = end < next && (last == null ? 0 : last.end()) < file.stat().size();
      if (segment.damaged() || zeroed) {
        damage(Math.min(end, segment.firstDamage()), file + " is damaged");
      } else if (end > next && !file.name().endsWith(".swap")) {
        damage(next, file + " overlaps the next segment");
      } else if (end < next && !compacted) {
        flaws.add(new LogFlaw(LogFlaw.Kind.GAP, end, next, lacks(end, next)));
      }
      if (last != null) {
        sample(last);
        checkTimeIndex(base, next, last.maxTimestamp());
      }
    } catch (IOException | UncheckedIOException | KafkaException e) {
      failed(base, e);
    }
    unchecked.remove(base);
  }

  /** Without a recovery, Kafka looks for the log end from the last entry of this index on. */
  private void checkActiveIndex(long base, DiskFile segment) throws IOException {
    DiskFile index = SegmentFiles.file(folder, base, "index");
    int position = index.lastEntry(OffsetIndex.ENTRY_BYTES).map(entry -> entry.getInt(4)).orElse(0);
    if (position < 0 || position >= Math.max(1, segment.stat().size())) {
      damage(base, index + " points beyond its segment");
    }
  }

  /**
   * Retention takes the age of a segment that is not recovered from the last entry of this index.
   */
  private void checkTimeIndex(long base, long next, long lastTimestampMs) throws IOException {
    DiskFile index = SegmentFiles.file(folder, base, "timeindex");
    if (!flushed(next) || lastTimestampMs <= 0 || !index.exists()) {
      return;
    }
    Optional<long[]> cached = cache.get(SegmentCache.Fact.NEWEST_TIMESTAMP, index);
    long newest =
        cached.isPresent()
            ? cached.get()[0]
            : TimeIndex.lastTimestampMs(index).orElse(lastTimestampMs);
    if (newest == 0) {
      if (base == present.lastKey()) {
        flaws.add(LogFlaw.paddedIndex(base, index.toString()));
      } else {
        // A later reading may skip closed segments, and so cannot prove a repair.
        damage(base, index + " ends in zeros, in a closed segment");
      }
    } else {
      cache.put(SegmentCache.Fact.NEWEST_TIMESTAMP, index, newest);
      // Producers set the timestamps, so the last batch need not be the newest.
      timestamps.merge(next - 1, newest, Math::max);
      if (index.stat().size() >= TimeIndex.ENTRY_BYTES) {
        dated.put(next, true);
      }
    }
  }

  /** Whether Kafka scans one of the log's segments at its next start. */
  boolean isRecovered(long base, NavigableMap<Long, DiskFile> all) {
    long next = Objects.requireNonNullElse(all.higherKey(base), Long.MAX_VALUE);
    return !flushed(next) || !SegmentFiles.file(folder, base, "index").exists();
  }

  private boolean flushed(long endOffset) {
    return checkpoints.recoveryPoints().offset(id).orElse(0L) >= endOffset || closedCleanly();
  }

  boolean closedCleanly() {
    return folder.sibling(KafkaFiles.CLEAN_SHUTDOWN).exists();
  }

  private String lacks(long from, long to) {
    return "%s lacks offsets %d to %d".formatted(folder, from, to - 1);
  }
}
