package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.List;

/**
 * What became of putting back an order of replicas that was changed for an election.
 *
 * @param before the order to put back
 * @param detail what the cluster or the network said; may be empty
 */
public record OrderResult(TopicPartition id, List<Integer> before, Code code, String detail) {
  /** How it ended. The names are stable, for scripts. */
  public enum Code {
    /** It was put back, and the cluster shows it. */
    RESTORED,
    /** It stands as before already. */
    UNCHANGED,
    /** Somebody gave the partition other replicas or another order since. */
    CHANGED_SINCE,
    /** A reassignment began since, which another order would damage. */
    REASSIGNMENT,
    /** The partition has no leader, and its order decides who becomes one. */
    NO_LEADER,
    UNKNOWN_PARTITION,
    /** The cluster refused it, or no controller took it. */
    REFUSED,
    /** It was sent and does not show. */
    NOT_VERIFIED,
    /** Nothing was sent: the run was stopped or could not see the partition. */
    NOT_SENT
  }

  public OrderResult {
    before = List.copyOf(before);
  }

  public OrderResult with(Code other) {
    return new OrderResult(id, before, other, detail);
  }

  public boolean success() {
    return code == Code.RESTORED || code == Code.UNCHANGED;
  }
}
