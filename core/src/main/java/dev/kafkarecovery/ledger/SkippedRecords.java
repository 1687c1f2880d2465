package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.EmptiedLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the outages after which an emptied log may have followed a stale leader and then led. Every
 * replica then takes its start, so that no log shows the stale leader's first records.
 */
record SkippedRecords(OfflinePeriod period) {
  /** Returns why the loss is unknown, by broker. */
  Map<Integer, UnknownLoss.Cause> find() {
    Map<Integer, UnknownLoss.Cause> causes = new TreeMap<>();
    boolean returned = period.kind() == LeaderChange.Kind.RETURNED;
    if (!period.seenByCluster() || (returned && period.electionsListed)) {
      return causes;
    }
    List<LogReading> logs = period.logs();
    for (LogReading emptied : logs) {
      for (LogReading stale : logs) {
        if (!emptied.emptied() || !mayHaveBeenSkipped(stale, emptied)) {
          continue;
        }
        if (returned) {
          causes.put(emptied.broker(), UnknownLoss.Cause.EMPTIED_LOG_LED);
        } else if (period.answer.isEmpty()) {
          // An answer after a known election is judged by EmptiedLog.
          causes.put(stale.broker(), UnknownLoss.Cause.NOT_COUNTED);
        }
      }
    }
    return causes;
  }

  /**
   * Whether the first that was seen after the outage begins between a stale log's start and an
   * emptied one's end.
   */
  private boolean mayHaveBeenSkipped(LogReading stale, LogReading emptied) {
    LogReading later = period.nextLog(stale.broker()).orElse(null);
    if (later != null && later.sameAs(stale)) {
      return false;
    }
    // The stale replica may have been moved away since.
    long start =
        Optional.ofNullable(later)
            .or(() -> period.nextLog(emptied.broker()).filter(log -> !log.sameAs(emptied)))
            .orElse(stale)
            .start();
    if (period.answer.isPresent()) {
      LeaderAnswer answer = period.answer.get();
      int staleLedIn = period.epoch + 1;
      boolean emptiedLed =
          EmptiedLog.mayHaveLed(
              emptied.broker(), staleLedIn, answer.leader(), answer.leaderEpoch());
      start = emptiedLed ? answer.start() : stale.start();
    }
    return stale.start() < start && start <= emptied.end();
  }
}
