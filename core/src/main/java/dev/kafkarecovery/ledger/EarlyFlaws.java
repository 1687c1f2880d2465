package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Judges the flaws of disks that were read while no broker answered. The ISR is unknown then, so
 * any of the disks may be the one that counts.
 */
record EarlyFlaws(OfflinePeriod period) {

  /** Returns the brokers whose flaws may have cost records. */
  Set<Integer> unsettled() {
    Set<Integer> brokers = new TreeSet<>();
    if (period.seenByCluster() || !period.compared) {
      return brokers;
    }
    for (LogReading log : period.logs()) {
      for (Offsets flaw : log.flawed().orElse(List.of())) {
        if (!log.is(LogReading.Mark.REPAIRABLE) && !settled(log, flaw)) {
          brokers.add(log.broker());
        }
      }
    }
    return brokers;
  }

  private boolean settled(LogReading log, Offsets flaw) {
    if (flaw.from() >= log.end()) {
      // Nothing shows how long the log was. Even its checkpoints lag behind.
      return false;
    }
    for (PartitionReading reading : period.readings) {
      for (FlawedReplica hole : reading.holesToTest()) {
        boolean covers = hole.from() <= flaw.from() && flaw.to() <= hole.to();
        if (covers && hole.broker() == log.broker()) {
          // A check tests the live replica, and the hole counts as its flaw until that ends.
          return true;
        }
      }
    }
    OffsetSet lacking = OffsetSet.plain(flaw.from(), Math.min(flaw.to(), log.end()));
    boolean leads = period.answer.filter(first -> first.leader() == log.broker()).isPresent();
    // A log of a later epoch may have other records at those offsets.
    return !leads
        && period.laterLogs.stream()
            .anyMatch(other -> other.lastEpoch() <= period.epoch && other.holds(lacking));
  }
}
