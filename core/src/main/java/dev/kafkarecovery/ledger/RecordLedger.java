package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.DecidedRecords;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.EpochTree;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What follows from all that was seen of one partition's logs. Nothing of it is stored, so each
 * claim holds only as long as its evidence.
 *
 * <ol>
 *   <li>Every log that was read, saved or restored adds its records to those that were seen.
 *   <li>Each leader's log, whether it was read before its election or asked afterwards, shows which
 *       of them are kept and which are dropped. A new outage reopens those that differ.
 *   <li>A stopped broker's disk has its dropped records until that broker follows a leader.
 *   <li>An outage's loss is known once the logs that matter were read before they could truncate.
 * </ol>
 */
public final class RecordLedger {
  private static final String NO_TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAA";

  /**
   * What the logs show of the end of one outage.
   *
   * @param read whether the logs were read while it lasted, so that no count of its election is
   *     needed
   * @param dropped the records of the current history that it has cost
   * @param abandoned how many offsets of other histories it has removed from replicas
   * @param unread the brokers that may have had more
   * @param stillStopped those of them that were not seen to follow a leader since
   * @param sparse whether the dropped offsets may hold fewer records
   */
  public record Cut(
      boolean read,
      boolean compared,
      OffsetSet dropped,
      long abandoned,
      Map<Integer, UnknownLoss.Cause> unread,
      Set<Integer> stillStopped,
      boolean sparse) {
    /** Returns how many offsets it has cost; empty while it may have cost more. */
    public OptionalLong count() {
      return read && compared && unread.isEmpty()
          ? OptionalLong.of(dropped.size())
          : OptionalLong.empty();
    }
  }

  private final EpochTree tree = new EpochTree();
  private final List<Observation> observations;
  private final List<OfflinePeriod> periods;
  private final KeptRecords leaders;
  private final Map<Integer, LogReading> latest = new TreeMap<>();
  private final Set<Integer> asked = new HashSet<>();
  private final Map<OfflinePeriod, Cut> cuts = new HashMap<>();
  private OffsetSet seen = OffsetSet.EMPTY;
  private OffsetSet differing = OffsetSet.EMPTY;
  private OptionalInt answeredIn = OptionalInt.empty();
  private boolean sparse;
  private boolean cutUnseen;

  /** How many of the periods have begun, while the observations are taken in order. */
  private int begun;

  private boolean offline;

  /**
   * Folds the observations of one topic ID, oldest first.
   *
   * @param restored the offsets that restores have written
   */
  public RecordLedger(
      List<Observation> recorded,
      List<LeaderChange> changes,
      List<SavedOffsets> saves,
      OffsetSet restored) {
    observations = PartitionReading.afterRepairs(recorded);
    periods = OfflinePeriod.of(changes, observations);
    periods.forEach(period -> tree.add(period.electedEpochs(), 0, /* complete= */ true));
    observations.forEach(this::learnEpochs);
    saves.forEach(save -> tree.add(save.epochs(), 0, /* complete= */ true));
    for (Observation observation : observations) {
      if (observation instanceof PartitionReading reading) {
        for (LogReading log : reading.stopped()) {
          seen = seen.union(log.records(tree));
        }
      }
    }
    for (SavedOffsets save : saves) {
      seen = seen.union(save.records(tree));
    }
    seen = seen.union(restored);
    leaders = new KeptRecords(tree, seen, sparse);

    for (Observation observation : observations) {
      if (observation instanceof LeaderAnswer answer) {
        take(answer);
      } else if (observation instanceof PartitionReading reading && reading.leader().isPresent()) {
        takeBesideLeader(reading);
      } else {
        beginUntil(periodOf(observation) + 1);
      }
    }
    beginUntil(periods.size());
    endPeriod(OptionalInt.empty());
  }

  /** Topics from before Kafka 2.8 have no ID. */
  public static boolean sameTopic(String one, String other) {
    return one.equals(other) || one.equals(NO_TOPIC_ID) || other.equals(NO_TOPIC_ID);
  }

  private void learnEpochs(Observation observation) {
    if (observation instanceof LeaderAnswer answer) {
      tree.add(answer.epochs(), answer.start(), /* complete= */ false);
    } else if (observation instanceof PartitionReading reading) {
      for (LogReading log : reading.logs()) {
        sparse |= log.is(LogReading.Mark.SPARSE) || log.is(LogReading.Mark.COMPACTED);
        tree.add(log.epochs(), log.start(), log.is(LogReading.Mark.ON_DISK));
        for (LogReading other : reading.logs()) {
          if (other.lastEpoch() < log.lastEpoch()) {
            log.divergence(other)
                .ifPresent(offset -> tree.addDivergence(log.epochs(), other.epochs(), offset));
          }
        }
      }
    }
  }

  private int periodOf(Observation reading) {
    int index = 0;
    while (!periods.get(index).readings.contains(reading)) {
      index++;
    }
    return index;
  }

  private void beginUntil(int count) {
    while (begun < count) {
      endPeriod(OptionalInt.empty());
      OfflinePeriod period = periods.get(begun++);
      offline = true;
      period.droppedBefore = leaders.dropped();
      answeredIn = OptionalInt.empty();
      OffsetSet open = period.differing(tree);
      differing = differing.union(open);
      leaders.reopen(open);
      period.logs().forEach(this::takeLog);
    }
  }

  private void takeLog(LogReading log) {
    leaders.addGaps(log);
    periods.subList(0, begun).forEach(period -> period.laterLogs.add(log));
    // An old copy says nothing about what the real disk still has.
    latest.merge(
        log.broker(),
        log,
        (before, now) ->
            now.is(LogReading.Mark.UNCONFIRMED) && now.endsBefore(before) ? before : now);
  }

  /**
   * Ends the period under way with the log that its next leader had.
   *
   * @param seenLeading who led in the very next epoch, if that was seen
   */
  private void endPeriod(OptionalInt seenLeading) {
    if (!offline) {
      return;
    }
    offline = false;
    OfflinePeriod period = periods.get(begun - 1);
    int leader =
        period
            .change
            .map(LeaderChange::leader)
            .filter(OptionalInt::isPresent)
            .orElse(seenLeading)
            .orElse(-1);
    for (PartitionReading reading : period.readings) {
      LogReading log =
          period.kind() == LeaderChange.Kind.RECREATED_EMPTY
              ? LogReading.empty()
              : reading.log(leader).orElse(null);
      // A broker that was down may have started with another log, which only its answer shows.
      if (log == null
          || reading.leaderEpoch() < 0
          || (!period.endedByUs() && seenLeading.isEmpty() && log.is(LogReading.Mark.ON_DISK))) {
        continue;
      }
      period.elected = Optional.of(log);
      decide(() -> {
        leaders.compare(reading, log);
        boolean inSyncKnown = period.endedByUs() || !period.inSync().isEmpty();
        if (inSyncKnown && !period.inSync().contains(leader)) {
          leaders.cutBefore(reading, log, period.deletedBefore());
        }
      });
    }
    if (period.endedByUs() && period.elected.isPresent()) {
      List<LogReading> live =
          new ArrayList<>(period.readings.get(period.readings.size() - 1).logs());
      live.removeIf(log -> log.is(LogReading.Mark.ON_DISK) || log.is(LogReading.Mark.REMEMBERED));
      follow(live.stream().map(LogReading::broker).toList());
      // After earlier outages there may be records that none of this one's logs had.
      // The answer of a leader without its epochs brings a comparison of its followers.
      boolean settled = begun == 1 && !period.elected.get().is(LogReading.Mark.EPOCHS_LOST);
      answeredIn = settled ? OptionalInt.of(period.epoch + 1) : OptionalInt.empty();
    }
  }

  /** Runs a comparison with a leader, and charges what it drops to the latest outage. */
  private void decide(Runnable comparison) {
    OffsetSet before = leaders.dropped();
    comparison.run();
    periods.subList(0, begun).forEach(period -> period.compared = true);
    if (begun > 0) {
      OfflinePeriod last = periods.get(begun - 1);
      last.dropped =
          last.dropped.union(leaders.dropped().minus(before)).intersect(leaders.dropped());
    }
  }

  private void follow(List<Integer> brokers) {
    brokers.forEach(latest::remove);
    periods.subList(0, begun).forEach(period -> period.followed.addAll(brokers));
  }

  /**
   * Passes the outages before a leader's epoch; false if that leader is older than the latest one.
   */
  private boolean reach(int leaderEpoch, int leader) {
    while (begun < periods.size() && periods.get(begun).epoch < leaderEpoch) {
      beginUntil(begun + 1);
    }
    int outage = begun == 0 ? ReplicaLog.NO_EPOCH : periods.get(begun - 1).epoch;
    if (leaderEpoch < outage) {
      return false;
    }
    endPeriod(leaderEpoch <= outage + 1 ? OptionalInt.of(leader) : OptionalInt.empty());
    return true;
  }

  private void take(LeaderAnswer answer) {
    if (!reach(answer.leaderEpoch(), answer.leader())) {
      return;
    }
    OffsetSet keptSinceOutage = answeredIn.isPresent() ? leaders.kept() : OffsetSet.EMPTY;
    OffsetSet droppedSinceOutage = answeredIn.isPresent() ? leaders.dropped() : OffsetSet.EMPTY;
    if (begun > 0 && periods.get(begun - 1).answer.isEmpty()) {
      periods.get(begun - 1).answer = Optional.of(answer);
    }
    periods.subList(0, begun).forEach(period -> period.electionsListed |= answer.electionsListed());
    decide(() -> leaders.take(answer));
    // Records that come back have replaced whatever was written in their place.
    cutUnseen |=
        !keptSinceOutage.intersect(leaders.dropped()).isEmpty()
            || !droppedSinceOutage.minus(leaders.dropped()).isEmpty();
    follow(answer.following());
    answeredIn = OptionalInt.of(answer.leaderEpoch());
    asked.clear();
    asked.addAll(answer.ends().keySet());
  }

  private void takeBesideLeader(PartitionReading reading) {
    LogReading leader = reading.log(reading.leader().orElseThrow()).orElse(null);
    if (leader != null && reach(reading.leaderEpoch(), leader.broker())) {
      follow(List.of(leader.broker()));
      if (reading.leaderIsMended()) {
        leaders.endFlaws();
      }
      reading.stopped().forEach(this::takeLog);
      leaders.addGaps(leader);
      decide(() -> leaders.compare(reading, leader));
      leaders.cutFlaws(leader);
    }
  }

  /** False if only counts are known, as in the journals of earlier releases. */
  public boolean anyReading() {
    return !observations.isEmpty();
  }

  public OffsetSet records(SavedOffsets save) {
    return save.records(tree);
  }

  public OffsetSet records(LogTail tail) {
    return tail.records(tree);
  }

  /** The records that the present or last leader lacks. */
  public OffsetSet dropped() {
    return leaders.dropped();
  }

  /** Also those that a later leader has brought back. */
  public OffsetSet everDropped() {
    return leaders.everDropped();
  }

  /**
   * The records that need no restore, because the leader is shown to have them or to have purged
   * them.
   */
  public OffsetSet served() {
    return leaders.served().union(deletedIn(seen, OfflinePeriod::provesPurge).minus(everDropped()));
  }

  /**
   * The records on a replica that has not followed a leader since it was read; empty for any other.
   */
  public Optional<OffsetSet> heldBy(int broker) {
    return Optional.ofNullable(latest.get(broker))
        .map(log -> log.records(tree).from(log.localStart().orElse(0)).minusOffsets(log.holes()));
  }

  /**
   * Returns the history of the log that a broker has truncated from {@code to} down to {@code
   * from}, if that log was read after the outage of this epoch. Such a log still had a record from
   * before the outage there, so the truncation came after the reading.
   */
  public OffsetSet readBeforeTruncation(int broker, int epoch, long from, long to) {
    for (OfflinePeriod period : periods) {
      for (LogReading log : period.logs()) {
        if (period.epoch >= epoch && log.broker() == broker && log.end() == to) {
          OffsetSet truncated = tree.history(log.lastEpoch(), from, to);
          if (!truncated.before(from + 1).inEpochs(old -> old >= 0 && old <= epoch).isEmpty()) {
            return truncated;
          }
        }
      }
    }
    return OffsetSet.EMPTY;
  }

  /**
   * Returns the records on the disks of the {@link #holders}, and on live replicas that have no
   * leader to follow yet.
   */
  public OffsetSet onDisks() {
    OffsetSet held = OffsetSet.EMPTY;
    Set<Integer> holders = holders();
    for (LogReading log : latest.values()) {
      boolean waits = awaitsLeader() && !log.is(LogReading.Mark.REMEMBERED);
      if (waits || holders.contains(log.broker())) {
        held = held.union(heldBy(log.broker()).orElseThrow());
      }
    }
    return held;
  }

  /** The brokers whose stopped disks have dropped records. */
  public Set<Integer> holders() {
    Set<Integer> brokers = new TreeSet<>();
    for (LogReading log : latest.values()) {
      if (log.is(LogReading.Mark.ON_DISK) && !log.records(tree).intersect(dropped()).isEmpty()) {
        brokers.add(log.broker());
      }
    }
    return brokers;
  }

  /**
   * The records that the last leader had, or that the in-sync replicas of the outage under way
   * have.
   */
  public OffsetSet kept() {
    List<LogReading> inSync =
        periods.isEmpty() || periods.get(periods.size() - 1).compared
            ? List.of()
            : periods.get(periods.size() - 1).witnesses();
    return inSync.stream()
        .map(log -> tree.history(log.lastEpoch(), 0, log.end()))
        .reduce(OffsetSet::intersect)
        .orElse(OffsetSet.EMPTY)
        .union(leaders.kept());
  }

  /**
   * The records that consumers could read before one of the outages: those of the newest log at
   * that time.
   */
  public OffsetSet current() {
    OffsetSet current = OffsetSet.EMPTY;
    for (OfflinePeriod period : anyReading() ? periods : List.<OfflinePeriod>of()) {
      current = current.union(currentBefore(period));
    }
    return current;
  }

  /** Returns the dropped records that consumers could still read before the last outage. */
  public OffsetSet droppedOfNewestLog() {
    return periods.isEmpty()
        ? OffsetSet.EMPTY
        : currentBefore(periods.get(periods.size() - 1)).intersect(dropped());
  }

  private OffsetSet currentBefore(OfflinePeriod period) {
    OffsetSet written = seen.union(leaders.kept()).inEpochs(epoch -> epoch <= period.epoch);
    // An earlier election may have replaced the newest records with an older history.
    return historyOf(written).union(historyOf(written.minus(period.droppedBefore)));
  }

  private OffsetSet historyOf(OffsetSet records) {
    return records
        .newest()
        .map(last -> tree.history(last.epoch(), 0, last.to()))
        .orElse(OffsetSet.EMPTY);
  }

  /**
   * Returns the records of stale logs that the in-sync replicas no longer had when their outage
   * began, and those of which a disk does not show whether they were purged.
   */
  public OffsetSet mayBePurged() {
    // Another log can have the records before those that were read, as of a cut transaction.
    OffsetSet histories = seen;
    for (EpochRange range : seen.ranges()) {
      histories = histories.union(tree.history(range.epoch(), 0, range.from()));
    }
    OffsetSet doubtful = deletedIn(histories, period -> true);
    for (Observation observation : observations) {
      if (observation instanceof PartitionReading reading) {
        for (LogReading log : reading.logs()) {
          long end = reading.mayBePurgedBefore(log);
          if (end > 0) {
            doubtful = doubtful.union(log.records(tree).before(end));
          }
        }
      }
    }
    return doubtful;
  }

  /**
   * Returns the offsets at which logs were empty, each with a leader epoch in which that was so.
   */
  public Map<Long, Integer> emptiedAt() {
    Map<Long, Integer> epochs = new HashMap<>();
    for (Observation observation : observations) {
      if (observation instanceof PartitionReading reading && reading.leaderEpoch() >= 0) {
        for (LogReading log : reading.logs()) {
          if (log.emptied()) {
            epochs.putIfAbsent(log.end(), reading.leaderEpoch());
          }
        }
      }
    }
    return epochs;
  }

  private OffsetSet deletedIn(OffsetSet records, Predicate<OfflinePeriod> counts) {
    OffsetSet deleted = OffsetSet.EMPTY;
    OffsetSet later = records.inEpochs(epoch -> epoch >= 0);
    for (OfflinePeriod period : periods) {
      OffsetSet written = later.inEpochs(epoch -> epoch <= period.epoch);
      if (counts.test(period)) {
        deleted = deleted.union(written.before(period.deletedBefore()));
      }
      later = later.minus(written);
    }
    return deleted;
  }

  /** The records that a leader had dropped before the outage which followed them. */
  public OffsetSet abandoned() {
    if (periods.isEmpty() || !anyReading()) {
      return OffsetSet.EMPTY;
    }
    OffsetSet current = current();
    int last = periods.get(periods.size() - 1).epoch;
    OffsetSet others = seen.inEpochs(epoch -> epoch >= 0 && epoch <= last).minus(current);
    return others.minus(tree.hiddenIn(others, current));
  }

  /**
   * Returns the dropped records of an internal topic that were never acknowledged. Coordinators
   * wait for every in-sync replica, and one that has lost nothing lacks them.
   */
  public OffsetSet unacknowledged() {
    OffsetSet records = OffsetSet.EMPTY;
    if (!anyReading() || !observations.get(0).id().internal()) {
      return records;
    }
    for (OfflinePeriod period : periods) {
      for (LogReading log : period.witnesses()) {
        if (period.flushed(log)) {
          records =
              records.union(
                  period.dropped.inEpochs(epoch -> epoch >= log.lastEpoch()).from(log.end()));
        }
      }
      if (period.kind() != LeaderChange.Kind.RETURNED) {
        // After an unclean election, in-sync replicas may lack acknowledged records too.
        break;
      }
    }
    return records;
  }

  /** Whether these offsets may be more than their records, or count some of the others again. */
  public boolean mayOvercount(OffsetSet offsets, OffsetSet others) {
    return !offsets.isEmpty()
        && (sparse || !tree.hiddenIn(offsets.union(others), offsets).isEmpty());
  }

  public Cut cut(LeaderChange change) {
    for (OfflinePeriod period : periods) {
      if (period.change.equals(Optional.of(change))) {
        return cut(period);
      }
    }
    throw new IllegalArgumentException("not one of this ledger's outages: " + change);
  }

  /** The cuts of the outages of which only a reading tells. */
  public List<Cut> otherCuts() {
    return periods.stream().filter(period -> period.change.isEmpty()).map(this::cut).toList();
  }

  private Cut cut(OfflinePeriod period) {
    return cuts.computeIfAbsent(period, this::findCut);
  }

  private Cut findCut(OfflinePeriod period) {
    Map<Integer, UnknownLoss.Cause> unread = new UnreadLogs(period, leaders).find();
    new SkippedRecords(period).find().forEach(unread::putIfAbsent);
    Set<Integer> stopped = new TreeSet<>();
    unread.forEach((broker, cause) -> {
      if (!period.followed.contains(broker) && !cause.needsElections()) {
        stopped.add(broker);
      }
    });
    // Beside an unread log, the traces of an election by others may show more than the readings.
    boolean read =
        !period.readings.isEmpty()
            && (period.kind() != LeaderChange.Kind.ELECTED_BY_OTHERS || unread.isEmpty());
    OffsetSet removed =
        period.dropped.isEmpty() ? period.dropped : period.dropped.minus(unacknowledged());
    OffsetSet current = removed.isEmpty() ? removed : removed.minus(abandoned());
    return new Cut(
        read, period.compared, current, removed.size() - current.size(), unread, stopped, sparse);
  }

  /** Returns the offsets that a full read has found any leader not to serve. */
  public OffsetSet flawsOfLeaders() {
    return leaders.flaws();
  }

  /** Returns the brokers that were found to lead with a flaw outside these offsets. */
  public Set<Integer> flawedLeaders(OffsetSet putBack) {
    return leaders.flawedLeaders(putBack);
  }

  /** Oldest first. */
  public List<ShortReturn> shortReturns() {
    List<ShortReturn> returns = new ArrayList<>();
    for (OfflinePeriod period : periods) {
      if (period.kind() == LeaderChange.Kind.RETURNED && period.seenByCluster()) {
        Cut cut = cut(period);
        boolean unread = cut.unread().values().stream().anyMatch(UnknownLoss.Cause::alarming);
        if (cut.read() && (unread || !cut.dropped().isEmpty())) {
          returns.add(new ShortReturn(period.epoch, cut.dropped(), unread));
        }
      }
    }
    return List.copyOf(returns);
  }

  /** Whether the latest readings are of an outage that is not known to be over. */
  public boolean awaitsLeader() {
    return !periods.isEmpty()
        && periods.get(periods.size() - 1).kind() == LeaderChange.Kind.NOT_YET;
  }

  private OffsetSet undecided() {
    return differing.minus(leaders.kept()).minus(leaders.dropped());
  }

  /** Why it is not known of every record that was seen whether the leader has it. */
  public Optional<UnknownLoss.Cause> notCompared(OffsetSet saved) {
    if (cutUnseen) {
      return Optional.of(UnknownLoss.Cause.NOT_COUNTED);
    }
    if (periods.isEmpty() || !anyReading()) {
      return Optional.empty();
    }
    if (awaitsLeader()) {
      // A partition that is known to be offline has lost nothing yet.
      return periods.get(periods.size() - 1).seenByCluster()
          ? Optional.empty()
          : Optional.of(UnknownLoss.Cause.LEADER_NOT_ASKED);
    }
    if (periods.get(periods.size() - 1).compared && undecided().minus(saved).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        answered() ? UnknownLoss.Cause.NOT_COMPARABLE : UnknownLoss.Cause.LEADER_NOT_ASKED);
  }

  private DecidedRecords decided() {
    OffsetSet chosen = OffsetSet.EMPTY;
    int chosenIn = ReplicaLog.NO_EPOCH;
    for (OfflinePeriod period : periods) {
      if (endedByElection(period)) {
        chosen =
            period
                .elected
                .map(log -> tree.history(log.lastEpoch(), 0, log.end()))
                .orElse(OffsetSet.EMPTY);
        chosenIn = period.epoch;
      }
    }
    return new DecidedRecords(chosen, chosenIn, dropped(), leaders.inFlaws());
  }

  private List<EpochEnd> outageEnds() {
    List<EpochEnd> ends = new ArrayList<>();
    for (OfflinePeriod period : periods) {
      if (endedByElection(period) && period.elected.isPresent()) {
        ends.add(new EpochEnd(period.epoch, period.elected.get().end()));
      } else {
        period
            .answer
            .map(answer -> answer.ends().get(period.epoch))
            .ifPresent(end -> ends.add(new EpochEnd(period.epoch, end.endOffset())));
      }
    }
    return List.copyOf(ends);
  }

  private static boolean endedByElection(OfflinePeriod period) {
    return period.endedByUs() || period.kind() == LeaderChange.Kind.ELECTED_BY_OTHERS;
  }

  private boolean answered() {
    return answeredIn.isPresent()
        && undecided().inEpochs(epoch -> epoch >= 0 && !asked.contains(epoch)).isEmpty();
  }

  /** Whether a power cut may have taken records from every replica before any was read. */
  public boolean mayLackUnflushed() {
    return anyReading()
        && !periods.stream().allMatch(period -> new UnreadLogs(period, leaders).rulesOutPowerCut());
  }

  /**
   * Empty if nothing was read that a leader could be asked about.
   *
   * @param unread the stopped brokers whose logs are still wanted
   */
  public Optional<LeaderQuestion> question(Set<Integer> unread, boolean mayBeUnclean) {
    if (!anyReading()) {
      return Optional.empty();
    }
    Set<Integer> epochs = new TreeSet<>();
    seen.ranges().forEach(range -> epochs.add(range.epoch()));
    periods.forEach(period -> epochs.add(period.epoch));
    epochs.remove(ReplicaLog.NO_EPOCH);
    Set<Integer> stopped = holders();
    stopped.addAll(unread);
    return Optional.of(
        new LeaderQuestion(
            observations.get(observations.size() - 1).topicId(),
            List.copyOf(epochs),
            decided(),
            outageEnds(),
            answered() ? answeredIn : OptionalInt.empty(),
            Set.copyOf(stopped),
            mayBeUnclean && periods.stream().anyMatch(period -> !period.electionsListed)));
  }
}
