package dev.kafkarecovery.common;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Work that may take long on a large disk or a slow line. It tells slow work from hung work, and
 * gives the front ends its progress.
 *
 * <p>Each thread has a current activity, and code that receives bytes reports to it. A thread that
 * waits for other work is as alive as that work.
 */
public final class Activity implements AutoCloseable {
  /** Shorter work shows no progress. */
  private static final Duration SHOWN_AFTER = Duration.ofSeconds(2);

  static final long POLL_MS = 100;

  private static final ThreadLocal<Activity> CURRENT = ThreadLocal.withInitial(Activity::new);
  private static final Set<Activity> SHOWN = ConcurrentHashMap.newKeySet();

  /**
   * How far an activity is.
   *
   * @param bytes how many it has received
   * @param share of its present stage, if the size of that is known
   */
  public record Progress(String title, long bytes, Optional<Share> share) {}

  /**
   * The part of a stage that is done.
   *
   * @param unit a plural noun, or {@link #BYTES}
   * @param elapsed since the stage began
   */
  public record Share(long done, long total, String unit, Duration elapsed) {
    public static final String BYTES = "bytes";
  }

  private record Stage(AtomicLong done, long total, String unit, long beganNanos) {}

  private final String title;
  private final @Nullable Activity outer;
  private final long beganNanos = System.nanoTime();
  private final AtomicLong bytes = new AtomicLong();
  private volatile long heardNanos = beganNanos;
  private volatile Optional<Stage> stage = Optional.empty();

  /** Makes an activity that is not shown, for work that another thread is going to {@link #run}. */
  public Activity() {
    this("", null);
  }

  private Activity(String title, @Nullable Activity outer) {
    this.title = title;
    this.outer = outer;
  }

  /**
   * Begins a part of this thread's work whose progress is shown. The same thread closes it.
   *
   * @param title such as {@code Reading the disk of broker 3}
   */
  public static Activity begin(String title) {
    Activity inner = new Activity(title, current());
    CURRENT.set(inner);
    SHOWN.add(inner);
    return inner;
  }

  /** Does work whose progress is shown, and that has no stages. */
  public static <T> T during(String title, BackgroundTask.Task<T> work)
      throws InterruptedException {
    Activity activity = begin(title);
    try {
      return work.run();
    } finally {
      activity.close();
    }
  }

  public static Activity current() {
    return CURRENT.get();
  }

  /** Does some of this activity's work on the calling thread. */
  public void run(Runnable work) {
    Activity before = current();
    CURRENT.set(this);
    try {
      work.run();
    } finally {
      CURRENT.set(before);
    }
  }

  /** Has other threads do some of this activity's work. */
  public <T> CompletableFuture<T> start(Supplier<T> work, Executor threads) {
    return CompletableFuture.supplyAsync(work, task -> threads.execute(() -> run(task)));
  }

  /** Notes that bytes have arrived from a disk or a broker. */
  public void received(long count) {
    for (Activity activity = this; activity != null; activity = activity.outer) {
      activity.bytes.addAndGet(count);
    }
    alive();
  }

  /** Notes that the work goes on. */
  public void alive() {
    heardAt(System.nanoTime());
  }

  /** Takes the last sign of life of the work that this activity waits for. */
  void follow(Activity awaited) {
    heardAt(awaited.heardNanos);
  }

  private void heardAt(long nanos) {
    for (Activity activity = this; activity != null; activity = activity.outer) {
      if (nanos - activity.heardNanos > 0) {
        activity.heardNanos = nanos;
      }
    }
  }

  /** Begins a stage of so many units, which {@link #advance} counts. */
  public void expect(long total, String unit) {
    stage = Optional.of(new Stage(new AtomicLong(), total, unit, System.nanoTime()));
  }

  public void advance(long units) {
    stage.ifPresent(present -> present.done().addAndGet(units));
    alive();
  }

  public Duration elapsed() {
    return Ticker.SYSTEM.since(beganNanos);
  }

  public boolean silentFor(Duration time) {
    return System.nanoTime() - heardNanos >= time.toNanos();
  }

  /** Waits for the result of this activity, also while it is silent. */
  public <T> T await(Future<T> result) throws InterruptedException, ExecutionException {
    try {
      return await(result, Duration.ofNanos(Long.MAX_VALUE));
    } catch (TimeoutException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Waits for the result of this activity, however long it takes.
   *
   * @throws TimeoutException once it has been silent for this long. The work goes on
   */
  public <T> T await(Future<T> result, Duration silence)
      throws InterruptedException, ExecutionException, TimeoutException {
    while (true) {
      boolean silent = silentFor(silence);
      try {
        return result.get(silent ? 0 : POLL_MS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        if (silent) {
          throw e;
        }
      } finally {
        current().follow(this);
      }
    }
  }

  /** The work that has taken long so far. Of several with one title, the busiest stands for all. */
  public static List<Progress> shown() {
    Set<Activity> slow = new HashSet<>(SHOWN);
    slow.removeIf(activity -> activity.elapsed().compareTo(SHOWN_AFTER) < 0);
    for (Activity inner : List.copyOf(slow)) {
      slow.remove(inner.outer);
    }
    Map<String, Progress> byTitle = new TreeMap<>();
    for (Activity activity : slow) {
      byTitle.merge(
          activity.title,
          activity.progress(),
          (one, other) -> one.bytes() >= other.bytes() ? one : other);
    }
    return List.copyOf(byTitle.values());
  }

  public Progress progress() {
    Optional<Share> share =
        stage.map(
            present ->
                new Share(
                    present.done().get(),
                    present.total(),
                    present.unit(),
                    Ticker.SYSTEM.since(present.beganNanos())));
    return new Progress(title, bytes.get(), share.filter(part -> part.done() < part.total()));
  }

  @Override
  public void close() {
    if (SHOWN.remove(this)) {
      CURRENT.set(outer);
    }
  }
}
