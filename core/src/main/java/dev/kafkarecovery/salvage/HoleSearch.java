package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a part of a leader's log, and finds the offsets that a consumer would not get. */
public final class HoleSearch {
  private final RangeSaver reader;

  public HoleSearch(LogSource source, BooleanSupplier stop) {
    reader =
        new RangeSaver(
            (id, topicId, broker, offset, bytes, limit) ->
                asBytes(source.readLog(id, topicId, broker, offset, bytes, limit)),
            () -> 0,
            stop);
  }

  /**
   * Damage that the broker notices counts like damage that it passes on: as bytes that are no
   * batch.
   */
  private static Observed<LogChunk> asBytes(Observed<LogChunk> answer) {
    return answer.equals(LogChunk.CORRUPT)
        ? Observed.known(new LogChunk(ByteBuffer.allocate(1), 0, Long.MAX_VALUE))
        : answer;
  }

  /**
   * Passes on each run of offsets that the leader skips, and in which the range's own broker has a
   * batch. A corrupt batch ends the search, and counts as a run without an end.
   *
   * @param compacted whether skipped offsets may be the cleaner's work, and so prove nothing
   * @throws SalvageException if a log cannot be read, or the search was stopped
   */
  public void run(TruncatedRange range, boolean compacted, Consumer<Offsets> found)
      throws InterruptedException {
    ReadAhead.Reader leader =
        reader.reader(
            new TruncatedRange(
                range.partition(),
                range.topicId(),
                range.leader(),
                range.leader(),
                range.from(),
                range.to(),
                range.leaderEnd()));
    long next = range.from();
    while (next < range.to()) {
      LogChunk chunk = leader.read(next);
      if (chunk.startOffset() > next) {
        // Retention has overtaken the search.
        next = chunk.startOffset();
        continue;
      }
      List<Offsets> skipped = new ArrayList<>();
      long reached = chunk.batches().hasRemaining() ? walk(chunk, next, skipped) : range.to();
      if (!chunk.batches().hasRemaining()) {
        skipped.add(new Offsets(next, range.to()));
      }
      for (Offsets gap : skipped) {
        Offsets shared = new Offsets(gap.from(), Math.min(gap.to(), range.to()));
        if (!compacted && shared.from() < shared.to() && hasBatchIn(range, shared)) {
          found.accept(gap);
        }
      }
      if (reached == next) {
        found.accept(new Offsets(next, Long.MAX_VALUE));
        return;
      }
      next = reached;
    }
  }

  /** Returns the offset after the intact batches with which a chunk begins. */
  private static long walk(LogChunk chunk, long from, List<Offsets> skipped) {
    long next = from;
    try {
      for (RecordBatch batch : MemoryRecords.readableRecords(chunk.batches()).batches()) {
        if (!batch.isValid() || batch.nextOffset() <= next) {
          break;
        }
        if (batch.baseOffset() > next) {
          skipped.add(new Offsets(next, batch.baseOffset()));
        }
        next = batch.nextOffset();
      }
    } catch (KafkaException | IllegalArgumentException damaged) {
      // The next chunk begins with the damaged batch, and gets no further.
    }
    return next;
  }

  private boolean hasBatchIn(TruncatedRange range, Offsets gap) throws InterruptedException {
    long from = gap.from();
    LogChunk chunk = reader.reader(range).read(from);
    // A disk that has a hole too answers with the offset behind it.
    if (chunk.startOffset() > from) {
      return chunk.startOffset() < gap.to();
    }
    RecordBatch first = MemoryRecords.readableRecords(chunk.batches()).firstBatch();
    return first != null && first.baseOffset() < gap.to();
  }
}
