package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Leadership;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.plan.OrderResult.Code;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * An order of replicas that was changed for an election.
 *
 * @param before the brokers as they stood before
 * @param set the brokers as they were set; without unregistered ones, which stay removed
 * @param reassignment the reassignment that was in flight then
 */
public record OrderChange(
    List<Integer> before, List<Integer> set, Optional<Reassignment> reassignment) {
  public OrderChange {
    before = List.copyOf(before);
    set = List.copyOf(set);
  }

  /** Both changes as one. If somebody else set an order in between, that one is to be restored. */
  public OrderChange then(OrderChange next) {
    return shows(next.before, set) ? new OrderChange(before, next.set, reassignment) : next;
  }

  /** The brokers that the change removed from the assignment. */
  public List<Integer> unregistered() {
    return without(before, set);
  }

  /**
   * The assignment that undoes the change. It omits the replicas that are leaving: naming one would
   * add it again if its reassignment completed a moment ago.
   */
  public List<Integer> restored() {
    return without(without(before, unregistered()), removing());
  }

  /**
   * What to do, by the partition's present state; {@link Code#RESTORED} if {@link #restored} should
   * be sent.
   */
  public Code judge(Leadership shown, Observed<Reassignment> inFlight) {
    List<Integer> replicas = shown.replicas();
    Reassignment now = inFlight.asOptional().orElse(Reassignment.NONE);
    boolean removalStopped =
        removing().stream()
            .anyMatch(broker -> replicas.contains(broker) && !now.removing().contains(broker));
    boolean toResume = removalStopped && suspendsRemoval();
    if (replicas.equals(before) || (shows(replicas, restored()) && !toResume)) {
      return Code.UNCHANGED;
    }
    if (!shows(replicas, set) && !replicas.equals(without(set, removing()))) {
      return Code.CHANGED_SINCE;
    }
    if (shown.leader().isEmpty()) {
      return Code.NO_LEADER;
    }
    if (!inFlight.isKnown()) {
      return Code.NOT_SENT;
    }
    if (removalStopped && !toResume) {
      // It was cancelled, or it completed and the metadata does not show that yet.
      return Code.NOT_VERIFIED;
    }
    return keeps(now) ? Code.RESTORED : Code.REASSIGNMENT;
  }

  /** Whether this reassignment began before the change, so that undoing the change keeps it. */
  private boolean keeps(Reassignment now) {
    // Older journals do not record it. One that adds replicas which were listed then is as old.
    boolean unrecorded = reassignment.isEmpty() && !now.adding().isEmpty();
    return before.containsAll(now.adding())
        && (unrecorded || Collections.disjoint(restored(), now.removing()));
  }

  /** ZooKeeper replaces a reassignment with ours; KRaft does if ours removes replicas too. */
  private boolean suspendsRemoval() {
    return !unregistered().isEmpty()
        || reassignment
            .flatMap(Reassignment::completion)
            .equals(Optional.of(Reassignment.Completion.ZOOKEEPER));
  }

  /** Replicas whose replacement is an unregistered broker stay. */
  private List<Integer> removing() {
    return reassignment
        .filter(reassignment -> Collections.disjoint(reassignment.adding(), unregistered()))
        .map(Reassignment::removing)
        .orElse(List.of());
  }

  /** Kafka lists the target replicas first, then those that it has yet to remove. */
  private boolean shows(List<Integer> replicas, List<Integer> target) {
    return Collections.indexOfSubList(replicas, target) == 0 && before.containsAll(replicas);
  }

  private static List<Integer> without(List<Integer> brokers, List<Integer> others) {
    return brokers.stream().filter(broker -> !others.contains(broker)).toList();
  }
}
