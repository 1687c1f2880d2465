package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.util.Optional;

/**
 * Tells whether a former leader was replaced by an in-sync replica.
 *
 * @param policy of the topic, if it is known
 */
record Failover(PartitionState partition, Optional<TopicPolicy> policy) {
  /**
   * Whether a controlled shutdown left the leadership with an in-sync replica. Losing the leader
   * and electing another would have taken two epochs. After a crash it may have taken one, under a
   * setting that was turned off since.
   */
  boolean controlled(Replica former, Replica later) {
    return direct(former, later)
        && former.storage().flatMap(Replica.Storage::closedCleanly).isPresent();
  }

  /**
   * Whether another leader took over in the next epoch, and the topic forbids unclean elections.
   */
  boolean direct(Replica former, Replica later) {
    int next = former.latestLog().orElseThrow().lastEpoch() + 1;
    ReplicaLog led = later.log().asOptional().orElseThrow();
    boolean ledNext =
        (!partition.offline() && partition.leaderEpoch() == next)
            || led.epochs().stream()
                .anyMatch(end -> end.epoch() == next && end.endOffset() > led.startOffset());
    return ledNext && policy.filter(topic -> !topic.uncleanElections()).isPresent();
  }
}
