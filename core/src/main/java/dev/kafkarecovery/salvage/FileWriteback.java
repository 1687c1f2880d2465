package dev.kafkarecovery.salvage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Forces a file to disk while it is being written, so that little is left to wait for at its end.
 */
final class FileWriteback {
  private static final long STEP_BYTES = 32 * 1024 * 1024;

  private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
  private volatile @Nullable IOException failure;
  private long unforced;

  void wrote(FileChannel channel, int bytes) {
    unforced += bytes;
    if (unforced >= STEP_BYTES && running.isDone()) {
      unforced = 0;
      running =
          CompletableFuture.runAsync(
              () -> force(channel), task -> new Thread(task, "writeback").start());
    }
  }

  private void force(FileChannel channel) {
    try {
      channel.force(/* metaData= */ false);
    } catch (IOException e) {
      failure = e;
    }
  }

  /** Waits for the background work, and throws a fault that it met, once. */
  void await() throws IOException {
    running.join();
    IOException met = failure;
    failure = null;
    if (met != null) {
      throw met;
    }
  }
}
