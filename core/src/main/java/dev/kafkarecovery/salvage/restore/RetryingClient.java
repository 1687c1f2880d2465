package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicClient.Failure;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.ProducerConfig;

/**
 * Repeats requests that fail for a transient reason. Gives up with an {@link
 * RestoreBlocker.BlockedException}.
 */
public final class RetryingClient {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Backoff RETRIES = new Backoff(50, 1_000);
  private static final Duration SLICE = Duration.ofMillis(100);

  /** Requests that are safe to repeat. */
  public interface Attempt<T> {
    T with(TopicClient client) throws InterruptedException;
  }

  private final TopicClient client;
  private final Ticker ticker;
  private final BooleanSupplier stop;
  private final Duration patience;

  public RetryingClient(TopicClient client, Ticker ticker, BooleanSupplier stop) {
    this.ticker = ticker;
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
    Deadline deadline = ticker.after(patience);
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

  /** Waits, unless the run is stopped. */
  void pause(Duration time) {
    Deadline end = ticker.after(time);
    checkStop();
    while (!end.passed()) {
      try {
        ticker.sleep(end.atMost(SLICE).remaining());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      checkStop();
    }
  }

  void checkStop() {
    if (stop.getAsBoolean() || Thread.currentThread().isInterrupted()) {
      throw new RestoreBlocker.BlockedException(Cause.STOPPED, "it was interrupted");
    }
  }
}
