package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.advice.WaitOrElect;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.node.progress.LoadingRate;
import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.LogRecoveryText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The two outcomes for a topic or a partition, as cells of a table. */
public record WaitOrElectText(WaitOrElect choice) {

  /** {@code ~2 h 10 min}, or {@code ~12 min for 3} if only some partitions return. */
  public String ifWaiting(Map<Integer, BrokerRecovery> recovery) {
    WaitOrElect.Waiting waiting = choice.waiting();
    if (waiting.harms()) {
      return "unsafe: see steps";
    }
    if (waiting.awaited().isEmpty()) {
      return waiting.stopped().isEmpty()
          ? "stays offline"
          : "needs " + Words.brokers(waiting.stopped());
    }
    if (waiting.returning() == 0) {
      return timeLeft(recovery) + (waiting.gainSeen() ? ", then elect" : ", may not help");
    }
    boolean all = waiting.returning() == choice.partitions();
    return timeLeft(recovery) + (all ? "" : " for " + Words.number(waiting.returning()));
  }

  private String timeLeft(Map<Integer, BrokerRecovery> recovery) {
    Observed<Duration> longest = Observed.known(Duration.ZERO);
    for (int broker : choice.waiting().awaited()) {
      BrokerRecovery node = recovery.get(broker);
      longest =
          LoadingRate.slower(longest, node == null ? LoadingRate.ESTIMATING : node.timeLeft());
    }
    return longest.isKnown() || LoadingRate.rough(longest)
        ? LogRecoveryText.timeLeft(longest)
        : "time unknown";
  }

  /** Returns the worst part first. */
  public String ifElected(String topic) {
    WaitOrElect.Electing electing = choice.electing();
    if (electing.count() == 0) {
      return "no replica can be elected";
    }
    ElectionCost cost = electing.cost();
    CostText text = new CostText(cost);
    long abandoned = electing.abandoned();
    long current = cost.saved() - abandoned;
    List<String> parts = new ArrayList<>();
    if (!cost.allSaved()) {
      parts.add("lost: " + text.lost());
    }
    if (current > 0) {
      parts.add(
          text.records(current)
              + (TopicKind.suggestsApplication(topic)
                  ? " to save, which a restore may leave out"
                  : " to save and append later"));
    }
    if (abandoned > 0) {
      parts.add(text.records(abandoned, "abandoned record") + " to save");
    }
    if (parts.isEmpty()) {
      parts.add("nothing is lost");
    }
    if (electing.count() < choice.partitions()) {
      parts.add(Words.number(choice.partitions() - electing.count()) + " cannot be elected");
    }
    if (electing.belowMinIsr()) {
      parts.add("acks=all still fails");
    }
    return String.join("; ", parts);
  }
}
