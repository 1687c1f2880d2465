package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Where the batches of one broker show the epochs to end that it has forgotten. It belongs to one
 * connection, so a restart of the broker ends it.
 */
final class ForgottenEpochs {
  /** Within one leader epoch, the records before a claimed end stay the same. */
  private record Key(EpochClaim claim, int leaderEpoch) {}

  private final Map<Key, EpochEnd> ends = new HashMap<>();

  /**
   * Returns what {@link EpochClaim#check} does, and reads batches only for the claims that are new.
   */
  Map<TopicPartition, EpochEnd> check(
      List<EpochClaim> claims, ToIntFunction<TopicPartition> leaderEpochs, ReplicaFetcher fetcher)
      throws BrokerException, InterruptedException {
    List<Key> keys =
        claims.stream().map(claim -> new Key(claim, leaderEpochs.applyAsInt(claim.id()))).toList();
    Map<TopicPartition, EpochEnd> found =
        EpochClaim.check(
            keys.stream().filter(key -> !ends.containsKey(key)).map(Key::claim).toList(), fetcher);
    for (Key key : keys) {
      EpochEnd end = ends.getOrDefault(key, found.get(key.claim().id()));
      if (end != null) {
        ends.put(key, end);
        found.put(key.claim().id(), end);
      }
    }
    return found;
  }
}
