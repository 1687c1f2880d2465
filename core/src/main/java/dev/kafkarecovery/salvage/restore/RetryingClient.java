package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicClient.Failure;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.restore.Obstacle.Cause;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.ProducerConfig;

/** Repeats requests that fail for a transient reason. Gives up with an {@link Obstacle.Met}. */
public final class RetryingClient {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long SLICE_MS = 100;

  /** Requests that are safe to repeat. */
  public interface Attempt<T> {
    T with(TopicClient client) throws InterruptedException;
  }

  private final TopicClient client;
  private final BooleanSupplier stop;
  private final Duration patience;

  public RetryingClient(TopicClient client, BooleanSupplier stop) {
    this.client = client;
    this.stop = stop;
    try {
      patience =
          client
              .property(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG)
              .map(Integer::parseUnsignedInt)
              .map(Duration::ofMillis)
              .orElse(PATIENCE);
    } catch (NumberFormatException e) {
      throw new SalvageException(
          "delivery.timeout.ms in the client properties must be a number of milliseconds", e);
    }
  }

  public <T> T call(Attempt<T> attempt) {
    long deadline = System.nanoTime() + patience.toNanos();
    for (long backoffMs = 50; ; backoffMs = Math.min(1_000, backoffMs * 2)) {
      try {
        return attempt.with(client);
      } catch (Failure failure) {
        if (!failure.retriable() || System.nanoTime() - deadline >= 0) {
          throw new Obstacle.Met(Obstacle.of(failure));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      pause(Duration.ofMillis(backoffMs));
    }
  }

  /** Waits, unless the run is stopped. */
  void pause(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    checkStop();
    for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(Math.min(left, TimeUnit.MILLISECONDS.toNanos(SLICE_MS)));
      checkStop();
    }
  }

  void checkStop() {
    if (stop.getAsBoolean() || Thread.currentThread().isInterrupted()) {
      throw new Obstacle.Met(Cause.STOPPED, "it was interrupted");
    }
  }
}
