package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionCost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Both ways out for some offline partitions, while a broker recovers its logs. */
public record WaitOrElect(int partitions, Waiting waiting, Electing electing) {

  /**
   * What follows if nobody elects.
   *
   * @param awaited the starting brokers that any of the partitions gains from
   * @param returning how many partitions then get a leader without an election
   * @param stopped the brokers that they wait for, and that are not seen to start
   * @param harms whether committed records may be truncated unsaved, unless a step is taken
   * @param gainSeen whether no live replica can lead, or an awaited one was seen to have more
   */
  public record Waiting(
      Set<Integer> awaited, int returning, Set<Integer> stopped, boolean harms, boolean gainSeen) {}

  /**
   * What follows from elections now.
   *
   * @param count of the partitions that can be elected
   * @param cost after a salvage
   * @param abandoned those of the saved records that an earlier election had dropped
   * @param belowMinIsr whether any partition would still reject acks=all writes
   */
  public record Electing(int count, ElectionCost cost, long abandoned, boolean belowMinIsr) {}

  /** Compares both for these decisions, with the leaders that the operator has chosen. */
  public static WaitOrElect of(
      Advice advice, List<Decision> decisions, Predicate<Decision> electable) {
    return new WaitOrElect(
        decisions.size(),
        ifWaiting(advice, decisions),
        ifElected(advice, decisions.stream().filter(electable).toList()));
  }

  /** Returns the same choice where an election saves nothing. */
  public WaitOrElect withoutSave() {
    return new WaitOrElect(
        partitions,
        waiting,
        new Electing(electing.count(), electing.cost().unsaved(), 0, electing.belowMinIsr()));
  }

  private static Waiting ifWaiting(Advice advice, List<Decision> decisions) {
    Set<Integer> starting = advice.returnRisks().starting();
    Set<Integer> awaited = new TreeSet<>();
    Set<Integer> stopped = new TreeSet<>();
    int returning = 0;
    boolean harms = false;
    boolean gainSeen = false;
    for (Decision decision : decisions) {
      List<Integer> inSync = new ArrayList<>(decision.partition().lastInSync());
      inSync.retainAll(starting);
      awaited.addAll(inSync);
      if (inSync.isEmpty()) {
        awaited.addAll(decision.brokers());
        // The steps bring back an in-sync broker whose disk is at hand, and elect no stale one.
        if (Collections.disjoint(
            decision.stopped(), decision.partition().brokers(Replica::onDisk))) {
          awaited.addAll(decision.better());
        }
        stopped.addAll(decision.brokers());
        gainSeen |= decision.leader().isEmpty();
        for (int broker : decision.better()) {
          gainSeen |= decision.partition().replica(broker).flatMap(Replica::latestLog).isPresent();
        }
      } else {
        returning++;
      }
      harms |= advice.returnRisks().waitingHarms(decision, inSync);
    }
    awaited.retainAll(starting);
    stopped.removeAll(starting);
    return new Waiting(awaited, returning, stopped, harms, gainSeen);
  }

  private static Electing ifElected(Advice advice, List<Decision> elected) {
    ElectionCost cost = ElectionCost.NONE;
    long abandoned = 0;
    boolean belowMinIsr = false;
    for (Decision decision : elected) {
      ElectionCost own = advice.partitions().cost(decision, advice.evidence().salvage());
      cost = cost.plus(own);
      abandoned += Math.min(own.saved(), advice.partitions().loss(decision).abandoned());
      belowMinIsr |= advice.starting().belowMinIsr(decision.partition());
    }
    return new Electing(elected.size(), cost, abandoned, belowMinIsr);
  }
}
