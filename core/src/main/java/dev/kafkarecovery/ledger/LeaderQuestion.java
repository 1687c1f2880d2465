package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.DecidedRecords;
import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * What the ledger of a partition wants to know of its leader.
 *
 * @param epochs those whose ends decide about the records that were seen
 * @param outageEnds for each outage, its leader epoch and the end of the log that led afterwards
 * @param answeredIn the leader epoch in which that is known; empty if something is open
 * @param stopped the brokers whose disks have or may have truncated records, until they follow
 * @param mayBeUnclean whether a list of the unclean elections would settle a count
 */
public record LeaderQuestion(
    String topicId,
    List<Integer> epochs,
    DecidedRecords decided,
    List<EpochEnd> outageEnds,
    OptionalInt answeredIn,
    Set<Integer> stopped,
    boolean mayBeUnclean) {
  /** Returns the question that asks only where the leader's log begins and ends. */
  public static LeaderQuestion none(String topicId) {
    return new LeaderQuestion(
        topicId,
        List.of(),
        DecidedRecords.NONE,
        List.of(),
        OptionalInt.empty(),
        Set.of(),
        /* mayBeUnclean= */ false);
  }

  /**
   * Whether an answer could change the counts. A leader's history does not change within its epoch.
   */
  public boolean dueFor(
      PartitionHealth partition, Collection<Integer> following, boolean electionsListed) {
    return !partition.offline()
        && RecordLedger.sameTopic(topicId, partition.topicId())
        && (answeredIn.orElse(-1) < partition.leaderEpoch()
            || !Collections.disjoint(stopped, following)
            || (mayBeUnclean && electionsListed));
  }

  /** Returns those of these live brokers that have come back to truncate the dropped records. */
  public List<Integer> returned(PartitionHealth partition, Collection<Integer> live) {
    List<Integer> returned = new ArrayList<>(live);
    returned.retainAll(stopped);
    returned.retainAll(partition.replicas());
    returned.removeIf(broker -> broker == partition.leader() || decided.dropped().isEmpty());
    return returned;
  }

  /**
   * Returns the offsets at which replicas may differ although they are in sync, in ascending order.
   * There are none unless a leader has lost its epochs, or has records that an earlier one dropped.
   */
  public Set<Long> doubtfulOffsets(LeaderLog log) {
    Set<Long> offsets = new TreeSet<>();
    for (EpochRange range : decided.dropped().ranges()) {
      EpochEnd end = log.epochs().get(range.epoch());
      boolean revived =
          end != null && end.epoch() == range.epoch() && end.endOffset() > range.from();
      if (log.epochsLost() || revived) {
        offsets.add(range.from());
      }
    }
    if (log.epochsLost()) {
      log.epochs().values().forEach(end -> offsets.add(end.endOffset()));
    }
    offsets.removeIf(offset -> offset < log.startOffset() || offset >= log.endOffset());
    return offsets;
  }

  /**
   * Returns the offsets at which an emptied log may differ from the other replicas. A kill can undo
   * a purge but not the removal of its epochs, so the records are back, and none is truncated.
   */
  public Set<Long> doubtfulOffsets(LeaderLog log, EmptiedLog emptied) {
    Set<Long> offsets = new TreeSet<>(Set.of(emptied.end() - 1));
    for (EpochEnd outage : outageEnds) {
      offsets.add(outage.endOffset() - 1);
      offsets.add(outage.endOffset());
    }
    log.epochs().values().forEach(end -> offsets.add(end.endOffset()));
    long until = Math.min(emptied.end(), log.endOffset());
    offsets.removeIf(offset -> offset < log.startOffset() || offset >= until);
    return offsets;
  }
}
