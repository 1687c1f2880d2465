package dev.kafkarecovery.startup;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerRecovery.State;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.startup.causes.Causes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What is left to do while no broker answers. It orders the starts, and replaces no verdict.
 *
 * @param controllersNeeded nothing shows that the controllers, or ZooKeeper, run
 * @param stoppedControllers if so, the known controllers among {@code order}, then among {@code
 *     held}
 * @param running brokers that were started already
 * @param awaited of those that have begun to load their logs, the one that will be done first
 * @param order the brokers to start, those with the newest logs first
 * @param held brokers whose verdict speaks against a start
 */
public record StartSequence(
    boolean controllersNeeded,
    List<Integer> stoppedControllers,
    List<Integer> running,
    Optional<BrokerRecovery> awaited,
    List<Integer> order,
    List<Integer> held) {

  public static StartSequence of(
      StoppedCluster stopped,
      Map<Integer, BrokerRecovery> recovery,
      Map<Integer, StartAdvice> advice) {
    List<Integer> running = new ArrayList<>();
    List<BrokerRecovery> loading = new ArrayList<>();
    List<Integer> order = new ArrayList<>();
    List<Integer> held = new ArrayList<>();
    for (Broker broker : stopped.brokers()) {
      BrokerRecovery known = recovery.get(broker.id());
      StartAdvice one = advice.get(broker.id());
      if (one != null && one.step().compareTo(StartAdvice.Step.SAVE) >= 0) {
        held.add(broker.id());
      } else if (known != null && runs(known)) {
        running.add(broker.id());
        if (known.state() == State.RECOVERING || known.state() == State.LOADED) {
          loading.add(known);
        }
      } else {
        order.add(broker.id());
      }
    }
    order.sort(Comparator.comparing(id -> stopped.behind().getOrDefault(id, Integer.MAX_VALUE)));
    order.sort(Comparator.comparing(id -> !onlyController(recovery.get(id))));
    // A broker loads its logs only after it has reached the controllers. One that has loaded them
    // and does not serve may have lost them since.
    boolean controllersRan = loading.stream().anyMatch(one -> one.state() == State.RECOVERING);
    List<Integer> stoppedControllers = new ArrayList<>(order);
    stoppedControllers.addAll(held);
    stoppedControllers.removeIf(id -> controllersRan || !stopped.controllers().contains(id));
    return new StartSequence(
        !controllersRan,
        stoppedControllers,
        running,
        loading.stream().min(Comparator.comparing(StartSequence::timeLeft)),
        order,
        held);
  }

  private static boolean onlyController(@Nullable BrokerRecovery node) {
    return node != null && node.start().pod().filter(pod -> !pod.broker()).isPresent();
  }

  private static boolean runs(BrokerRecovery broker) {
    if (broker.comingBack() || broker.state() == State.SERVING) {
      return true;
    }
    boolean holdsLock = broker.start().running();
    return holdsLock && !broker.willNotStart() && broker.state() != State.SHUTTING_DOWN;
  }

  private static Duration timeLeft(BrokerRecovery broker) {
    return broker.state() == State.LOADED
        ? Duration.ZERO
        : broker.timeLeft().asOptional().orElse(Duration.ofDays(365));
  }

  /**
   * Whether a node has halted on a quorum that lacks its metadata. A start would join that quorum.
   */
  public static boolean quorumReplaced(Map<Integer, BrokerRecovery> recovery) {
    return recovery.values().stream()
        .flatMap(one -> one.start().faults().stream())
        .anyMatch(fault -> fault.cause().equals(Causes.QUORUM_REPLACED.code()));
  }
}
