package dev.kafkarecovery.common;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;

/** Work that another thread begins before its result is needed. */
public final class BackgroundTask<T> {
  /** The work. */
  public interface Task<T> {
    T run() throws InterruptedException;
  }

  private final FutureTask<T> result;
  private final Activity activity = new Activity();

  public BackgroundTask(String name, Task<T> task) {
    result = new FutureTask<>(task::run);
    Thread thread = new Thread(() -> activity.run(result), name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits for the result, and throws what the work threw. */
  public T get() throws InterruptedException {
    return get(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  /** Waits for the result until the work has been silent for this long, and then interrupts it. */
  public Optional<T> get(Duration silence) throws InterruptedException {
    try {
      return Optional.of(activity.await(result, silence));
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
