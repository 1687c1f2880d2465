package dev.kafkarecovery.common;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Work that another thread begins before its result is needed. */
public final class BackgroundTask<T> {
  /** The work. */
  public interface Task<T> {
    T run() throws InterruptedException;
  }

  private final FutureTask<T> result;
  private final Thread thread;
  private final Activity activity;

  public BackgroundTask(String name, Task<T> task) {
    this(name, new Activity(), task);
  }

  /** Begins work that reports to this activity. */
  public BackgroundTask(String name, Activity activity, Task<T> task) {
    this.activity = activity;
    result = new FutureTask<>(task::run);
    thread = new Thread(() -> activity.run(result), name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits for the result, and throws what the work threw. */
  public T get() throws InterruptedException {
    return get(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  /**
   * Waits for the result until a stop is requested, and then interrupts the work and abandons it.
   */
  public Optional<T> getUnless(BooleanSupplier stop) throws InterruptedException {
    try {
      do {
        thread.join(Activity.POLL_MS);
      } while (!result.isDone() && !stop.getAsBoolean());
      return result.isDone() ? Optional.of(get()) : Optional.empty();
    } finally {
      result.cancel(/* mayInterruptIfRunning= */ true);
    }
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
