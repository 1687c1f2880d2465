package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.RecoveryPlanner;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds elections back while brokers that are starting may bring their partitions back by
 * themselves. Only evidence that a broker's process has ended stops the wait before its limit.
 *
 * @param recovery the latest that is known of starting brokers
 */
public record BrokerWait(
    Set<TopicPartition> partitions,
    Duration limit,
    Supplier<Map<Integer, BrokerRecovery>> recovery) {
  public static final BrokerWait NONE = new BrokerWait(Set.of(), Duration.ZERO, Map::of);

  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** So many checks in a row must show that no broker is coming: one may be restarted. */
  private static final int HOPELESS_CHECKS = 30;

  /** The partitions that are worth waiting for. */
  public static Set<TopicPartition> worthwhile(
      Collection<Decision> decisions, Map<Integer, BrokerRecovery> recovery) {
    return decisions.stream()
        .filter(decision -> coming(decision, recovery))
        .map(Decision::id)
        .collect(Collectors.toSet());
  }

  /**
   * Whether any in-sync replica of a partition may come back, by a source that covers its broker.
   */
  private static boolean coming(Decision decision, Map<Integer, BrokerRecovery> recovery) {
    return decision.kind() != Decision.Kind.ELECT_IN_SYNC
        && decision.brokers().stream()
            .flatMap(broker -> Stream.ofNullable(recovery.get(broker)))
            .anyMatch(BrokerRecovery::mayComeBack);
  }

  /**
   * Returns the elections with a loss that this wait does not hold back, although an in-sync
   * replica is down and not declared lost.
   */
  public List<Decision> passedOver(ElectionProposal proposal) {
    if (limit.isZero()) {
      return List.of();
    }
    return proposal.plan().elections().stream()
        .filter(election -> !election.losesNothing() && !partitions.contains(election.id()))
        .map(election -> Objects.requireNonNull(proposal.decisions().get(election.id())))
        .filter(decision ->
            decision.kind() != Decision.Kind.ELECT_IN_SYNC && !decision.brokers().isEmpty())
        .toList();
  }

  /**
   * Waits for leaders, and reports each that appears.
   *
   * @param release takes the partitions for which no broker is coming any more, and the rest at the
   *     end
   */
  void run(
      RecoveryContext context,
      ElectionProposal proposal,
      ExecutionListener listener,
      BooleanSupplier stop,
      Consumer<Set<TopicPartition>> release)
      throws InterruptedException {
    if (partitions.isEmpty()) {
      return;
    }
    listener.onStep(ExecutionListener.Phase.WAITING);
    Set<TopicPartition> waiting = new TreeSet<>(partitions);
    Map<TopicPartition, Integer> hopeless = new HashMap<>();
    Deadline deadline = context.ticker().after(limit);
    while (!deadline.passed() && !waiting.isEmpty() && !stop.getAsBoolean()) {
      context.ticker().sleep(PAUSE);
      Map<Integer, BrokerRecovery> known = recovery.get();
      RecoveryPlanner planner =
          new RecoveryPlanner(proposal.plan().declaredLost(), known, Map.of());
      Set<TopicPartition> released = new TreeSet<>();
      for (PartitionState state : poll(context, waiting)) {
        if (!state.offline()) {
          listener.onResult(
              ElectionResult.returned(
                  Objects.requireNonNull(proposal.decisions().get(state.id())).partition(), state));
          waiting.remove(state.id());
        } else if (coming(planner.decide(state), known)) {
          hopeless.remove(state.id());
        } else if (hopeless.merge(state.id(), 1, Integer::sum) == HOPELESS_CHECKS) {
          released.add(state.id());
        }
      }
      waiting.removeAll(released);
      release.accept(released);
      listener.onStep(ExecutionListener.Phase.WAITING);
    }
    release.accept(waiting);
  }

  private static List<PartitionState> poll(RecoveryContext context, Set<TopicPartition> waiting)
      throws InterruptedException {
    try {
      return context
          .log()
          .lastSeen()
          .withLastSeen(
              context.cluster().snapshot(Targets.of(waiting), context.settings().readTimeout()))
          .partitions();
    } catch (ClusterException e) {
      // Brokers come and go here: the next check may be answered.
      return List.of();
    }
  }
}
