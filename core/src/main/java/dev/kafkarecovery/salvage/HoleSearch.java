package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a part of a leader's log, and finds the offsets that a consumer would not get. */
public final class HoleSearch {
  /** Keeps the search within a small heap. */
  private static final int MOST_GAPS = 2_000_000;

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
   * Reads a range from its leader, and adds each run of offsets that the log skips. A corrupt batch
   * ends the search, and counts as a run without an end.
   *
   * @return the offsets of each leader epoch, by the batches
   * @throws SalvageException if the log cannot be read, or the search was stopped
   */
  public List<EpochRange> gaps(TruncatedRange range, List<Offsets> found)
      throws InterruptedException {
    Consumer<Offsets> add =
        gap -> {
          if (found.size() == MOST_GAPS) {
            throw new SalvageException("its leader skips offsets in too many places");
          }
          found.add(gap);
        };
    List<EpochRange> epochs = new ArrayList<>();
    new LogWalk(leaderOf(range), add, batch -> SavedBatches.extend(epochs, batch))
        .run(range.from(), range.to())
        .ifPresent(corrupt -> found.add(new Offsets(corrupt, Long.MAX_VALUE)));
    return epochs;
  }

  /** Returns the time of the batch at an offset of the range's leader; -1 if it has none there. */
  public long timestampAt(TruncatedRange range, long offset) throws InterruptedException {
    AtomicLong time = new AtomicLong(-1);
    var unused =
        new LogWalk(leaderOf(range), gap -> {}, batch -> time.set(batch.maxTimestamp()))
            .run(offset, offset + 1);
    return time.get();
  }

  /** Whether the range's leader has records where another replica has this hole. */
  public boolean serves(TruncatedRange range, Offsets hole) throws InterruptedException {
    return beginsBefore(leaderOf(range).read(hole.from()), hole.to());
  }

  /** Whether that leader has every offset of a hole, or a corrupt batch intact. */
  public boolean fills(TruncatedRange range, Offsets hole) throws InterruptedException {
    long end = hole.to() == Long.MAX_VALUE ? hole.from() + 1 : hole.to();
    AtomicBoolean skips = new AtomicBoolean();
    // A walk passes over what retention has deleted.
    return serves(range, hole)
        && new LogWalk(leaderOf(range), gap -> skips.set(true), batch -> {})
            .run(hole.from(), end)
            .isEmpty()
        && !skips.get();
  }

  private ReadAhead.Reader leaderOf(TruncatedRange range) {
    return reader.reader(range.on(range.leader(), range.from(), range.to()));
  }

  /**
   * Returns those of a leader's {@link #gaps} that cost records which the range's own broker has,
   * in order.
   *
   * @throws SalvageException if a log cannot be read, or the search was stopped
   */
  public List<Offsets> holes(TruncatedRange range, List<Offsets> gaps, boolean compacted)
      throws InterruptedException {
    List<Offsets> skipped = new ArrayList<>(gaps);
    skipped.removeIf(gap -> gap.to() <= range.from() || gap.from() >= range.to());
    Optional<Offsets> corrupt =
        skipped.stream().filter(gap -> gap.to() == Long.MAX_VALUE).findFirst();
    corrupt.ifPresent(skipped::remove);
    List<Offsets> holes =
        new ArrayList<>(
            compacted
                ? notCleaned(range, skipped, corrupt.map(Offsets::from).orElse(Long.MAX_VALUE))
                : filled(range, skipped));
    corrupt.ifPresent(holes::add);
    return holes;
  }

  /** Returns those of a leader's gaps in which the range's own broker has a batch. */
  private List<Offsets> filled(TruncatedRange range, List<Offsets> gaps)
      throws InterruptedException {
    List<Offsets> filled = new ArrayList<>();
    for (Offsets gap : gaps) {
      if (hasBatchIn(
          range, new Offsets(Math.max(gap.from(), range.from()), Math.min(gap.to(), range.to())))) {
        filled.add(gap);
      }
    }
    return filled;
  }

  /**
   * Returns those of a compacted leader's gaps that the cleaner cannot have made.
   *
   * @param readable the offset up to which the leader's log can be read
   */
  private List<Offsets> notCleaned(TruncatedRange range, List<Offsets> gaps, long readable)
      throws InterruptedException {
    if (gaps.isEmpty()) {
      return List.of();
    }
    RemovedKeys keys = new RemovedKeys(gaps);
    keys.readDisk(reader.reader(range), Math.max(range.from(), gaps.get(0).from()), range.to());
    keys.readLeader(leaderOf(range), range.from(), readable);
    return keys.holes();
  }

  /** Whether a chunk begins with an intact batch before this offset. */
  public static boolean beginsBefore(LogChunk chunk, long offset) {
    return firstBatch(chunk).filter(first -> first.from() < offset).isPresent();
  }

  /** Returns the epoch and the offsets of a chunk's first batch; empty unless it is intact. */
  public static Optional<EpochRange> firstBatch(LogChunk chunk) {
    try {
      return Optional.ofNullable(MemoryRecords.readableRecords(chunk.batches()).firstBatch())
          .filter(RecordBatch::isValid)
          .map(first ->
              new EpochRange(first.partitionLeaderEpoch(), first.baseOffset(), first.nextOffset()));
    } catch (KafkaException | IllegalArgumentException damaged) {
      return Optional.empty();
    }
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
