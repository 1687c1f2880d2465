package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Optional;

/**
 * The replicas that a reassignment in flight adds and removes; both empty where there is none.
 *
 * @param completion when this cluster's controller completes it; empty if unknown
 */
public record Reassignment(
    List<Integer> adding, List<Integer> removing, Optional<Completion> completion) {
  /** Which replicas must be in the ISR for a reassignment to complete. */
  public enum Completion {
    /** KRaft up to 3.7: the replicas being added. */
    ADDED,
    /** KRaft from 4.3: the same, but all target replicas if the replication factor shrinks. */
    ADDED_UNLESS_SHRINKING,
    /** KRaft 3.8 to 4.2: all target replicas. */
    ALL_TARGETS,
    /** ZooKeeper: all target replicas, and never as part of an election. */
    ZOOKEEPER
  }

  public static final Reassignment NONE = new Reassignment(List.of(), List.of());

  public Reassignment {
    adding = List.copyOf(adding);
    removing = List.copyOf(removing);
  }

  public Reassignment(List<Integer> adding, List<Integer> removing) {
    this(adding, removing, Optional.empty());
  }

  public boolean inFlight() {
    return !adding.isEmpty() || !removing.isEmpty();
  }
}
