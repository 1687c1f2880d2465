package dev.kafkarecovery.common;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Work that another thread begins before its result is needed. */
public final class BackgroundTask<T> {
  /** The work. */
  public interface Task<T> {
    T run() throws InterruptedException;
  }

  private final FutureTask<T> result;

  public BackgroundTask(String name, Task<T> task) {
    result = new FutureTask<>(task::run);
    Thread thread = new Thread(result, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits for the result, and throws what the work threw. */
  public T get() throws InterruptedException {
    return get(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  /** The same with a time limit, after which the work is interrupted. */
  public Optional<T> get(Duration timeLimit) throws InterruptedException {
    try {
      return Optional.of(result.get(timeLimit.toNanos(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      return Optional.empty();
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
