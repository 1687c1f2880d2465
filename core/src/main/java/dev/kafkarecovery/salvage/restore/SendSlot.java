package dev.kafkarecovery.salvage.restore;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs one task at a time on another thread, so that a batch is sent while the next is encoded. */
final class SendSlot implements AutoCloseable {
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

  /** Starts a task once the one before has succeeded; otherwise throws what that one threw. */
  void start(Runnable task) {
    await();
    running = CompletableFuture.runAsync(task, thread);
  }

  void await() {
    try {
      running.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }

  @Override
  public void close() {
    running.exceptionally(failure -> null).join();
    thread.shutdown();
  }
}
