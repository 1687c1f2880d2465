package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.EpochEnd;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the outages after which an emptied log may have followed a stale leader and then led. Every
 * replica then takes its start, or its purged records if a kill has brought them back, so that no
 * log may show the stale leader's first records.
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

  /** Whether the partition has since looked as it would if the emptied log had led. */
  private boolean mayHaveBeenSkipped(LogReading stale, LogReading emptied) {
    if (period.nextLog(stale.broker()).filter(stale::sameAs).isPresent()) {
      return false;
    }
    Optional<Long> start = laterStart(stale, emptied);
    if (start.isEmpty()) {
      return false;
    }
    boolean beginsLate = stale.start() < start.get() && start.get() <= emptied.end();
    return beginsLate || purgedRecordsAreBack(stale, emptied);
  }

  /** Whether the first leader that answered has old records which a stale log lacked. */
  private boolean purgedRecordsAreBack(LogReading stale, LogReading emptied) {
    if (period.answer.isEmpty()) {
      return false;
    }
    LeaderAnswer answer = period.answer.get();
    EpochEnd old = answer.ends().get(period.epoch);
    return old != null
        && Math.max(stale.end(), answer.start()) < Math.min(old.endOffset(), emptied.end());
  }

  /**
   * Returns the log start that was first seen after the outage; empty if none was seen, or if the
   * emptied log cannot have led by then.
   */
  private Optional<Long> laterStart(LogReading stale, LogReading emptied) {
    if (period.answer.isPresent()) {
      LeaderAnswer answer = period.answer.get();
      int staleLedIn = period.epoch + 1;
      boolean emptiedLed =
          EmptiedLog.mayHaveLed(
              emptied.broker(), staleLedIn, answer.leader(), answer.leaderEpoch());
      return emptiedLed ? Optional.of(answer.start()) : Optional.empty();
    }
    // The stale replica may have been moved away, so the emptied one is a witness too.
    return period
        .nextLog(stale.broker())
        .or(() -> period.nextLog(emptied.broker()).filter(log -> !log.sameAs(emptied)))
        .map(LogReading::start);
  }
}
