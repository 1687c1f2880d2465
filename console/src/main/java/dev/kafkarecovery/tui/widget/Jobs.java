package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Owns the console's background work. A job's result, or its failure, is taken in by the thread of
 * the screens, so state needs no lock.
 */
public final class Jobs {
  /** Work that blocks. */
  public interface Task<T> {
    T run() throws InterruptedException;
  }

  private final App app;
  private final Executor threads;
  private final Consumer<RuntimeException> unhandled;
  private final BlockingQueue<Runnable> results = new LinkedBlockingQueue<>();
  private final AtomicInteger active = new AtomicInteger();

  /**
   * Runs jobs on these threads.
   *
   * @param unhandled takes the failures of jobs that expect none
   */
  public Jobs(App app, Executor threads, Consumer<RuntimeException> unhandled) {
    this.app = app;
    this.threads = threads;
    this.unhandled = unhandled;
  }

  public <T> void start(Task<T> task, Consumer<T> done) {
    start(task, done, unhandled);
  }

  /** Exactly one of the two is called, unless the job is interrupted. */
  public <T> void start(Task<T> task, Consumer<T> done, Consumer<RuntimeException> failed) {
    active.incrementAndGet();
    threads.execute(() -> {
      try {
        T result = task.run();
        post(() -> done.accept(result));
      } catch (RuntimeException e) {
        DebugLog.failure("a background job", e);
        post(() -> failed.accept(e));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        active.decrementAndGet();
      }
    });
  }

  /** Has a job's news taken in, in order. From any thread. */
  public void post(Runnable news) {
    results.add(news);
    app.post(this::deliver);
  }

  /** A signal may have a second thread take over from one that is stuck on the terminal. */
  private synchronized void deliver() {
    for (Runnable next = results.poll(); next != null; next = results.poll()) {
      try {
        next.run();
      } catch (RuntimeException e) {
        DebugLog.failure("taking in a job's result", e);
        unhandled.accept(e);
      }
    }
  }

  /** Takes in results on the calling thread, for use after the screens have ended. */
  public void deliverWhile(BooleanSupplier busy, Duration limit) throws InterruptedException {
    Deadline.after(limit)
        .poll(
            Backoff.every(20),
            () -> {
              deliver();
              return !busy.getAsBoolean();
            });
  }

  /** How many jobs run or wait for a thread. From any thread. */
  public int active() {
    return active.get();
  }

  /** Whether results wait to be taken in. From any thread. */
  public boolean hasNews() {
    return !results.isEmpty();
  }
}
