package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Works out the start, end and leader epochs of one log from its files. The batches are the
 * authority; a checkpoint counts only as far as they do not contradict it
 * (docs/reference/stopped-brokers.md).
 */
final class LogScan {
  /** The default {@code log.flush.start.offset.checkpoint.interval.ms}. */
  private static final Duration LOG_START_INTERVAL = Duration.ofMinutes(1);

  private final TopicPartition id;
  private final DiskFile folder;
  private final SegmentFiles segments;
  private final DirectoryCheckpoints directory;
  private final Checkpoint epochFile;
  private final Set<String> damage;
  private final LogFlawCollector plain;
  private final SegmentCache cache;
  private OptionalLong mayBePurgedBefore = OptionalLong.empty();

  /**
   * @param damage takes each sign that the log held more than can be read
   */
  LogScan(
      TopicPartition id,
      DiskFile folder,
      SegmentFiles segments,
      DirectoryCheckpoints directory,
      Checkpoint epochFile,
      Set<String> damage,
      LogFlawCollector plain,
      SegmentCache cache) {
    this.cache = cache;
    this.plain = plain;
    this.id = id;
    this.folder = folder;
    this.segments = segments;
    this.directory = directory;
    this.epochFile = epochFile;
    this.damage = damage;
  }

  /**
   * Reads the first batch and the last; others only if the epoch checkpoint is unusable.
   *
   * @param tiered the topic's {@code remote.storage.enable}, if known
   */
  Observed<ReplicaLog> read(Optional<Boolean> tiered) throws IOException {
    segments.missing().values().forEach(file -> damage.add("missing: " + file));
    BatchHeader last = lastBatch();
    long end = Math.max(segments.present().lastKey(), last == null ? 0 : last.nextOffset());
    checkEnd(end);
    BatchHeader first = last == null ? null : firstBatch();
    long localStart = segments.present().firstKey();
    long start = start(first, end, tiered.orElse(true));
    boolean noEpochs = epochFile.offsets().isEmpty();
    if (noEpochs
        && tiered.orElse(false)
        && directory.logStarts().offset(id).orElse(0L) < localStart) {
      String why =
          "the offsets before %d are in tiered storage, and cannot be compared without %s"
              .formatted(localStart, folder.resolve(LogFolder.EPOCH_FILE));
      if (last == null) {
        return Observed.unknown(Reason.FAILED, why);
      }
      damage.add(why);
    }
    if (start >= end || (last == null && start >= localStart)) {
      return Observed.known(new ReplicaLog(end, end, List.of(), end, OptionalLong.empty()));
    }
    ReplicaLog log =
        new ReplicaLog(
                start,
                end,
                epochs(first, last, start, end),
                // Without a checkpoint, everything may be committed.
                Math.min(directory.highWatermarks().offset(id).orElse(end), end),
                last == null || last.maxTimestamp() < 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(last.maxTimestamp()))
            .offloadedBefore(localStart)
            .possiblyPurgedBefore(mayBePurgedBefore)
            .sparseIf(
                (last != null && last.transactional()) || (first != null && first.transactional()));
    return Observed.known(losesEpochs(log, first) ? log.withEpochsLost() : log);
  }

  /** Whether Kafka would load this log without the leader epochs of its first records. */
  private boolean losesEpochs(ReplicaLog log, @Nullable BatchHeader first) {
    if (epochFile.offsets().isEmpty()) {
      // Kafka rebuilds an epoch file only from the segments that it recovers.
      return !log.epochs().isEmpty()
          && !plain.isRecovered(segments.present().firstKey(), segments.present());
    }
    // Kafka drops an entry at the log end on loading, and a recovery adds none before the first.
    long entry = epochFile.epochStarts().firstEntry().getValue();
    return entry >= log.endOffset() || beginsLate(entry, first, log.startOffset());
  }

  /** Whether records with a leader epoch come before the first entry of the epoch file. */
  private static boolean beginsLate(long entry, @Nullable BatchHeader first, long start) {
    return first != null && first.epoch() >= 0 && entry > Math.max(start, first.baseOffset());
  }

  private interface SegmentRead {
    @Nullable BatchHeader from(Segment segment) throws IOException;
  }

  /** Visits segments until one gives a batch. */
  private @Nullable BatchHeader search(Map<Long, DiskFile> files, SegmentRead read)
      throws IOException {
    for (Map.Entry<Long, DiskFile> file : files.entrySet()) {
      try (Segment segment = Segment.forEnds(file.getKey(), file.getValue())) {
        BatchHeader found = read.from(segment);
        boolean active = file.getKey().equals(segments.present().lastKey());
        if (segment.damaged() && plain.damaged(segment, file.getValue(), active)) {
          damage.add("damaged: " + file.getValue());
        }
        if (found != null) {
          plain.sample(found);
          return found;
        }
      }
    }
    return null;
  }

  private @Nullable BatchHeader lastBatch() throws IOException {
    return search(
        segments.present().descendingMap(),
        segment -> new SegmentEnds(segment, cache).lastOfLog(plain.mayLackWrites(segment.file())));
  }

  private @Nullable BatchHeader firstBatch() {
    try {
      return search(segments.present(), segment -> new SegmentEnds(segment, cache).first());
    } catch (IOException e) {
      // An unreadable old segment must not hide the newer ones.
      plain.failed(segments.present().firstKey(), e);
      if (plain.anyDamage()) {
        damage.add(DiskFile.reason(e));
      }
      return null;
    }
  }

  /**
   * A log that ends before one of its checkpoints was longer, and is not plain. Its file is damaged
   * only if no truncation since that checkpoint can explain the end.
   */
  private void checkEnd(long end) throws IOException {
    long flushed = directory.recoveryPoints().offset(id).orElse(0L);
    long committed = directory.highWatermarks().offset(id).orElse(0L);
    long reached = Math.max(flushed, committed);
    for (long epochStart : epochFile.offsets().values()) {
      reached = Math.max(reached, epochStart);
    }
    if (end >= reached) {
      return;
    }
    String fault = "ends at offset %d, and a checkpoint has %d".formatted(end, reached);
    plain.damage(end, folder + " " + fault);
    DiskFile active = segments.present().lastEntry().getValue();
    boolean unchangedSinceCommit =
        directory.highWatermarks().writtenAfter(active.stat().modified().plusSeconds(1));
    if (end < flushed || (end < committed && unchangedSinceCommit)) {
      damage.add("damaged: " + active + " " + fault);
    }
  }

  /**
   * Kafka moves the first entry of the epoch checkpoint with the log start at once, and writes the
   * log start checkpoint up to a minute later.
   */
  private long start(@Nullable BatchHeader first, long end, boolean mayBeTiered)
      throws IOException {
    long localStart = segments.present().firstKey();
    long start = directory.logStarts().offset(id).filter(offset -> offset <= end).orElse(0L);
    if (epochFile.offsets().isEmpty()) {
      return Math.max(start, localStart);
    }
    long byEpochs = epochFile.epochStarts().firstEntry().getValue();
    Instant epochsWritten = epochFile.written().orElseThrow();
    if (byEpochs <= start) {
      // A truncation can lower the log start.
      start =
          directory.logStarts().written().filter(epochsWritten::isAfter).isPresent()
              ? byEpochs
              : start;
    } else if (byEpochs <= localStart) {
      start = byEpochs;
    } else if (byEpochs <= end && first != null && mayBeDeleted(byEpochs, first, epochsWritten)) {
      if (mayHaveStartedAt(byEpochs, first)) {
        mayBePurgedBefore = OptionalLong.of(byEpochs);
      } else {
        start = byEpochs;
      }
    }
    return mayBeTiered && byEpochs < localStart ? start : Math.max(start, localStart);
  }

  /**
   * Whether batches before the first epoch entry may have been deleted. They were not if they
   * predate leader epochs, or if a later log start checkpoint keeps them, as after the epoch file
   * was rebuilt.
   */
  private boolean mayBeDeleted(long offset, BatchHeader first, Instant epochsWritten) {
    // A clean shutdown writes the log starts as they are.
    Instant current =
        plain.closedCleanly() ? epochsWritten : epochsWritten.plus(LOG_START_INTERVAL);
    return first.baseOffset() < offset
        && first.epoch() >= 0
        && !directory.logStarts().writtenAfter(current);
  }

  /**
   * Whether the broker may have loaded this log with that end, so that a lost epoch file would
   * begin there. A start leaves a producer snapshot, until the next one removes it, and a leader
   * begins a new epoch.
   */
  private boolean mayHaveStartedAt(long offset, BatchHeader first) throws IOException {
    if (SegmentFiles.file(folder, offset, "snapshot").exists()) {
      return true;
    }
    int epoch = epochFile.epochStarts().firstKey();
    if (first.epoch() >= epoch) {
      return false;
    }
    NavigableMap<Integer, Long> written = new TreeMap<>();
    scanEpochs(written);
    return written.getOrDefault(epoch, Long.MAX_VALUE) >= offset;
  }

  /** All leader epochs with their ends, newest first; none for message format v0 or v1. */
  private List<EpochEnd> epochs(
      @Nullable BatchHeader first, @Nullable BatchHeader last, long start, long end)
      throws IOException {
    if (last != null && last.epoch() < 0) {
      return List.of();
    }
    NavigableMap<Integer, Long> starts = epochFile.epochStarts();
    // A leader records its epoch before it writes anything.
    starts.values().removeIf(offset -> offset >= end);
    if (last != null
        && (starts.isEmpty()
            || starts.lastKey() != last.epoch()
            || starts.lastEntry().getValue() >= last.nextOffset()
            || beginsLate(starts.firstEntry().getValue(), first, start))) {
      scanEpochs(starts);
    }
    List<EpochEnd> epochs = new ArrayList<>();
    long until = end;
    for (Map.Entry<Integer, Long> entry : starts.descendingMap().entrySet()) {
      epochs.add(new EpochEnd(entry.getKey(), until));
      until = entry.getValue();
    }
    return List.copyOf(epochs);
  }

  /** Replaces the checkpoint's entries for the local segments by what the batches say. */
  private void scanEpochs(NavigableMap<Integer, Long> starts) throws IOException {
    starts.values().removeIf(offset -> offset >= segments.present().firstKey());
    var unused =
        search(
            segments.present(),
            segment -> {
              new EpochScan(segment, starts).run(new SegmentEnds(segment, cache));
              return null;
            });
  }
}
