package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Saves the first batches of committed transactions that begin before a saved range. The leader has
 * them without their marker: an abort there hides them, and the cleaner then deletes them.
 */
public final class TransactionHeads {
  /** The search delays an election. What lies further back is read from the leader later. */
  private static final long SEARCH_BYTES = 256 * 1024 * 1024;

  private static final long FIRST_WINDOW = 256;

  private final ReadAhead.Reader log;
  private final long truncationOffset;

  /** Producers whose transaction may have begun still earlier. */
  private final Set<Long> sought = new HashSet<>();

  private final Map<Long, Long> firstOffsets = new HashMap<>();
  private long bytesRead;

  private TransactionHeads(ReadAhead.Reader log, long truncationOffset) {
    this.log = log;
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

  static void save(Path salvage, SavedRange saved, ReadAhead.Reader log)
      throws IOException, InterruptedException {
    if (saved.range().from() == 0 || saved.range().partition().internal() || !continuesLog(saved)) {
      return;
    }
    TransactionHeads heads = new TransactionHeads(log, saved.range().from());
    Set<Long> decided = new HashSet<>();
    SavedBatches.forEach(
        salvage,
        saved,
        batch -> {
          if (batch.isTransactional()
              && isBoundary(batch)
              && decided.add(batch.producerId())
              && batch.isControlBatch()
              && TransactionOutcomes.marker(batch) == Kind.COMMIT_MARKER) {
            heads.sought.add(batch.producerId());
          }
        });
    heads.search();
    if (!heads.firstOffsets.isEmpty()) {
      heads.copyTo(file(salvage, saved));
    }
  }

  /** No transaction reaches back beyond its producer's previous marker or first sequence. */
  private static boolean isBoundary(RecordBatch batch) {
    return batch.isControlBatch() || batch.baseSequence() == 0;
  }

  /** Reads backwards, in windows that double. */
  private void search() throws InterruptedException {
    long to = truncationOffset;
    for (long window = FIRST_WINDOW;
        !sought.isEmpty() && to > 0 && bytesRead < SEARCH_BYTES;
        window *= 2) {
      long from = Math.max(0, to - window);
      Map<Long, Long> open = new HashMap<>();
      Set<Long> bounded = new HashSet<>();
      read(
          from,
          to,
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

  private void copyTo(Path file) throws IOException, InterruptedException {
    Path unfinished = file.resolveSibling(file.getFileName() + ".tmp");
    try (FileOutputStream out =
        new FileOutputStream(PrivateFiles.createIfMissing(unfinished).toFile())) {
      read(
          Collections.min(firstOffsets.values()),
          truncationOffset,
          batch -> {
            if (batch.baseOffset() >= firstOffsets.getOrDefault(batch.producerId(), Long.MAX_VALUE)
                && batch.lastOffset() < truncationOffset
                && batch.isValid()) {
              ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
              batch.writeTo(bytes);
              try {
                out.write(bytes.array());
              } catch (IOException e) {
                throw new SalvageException("%s cannot be written".formatted(unfinished), e);
              }
            }
          });
      out.getFD().sync();
    }
    Utils.atomicMoveWithFallback(unfinished, file);
  }

  private void read(long from, long to, Consumer<RecordBatch> visitor) throws InterruptedException {
    for (long position = from; position < to; ) {
      LogChunk chunk = log.read(position);
      bytesRead += chunk.batches().remaining();
      long next = chunk.startOffset();
      for (RecordBatch batch : MemoryRecords.readableRecords(chunk.batches()).batches()) {
        if (batch.baseOffset() < to) {
          visitor.accept(batch);
        }
        next = batch.nextOffset();
      }
      position = next > position ? next : to;
    }
  }
}
