package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.LogTail;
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
 * a save because of records that are saved, or that a leader has by now. Thread-safe.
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
      if (earlier == null || !hasOtherTails(node.start(), earlier.start())) {
        continue;
      }
      boolean earlierHolds =
          node.start().running()
              && earlier.start().verdict().filter(StartVerdict::startable).isEmpty();
      StartVerdict.Kind kind = node.start().verdict().orElseThrow().kind();
      // The journals also list the records that a newer verdict no longer finds at risk.
      boolean awaitsJournals =
          kind == StartVerdict.Kind.SAVE_FIRST
              || (earlierHolds && kind != StartVerdict.Kind.KEEP_DOWN);
      if (awaitsJournals) {
        due = due.or(() -> Optional.of(ticker.after(LIMIT)));
        if (!due.orElseThrow().passed()) {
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

  private static boolean hasOtherTails(BrokerStart now, BrokerStart earlier) {
    return now.verdict().isPresent() && !tails(now).equals(tails(earlier));
  }

  private static List<LogTail> tails(BrokerStart start) {
    return start.verdict().map(StartVerdict::unsaved).orElse(List.of());
  }
}
