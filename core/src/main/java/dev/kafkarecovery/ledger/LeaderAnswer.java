package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where a partition's leader says that some epochs end in its log.
 *
 * @param ends for each epoch that it answered, the last epoch of its log that is not newer
 * @param following the brokers that were live, and so have truncated what the leader lacks
 * @param electionsListed whether a metadata log showed every unclean election since the last outage
 */
public record LeaderAnswer(
    TopicPartition id,
    String topicId,
    int leaderEpoch,
    int leader,
    long start,
    Map<Integer, EpochEnd> ends,
    List<Integer> following,
    boolean electionsListed)
    implements Observation {
  public LeaderAnswer followedBy(List<Integer> brokers) {
    return new LeaderAnswer(
        id, topicId, leaderEpoch, leader, start, ends, List.copyOf(brokers), electionsListed);
  }

  /**
   * Returns the offset before which the leader has deleted its records. That is beyond its start if
   * it was seen emptied in the outage that it has ended, and a kill has brought those records back.
   *
   * @param emptied all the partition's emptied logs that are still to be compared
   */
  public long deletedBefore(List<EmptiedLog> emptied) {
    if (emptied.stream().anyMatch(log -> log.ledIn() != leaderEpoch)) {
      return start;
    }
    long deleted = start;
    for (EmptiedLog log : emptied) {
      // A broker that returns with an empty disk writes new records at those offsets.
      boolean hasOldRecords =
          ends.entrySet().stream()
              .anyMatch(
                  end -> end.getKey() < leaderEpoch && end.getValue().endOffset() >= log.end());
      if (log.broker() == leader && log.ledFrom() >= log.end() && hasOldRecords) {
        deleted = Math.max(deleted, log.end());
      }
    }
    return deleted;
  }

  /** Returns the known epochs of the leader's log, newest first. Its own has no end yet. */
  List<EpochEnd> epochs() {
    TreeMap<Integer, EpochEnd> epochs = new TreeMap<>();
    ends.values().forEach(end -> epochs.put(end.epoch(), end));
    epochs.put(leaderEpoch, new EpochEnd(leaderEpoch, Long.MAX_VALUE));
    return List.copyOf(epochs.descendingMap().values());
  }
}
