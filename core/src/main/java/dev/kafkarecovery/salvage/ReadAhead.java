package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogChunk;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** Fetches the next chunk of a log while the present one is checked and written. */
final class ReadAhead implements AutoCloseable {
  /** Reads the chunk at an offset. */
  interface Reader {
    LogChunk read(long offset) throws InterruptedException;
  }

  /** A smaller chunk is not worth a thread. */
  private static final int MIN_BYTES = 512 * 1024;

  private final Reader reader;
  private final long end;
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private @Nullable Future<LogChunk> next;
  private long nextOffset;

  ReadAhead(Reader reader, long end) {
    this.reader = reader;
    this.end = end;
  }

  LogChunk read(long offset) throws InterruptedException {
    LogChunk chunk;
    try {
      chunk = next != null && nextOffset == offset ? next.get() : reader.read(offset);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    }
    long following =
        chunk.batches().remaining() < MIN_BYTES
            ? end
            : MemoryRecords.readableRecords(chunk.batches())
                .lastBatch()
                .map(RecordBatch::nextOffset)
                .orElse(end);
    nextOffset = following;
    next = following < end ? thread.submit(() -> reader.read(following)) : null;
    return chunk;
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
