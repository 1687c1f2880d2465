package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Known;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Observed.Unknown;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads truncated ranges from their brokers and writes them to files. Used by several threads, each
 * with a range of its own.
 */
final class RangeSaver {
  static final String STOPPED = "it was stopped; rerun the command to resume";

  private static final int CHUNK_BYTES = 8 * 1024 * 1024;
  static final long RESERVE_BYTES = 256 * 1024 * 1024;
  private static final int FIRST_CHUNK_BYTES = CHUNK_BYTES / 8;
  private static final int SMALLEST_CHUNK_BYTES = CHUNK_BYTES / 32;

  /** A stop or a kill loses the chunks under way, so each takes about this long. */
  private static final Duration CHUNK_TIME = Duration.ofSeconds(2);

  private static final Duration SILENCE = Duration.ofSeconds(5);
  private static final int ATTEMPTS = 4;

  private final LogSource source;
  private final LongSupplier freeBytes;
  private final BooleanSupplier stop;

  /** Brokers that did not answer, and are not asked any more. */
  private final Map<Integer, String> silent = new ConcurrentHashMap<>();

  private final Map<Integer, Integer> chunkBytes = new ConcurrentHashMap<>();

  /** That of the thread which began the save. */
  private final Activity activity = Activity.current();

  RangeSaver(LogSource source, LongSupplier freeBytes, BooleanSupplier stop) {
    this.source = source;
    this.freeBytes = freeBytes;
    this.stop = stop;
  }

  /**
   * Saves what is missing of a range.
   *
   * @param gaps the offsets that are missing between a disk's segments, which a read passes over
   * @param earlier stands in for the broker where it has the same records
   * @return the offsets that the broker deleted before they could be read
   * @throws SalvageException if not all of it is saved. What is written stays for the next run
   */
  List<Offsets> save(TruncatedRange range, ReplicaFiles files, OffsetSet gaps, EarlierSaves earlier)
      throws IOException, InterruptedException {
    checkSameLog(range, files.last());
    for (Offsets part : files.missing(range)) {
      reuse(range, part, earlier, files);
    }
    List<Offsets> deleted = new ArrayList<>();
    if (files.missing(range).isEmpty()) {
      // An interrupted run may not have forced the names of its files.
      files.finish();
      return deleted;
    }
    copyEach(range, Offsets.setOf(files.missing(range)).minus(gaps), files, deleted);
    // A gap is known only from the ends of segments, so it is read too.
    copyEach(range, Offsets.setOf(files.missing(range)).intersect(gaps), files, deleted);
    OffsetSet lost = Offsets.setOf(files.missing(range)).intersect(gaps);
    deleted.addAll(Offsets.listOf(lost.minus(Offsets.setOf(deleted))));
    deleted.sort(Comparator.comparingLong(Offsets::from));
    return deleted;
  }

  /** Gives each part its own files, since a file counts for every offset that it spans. */
  private void copyEach(
      TruncatedRange range, OffsetSet parts, ReplicaFiles files, List<Offsets> deleted)
      throws IOException, InterruptedException {
    for (Offsets part : Offsets.listOf(parts)) {
      try (ReadAhead chunks = new ReadAhead(offset -> readChunk(range, offset), part.to())) {
        copy(range, part, chunks, files, deleted);
      }
      files.finish();
    }
  }

  /** Copies each file whose last batch the broker still has. */
  private void reuse(TruncatedRange range, Offsets part, EarlierSaves earlier, ReplicaFiles files)
      throws IOException, InterruptedException {
    for (EarlierSaves.ListedFile file : earlier.of(range, part)) {
      LogChunk chunk = read(range, file.listed().lastOffset(), /* maxBytes= */ 1);
      RecordBatch last = MemoryRecords.readableRecords(chunk.batches()).firstBatch();
      if (last != null && file.isIntactUpTo(last)) {
        checkSpace(file.listed().bytes());
        file.copyTo(files, part);
      }
    }
  }

  private static boolean beginsWithEndOf(LogChunk chunk, BatchSummary file) {
    RecordBatch batch = MemoryRecords.readableRecords(chunk.batches()).firstBatch();
    return batch != null && file.endsWith(batch);
  }

  /**
   * Makes the checks with which {@link #save} begins, and writes nothing.
   *
   * @param last the last file that is saved of this replica
   */
  void rehearse(TruncatedRange range, Optional<BatchSummary> last)
      throws IOException, InterruptedException {
    checkSameLog(range, last);
    if (last.filter(file -> file.file().lastOffset() >= range.to() - 1).isEmpty()) {
      checkSpace(1);
    }
  }

  /** Two logs that have one batch in common are the same up to there. */
  private void checkSameLog(TruncatedRange range, Optional<BatchSummary> last)
      throws IOException, InterruptedException {

    if (last.isPresent()) {
      long offset = last.get().file().lastOffset();
      LogChunk chunk = read(range, offset, /* maxBytes= */ 1);
      if (chunk.startOffset() <= offset && !beginsWithEndOf(chunk, last.get())) {
        throw SalvageException.useNewDirectory(
            "its log no longer contains the records saved earlier");
      }
    }
  }

  private void copy(
      TruncatedRange range,
      Offsets missing,
      ReadAhead chunks,
      ReplicaFiles files,
      List<Offsets> deleted)
      throws IOException, InterruptedException {
    long position = missing.from();
    long end = range.to();
    while (position < missing.to()) {
      LogChunk chunk = chunks.read(position);
      if (chunk.endOffset() < range.to()) {
        throw new SalvageException(
            "its log ends at %d, and ended at %d when the election was decided"
                .formatted(chunk.endOffset(), range.to()));
      }
      if (chunk.endOffset() != end && end == range.to()) {
        // The broker has begun to lead or follow. Two histories must not be joined in one save.
        files.finish();
        checkSameLog(range, files.last());
        end = chunk.endOffset();
      }
      if (chunk.startOffset() > position) {
        deleted.add(new Offsets(position, Math.min(missing.to(), chunk.startOffset())));
        position = chunk.startOffset();
        // Between two files the gap is found, and reported, by later runs as well.
        files.finish();
      } else if (chunk.batches().hasRemaining()) {
        checkSpace(chunk.batches().remaining());
        position = files.append(chunk.batches(), missing.to());
      } else {
        // Compaction can remove the last records before the end of a log.
        position = missing.to();
      }
    }
  }

  private void checkSpace(long bytes) {
    long free = freeBytes.getAsLong();
    if (free - RESERVE_BYTES < bytes) {
      throw new SalvageException(
          ("the disk has %s left, and %s must stay free: free up space, then rerun the"
                  + " command to resume")
              .formatted(Utils.formatBytes(free), Utils.formatBytes(RESERVE_BYTES)));
    }
  }

  private LogChunk readChunk(TruncatedRange range, long offset) throws InterruptedException {
    int bytes = chunkBytes.getOrDefault(range.broker(), FIRST_CHUNK_BYTES);
    long began = System.nanoTime();
    LogChunk chunk = read(range, offset, bytes);
    Duration took = Ticker.SYSTEM.since(began);
    if (took.compareTo(CHUNK_TIME) > 0) {
      chunkBytes.put(range.broker(), Math.max(SMALLEST_CHUNK_BYTES, bytes / 2));
    } else if (took.compareTo(CHUNK_TIME.dividedBy(2)) < 0
        && chunk.batches().remaining() > bytes / 2) {
      chunkBytes.put(range.broker(), Math.min(CHUNK_BYTES, bytes * 2));
    }
    return chunk;
  }

  /** Reads the log of a range's replica in small chunks. */
  ReadAhead.Reader reader(TruncatedRange range) {
    return offset -> read(range, offset, CHUNK_BYTES / 8);
  }

  private LogChunk read(TruncatedRange range, long offset, int maxBytes)
      throws InterruptedException {
    int broker = range.broker();
    for (int attempt = 1; ; attempt++) {
      String silence = stop.getAsBoolean() ? STOPPED : silent.get(broker);
      if (silence != null) {
        throw new SalvageException(silence);
      }
      Observed<LogChunk> answer =
          new BackgroundTask<>(
                  "save-read",
                  activity,
                  () ->
                      source.readLog(
                          range.partition(), range.topicId(), broker, offset, maxBytes, SILENCE))
              .getUnless(stop)
              .orElseThrow(() -> new SalvageException(STOPPED));
      if (answer instanceof Known<LogChunk> known) {
        return known.value();
      }
      if (!answer.isUnknown(Reason.NOT_RESPONDING) && !answer.isUnknown(Reason.UNREACHABLE)) {
        throw new SalvageException(text(answer));
      }
      if (attempt == ATTEMPTS) {
        silent.put(broker, text(answer));
      }
    }
  }

  /** Such as {@code no answer within 5 s}. */
  static String text(Observed<?> log) {
    Unknown<?> why = log.why().orElseThrow();
    return why.detail().isEmpty() ? why.reason().toString() : why.detail();
  }
}
