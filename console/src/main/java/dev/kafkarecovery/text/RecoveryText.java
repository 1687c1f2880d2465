package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.plan.BrokerOutlook;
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
  public static String outlook(BrokerOutlook outlook, boolean starting) {
    if (outlook.keepDown()) {
      return "%s: would lose records of %s"
          .formatted(
              starting ? "STOP IT" : "KEEP IT DOWN",
              outlook.lostLogs() == 0
                  ? "other partitions"
                  : Words.count(outlook.lostLogs(), "partition"));
    }
    if (!outlook.stopFirst().isEmpty()) {
      return "stop %s before you start it".formatted(Words.brokers(outlook.stopFirst()));
    }
    if (outlook.notSupplied() > 0) {
      return "%s not found: supply its other log dirs"
          .formatted(Words.count(outlook.notSupplied(), "log"));
    }
    return outlook.bringsBack() == 0
        ? (outlook.better() == 0
            ? ""
            : "may have more in " + Words.count(outlook.better(), "partition"))
        : "brings back "
            + Words.count(outlook.bringsBack(), "partition")
            + (outlook.unverified() && !starting ? " if its data is intact" : "");
  }
}
