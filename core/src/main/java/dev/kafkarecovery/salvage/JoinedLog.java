package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * A truncated log, put together from copied segments, saved files and a broker's own log. It is
 * saved as one range, so that a transaction and its marker are read together.
 */
public final class JoinedLog implements LogSource {
  private static final int SCAN_BYTES = 1024 * 1024;
  private static final Duration SCAN_TIME_LIMIT = Duration.ofSeconds(10);

  /**
   * A part of the log. Parts may overlap.
   *
   * @param file empty if it is read from the broker of the range, or from its disk
   */
  public record Piece(Offsets offsets, Optional<Path> file) {}

  private final TruncatedRange range;
  private final List<Piece> pieces;
  private final LogSource brokers;
  private final List<Offsets> gaps;

  /** For each file, the positions of offsets at which a read has ended. */
  private final Map<Path, TreeMap<Long, Integer>> positions = new HashMap<>();

  /** Of overlapping pieces, the first is read. */
  public JoinedLog(TruncatedRange range, List<Piece> pieces, LogSource brokers)
      throws InterruptedException {
    this.range = range;
    this.pieces = List.copyOf(pieces);
    this.brokers = brokers;
    gaps =
        new ArrayList<>(
            new Offsets(range.from(), range.to())
                .without(pieces.stream().map(Piece::offsets).toList()));
    long from = range.from();
    for (int i = 0; i < gaps.size(); i++) {
      Offsets gap = gaps.get(i);
      if (gap.to() < range.to()) {
        gaps.set(i, new Offsets(lastWithoutOpenTransaction(from, gap.from()), gap.to()));
      }
      from = gap.to();
    }
  }

  /** The offsets of the range that can be saved. */
  public List<Offsets> held() {
    return new Offsets(range.from(), range.to()).without(gaps);
  }

  /**
   * A marker behind a gap may belong to a later transaction, so none may be open before the gap.
   */
  private long lastWithoutOpenTransaction(long from, long to) throws InterruptedException {
    Set<Long> open = new HashSet<>();
    long settled = from;
    long position = from;
    while (position < to) {
      Observed<LogChunk> answer = read(position, SCAN_BYTES, SCAN_TIME_LIMIT);
      LogChunk chunk =
          answer
              .asOptional()
              .orElseThrow(() ->
                  new SalvageException(
                      "%s cannot be read: %s"
                          .formatted(range.partition(), RangeSaver.text(answer))));
      long next = chunk.startOffset();
      for (RecordBatch batch : MemoryRecords.readableRecords(chunk.batches()).batches()) {
        if (batch.isControlBatch()) {
          open.remove(batch.producerId());
        } else if (batch.isTransactional()) {
          open.add(batch.producerId());
        }
        next = batch.nextOffset();
        settled = open.isEmpty() ? next : settled;
      }
      position = next > position ? next : to;
    }
    return open.isEmpty() ? to : settled;
  }

  @Override
  public Observed<LogChunk> readLog(
      TopicPartition partition,
      String topicId,
      int broker,
      long offset,
      int maxBytes,
      Duration timeLimit)
      throws InterruptedException {
    return read(offset, maxBytes, timeLimit);
  }

  private synchronized Observed<LogChunk> read(long offset, int maxBytes, Duration timeLimit)
      throws InterruptedException {
    long limit = range.to();
    for (Offsets gap : gaps) {
      if (gap.from() > offset) {
        limit = Math.min(limit, gap.from());
      } else if (offset < gap.to()) {
        return nothingBefore(gap.to());
      }
    }
    for (Piece piece : pieces) {
      if (piece.offsets().from() <= offset && offset < piece.offsets().to()) {
        if (piece.file().isEmpty()) {
          return brokers.readLog(
              range.partition(), range.topicId(), range.broker(), offset, maxBytes, timeLimit);
        }
        ByteBuffer batches = read(piece.file().get(), new Offsets(offset, limit), maxBytes);
        Activity.current().received(batches.remaining());
        // A segment that was once compacted may end before its last offset.
        return batches.hasRemaining()
            ? Observed.known(new LogChunk(batches, 0, range.to()))
            : nothingBefore(piece.offsets().to());
      }
    }
    // Before the range, where a transaction may have begun, the leader has the same records.
    return offset < range.from()
        ? brokers.readLog(
            range.partition(), range.topicId(), range.leader(), offset, maxBytes, timeLimit)
        : nothingBefore(0);
  }

  private Observed<LogChunk> nothingBefore(long offset) {
    return Observed.known(new LogChunk(ByteBuffer.allocate(0), offset, range.to()));
  }

  private ByteBuffer read(Path file, Offsets wanted, int maxBytes) {
    TreeMap<Long, Integer> known =
        positions.computeIfAbsent(file, any -> new TreeMap<>(Map.of(0L, 0)));
    int start = Objects.requireNonNull(known.floorEntry(wanted.from())).getValue();
    int bytes = 0;
    try {
      FileRecords records = FileRecords.open(file.toFile(), /* mutable= */ false);
      try (FileChannel channel = records.channel()) {
        long next = 0;
        for (RecordBatch batch : records.batchesFrom(start)) {
          if (batch.lastOffset() < wanted.from()) {
            start += batch.sizeInBytes();
          } else if (batch.baseOffset() >= wanted.to()
              || (bytes > 0 && batch.sizeInBytes() > maxBytes - bytes)) {
            break;
          } else {
            bytes += batch.sizeInBytes();
          }
          next = batch.nextOffset();
        }
        if (next > 0) {
          known.put(next, start + bytes);
        }
        ByteBuffer batches = ByteBuffer.allocate(bytes);
        Utils.readFullyOrFail(channel, batches, start, "record batches");
        return batches.flip();
      }
    } catch (IOException | KafkaException e) {
      throw new SalvageException("%s cannot be read".formatted(file), e);
    }
  }
}
