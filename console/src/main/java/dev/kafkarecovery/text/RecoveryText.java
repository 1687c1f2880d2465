package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.StartBenefit;
import java.util.Optional;

/** How far a broker is on its way back. */
public final class RecoveryText {
  public static final String NEEDS_SOURCE =
      "Log recovery progress needs a source: add --jmx 9999 or --metrics-url 'http://{host}:9404/metrics', with your brokers' port. Their logs need no port: --broker-shell 'ssh {host}' or --broker-log ID=FILE.";

  private RecoveryText() {}

  /** {@code recovering 90 %}. */
  static String state(BrokerRecovery recovery) {
    String percent =
        recovery.loaded() < 0 ? "" : " %d %%".formatted((int) (recovery.loaded() * 100));
    return switch (recovery.state()) {
      case STARTING -> "starting";
      case RECOVERING -> "recovering" + percent;
      case LOADED -> "logs loaded";
      case SERVING -> "serving";
      case SHUTTING_DOWN -> "shutting down";
      case UNKNOWN -> recovery.sourceFailed() ? "state unknown" : "down";
    };
  }

  /** The state of a broker by all that is known. */
  public static String state(Broker broker, Optional<BrokerRecovery> recovery) {
    boolean shuttingDown =
        recovery.filter(known -> known.state() == BrokerRecovery.State.SHUTTING_DOWN).isPresent();
    if (broker.live() && !shuttingDown) {
      return broker.serving() ? "serving" : "unreachable";
    }
    if (recovery.filter(known -> known.willNotStart() && !known.comingBack()).isPresent()) {
      return "will not start";
    }
    if (recovery.filter(known -> known.sourceFailed() && !known.comingBack()).isPresent()) {
      return "state unknown";
    }
    boolean runs =
        recovery
            .filter(known -> known.state() == BrokerRecovery.State.UNKNOWN)
            .filter(known -> known.start().running())
            .isPresent();
    if (runs) {
      return "not responding";
    }
    return recovery
        .filter(known -> known.comingBack() || shuttingDown)
        .map(
            known ->
                known.state() == BrokerRecovery.State.RECOVERING ? "recovering logs" : state(known))
        .orElseGet(
            () ->
                switch (broker.state()) {
                  case LIVE, FENCED ->
                      recovery
                              .filter(known -> known.state() == BrokerRecovery.State.SERVING)
                              .isPresent()
                          ? "up, but fenced"
                          : broker.needsProgressSource(recovery)
                                  && recovery.filter(known -> known.start().diskChecked()).isEmpty()
                              ? "down or starting"
                              : "down";
                  case NOT_REGISTERED -> "not registered";
                  case NOT_LIVE -> "down or gone";
                });
  }

  /** {@code ~20 s}, or why no time can be said. */
  public static String timeLeft(BrokerRecovery recovery) {
    return recovery
        .timeLeft()
        .asOptional()
        .map(Words::about)
        .orElseGet(() -> recovery.timeLeft().why().map(why -> why.detail()).orElse(""));
  }

  /** Why the broker's source shows no progress; empty if it does, or was not asked. */
  public static Optional<String> problem(BrokerRecovery recovery) {
    boolean unknown = recovery.sourceFailed() || recovery.timeLeft().isUnknown(Reason.UNREACHABLE);
    return unknown && !recovery.detail().isEmpty()
        ? Optional.of(
            "Log recovery of broker %d is unknown: %s"
                .formatted(recovery.broker(), recovery.detail()))
        : Optional.empty();
  }

  /**
   * What starting a broker would do, for its row; empty if there is nothing to say.
   *
   * @param starting whether it was started already
   */
  public static String benefit(
      Optional<StartBenefit> gain, Optional<StartAdvice> advice, boolean starting) {
    String warning = advice.map(node -> VerdictText.warning(node, starting)).orElse("");
    if (!warning.isEmpty()) {
      return warning;
    }
    boolean safe =
        advice.filter(node -> node.outcome().kind() == StartVerdict.Kind.SAFE).isPresent();
    int bringsBack = gain.map(StartBenefit::bringsBack).orElse(0);
    int better = gain.map(StartBenefit::better).orElse(0);
    boolean startNow = advice.filter(node -> node.step() == StartAdvice.Need.START).isPresent();
    if (bringsBack > 0) {
      return (startNow ? "safe to start: " : "")
          + "brings back "
          + Words.count(bringsBack, "partition")
          + (safe || starting ? "" : " if its data is intact");
    }
    if (better > 0) {
      return "may have more in " + Words.count(better, "partition");
    }
    return startNow ? "safe to start" : "";
  }
}
