package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.AutomaticElections;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What speaks against the promise that a partition loses nothing once a broker is back. */
final class ReturnRisks {
  private final Evidence evidence;

  /** By node. A verdict can know of damage that the snapshot does not show. */
  private final Map<Integer, Set<TopicPartition>> flawed = new HashMap<>();

  private final Set<Integer> starting = new HashSet<>();
  private final Set<TopicPartition> unsaved = new HashSet<>();

  ReturnRisks(Evidence evidence, Map<Integer, StartAdvice> nodes) {
    this.evidence = evidence;
    for (StartAdvice node : nodes.values()) {
      StartVerdict outcome = node.outcome();
      // Until a starting broker is compared, its verdict also lists the logs that are only partly
      // read.
      if (!evidence.starting(node.node()) || evidence.start(node.node()).logsCompared()) {
        outcome
            .risk(StartRisk.Kind.UNUSUAL_LOG)
            .ifPresent(risk -> flawed.put(node.node(), new HashSet<>(risk.partitions())));
      }
      if (evidence.starting(node.node())) {
        starting.add(node.node());
        if (!outcome.onlyUncommitted()) {
          outcome.unsaved().forEach(tail -> unsaved.add(tail.id()));
        }
      }
    }
  }

  /** Returns the brokers that come back unless they are stopped. */
  Set<Integer> starting() {
    return starting;
  }

  /** Returns how many partitions of a group lack no record once these brokers are back. */
  int whole(OfflineGroup group, List<Integer> brokers) {
    return (int)
        group.decisions().parallelStream().filter(decision -> !mayLack(decision, brokers)).count();
  }

  /** Whether a partition may lack records although these brokers return. */
  private boolean mayLack(Decision decision, List<Integer> brokers) {
    // An earlier step stops a stale broker that is still starting.
    return anyBehindOrFlawed(decision, brokers)
        || AutomaticElections.imminent(decision, evidence.policies(), any -> false);
  }

  private boolean anyBehindOrFlawed(Decision decision, List<Integer> brokers) {
    for (Replica replica : decision.partition().replicas()) {
      int broker = replica.broker();
      if (!brokers.contains(broker)) {
        continue;
      }
      boolean behind = replica.log().isKnown() && decision.behindLeader(broker);
      if (behind || flawed.getOrDefault(broker, Set.of()).contains(decision.id())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether committed records may be truncated unsaved if nobody acts.
   *
   * @param inSync the starting brokers that were in sync
   */
  boolean waitingHarms(Decision decision, List<Integer> inSync) {
    boolean returnsShort =
        !inSync.isEmpty()
            && (!decision.returnsWhole() || !Collections.disjoint(inSync, decision.lostRecords()));
    return returnsShort
        || anyBehindOrFlawed(decision, inSync)
        || evidence.electedByKafka(decision)
        || unsaved.contains(decision.id())
        || !Collections.disjoint(starting, decision.keepDown());
  }
}
