package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.StartBenefit;
import dev.kafkarecovery.text.Words;
import java.util.Optional;

/** A broker that does not serve, as the tools list it and as the console's pane shows it. */
public record BrokerRow(
    Broker broker,
    Optional<BrokerRecovery> recovery,
    Optional<StartBenefit> gain,
    Optional<StartAdvice> advice) {
  public int id() {
    return broker.id();
  }

  public String state() {
    return LogRecoveryText.state(broker, recovery);
  }

  /** Present while the broker is on its way back. */
  public Optional<BrokerRecovery> progress() {
    return recovery.filter(BrokerRecovery::comingBack);
  }

  /** Why it will not start; empty if no fault is known, or it is on its way back. */
  public Optional<String> fault() {
    return recovery
        .filter(node -> node.willNotStart() && !node.comingBack())
        .map(node -> node.start().why());
  }

  public int bringsBack() {
    return gain.map(StartBenefit::bringsBack).orElse(0);
  }

  /**
   * What starting it would do; empty if there is nothing to say.
   *
   * @param starting whether it was started already
   */
  public String benefit(boolean starting) {
    String warning = advice.map(node -> VerdictText.warning(node, starting)).orElse("");
    if (!warning.isEmpty()) {
      return warning;
    }
    boolean safe =
        advice.filter(node -> node.outcome().kind() == StartVerdict.Kind.SAFE).isPresent();
    int bringsBack = bringsBack();
    int better = gain.map(StartBenefit::better).orElse(0);
    boolean startNow =
        !starting && advice.filter(node -> node.step() == StartAdvice.Need.START).isPresent();
    if (bringsBack > 0) {
      boolean flawed =
          advice.filter(node -> node.outcome().has(StartRisk.Kind.UNUSUAL_LOG)).isPresent();
      String doubt = flawed ? ", but may lack records" : " if its logs are complete";
      return (startNow ? "safe to start: " : "")
          + "brings back "
          + Words.count(bringsBack, "partition")
          + (safe || starting ? "" : doubt);
    }
    if (better > 0) {
      return "may be best for " + Words.count(better, "partition");
    }
    return startNow ? "safe to start" : "";
  }
}
