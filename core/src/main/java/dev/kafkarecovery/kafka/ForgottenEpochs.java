package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Where the batches of one broker show the epochs to end that it has forgotten. It belongs to one
 * connection, so a restart of the broker ends it.
 */
final class ForgottenEpochs {
  /** The finished searches of each partition's present leader epoch. */
  private final Map<TopicPartition, Map<EpochClaim, EpochEnd>> searched = new HashMap<>();

  /**
   * Returns the ends that {@link EpochClaim#check} finds, and reads batches only for new claims.
   */
  Map<TopicPartition, EpochEnd> check(Collection<EpochClaim> claims, ReplicaFetcher fetcher)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, EpochEnd> ends = new HashMap<>();
    List<EpochClaim> unknown = new ArrayList<>();
    for (EpochClaim claim : claims) {
      EpochEnd end = searchedFor(claim).get(claim);
      if (end == null) {
        unknown.add(claim);
      } else {
        ends.put(claim.id(), end);
      }
    }
    Map<TopicPartition, EpochBisection> searches = EpochClaim.check(unknown, fetcher);
    for (EpochClaim claim : unknown) {
      EpochBisection search = searches.get(claim.id());
      if (search != null) {
        ends.put(claim.id(), search.result());
        if (search.done()) {
          searchedFor(claim).put(claim, search.result());
        }
      }
    }
    return ends;
  }

  /** Returns the searches of a claim's partition, after dropping those of other leader epochs. */
  private Map<EpochClaim, EpochEnd> searchedFor(EpochClaim claim) {
    Map<EpochClaim, EpochEnd> known = searched.computeIfAbsent(claim.id(), id -> new HashMap<>());
    known.keySet().removeIf(other -> other.leaderEpoch() != claim.leaderEpoch());
    return known;
  }
}
