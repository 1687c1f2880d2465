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
    if (choice.waitHarms()) {
      return "unsafe: see steps";
    }
    if (choice.returning() == 0) {
      return "no recovery seen";
    }
    boolean all = choice.returning() == choice.partitions();
    return timeLeft(recovery) + (all ? "" : " for " + Words.number(choice.returning()));
  }

  private String timeLeft(Map<Integer, BrokerRecovery> recovery) {
    Observed<Duration> longest = Observed.known(Duration.ZERO);
    for (int broker : choice.awaited()) {
      BrokerRecovery node = recovery.get(broker);
      longest =
          LoadingRate.slower(longest, node == null ? LoadingRate.ESTIMATING : node.timeLeft());
    }
    return longest.isKnown() || LoadingRate.rough(longest)
        ? LogRecoveryText.timeLeft(longest)
        : "time unknown";
  }

  /**
   * Returns the worst part first.
   *
   * @param saves whether an election saves the records that it truncates
   */
  public String ifElected(String topic, boolean saves) {
    if (choice.electable() == 0) {
      return "no replica can be elected";
    }
    ElectionCost cost = saves ? choice.cost() : choice.cost().unsaved();
    CostText text = new CostText(cost);
    long abandoned = saves ? choice.abandoned() : 0;
    long current = cost.saved() - abandoned;
    List<String> parts = new ArrayList<>();
    if (!cost.allSaved()) {
      parts.add("lost: " + text.lost());
    }
    if (current > 0) {
      parts.add(
          text.records(current)
              + (TopicKind.suggestsApplication(topic)
                  ? " saved, but may be left out"
                  : " put back out of order"));
    }
    if (abandoned > 0) {
      parts.add(text.records(abandoned, "abandoned record") + " saved");
    }
    if (parts.isEmpty()) {
      parts.add("nothing is lost");
    }
    if (choice.electable() < choice.partitions()) {
      parts.add(Words.number(choice.partitions() - choice.electable()) + " cannot be elected");
    }
    return String.join("; ", parts);
  }
}
