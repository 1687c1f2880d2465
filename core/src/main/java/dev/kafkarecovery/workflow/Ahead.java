package dev.kafkarecovery.workflow;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Work that another thread begins before its result is needed. */
public final class Ahead<T> {
  /** The work. */
  public interface Task<T> {
    T run() throws InterruptedException;
  }

  private final FutureTask<T> result;

  public Ahead(String name, Task<T> task) {
    result = new FutureTask<>(task::run);
    Thread thread = new Thread(result, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits for the result, and throws what the work threw. */
  public T get() throws InterruptedException {
    try {
      return result.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    } finally {
      result.cancel(/* mayInterruptIfRunning= */ true);
    }
  }
}
