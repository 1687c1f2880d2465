package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.OptionalInt;

/**
 * Who leads a partition, as one broker's metadata has it. It can be out of date by seconds.
 *
 * @param leader empty if nobody leads
 * @param leaderEpoch grows with each change of the leader
 * @param replicas in assignment order
 * @param online those of them that the controller could elect
 */
public record Leadership(
    OptionalInt leader, int leaderEpoch, List<Integer> replicas, List<Integer> online) {
  public Leadership {
    replicas = List.copyOf(replicas);
    online = List.copyOf(online);
  }
}
