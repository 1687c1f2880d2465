package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Holds back a new verdict until the journals are compared with it, or it would call for a stop or
 * a save because of records that are saved. Thread-safe.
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

  /** Returns the latest readings, without the verdicts that are held back. */
  synchronized Map<Integer, BrokerRecovery> shown(
      Map<Integer, BrokerRecovery> latest, Ticker ticker) {
    Map<Integer, BrokerRecovery> shown = new TreeMap<>(latest);
    for (BrokerRecovery node : latest.values()) {
      BrokerRecovery earlier = compared.get(node.broker());
      if (earlier != null && hasNewTails(node.start(), earlier.start())) {
        due = due.or(() -> Optional.of(ticker.after(LIMIT)));
        if (!due.orElseThrow().passed()) {
          boolean earlierHolds =
              node.start().running()
                  && earlier.start().verdict().filter(StartVerdict::startable).isEmpty();
          shown.put(
              node.broker(), node.with(earlierHolds ? earlier.start() : undecided(node.start())));
        }
      }
    }
    return shown;
  }

  /** The earlier verdict on a stopped broker may have allowed its start. */
  private static BrokerStart undecided(BrokerStart start) {
    return start.with(
        start
            .verdict()
            .orElseThrow()
            .withUnsaved(List.of())
            .with(List.of(StartRisk.of(StartRisk.Kind.BEING_READ, ""))));
  }

  private static boolean hasNewTails(BrokerStart now, BrokerStart earlier) {
    return now.verdict()
            .filter(verdict -> verdict.kind() == StartVerdict.Kind.SAVE_FIRST)
            .isPresent()
        && !now.verdict()
            .map(StartVerdict::unsaved)
            .equals(earlier.verdict().map(StartVerdict::unsaved));
  }
}
