package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Holds back a running broker's new verdict until the journals are compared with it, or it would
 * call for a stop because of records that are saved. Thread-safe.
 */
final class ComparedVerdicts {
  /** A journal that hangs must not delay a stop for longer. */
  static final Duration LIMIT = Duration.ofSeconds(5);

  private Map<Integer, BrokerRecovery> compared = Map.of();
  private Optional<Deadline> due = Optional.empty();

  /** Takes the readings that the journals were compared with. */
  synchronized void take(Map<Integer, BrokerRecovery> nodes) {
    compared = nodes;
    due = Optional.empty();
  }

  /**
   * Returns the latest readings, with the earlier verdicts in place of those that are held back.
   */
  synchronized Map<Integer, BrokerRecovery> shown(
      Map<Integer, BrokerRecovery> latest, Ticker ticker) {
    Map<Integer, BrokerRecovery> shown = new TreeMap<>(latest);
    for (BrokerRecovery node : latest.values()) {
      BrokerRecovery earlier = compared.get(node.broker());
      if (earlier != null && hasNewTails(node.start(), earlier.start())) {
        due = due.or(() -> Optional.of(ticker.after(LIMIT)));
        if (!due.orElseThrow().passed()) {
          shown.put(node.broker(), node.with(earlier.start()));
        }
      }
    }
    return shown;
  }

  private static boolean hasNewTails(BrokerStart now, BrokerStart earlier) {
    return now.running()
        && now.verdict().orElseThrow().kind() == StartVerdict.Kind.SAVE_FIRST
        && !now.verdict()
            .map(StartVerdict::unsaved)
            .equals(earlier.verdict().map(StartVerdict::unsaved));
  }
}
