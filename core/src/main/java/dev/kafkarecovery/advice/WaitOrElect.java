package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Both ways out for some offline partitions, while a broker recovers its logs.
 *
 * @param awaited the starting brokers whose return gives any of them a leader
 * @param returning how many get one in that way
 * @param waitHarms whether that return may truncate unsaved records, unless a step is taken
 * @param electable how many can be elected now
 * @param cost of those elections, after a salvage
 * @param abandoned those of the saved records that an earlier election had dropped
 */
public record WaitOrElect(
    int partitions,
    Set<Integer> awaited,
    int returning,
    boolean waitHarms,
    int electable,
    ElectionCost cost,
    long abandoned) {

  /** Compares both for these decisions, with the leaders that the operator has chosen. */
  public static WaitOrElect of(
      Advice advice, List<Decision> decisions, Predicate<Decision> electable) {
    Set<Integer> starting = new HashSet<>();
    Set<TopicPartition> unsaved = new HashSet<>();
    for (StartAdvice node : advice.nodes().values()) {
      if (advice.evidence().starting(node.node())) {
        starting.add(node.node());
        node.outcome().unsaved().forEach(tail -> unsaved.add(tail.id()));
      }
    }

    Set<Integer> awaited = new TreeSet<>();
    int returning = 0;
    boolean harms = false;
    for (Decision decision : decisions) {
      List<Integer> inSync = new ArrayList<>(decision.partition().lastInSync());
      inSync.retainAll(starting);
      awaited.addAll(inSync);
      returning += inSync.isEmpty() ? 0 : 1;
      harms |=
          inSync.stream().anyMatch(broker -> returnsShort(decision, broker))
              || unsaved.contains(decision.id())
              || !Collections.disjoint(starting, decision.keepDown());
    }

    List<Decision> elected = decisions.stream().filter(electable).toList();
    ElectionCost cost = ElectionCost.NONE;
    long abandoned = 0;
    for (Decision decision : elected) {
      ElectionCost own = advice.partitions().cost(decision, advice.evidence().salvage());
      cost = cost.plus(own);
      abandoned += Math.min(own.saved(), advice.partitions().loss(decision).abandoned());
    }
    return new WaitOrElect(
        decisions.size(), awaited, returning, harms, elected.size(), cost, abandoned);
  }

  private static boolean returnsShort(Decision decision, int broker) {
    return !decision.returnsWhole()
        || decision.lostRecords().contains(broker)
        || decision.behindLeader(broker);
  }
}
