package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Observed.Unknown;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.common.Ticker;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Asks brokers about their log recovery again and again, all at once. A broker that does not answer
 * delays no other. Each has one request at a time, since a request can block for ever.
 */
public final class RecoveryWatch implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(250);
  private static final long SHORTEST_PAUSE_MS = 10;

  /** Beyond the deadline, so that a source can give its own, better reason. */
  private static final Duration GRACE = Duration.ofMillis(500);

  /** The time that a finished reading may need to reach {@link #latest}. */
  private static final Duration PUBLISHING = Duration.ofSeconds(2);

  private final List<RecoverySource> sources;
  private final BrokerDetailsSource inspector;
  private final Duration interval;
  private final Duration deadline;
  private final Consumer<Map<Integer, BrokerRecovery>> listener;
  private final ExecutorService requests =
      Executors.newCachedThreadPool(daemon("recovery-request"));
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(daemon("recovery-watch"));

  // All guarded by this.
  private final Map<Integer, Broker> brokers = new TreeMap<>();
  private final Map<Integer, Watched> byBroker = new HashMap<>();
  private Map<Integer, BrokerRecovery> latest = Map.of();

  /** What is known of one broker. */
  private static final class Watched {
    private final LogRecoveryHistory history = new LogRecoveryHistory();
    private Optional<BrokerRecovery> recovery = Optional.empty();
    private boolean pending;
    private long requestedNanos;

    Watched(long requestedNanos) {
      this.requestedNanos = requestedNanos;
    }
  }

  /**
   * Asks nobody before {@link #watch}.
   *
   * @param sources asked in this order until one tells
   * @param inspector is closed with the watch
   * @param interval from one request to a broker to the next
   * @param deadline within which a broker must answer
   * @param listener gets what is known of all brokers when it changes, on a thread of this watch
   */
  public RecoveryWatch(
      List<RecoverySource> sources,
      BrokerDetailsSource inspector,
      Duration interval,
      Duration deadline,
      Consumer<Map<Integer, BrokerRecovery>> listener) {
    this.inspector = inspector;
    this.sources = List.copyOf(sources);
    this.interval = interval;
    this.deadline = deadline;
    this.listener = listener;
    ScheduledFuture<?> unused =
        timer.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static ThreadFactory daemon(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  /** Watches these brokers from now on, and forgets others. */
  public synchronized void watch(Collection<Broker> newBrokers) {
    brokers.clear();
    newBrokers.forEach(broker -> brokers.put(broker.id(), broker));
  }

  /** What is known now, by broker id. A broker is missing until its first answer or deadline. */
  public synchronized Map<Integer, BrokerRecovery> latest() {
    return latest;
  }

  /**
   * Waits until enough is known of each broker, or until the time is up. A broker whose files are
   * still arriving is waited for beyond it.
   *
   * @return the latest, enough or not
   */
  public synchronized Map<Integer, BrokerRecovery> await(
      Predicate<BrokerRecovery> enough, Duration timeLimit) throws InterruptedException {
    Deadline end = Deadline.after(timeLimit);
    long begun = System.nanoTime();
    while (!latest.keySet().equals(brokers.keySet())
        || !latest.values().stream().allMatch(enough)) {
      if (end.remaining().compareTo(PUBLISHING) < 0 && anyBeingRead(enough, timeLimit)) {
        end = Deadline.after(PUBLISHING);
      }
      if (end.passed()) {
        break;
      }
      // A local disk is read long before the next regular tick, and an election may wait for it.
      timer.execute(this::tick);
      long pauseMs =
          Math.min(TICK.toMillis(), SHORTEST_PAUSE_MS + Ticker.SYSTEM.since(begun).toMillis() / 4);
      wait(Math.max(1, Math.min(end.remainingMs(), pauseMs)));
    }
    return latest;
  }

  private boolean anyBeingRead(Predicate<BrokerRecovery> enough, Duration silence) {
    return latest.values().stream()
        .anyMatch(node -> !enough.test(node) && inspector.reading(node.broker(), silence));
  }

  /** Like {@link #await}, but a broker without a reading by then counts as not responding. */
  public synchronized Map<Integer, BrokerRecovery> awaitAll(
      Predicate<BrokerRecovery> enough, Duration timeLimit) throws InterruptedException {
    Map<Integer, BrokerRecovery> all = new TreeMap<>(await(enough, timeLimit));
    Observed<RecoveryGauges> silence =
        Observed.unknown(
            Reason.NOT_RESPONDING, "no response within %d s".formatted(timeLimit.toSeconds()));
    brokers.forEach(
        (id, broker) -> all.putIfAbsent(id, new LogRecoveryHistory().add(broker, silence, 0)));
    return all;
  }

  private void tick() {
    try {
      Map<Integer, BrokerRecovery> recoveries = new TreeMap<>();
      Map<Integer, BrokerRecovery> known = Collections.unmodifiableMap(recoveries);
      synchronized (this) {
        byBroker
            .entrySet()
            .removeIf(entry -> !brokers.containsKey(entry.getKey()) && !entry.getValue().pending);
        for (Broker broker : brokers.values()) {
          request(broker)
              .recovery
              .ifPresent(
                  recovery -> recoveries.put(broker.id(), inspector.refine(broker, recovery)));
        }
        recoveries.replaceAll(
            (id, now) -> LoadingRate.steadied(now, latest.getOrDefault(id, now).timeLeft()));
        inspector.retain(brokers.keySet());
        if (known.equals(latest)) {
          return;
        }
        latest = known;
        notifyAll();
      }
      listener.accept(known);
    } catch (RuntimeException e) {
      DebugLog.failure("passing on log recovery", e);
      // A fault of the listener must not end the watch.
    }
  }

  /** Asks this broker if it is time to, and notes when it does not answer. */
  private Watched request(Broker broker) {
    long now = System.nanoTime();
    Watched watched =
        byBroker.computeIfAbsent(broker.id(), id -> new Watched(now - interval.toNanos()));
    Duration since = Duration.ofNanos(now - watched.requestedNanos);
    if (!watched.pending && since.compareTo(interval) >= 0) {
      watched.pending = true;
      watched.requestedNanos = now;
      requests.execute(() -> answer(watched, broker));
    } else if (watched.pending && since.compareTo(deadline.plus(GRACE)) > 0) {
      String detail = "no response within %d s".formatted(since.toSeconds());
      note(watched, broker, Observed.unknown(Reason.NOT_RESPONDING, detail));
    }
    return watched;
  }

  private void answer(Watched watched, Broker broker) {
    Observed<RecoveryGauges> answer;
    try {
      answer = ask(broker);
    } catch (InterruptedException e) {
      return; // This watch is closed.
    } catch (RuntimeException | LinkageError | VirtualMachineError e) {
      DebugLog.failure("reading log recovery", e);
      // Broken answers can ask for endless memory. The exception's text could hold a secret.
      answer = Observed.unknown(Reason.FAILED, "unexpected " + e.getClass().getSimpleName());
    }
    synchronized (this) {
      watched.pending = false;
      note(watched, brokers.getOrDefault(broker.id(), broker), answer);
    }
  }

  /** The first answer that tells. A source has its part of the time, so that the next has some. */
  private Observed<RecoveryGauges> ask(Broker broker) throws InterruptedException {
    Deadline end = Deadline.after(deadline);
    Observed<RecoveryGauges> answer =
        Observed.unknown(
            Reason.NOT_REQUESTED,
            "use --addon, --jmx or --metrics-url, or --broker-shell or --broker-log, to see its log recovery");
    for (int i = 0; i < sources.size() && !answer.isKnown(); i++) {
      long share = end.remainingMs() / (sources.size() - i);
      Observed<RecoveryGauges> next =
          sources.get(i).read(broker, Duration.ofMillis(Math.max(share, 1)));
      answer = answer.isUnknown(Reason.NOT_REQUESTED) || next.isKnown() ? next : both(answer, next);
    }
    return answer;
  }

  private static <T> Observed<T> both(Observed<T> answer, Observed<T> next) {
    Unknown<T> unknown = answer.why().orElseThrow();
    Unknown<T> other = next.why().orElseThrow();
    // One closed port does not show that the broker is down while another source gives an error.
    boolean saysLess =
        other.reason() == Reason.NOT_REQUESTED || other.reason() == Reason.UNREACHABLE;
    return Observed.unknown(
        saysLess ? unknown.reason() : other.reason(), unknown.detail() + "; " + other.detail());
  }

  private static void note(Watched watched, Broker broker, Observed<RecoveryGauges> answer) {
    watched.recovery = Optional.of(watched.history.add(broker, answer, System.nanoTime() / 1e9));
  }

  /** Stops asking; waits for nobody. */
  @Override
  public void close() {
    timer.shutdownNow();
    requests.shutdownNow();
    inspector.close();
  }
}
