package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.EpochTree;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which of the records that were seen a partition's leaders have kept. The latest proof about a
 * record counts.
 */
final class KeptRecords {
  private final EpochTree tree;
  private final OffsetSet seen;

  /**
   * A replica that has copied a compacted log lets each epoch end at the next batch that was left,
   * and lacks the emptied epochs.
   */
  private final boolean mayBeCompacted;

  private OffsetSet kept = OffsetSet.EMPTY;
  private OffsetSet served = OffsetSet.EMPTY;
  private OffsetSet dropped = OffsetSet.EMPTY;
  private OffsetSet everDropped = OffsetSet.EMPTY;

  /**
   * What a leader had deleted or has lost in a hole, and others had not. Its epochs do not show
   * that.
   */
  private OffsetSet missingInside = OffsetSet.EMPTY;

  /** The offsets of any log's holes and damage, which a leader may have without showing it. */
  private OffsetSet flawed = OffsetSet.EMPTY;

  /** The latest log start that was read. A later one is taken for retention's work. */
  private long latestStart;

  /** The last epoch whose leader's batches were compared with other logs. */
  private int lastComparedEpoch = -1;

  private final Map<Integer, OffsetSet> flawsOfLeaders = new TreeMap<>();

  KeptRecords(EpochTree tree, OffsetSet seen, boolean mayBeCompacted) {
    this.mayBeCompacted = mayBeCompacted;
    this.tree = tree;
    this.seen = seen;
  }

  /** The records in the leader's history, also those that retention has deleted. */
  OffsetSet kept() {
    return kept;
  }

  /** Those of them that no hole or lost segment can have taken. */
  OffsetSet served() {
    return served;
  }

  OffsetSet dropped() {
    return dropped;
  }

  /** Also those that a later leader has brought back. */
  OffsetSet everDropped() {
    return everDropped;
  }

  void addGaps(LogReading log) {
    flawed = flawed.union(Offsets.setOf(log.flawed().orElse(List.of())));
    latestStart = Math.max(latestStart, log.start());
  }

  /** The next leader may lack these records. */
  void reopen(OffsetSet records) {
    kept = kept.minus(records);
    served = served.minus(records);
  }

  /** Takes a leader's log beside those that it was compared with. */
  void compare(PartitionReading reading, LogReading leader) {
    OffsetSet has =
        tree.history(
            leader.lastEpoch(),
            0,
            leader.epochs().isEmpty() && leader.start() == leader.end() ? 0 : leader.end());
    OffsetSet lacks = seen.from(leader.end());
    for (EpochRange range : has.ranges()) {
      lacks = lacks.union(seen.inEpochs(epoch -> epoch == range.epoch()).from(range.to()));
    }
    for (LogReading log : reading.stopped()) {
      lacks = lacks.union(log.records(tree).from(leader.divergence(log).orElse(Long.MAX_VALUE)));
    }
    lastComparedEpoch = reading.leader().isPresent() ? reading.leaderEpoch() : -1;
    int lastClosed = reading.leaderEpoch() - (reading.leader().isPresent() ? 1 : 0);
    boolean revives = dropped.contains(leader.lastEpoch(), leader.end() - 1);
    take(
        mayBeCompacted && !revives ? has.minus(dropped) : has,
        lacks.inEpochs(epoch -> epoch <= lastClosed).minus(has),
        leader.start());
  }

  /**
   * The followers of a stale leader delete what lies before its log start.
   *
   * @param expired the offset before which the in-sync replicas had deleted the records anyway
   */
  void cutBefore(PartitionReading reading, LogReading leader, long expired) {
    for (LogReading log : reading.logs()) {
      missingInside = missingInside.union(log.records(tree).from(expired).before(leader.start()));
    }
    take(OffsetSet.EMPTY, missingInside, leader.start());
  }

  /** Takes the holes and the damage that a full read of a leader has found. */
  void cutFlaws(LogReading leader) {
    if (leader.flawed().isPresent()) {
      served = served.minusOffsets(flawed);
      flawsOfLeaders.merge(leader.broker(), Offsets.setOf(leader.flawed().get()), OffsetSet::union);
      // A leader that failed to truncate has other records there, which nobody misses.
      OffsetSet wanted = seen.union(leader.records(tree));
      missingInside = missingInside.union(kept.intersect(wanted).atOffsets(leader.holes()));
      take(OffsetSet.EMPTY, missingInside, leader.start());
    }
  }

  /** A full read has found every live replica to have what earlier leaders lacked. */
  void endFlaws() {
    missingInside = missingInside.minusOffsets(flaws());
    flawed = flawed.minusOffsets(flaws());
    flawsOfLeaders.clear();
  }

  OffsetSet flaws() {
    return flawsOfLeaders.values().stream().reduce(OffsetSet.EMPTY, OffsetSet::union);
  }

  /** Returns the records that a full read has found a leader to lack. */
  OffsetSet inFlaws() {
    return missingInside.atOffsets(flaws());
  }

  Set<Integer> flawedLeaders(OffsetSet putBack) {
    Set<Integer> brokers = new TreeSet<>();
    flawsOfLeaders.forEach((broker, flaws) -> {
      if (!flaws.minusOffsets(putBack).isEmpty()) {
        brokers.add(broker);
      }
    });
    return brokers;
  }

  void take(LeaderAnswer answer) {
    OffsetSet has = OffsetSet.EMPTY;
    OffsetSet lacks = OffsetSet.EMPTY;
    for (Map.Entry<Integer, EpochEnd> entry : answer.ends().entrySet()) {
      int asked = entry.getKey();
      EpochEnd end = entry.getValue();
      boolean remembered =
          end.endOffset() > 0 && !EpochEnd.mayBeForgotten(end.endOffset(), answer.start());
      if (remembered) {
        has = has.union(tree.history(end.epoch(), 0, end.endOffset()));
      }
      boolean hasNone = remembered && end.epoch() < asked && !tree.mayHide(asked, end.epoch());
      if (asked < answer.leaderEpoch()) {
        OffsetSet ofEpoch = seen.inEpochs(epoch -> epoch == asked);
        lacks = lacks.union(ofEpoch.from(Math.max(end.endOffset(), answer.start())));
        if (hasNone) {
          lacks = lacks.union(mayBeCompacted ? ofEpoch.minus(kept) : ofEpoch);
        }
      }
    }
    // A leader answers from its epoch checkpoint, which it may have lost. Its batches count more.
    boolean revives = !mayBeCompacted && answer.leaderEpoch() != lastComparedEpoch;
    take(revives ? has : has.minus(dropped), lacks, Math.min(answer.start(), latestStart));
  }

  private void take(OffsetSet inHistory, OffsetSet lacks, long start) {
    OffsetSet has = inHistory.minus(missingInside);
    kept = kept.union(has).minus(lacks);
    // Without an epoch, equal offsets do not prove equal records.
    served =
        served
            .union(has.inEpochs(epoch -> epoch >= 0).from(start).minusOffsets(flawed))
            .minus(lacks);
    dropped = dropped.minus(has).union(lacks);
    everDropped = everDropped.union(lacks);
  }
}
