package dev.kafkarecovery.ledger;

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

  /** Returns the known epochs of the leader's log, newest first. Its own has no end yet. */
  List<EpochEnd> epochs() {
    TreeMap<Integer, EpochEnd> epochs = new TreeMap<>();
    ends.values().forEach(end -> epochs.put(end.epoch(), end));
    epochs.put(leaderEpoch, new EpochEnd(leaderEpoch, Long.MAX_VALUE));
    return List.copyOf(epochs.descendingMap().values());
  }
}
