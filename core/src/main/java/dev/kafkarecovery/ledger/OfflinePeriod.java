package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochTree;
import dev.kafkarecovery.cluster.OffsetSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One time in which a partition had no leader: what was read meanwhile, and what the next leader
 * showed.
 */
final class OfflinePeriod {
  final List<PartitionReading> readings = new ArrayList<>(1);

  /** The logs that were read from its beginning on, oldest first. */
  final List<LogReading> laterLogs = new ArrayList<>();

  /** The brokers that were live under a later leader. */
  final Set<Integer> followed = new HashSet<>();

  /** The disks that were read just before it, while no broker answered. */
  private final List<LogReading> readBefore = new ArrayList<>(0);

  /** The disks that were read under a later leader, and were not written under any. */
  private final List<LogReading> readAfterwards = new ArrayList<>(0);

  private final int firstEpoch;
  int epoch;
  Optional<LeaderChange> change = Optional.empty();

  /** The log with which the next leader began, if it was read. */
  Optional<LogReading> elected = Optional.empty();

  /** The first answer of a leader, unless another outage came before it. */
  Optional<LeaderAnswer> answer = Optional.empty();

  /**
   * What the leaders were shown to lack before the next outage, and had not lacked before this one.
   */
  OffsetSet dropped = OffsetSet.EMPTY;

  /** Whether any later leader's log was compared. */
  boolean compared;

  /**
   * Whether the next period may be the same outage. That one then answers for the logs of the same
   * in-sync brokers.
   */
  boolean mayGoOn;

  /** Whether another period has begun since. */
  boolean over;

  /** What leaders had dropped before it began. */
  OffsetSet droppedBefore = OffsetSet.EMPTY;

  /** Whether a metadata log was searched that would show an unclean election at its end. */
  boolean electionsListed;

  OfflinePeriod(int epoch) {
    this.epoch = epoch;
    firstEpoch = epoch;
  }

  /** Returns the periods of the outages and of the readings, oldest first. */
  static List<OfflinePeriod> of(List<LeaderChange> changes, List<Observation> observations) {
    List<OfflinePeriod> periods = new ArrayList<>(1);
    for (LeaderChange change : changes) {
      OfflinePeriod period = new OfflinePeriod(change.epoch());
      period.change = Optional.of(change);
      periods.add(period);
    }
    OfflinePeriod previous = null;
    for (Observation seen : observations) {
      if (seen instanceof PartitionReading reading && reading.leader().isEmpty()) {
        OfflinePeriod period = find(periods, reading);
        if (previous != null && !previous.equals(period)) {
          previous.mayGoOn = previous.goesOnWith(reading);

          if (!previous.seenByCluster()) {
            period.readBefore.addAll(previous.logs());
          }
        }
        period.readings.add(reading);
        period.epoch = Math.max(period.epoch, reading.leaderEpoch());
        previous = period;
      } else {
        previous = null;
      }
    }
    periods.sort(Comparator.comparingInt(period -> period.epoch));
    for (int i = 0; i < periods.size(); i++) {
      periods.get(i).addReadAfterwards(observations);
      periods.get(i).over = i + 1 < periods.size();
    }
    return periods;
  }

  private void addReadAfterwards(List<Observation> observations) {
    for (Observation seen : observations) {
      if (seen instanceof PartitionReading reading && reading.leaderEpoch() > epoch) {
        reading.stopped().stream().filter(this::stayedDown).forEach(readAfterwards::add);
      }
    }
  }

  private static OfflinePeriod find(List<OfflinePeriod> periods, PartitionReading reading) {
    int epoch = reading.leaderEpoch();
    OfflinePeriod found = null;
    for (OfflinePeriod period : periods) {

      boolean spans =
          period.firstEpoch >= 0 && period.firstEpoch <= epoch && epoch <= period.epoch + 1;
      found = period.seenByCluster() && spans ? period : found;
    }
    if (found == null) {
      // Without a cluster, only the logs tell which epoch the partition has reached.
      for (LogReading log : reading.logs()) {
        epoch = Math.max(epoch, log.lastEpoch());
      }
      found = new OfflinePeriod(epoch);
      periods.add(found);
    }
    return found;
  }

  /** With ZooKeeper, each new controller raises the epoch of an offline partition. */
  private boolean goesOnWith(PartitionReading next) {
    return change.isEmpty()
        && epoch < next.leaderEpoch()
        && !inSync().isEmpty()
        && inSync().equals(Set.copyOf(next.inSync()));
  }

  LeaderChange.Kind kind() {
    return change
        .map(LeaderChange::kind)
        .orElse(compared ? LeaderChange.Kind.RETURNED : LeaderChange.Kind.NOT_YET);
  }

  /**
   * Returns the epoch that our election began, and the one that it continues; none if that log was
   * not read.
   */
  List<EpochEnd> electedEpochs() {
    if (!endedByUs() || readings.isEmpty()) {
      return List.of();
    }
    return readings
        .get(readings.size() - 1)
        .log(change.orElseThrow().leader().orElse(-1))
        .filter(log -> !log.epochs().isEmpty())
        .map(log -> List.of(new EpochEnd(epoch + 1, Long.MAX_VALUE), log.epochs().get(0)))
        .orElse(List.of());
  }

  /** False if only disks were compared, while no broker answered. */
  boolean seenByCluster() {
    return change.isPresent() || readings.get(0).leaderEpoch() >= 0;
  }

  boolean endedByUs() {
    return change.filter(LeaderChange::byUs).isPresent();
  }

  /** A broker leaves the ELR when it registers after a crash, so every reading counts. */
  Set<Integer> inSync() {
    Set<Integer> brokers = new TreeSet<>();
    readings.forEach(reading -> brokers.addAll(reading.inSync()));
    return brokers;
  }

  List<LogReading> logs() {
    List<LogReading> logs = new ArrayList<>();
    readings.forEach(reading -> logs.addAll(reading.logs()));
    return logs;
  }

  /** Returns the first log of a broker that was read after the period. */
  Optional<LogReading> nextLog(int broker) {
    return laterLogs.stream().skip(logs().size()).filter(log -> log.broker() == broker).findFirst();
  }

  /** Whether a log shows all that its broker had at that time. */
  boolean whole(LogReading log) {
    return !damaged(log)
        && !log.is(LogReading.Mark.UNCONFIRMED)
        && !log.is(LogReading.Mark.REMEMBERED);
  }

  /**
   * Whether a log that was read meanwhile or later may have had more. Reading the same log again
   * settles nothing.
   */
  boolean damaged(LogReading log) {
    boolean shrunk = false;
    List<LogReading> longer = new ArrayList<>();
    for (LogReading other : logs()) {
      shrunk |= other.sameAs(log) && other.is(LogReading.Mark.SHRUNK);
      boolean mayBeCommitted =
          other.is(LogReading.Mark.ON_DISK) || other.committed() > log.divergence(other).orElse(0);
      if (log.endsBefore(other) && mayBeCommitted) {
        longer.add(other);
        shrunk |= log.end() < other.committed() && inSync().contains(log.broker());
      }
    }
    // An in-sync log rightly lacks what an earlier election has dropped.
    boolean explained =
        !longer.isEmpty()
            && longer.stream().allMatch(other -> other.continuesIn(droppedBefore, log));
    return log.is(LogReading.Mark.DAMAGED) || (shrunk && !explained);
  }

  /** Returns the logs that were read whole, and had every committed record. */
  List<LogReading> witnesses() {
    List<LogReading> logs = logs();
    Set<Integer> inSync = inSync();
    logs.removeIf(log -> !whole(log) || !inSync.contains(log.broker()));
    return logs;
  }

  /**
   * Whether a log has lost nothing to a power cut, also by what its disk showed before the broker
   * started.
   */
  boolean flushed(LogReading log) {
    boolean noneGrew =
        logs().stream()
            .allMatch(now -> readBefore.stream().anyMatch(then -> !then.endsBefore(now)));
    return log.is(LogReading.Mark.FLUSHED)
        || (noneGrew
            && readBefore.stream()
                .anyMatch(disk -> disk.sameAs(log) && disk.is(LogReading.Mark.FLUSHED)));
  }

  /** Returns the records that one of its logs had and another's history lacked. */
  OffsetSet differing(EpochTree tree) {
    OffsetSet all = OffsetSet.EMPTY;
    List<LogReading> logs = logs();
    for (LogReading log : logs) {
      all = all.union(log.records(tree));
    }
    OffsetSet differing = OffsetSet.EMPTY;
    for (LogReading log : logs) {
      differing = differing.union(all.minus(log.records(tree)).from(log.start()));
    }
    return differing.from(deletedBefore());
  }

  /**
   * Returns the offset before which the in-sync replicas had deleted the records, so that no leader
   * loses them.
   */
  long deletedBefore() {
    List<LogReading> logs = logs();
    // The latest reading of a disk leaves out what had expired, by the retention then in force.
    Map<Integer, Long> expired = new HashMap<>();
    for (LogReading log : logs) {
      if (log.is(LogReading.Mark.ON_DISK)) {
        expired.put(log.broker(), log.start());
      }
    }
    logs.addAll(readAfterwards);
    Set<Integer> inSync = inSync();
    change.ifPresent(known -> inSync.addAll(known.lastInSync()));
    logs.removeIf(log -> !inSync.contains(log.broker()));
    return logs.stream()
        .mapToLong(log ->
            log.flawed().isEmpty() && !damaged(log)
                ? Math.max(log.start(), expired.getOrDefault(log.broker(), 0L))
                : 0)
        .min()
        .orElse(0);
  }

  /**
   * Whether the records up to {@link #deletedBefore} were deleted on request, and no election had
   * dropped them.
   */
  boolean provesPurge() {
    // A purge also removes the epochs that would show an unclean election.
    return electionsListed && witnesses().stream().anyMatch(log -> log.is(LogReading.Mark.TRIMMED));
  }

  /** Whether a disk's broker has not run since before the next leader. */
  boolean stayedDown(LogReading log) {
    Instant led = change.flatMap(LeaderChange::notBefore).orElse(Instant.MIN);
    return !log.writtenAt().orElse(Instant.MAX).isAfter(led);
  }
}
