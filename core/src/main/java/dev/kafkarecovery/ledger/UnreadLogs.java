package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the brokers that may have had records at the end of an outage which no reading shows. */
record UnreadLogs(OfflinePeriod period, KeptRecords leaders) {

  /** Returns why that is unknown, by broker. */
  Map<Integer, UnknownLoss.Cause> find() {
    Map<Integer, UnknownLoss.Cause> causes = new TreeMap<>();
    for (PartitionReading reading : period.readings) {
      for (LogReading log : reading.logs()) {
        if (damageCounts(reading, log)) {
          causes.put(log.broker(), UnknownLoss.Cause.LOG_DAMAGED);
        }
      }
    }
    if (period.kind() == LeaderChange.Kind.NOT_YET
        || (period.mayGoOn && period.logs().stream().noneMatch(period::damaged))) {
      return causes;
    }
    Set<Integer> brokers = new TreeSet<>(period.change.map(LeaderChange::unread).orElse(List.of()));
    boolean returned = period.kind() == LeaderChange.Kind.RETURNED && !period.readings.isEmpty();
    if (!period.endedByUs()) {
      // The followers keep what a leader's hole lacks, but no consumer gets it.
      period
          .elected
          .filter(log -> !log.holes().isEmpty())
          .ifPresent(log -> causes.put(log.broker(), UnknownLoss.Cause.LOG_DAMAGED));
      if (!period.witnesses().isEmpty() || (returned && !period.compared)) {
        return causes;
      }
      if (returned) {
        brokers.clear();
      }
      brokers.addAll(period.inSync());
    }
    brokers.removeIf(this::readInTime);
    if (returned && showsNoLoss()) {
      if (!electedCleanly()) {
        brokers.forEach(broker -> causes.put(broker, UnknownLoss.Cause.RETURNED_UNREAD));
      }
    } else {
      brokers.forEach(broker -> causes.put(broker, cause(broker)));
    }
    return causes;
  }

  /** Whether a log's damage may have cost records, whoever led next. */
  private boolean damageCounts(PartitionReading reading, LogReading log) {
    if (period.compared) {
      // Without a cluster the ISR is unknown, so any of the disks may be the one that counts.
      return !period.seenByCluster() && hasUnsettledFlaw(reading, log);
    }
    return period.over
        && period.damaged(log)
        && period.inSync().contains(log.broker())
        && period.witnesses().isEmpty();
  }

  private boolean hasUnsettledFlaw(PartitionReading reading, LogReading log) {
    List<Offsets> flaws = log.flawed().orElse(List.of());
    if (flaws.isEmpty() || log.is(LogReading.Mark.REPAIRABLE)) {
      return false;
    }
    if (flaws.stream().anyMatch(flaw -> flaw.from() >= log.end())) {
      // Nothing shows how long the log was. Even its checkpoints lag behind.
      return true;
    }
    // The check of flawed replicas answers for the holes that another replica could fill.
    OffsetSet lacking =
        Offsets.setOf(flaws).before(log.end()).minusOffsets(reading.fillableHoles(log));
    boolean leads = period.answer.filter(first -> first.leader() == log.broker()).isPresent();
    for (LogReading other : period.laterLogs) {
      // A log of a later epoch may have other records at those offsets.
      if (!leads && other.is(LogReading.Mark.ON_DISK) && other.lastEpoch() <= period.epoch) {
        lacking = lacking.minusOffsets(other.soundOffsets());
      }
    }
    return !lacking.isEmpty();
  }

  /** Whether an in-sync broker is back, and the leader has the newest log that was read. */
  private boolean showsNoLoss() {
    LogReading newest = LogReading.empty();
    for (LogReading log : period.logs()) {
      if (period.damaged(log) && period.inSync().contains(log.broker())) {
        return false;
      }
      newest = newest.endsBefore(log) ? log : newest;
    }
    return !Collections.disjoint(period.inSync(), period.followed)
        && !endsIn(newest, period.dropped);
  }

  /** Whether the next leader is shown to have been an in-sync replica, and not on a new disk. */
  private boolean electedCleanly() {
    LeaderAnswer answer = period.answer.orElse(null);
    EpochEnd inherited = answer == null ? null : answer.ends().get(period.epoch);
    if (answer == null || inherited == null) {
      return period.electionsListed && !period.logs().isEmpty();
    }
    if (inherited.endOffset() == 0 && period.logs().isEmpty()) {
      return false;
    }
    if (answer.leaderEpoch() <= period.epoch + 1) {
      return period.inSync().contains(answer.leader());
    }
    // Otherwise its log must have more than any stale replica could have given it.
    boolean beyondStale =
        period.inSync().containsAll(period.readings.get(period.readings.size() - 1).unread());
    for (LogReading log : period.logs()) {
      beyondStale &=
          period.inSync().contains(log.broker())
              || Math.max(log.end(), answer.start()) < inherited.endOffset();
    }
    return beyondStale || period.electionsListed;
  }

  private boolean readInTime(int broker) {
    return period.laterLogs.stream()
        .anyMatch(log -> log.broker() == broker && intact(log) && inTime(log));
  }

  /**
   * Whether the disk of an in-sync replica shows that it has lost nothing with its host's page
   * cache.
   */
  boolean rulesOutPowerCut() {
    Set<Integer> inSync = period.inSync();
    Set<Integer> read = new TreeSet<>();
    Set<Integer> flushed = new TreeSet<>();
    for (LogReading log : period.laterLogs) {
      if (log.is(LogReading.Mark.ON_DISK) && inTime(log)) {
        read.add(log.broker());
        if (log.is(LogReading.Mark.FLUSHED) && !log.is(LogReading.Mark.UNCONFIRMED)) {
          flushed.add(log.broker());
        }
      }
    }
    // Where the ISR is unknown, any of the disks may be the one that counts.
    return inSync.isEmpty()
        ? !read.isEmpty() && flushed.equals(read)
        : !Collections.disjoint(inSync, flushed);
  }

  private boolean inTime(LogReading log) {
    return period.logs().contains(log) || untouched(log);
  }

  /** An in-sync log that lacks records of the last epoch with a leader has lost them. */
  private boolean intact(LogReading log) {
    boolean shorter =
        period.inSync().contains(log.broker())
            && period
                .elected
                .filter(leader -> log.endsBefore(leader) && leader.lastEpoch() >= period.epoch - 1)
                .isPresent();
    return period.whole(log) && !shorter;
  }

  /**
   * Whether a log has not followed the next leader. One that has proves nothing about what it had
   * before.
   */
  private boolean untouched(LogReading log) {
    if (period.epoch >= 0 && log.lastEpoch() > period.epoch) {
      return false;
    }
    boolean hasTail =
        endsIn(log, period.dropped)
            || period.elected.filter(leader -> leader.endsBefore(log)).isPresent();

    boolean compared =
        period.elected.isPresent()
            || log.start() == log.end()
            || endsIn(log, leaders.kept().union(leaders.dropped()));
    return hasTail || (period.stayedDown(log) && compared);
  }

  private static boolean endsIn(LogReading log, OffsetSet records) {
    return log.start() < log.end() && records.contains(log.lastEpoch(), log.end() - 1);
  }

  private UnknownLoss.Cause cause(int broker) {
    UnknownLoss.Cause cause =
        period.followed.contains(broker)
            ? UnknownLoss.Cause.READ_TOO_LATE
            : UnknownLoss.Cause.DISK_NOT_READ;
    for (LogReading log : period.laterLogs) {
      if (log.broker() == broker && !log.is(LogReading.Mark.REMEMBERED)) {
        if (!intact(log) && (inTime(log) || !period.followed.contains(broker))) {
          return UnknownLoss.Cause.LOG_DAMAGED;
        }
        // Only a leader's log shows whether this one has followed it.
        cause =
            period.compared || period.followed.contains(broker)
                ? UnknownLoss.Cause.READ_TOO_LATE
                : UnknownLoss.Cause.LEADER_NOT_ASKED;
      }
    }
    return cause;
  }
}
