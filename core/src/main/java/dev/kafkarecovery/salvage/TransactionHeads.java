package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Saves the batches of committed transactions that the leader has without their marker, which is in
 * a saved range: an abort there hides them, and the cleaner then deletes them. They lie before the
 * range, or in an older history that the election brings back.
 */
public final class TransactionHeads {
  /** The search delays an election. What lies further back is read from the leader later. */
  private static final long SEARCH_BYTES = 256 * 1024 * 1024;

  private static final long FIRST_WINDOW = 256;

  private final ReadAhead.Reader log;
  private final ReadAhead.Reader leader;
  private final long truncationOffset;

  /** The producer epoch of each commit marker whose transaction began outside the range. */
  private final Map<Long, Short> committed = new HashMap<>();

  private final Map<Long, Long> firstOffsets = new HashMap<>();

  /** The same in the leader's own history, where those batches end before {@link #revivedEnd}. */
  private final Map<Long, Long> firstRevived = new HashMap<>();

  private long revivedEnd;
  private long bytesRead;

  private TransactionHeads(ReadAhead.Reader log, ReadAhead.Reader leader, long truncationOffset) {
    this.log = log;
    this.leader = leader;
    this.truncationOffset = truncationOffset;
  }

  private static Path file(Path salvage, SavedRange saved) {
    return saved.directory(salvage).resolve("before-" + saved.range().from() + ".transactions");
  }

  /** Visits the batches that were saved for a range. */
  public static void forEach(Path salvage, SavedRange saved, Consumer<RecordBatch> visitor) {
    Path path = file(salvage, saved);
    if (Files.exists(path)) {
      try (FileRecords file = FileRecords.open(path.toFile(), /* mutable= */ false)) {
        file.batches().forEach(visitor);
      } catch (IOException e) {
        throw new SalvageException("%s cannot be read".formatted(path), e);
      }
    }
  }

  /** Whether the first markers of a range end the transactions that are open before it. */
  public static boolean continuesLog(SavedRange saved) {
    return saved.deleted().isEmpty() && saved.abandonedFrom() > saved.range().from();
  }

  static void save(Path salvage, SavedRange saved, RangeSaver saver)
      throws IOException, InterruptedException {
    TruncatedRange range = saved.range();
    if (range.partition().internal() || !continuesLog(saved)) {
      return;
    }
    TransactionHeads heads =
        new TransactionHeads(
            saver.reader(range),
            saver.reader(range.on(range.leader(), range.from(), range.to())),
            range.from());
    Set<Long> decided = new HashSet<>();
    SavedBatches.forEach(
        salvage,
        saved,
        batch -> {
          if (isBoundary(batch)
              && decided.add(batch.producerId())
              && batch.isControlBatch()
              && TransactionOutcomes.marker(batch) == Kind.COMMIT_MARKER) {
            heads.committed.put(batch.producerId(), batch.producerEpoch());
          }
        });
    if (heads.committed.isEmpty()) {
      return;
    }
    heads.search();
    if (range.leader() != range.broker() && range.leaderEnd().orElse(0) > range.from()) {
      heads.searchLeader(
          SavedBatches.epochs(salvage, saved).get(0).epoch(), range.leaderEnd().orElseThrow());
    }
    if (!heads.firstOffsets.isEmpty() || !heads.firstRevived.isEmpty()) {
      heads.copyTo(file(salvage, saved));
    }
  }

  /** No transaction reaches back beyond its producer's previous marker or first sequence. */
  static boolean isBoundary(RecordBatch batch) {
    return batch.isTransactional() && (batch.isControlBatch() || batch.baseSequence() == 0);
  }

  /** Reads backwards, in windows that double. */
  private void search() throws InterruptedException {
    Set<Long> sought = new HashSet<>(committed.keySet());
    long to = truncationOffset;
    for (long window = FIRST_WINDOW;
        !sought.isEmpty() && to > 0 && bytesRead < SEARCH_BYTES;
        window *= 2) {
      long from = Math.max(0, to - window);
      Map<Long, Long> open = new HashMap<>();
      Set<Long> bounded = new HashSet<>();
      read(
          log,
          from,
          to,
          Integer.MAX_VALUE,
          batch -> {
            if (sought.contains(batch.producerId())) {
              if (isBoundary(batch)) {
                bounded.add(batch.producerId());
                open.remove(batch.producerId());
              }
              if (!batch.isControlBatch()) {
                open.putIfAbsent(batch.producerId(), batch.baseOffset());
              }
            }
          });
      firstOffsets.putAll(open);
      sought.removeAll(bounded);
      to = from;
    }
  }

  /** Finds the transactions that are open where the leader's epochs reach that of the range. */
  private void searchLeader(int savedEpoch, long leaderEnd) throws InterruptedException {
    read(
        leader,
        truncationOffset,
        leaderEnd,
        savedEpoch,
        batch -> {
          Short markerEpoch = committed.get(batch.producerId());
          if (markerEpoch == null) {
            return;
          }
          if (batch.isControlBatch()
              || !TransactionOutcomes.mayEnd(batch.producerEpoch(), markerEpoch)) {
            firstRevived.remove(batch.producerId());
          } else {
            firstRevived.putIfAbsent(batch.producerId(), batch.baseOffset());
            revivedEnd = batch.nextOffset();
          }
        });
  }

  private void copyTo(Path file) throws IOException, InterruptedException {
    Path unfinished = file.resolveSibling(file.getFileName() + ".tmp");
    try (FileOutputStream out =
        new FileOutputStream(PrivateFiles.createIfMissing(unfinished).toFile())) {
      copy(log, firstOffsets, truncationOffset, out);
      copy(leader, firstRevived, revivedEnd, out);
      out.getFD().sync();
    } catch (UncheckedIOException e) {
      throw new SalvageException(
          "%s cannot be written".formatted(unfinished), Objects.requireNonNull(e.getCause()));
    }
    Utils.atomicMoveWithFallback(unfinished, file);
  }

  /** Copies each producer's batches from its first offset on. */
  private void copy(ReadAhead.Reader source, Map<Long, Long> first, long end, FileOutputStream out)
      throws InterruptedException {
    read(
        source,
        first.values().stream().reduce(end, Math::min),
        end,
        Integer.MAX_VALUE,
        batch -> {
          if (batch.baseOffset() >= first.getOrDefault(batch.producerId(), Long.MAX_VALUE)
              && batch.lastOffset() < end
              && batch.isValid()) {
            ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
            batch.writeTo(bytes);
            try {
              out.write(bytes.array());
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        });
  }

  /** Visits the batches up to an offset, or up to the first of a leader epoch. */
  private void read(
      ReadAhead.Reader source, long from, long to, int epoch, Consumer<RecordBatch> visitor)
      throws InterruptedException {
    for (long position = from; position < to; ) {
      LogChunk chunk = source.read(position);
      bytesRead += chunk.batches().remaining();
      long next = chunk.startOffset();
      for (RecordBatch batch : MemoryRecords.readableRecords(chunk.batches()).batches()) {
        if (batch.baseOffset() >= to || batch.partitionLeaderEpoch() >= epoch) {
          return;
        }
        visitor.accept(batch);
        next = batch.nextOffset();
      }
      position = next > position ? next : to;
    }
  }
}
