package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The words for brokers that were declared lost. */
public final class LostBrokerText {
  private LostBrokerText() {}

  /** Stands in for the advice to start them. */
  public static List<String> declared(Advice all) {
    List<String> lines = new ArrayList<>();
    for (int broker : all.lost()) {
      StartAdvice advice = all.nodes().get(broker);
      if (advice != null) {
        lines.add("Broker %d was declared lost.".formatted(broker) + ifItReturns(advice));
      }
    }
    return lines;
  }

  private static String ifItReturns(StartAdvice advice) {
    if (advice.step() != StartAdvice.Need.START) {
      return "";
    }
    boolean mayBeElectedAway = !advice.verdict().offline().isEmpty();
    return " If it can come back after all, it is safe to start."
        + (mayBeElectedAway ? " After an election it needs a new verdict." : "");
  }

  /** A sentence for each of these brokers that is live or unknown, as after a typing mistake. */
  public static List<String> warnings(Set<Integer> lost, ClusterSnapshot snapshot) {
    List<String> warnings = new ArrayList<>();
    for (int id : new TreeSet<>(lost)) {
      Optional<Broker> broker = snapshot.broker(id);
      if (broker.filter(known -> known.live() && !known.serving()).isPresent()) {
        warnings.add(
            "WARNING: broker %d is declared lost and does not answer from here, but the metadata still lists it as live."
                .formatted(id));
      } else if (broker.isEmpty() || broker.get().live()) {
        warnings.add(
            "WARNING: broker %d is declared lost, but it is %s. Check the ID."
                .formatted(id, broker.isEmpty() ? "UNKNOWN to this cluster" : "LIVE"));
      }
    }
    return warnings;
  }
}
