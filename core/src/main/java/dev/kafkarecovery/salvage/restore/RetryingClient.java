package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicClient.Failure;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.ProducerConfig;

/**
 * Repeats requests that fail for a transient reason. Gives up with an {@link
 * RestoreBlocker.BlockedException}.
 */
public final class RetryingClient {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Just over Kafka's default {@code transaction.max.timeout.ms}: a longer one probably hangs. */
  private static final Duration LONGEST_TRANSACTION = Duration.ofMinutes(16);

  private static final Duration GRACE = Duration.ofSeconds(5);
  private static final Backoff RETRIES = new Backoff(50, 1_000);
  private static final Duration SLICE = Duration.ofMillis(100);

  /** Requests that are safe to repeat. */
  public interface Attempt<T> {
    T with(TopicClient client) throws InterruptedException;
  }

  private final TopicClient client;
  private final Ticker ticker;
  private final BooleanSupplier stop;

  /** The operator's limit for any wait. */
  private final Optional<Duration> limit;

  /** While this holds, a stop ends only a wait. */
  private volatile BooleanSupplier readsOn = () -> false;

  public RetryingClient(TopicClient client, Ticker ticker, BooleanSupplier stop) {
    this.ticker = ticker;
    this.client = client;
    this.stop = stop;
    try {
      limit =
          client
              .property(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG)
              .map(Integer::parseUnsignedInt)
              .map(Duration::ofMillis);
    } catch (NumberFormatException e) {
      throw new SalvageException(
          "delivery.timeout.ms in the client properties must be a number of milliseconds", e);
    }
  }

  /** A client that repeats no request after a deadline, but reads on while it gets answers. */
  public static RetryingClient retryingUntil(TopicClient client, Deadline deadline) {
    RetryingClient retrying = new RetryingClient(client, deadline.ticker(), deadline::passed);
    retrying.readsOn = () -> true;
    return retrying;
  }

  public <T> T call(Attempt<T> attempt) {
    Deadline deadline = ticker.after(limit.orElse(PATIENCE));
    for (int round = 0; ; round++) {
      try {
        return attempt.with(client);
      } catch (Failure failure) {
        if (failure.answer().status() == Answer.Status.REFUSED || deadline.passed()) {
          throw new RestoreBlocker.BlockedException(RestoreBlocker.of(failure));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      pause(RETRIES.after(round));
    }
  }

  /** Makes one attempt, even if the run is stopped; empty if it fails. */
  <T> Optional<T> once(Attempt<T> attempt) {
    try {
      return Optional.of(attempt.with(client));
    } catch (Failure failure) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /** Refreshes until the end of a transaction makes a condition hold; false if it never does. */
  boolean awaitTransaction(TopicPartition id, BooleanSupplier condition, Runnable refresh) {
    Deadline deadline = ticker.after(limit.orElse(LONGEST_TRANSACTION));
    try (Activity waiting = Activity.begin("Waiting for a transaction to end in " + id)) {
      for (int round = 0; !condition.getAsBoolean(); round++) {
        if (deadline.passed()) {
          return false;
        }
        pause(RETRIES.after(round));
        refresh.run();
        waiting.alive();
      }
    }
    return true;
  }

  /** Runs work that is given a few seconds to end by itself, even if the run is stopped. */
  void finishing(Runnable work) {
    Deadline grace = ticker.after(GRACE);
    readsOn = () -> !grace.passed();
    try {
      work.run();
    } finally {
      readsOn = () -> false;
    }
  }

  /** Waits, unless the run is stopped. */
  void pause(Duration time) {
    Deadline end = ticker.after(time);
    throwIfStopped();
    while (!end.passed()) {
      try {
        ticker.sleep(end.atMost(SLICE).remaining());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      throwIfStopped();
    }
  }

  void checkStop() {
    if (!readsOn.getAsBoolean()) {
      throwIfStopped();
    }
  }

  private void throwIfStopped() {
    if (stop.getAsBoolean() || Thread.currentThread().isInterrupted()) {
      throw new RestoreBlocker.BlockedException(Cause.STOPPED, "it was interrupted");
    }
  }
}
