package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.PartitionHealth;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * What the ledger of a partition wants to know of its leader.
 *
 * @param epochs those whose ends decide about the records that were seen
 * @param droppedFrom the first offset of each run of records that followers must have truncated
 * @param answeredIn the leader epoch in which that is known; empty if something is open
 * @param stopped the brokers whose disks have or may have truncated records, until they follow
 * @param mayBeUnclean whether a list of the unclean elections would settle a count
 */
public record LeaderQuestion(
    String topicId,
    List<Integer> epochs,
    List<Long> droppedFrom,
    OptionalInt answeredIn,
    Set<Integer> stopped,
    boolean mayBeUnclean) {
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
}
