package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps the verdict on a loading broker through a reading that fails in part, which would otherwise
 * call for its stop.
 */
final class LastComparison {
  /** Longer than the pause between two readings. */
  static final Duration HOLDS = Duration.ofMinutes(1);

  private record Complete(StartVerdict verdict, Deadline expiry) {}

  private Optional<Complete> last = Optional.empty();

  /** Call it when a reading begins, so that the reading's own duration does not count. */
  void dropExpired() {
    last = last.filter(known -> !known.expiry().passed());
  }

  /** Returns the new verdict, unless it is incomplete and a recent one covers it. */
  StartVerdict update(StartVerdict now, Ticker ticker) {
    if (now.whileRunning().has(StartRisk.Kind.COMPARED_WHILE_RUNNING)) {
      last = Optional.of(new Complete(now, ticker.after(HOLDS)));
    }
    last = last.filter(known -> known.verdict().covers(now));
    return last.map(Complete::verdict).orElse(now);
  }
}
