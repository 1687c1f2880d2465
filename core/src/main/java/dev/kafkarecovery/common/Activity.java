package dev.kafkarecovery.common;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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

  /** Long work that resumes under its title within this time goes on counting. */
  private static final Duration CONTINUED_WITHIN = Duration.ofSeconds(10);

  /** Its lock also guards {@link #EARLIER}. */
  private static final Set<Activity> SHOWN = new HashSet<>();

  private static final Map<String, Earlier> EARLIER = new HashMap<>();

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

  /** What the closed activities of one title have received, and until when a new one adds to it. */
  private record Earlier(long bytes, Deadline continued) {}

  private final Ticker ticker;
  private final String title;
  private final @Nullable Activity outer;
  private final long beganNanos;
  private final AtomicLong bytes = new AtomicLong();
  private volatile long heardNanos = System.nanoTime();
  private volatile Optional<Stage> stage = Optional.empty();

  /** Makes an activity that is not shown, for work that another thread is going to {@link #run}. */
  public Activity() {
    this(Ticker.SYSTEM);
  }

  /** The same, with the clock that tells its age and that of its parts. */
  public Activity(Ticker ticker) {
    this("", null, ticker);
  }

  private Activity(String title, @Nullable Activity outer, Ticker ticker) {
    this.ticker = ticker;
    beganNanos = ticker.nanoTime();
    this.title = title;
    this.outer = outer;
  }

  /**
   * Begins a part of this thread's work whose progress is shown. The same thread closes it.
   *
   * @param title such as {@code Reading the disk of broker 3}
   */
  public static Activity begin(String title) {
    Activity inner = new Activity(title, current(), current().ticker);
    CURRENT.set(inner);
    synchronized (SHOWN) {
      EARLIER
          .entrySet()
          .removeIf(entry -> entry.getValue().continued().passed() && !isOpen(entry.getKey()));
      SHOWN.add(inner);
    }
    return inner;
  }

  private static boolean isOpen(String title) {
    return SHOWN.stream().anyMatch(activity -> activity.title.equals(title));
  }

  /**
   * Makes a part for another thread to {@link #run}. Its bytes count here, and its silence is its
   * own.
   */
  public Activity part() {
    return new Activity("", this, ticker);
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

  /** Gives an estimate of all the bytes that this activity is going to receive. */
  public void expectBytes(long total) {
    stage = Optional.of(new Stage(bytes, total, Share.BYTES, System.nanoTime()));
  }

  public void advance(long units) {
    stage.ifPresent(present -> present.done().addAndGet(units));
    alive();
  }

  public Duration elapsed() {
    return ticker.since(beganNanos);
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

  /**
   * The work that has taken long so far. Several with one title add their bytes up, and show the
   * stage of the oldest.
   */
  public static List<Progress> shown() {
    synchronized (SHOWN) {
      List<Activity> slow = new ArrayList<>(SHOWN);
      slow.removeIf(activity -> !activity.isLong());
      for (Activity inner : List.copyOf(slow)) {
        slow.remove(inner.outer);
      }
      slow.sort(Comparator.comparingLong(activity -> activity.beganNanos));
      Map<String, Progress> byTitle = new TreeMap<>();
      for (Activity activity : slow) {
        byTitle.computeIfAbsent(
            activity.title,
            title -> new Progress(title, bytesOf(title), activity.progress().share()));
      }
      return List.copyOf(byTitle.values());
    }
  }

  private boolean isLong() {
    return elapsed().compareTo(SHOWN_AFTER) >= 0;
  }

  private static long bytesOf(String title) {
    Earlier earlier = EARLIER.get(title);
    long sum = earlier == null ? 0 : earlier.bytes();
    for (Activity activity : SHOWN) {
      if (activity.title.equals(title)) {
        sum += activity.bytesForTitle();
      }
    }
    return sum;
  }

  /** Nothing if an activity of the same title around it counts them. */
  private long bytesForTitle() {
    for (Activity around = outer; around != null; around = around.outer) {
      if (around.title.equals(title)) {
        return 0;
      }
    }
    return bytes.get();
  }

  public Progress progress() {
    Optional<Share> share =
        stage.map(present ->
            new Share(
                present.done().get(),
                present.total(),
                present.unit(),
                Ticker.SYSTEM.since(present.beganNanos())));
    return new Progress(title, bytes.get(), share.filter(part -> part.done() < part.total()));
  }

  @Override
  public void close() {
    synchronized (SHOWN) {
      if (SHOWN.remove(this)) {
        CURRENT.set(outer);
        Earlier earlier = EARLIER.getOrDefault(title, new Earlier(0, ticker.after(Duration.ZERO)));
        Deadline continued = isLong() ? ticker.after(CONTINUED_WITHIN) : earlier.continued();
        EARLIER.put(title, new Earlier(earlier.bytes() + bytesForTitle(), continued));
      }
    }
  }
}
