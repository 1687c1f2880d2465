package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.LogChunk;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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
  /** The limit of the search in one log, which delays an election. */
  private static final long SEARCH_BYTES = 256 * 1024 * 1024;

  private static final long FIRST_WINDOW = 256;

  private final ReadAhead.Reader log;

  /** The offset at which the transactions are open in that log. */
  private final long end;

  private final Map<Long, Long> firstOffsets = new HashMap<>();
  private long bytesRead;

  private TransactionHeads(ReadAhead.Reader log, long end) {
    this.log = log;
    this.end = end;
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

  /**
   * Saves the batches for a range whose own files are written.
   *
   * @param notes takes a line if the search of the leader's log ends at its limit
   */
  static void save(Path salvage, SavedRange saved, RangeSaver saver, Consumer<String> notes)
      throws IOException, InterruptedException {
    TruncatedRange range = saved.range();
    if (range.partition().internal() || !continuesLog(saved)) {
      return;
    }
    RangeMarkers markers = new RangeMarkers(range.from());
    List<EpochRange> epochs = new ArrayList<>();
    SavedBatches.forEach(
        salvage,
        saved,
        batch -> {
          markers.add(batch);
          SavedBatches.extend(epochs, batch);
        });
    Map<Long, Short> commits = markers.firstCommits();
    if (commits.isEmpty()) {
      return;
    }
    TransactionHeads shared = new TransactionHeads(saver.reader(range), range.from());
    // A restore reads what lies further back in the shared history from the leader.
    shared.search(commits, 0);
    TransactionHeads revived = inLeader(range, epochs.get(0).epoch(), saver);
    long unsearchedEnd = revived.search(commits, range.from());
    if (unsearchedEnd > range.from()) {
      notes.accept(
          "%s: offsets %d to %d of broker %d were not searched for transactions whose commit markers are truncated, so an abort may hide committed records there"
              .formatted(range.partition(), range.from(), unsearchedEnd - 1, range.leader()));
    }
    if (!shared.firstOffsets.isEmpty() || !revived.firstOffsets.isEmpty()) {
      copy(List.of(shared, revived), file(salvage, saved));
    }
  }

  /** Returns the search for the part of the leader's own history that is older than the range. */
  private static TransactionHeads inLeader(TruncatedRange range, int savedEpoch, RangeSaver saver)
      throws InterruptedException {
    ReadAhead.Reader reader = saver.reader(range.on(range.leader(), range.from(), range.to()));
    ReadAhead.Reader leader =
        offset -> {
          try {
            return reader.read(offset);
          } catch (SalvageException e) {
            throw new SalvageException(
                "the records of a cut transaction could not be read from broker " + range.leader(),
                e);
          }
        };
    long older = range.from();
    long newer = range.leader() == range.broker() ? older : range.leaderEnd().orElse(older);
    // The first probe settles the usual case, in which the leader has no older history.
    for (long probe = older; older < newer; probe = (older + newer) / 2) {
      LogChunk chunk = leader.read(probe);
      RecordBatch batch = MemoryRecords.readableRecords(chunk.batches()).firstBatch();
      if (chunk.startOffset() > probe) {
        older = chunk.startOffset();
      } else if (batch != null && batch.partitionLeaderEpoch() < savedEpoch) {
        older = Math.max(probe + 1, batch.nextOffset());
      } else {
        newer = probe;
      }
    }
    return new TransactionHeads(leader, older);
  }

  /**
   * Reads backwards, in windows that double.
   *
   * @param commits the epoch of each producer's commit marker
   * @return the offset before which such a transaction may have further batches, or else the floor
   */
  private long search(Map<Long, Short> commits, long floor) throws InterruptedException {
    Map<Long, Short> sought = new HashMap<>(commits);
    long to = end;
    for (long window = FIRST_WINDOW;
        !sought.isEmpty() && to > floor && bytesRead < SEARCH_BYTES;
        window *= 2) {
      long from = Math.max(floor, to - window);
      Map<Long, Long> open = new HashMap<>();
      Set<Long> bounded = new HashSet<>();
      read(
          from,
          to,
          batch -> {
            Short markerEpoch = sought.get(batch.producerId());
            if (markerEpoch == null) {
              return;
            }
            boolean belongs =
                !batch.isControlBatch()
                    && TransactionOutcomes.mayEnd(batch.producerEpoch(), markerEpoch);
            if (!belongs || RangeMarkers.isBoundary(batch)) {
              bounded.add(batch.producerId());
              open.remove(batch.producerId());
            }
            if (belongs) {
              open.putIfAbsent(batch.producerId(), batch.baseOffset());
            }
          });
      firstOffsets.putAll(open);
      sought.keySet().removeAll(bounded);
      to = from;
    }
    return sought.isEmpty() ? floor : to;
  }

  private static void copy(List<TransactionHeads> found, Path file)
      throws IOException, InterruptedException {
    Path unfinished = file.resolveSibling(file.getFileName() + ".tmp");
    try (FileOutputStream out =
        new FileOutputStream(PrivateFiles.createIfMissing(unfinished).toFile())) {
      for (TransactionHeads heads : found) {
        heads.copyTo(out);
      }
      out.getFD().sync();
    } catch (UncheckedIOException e) {
      throw new SalvageException(
          "%s cannot be written".formatted(unfinished), Objects.requireNonNull(e.getCause()));
    }
    Utils.atomicMoveWithFallback(unfinished, file);
  }

  /** Copies each producer's batches from its first offset on. */
  private void copyTo(FileOutputStream out) throws InterruptedException {
    read(
        firstOffsets.values().stream().reduce(end, Math::min),
        end,
        batch -> {
          if (batch.baseOffset() >= firstOffsets.getOrDefault(batch.producerId(), Long.MAX_VALUE)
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

  private void read(long from, long to, Consumer<RecordBatch> visitor) throws InterruptedException {
    for (long position = from; position < to; ) {
      LogChunk chunk = log.read(position);
      bytesRead += chunk.batches().remaining();
      long next = chunk.startOffset();
      for (RecordBatch batch : MemoryRecords.readableRecords(chunk.batches()).batches()) {
        if (batch.baseOffset() >= to) {
          return;
        }
        visitor.accept(batch);
        next = batch.nextOffset();
      }
      position = next > position ? next : to;
    }
  }
}
