package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Whom the controller elects in an unclean election: an online member of the ISR or ELR, else the
 * single last known leader, else the first online replica in assignment order. It does not look at
 * logs.
 */
public final class ControllerRule {
  private ControllerRule() {}

  /**
   * Those of whom it takes one whatever the order of the assignment; none where the order counts.
   */
  public static List<Integer> preferred(PartitionState partition) {
    List<Integer> inSync = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      if (replica.online() && partition.inSync(replica.broker())) {
        inSync.add(replica.broker());
      }
    }
    boolean lastKnown =
        partition.isr().isEmpty()
            && partition.elr().asOptional().orElse(List.of()).isEmpty()
            && partition.lastKnownElr().size() == 1;
    return inSync.isEmpty() && lastKnown
        ? online(partition).stream().filter(partition.lastKnownElr()::contains).toList()
        : inSync;
  }

  /**
   * False if nobody can say whom it takes: only a cluster with an ELR has an empty ISR, and its
   * members come first.
   */
  public static boolean known(PartitionState partition) {
    return !partition.isr().isEmpty() || partition.elr().isKnown();
  }

  /** Whom it takes in the present order. */
  public static Optional<Integer> choice(PartitionState partition) {
    List<Integer> preferred = preferred(partition);
    List<Integer> candidates = preferred.isEmpty() ? online(partition) : preferred;
    return candidates.isEmpty() ? Optional.empty() : Optional.of(candidates.get(0));
  }

  /**
   * Whether any election removes this replica and its log. The controller first completes a
   * reassignment that the present ISR satisfies, even if its members are down.
   */
  public static boolean removes(PartitionState partition, int broker) {
    Reassignment inFlight = partition.reassignment().asOptional().orElse(Reassignment.NONE);
    if (!inFlight.removing().contains(broker)) {
      return false;
    }
    List<Integer> targets =
        partition.brokers(replica -> !inFlight.removing().contains(replica.broker()));
    boolean allInSync = partition.isr().containsAll(targets);
    boolean addedInSync =
        partition.isr().containsAll(inFlight.adding())
            && !Collections.disjoint(partition.isr(), targets);
    return switch (inFlight.completion().orElse(Reassignment.Completion.ADDED)) {
      case ADDED -> addedInSync;
      case ADDED_UNLESS_SHRINKING ->
          inFlight.adding().size() < inFlight.removing().size() ? allInSync : addedInSync;
      case ALL_TARGETS -> allInSync;
      case ZOOKEEPER -> false;
    };
  }

  /** Whether the controller would elect another broker in the present order. */
  public static boolean needsReorder(PartitionState partition, int leader) {
    return !choice(partition).equals(Optional.of(leader));
  }

  /**
   * Whether a ZooKeeper controller refuses any reorder because a reassignment is adding this
   * replica and its broker is down.
   */
  public static boolean blocksReorder(PartitionState partition, Replica replica) {
    Reassignment inFlight = partition.reassignment().asOptional().orElse(Reassignment.NONE);
    return !replica.online()
        && inFlight.adding().contains(replica.broker())
        && inFlight.completion().equals(Optional.of(Reassignment.Completion.ZOOKEEPER));
  }

  private static List<Integer> online(PartitionState partition) {
    return partition.brokers(Replica::online);
  }

  /**
   * The assignment order to set before the election, so that the controller takes this broker, and
   * should it be fenced in between, the next best. Empty if the present order does. It leaves out
   * unregistered brokers, which the controller would refuse.
   */
  public static Optional<List<Integer>> orderFor(PartitionState partition, int leader) {
    List<Replica> others =
        partition.replicas().stream()
            .filter(replica -> replica.online() && replica.broker() != leader)
            .toList();
    List<Integer> before =
        partition.assignment().subList(0, partition.assignment().indexOf(leader));
    boolean stays =
        choice(partition).filter(choice -> choice == leader).isPresent()
            && (partition.inSync(leader)
                // One that is offline now and stands before it could be back by then.
                || (before.stream().allMatch(partition::inSync)
                    && ReplicaRanking.isRanked(others)));
    List<Integer> unregistered =
        partition.brokers(replica -> replica.is(Replica.Restriction.UNREGISTERED));
    // A reorder that is only a precaution is not worth removing a replica.
    if (stays || (!unregistered.isEmpty() && !needsReorder(partition, leader))) {
      return Optional.empty();
    }
    List<Integer> order = new ArrayList<>(List.of(leader));
    ReplicaRanking.rank(partition).stream()
        .map(Replica::broker)
        .filter(broker -> broker != leader && !unregistered.contains(broker))
        .forEach(order::add);
    return Optional.of(order);
  }
}
