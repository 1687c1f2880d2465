package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.NodePod;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Keeps the diagnosis of a pod through the short starts of its crash loop. Otherwise each of them
 * would replace the cause, the warnings and the remedy with the advice to wait. For one thread.
 */
final class CrashLoop {
  /** A start that fails later than this has progress to show. */
  private static final Duration SHORT = Duration.ofSeconds(60);

  private static final Duration MARGIN = Duration.ofSeconds(10);

  private final LongSupplier nanoTime;
  private Optional<BrokerRecovery> betweenStarts = Optional.empty();
  private long lastSeenDown;

  CrashLoop(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** What to show, given the latest reading. A start that outlasts the failed one ends the loop. */
  BrokerRecovery steady(BrokerRecovery reading, NodePod pod) {
    if (pod.state() == NodePod.State.RESTARTING) {
      lastSeenDown = nanoTime.getAsLong();
      boolean incomplete = reading.start().pending() || reading.start().running();
      if (!incomplete || betweenStarts.isEmpty()) {
        betweenStarts = Optional.of(reading).filter(BrokerRecovery::willNotStart);
      }
      return betweenStarts.orElse(reading);
    }
    Duration failedAfter = pod.history().lastRun().orElse(SHORT);
    boolean mayRepeat =
        pod.runs()
            && failedAfter.compareTo(SHORT) < 0
            && nanoTime.getAsLong() - lastSeenDown
                < failedAfter.multipliedBy(2).plus(MARGIN).toNanos();
    if (!mayRepeat) {
      betweenStarts = Optional.empty();
    }
    return betweenStarts.orElse(reading);
  }
}
