package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerRecovery.State;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Observed.Unknown;
import dev.kafkarecovery.node.progress.RecoveryGauges.LogDir;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one broker reported about its start so far, and what that means. Its own state counts more
 * than the metadata, which shows a killed broker as live for some seconds. All times are seconds of
 * a clock that never goes back.
 */
final class LogRecoveryHistory {
  /** A busy broker may miss answers for so long. Until then its last report counts. */
  private static final double BUSY_LIMIT = 60;

  // Of Kafka's BrokerState.
  private static final int RUNNING = 3;
  private static final int PENDING_CONTROLLED_SHUTDOWN = 6;
  private static final int SHUTTING_DOWN = 7;

  private BrokerProcess process = new BrokerProcess();
  private int restarts;
  private Optional<BrokerRecovery> lastReport = Optional.empty();
  private double lastReportAt;

  /** When it last reported a start that was going on. */
  private double startingAt = Double.NEGATIVE_INFINITY;

  /** What one process of the broker reported before it served. */
  private static final class BrokerProcess {
    /** Since when it reports no gauge of loading; before and after it loads. */
    private OptionalDouble idleSince = OptionalDouble.empty();

    private final Map<String, LoadingRate> rates = new HashMap<>();
    private Optional<Instant> started = Optional.empty();
    private OptionalInt logsLeft = OptionalInt.empty();
    private OptionalInt logsTotal = OptionalInt.empty();

    boolean replacedBy(RecoveryGauges gauges) {
      if (started.isEmpty() || gauges.processStarted().isEmpty()) {
        return gauges.logsLeft() > logsLeft.orElse(Integer.MAX_VALUE);
      }
      // Some sources round to seconds.
      return Duration.between(started.get(), gauges.processStarted().get()).abs().toSeconds() > 0;
    }

    void count(RecoveryGauges gauges) {
      int left = gauges.logsLeft();
      int total =
          gauges.logsLoaded().isPresent()
              ? gauges.logsLoaded().getAsInt() + left
              : Math.max(left, logsTotal.orElse(0));
      logsLeft = OptionalInt.of(left);
      logsTotal = OptionalInt.of(total);
    }

    /** The directories are loaded side by side: the slowest decides. */
    Observed<Duration> timeLeft(List<LogDir> dirs, double second) {
      Observed<Duration> longest = Observed.known(Duration.ZERO);
      for (LogDir dir : dirs) {
        LoadingRate rate = rates.computeIfAbsent(dir.path(), path -> new LoadingRate());
        rate.add(second, dir);
        longest = LoadingRate.slower(longest, rate.timeLeft());
      }
      return longest;
    }
  }

  /** Takes one reading of the broker, and gives what is known of it now. */
  BrokerRecovery add(Broker broker, Observed<RecoveryGauges> reading, double second) {
    if (reading instanceof Unknown<RecoveryGauges> unknown) {
      return notReported(broker, unknown, second);
    }
    BrokerRecovery report = reported(broker, reading.asOptional().orElseThrow(), second);
    lastReport = Optional.of(report);
    lastReportAt = second;
    return report;
  }

  private BrokerRecovery notReported(Broker broker, Unknown<RecoveryGauges> why, double second) {
    if (broker.serving()) {
      return recovery(broker, State.SERVING, Observed.known(Duration.ZERO), why.detail());
    }
    boolean busy = why.reason() == Reason.NOT_RESPONDING && second - lastReportAt <= BUSY_LIMIT;
    return lastReport
        .filter(last -> busy && last.comingBack())
        .map(last -> recovery(broker, last.state(), last.timeLeft(), why.detail()))
        .orElseGet(() -> unknown(broker, why.reason(), why.detail()));
  }

  private BrokerRecovery reported(Broker broker, RecoveryGauges gauges, double second) {
    int state = gauges.brokerState().orElse(broker.serving() ? RUNNING : -1);
    boolean joining = !broker.live() && second - startingAt < BrokerRecovery.JOINING.toSeconds();
    if (state == RUNNING && joining) {
      process.logsLeft = OptionalInt.of(0);
      return recovery(broker, State.LOADED, Observed.known(Duration.ZERO), "");
    }
    if (state == RUNNING) {
      process = new BrokerProcess();
      restarts = 0;
      String detail =
          gauges.logsLeft() + gauges.segmentsLeft() > 0 ? "a recovery metric is stale" : "";
      return recovery(broker, State.SERVING, Observed.known(Duration.ZERO), detail);
    }
    if (state == PENDING_CONTROLLED_SHUTDOWN || state == SHUTTING_DOWN) {
      return recovery(
          broker, State.SHUTTING_DOWN, Observed.unknown(Reason.NOT_LIVE, "shutting down"), "");
    }
    if (process.replacedBy(gauges)) {
      process = new BrokerProcess();
      restarts++;
    }
    process.started = gauges.processStarted().or(() -> process.started);
    startingAt = second;
    return starting(broker, gauges, second);
  }

  private BrokerRecovery starting(Broker broker, RecoveryGauges gauges, double second) {
    if (!gauges.loading().isEmpty()) {
      process.idleSince = OptionalDouble.empty();
      process.count(gauges);
      Observed<Duration> timeLeft = process.timeLeft(gauges.loading(), second);
      State state = gauges.logsLeft() > 0 ? State.RECOVERING : State.LOADED;
      return recovery(broker, state, timeLeft, detail(timeLeft, gauges));
    }
    int offlineDirs = gauges.offlineDirs().size();
    if (offlineDirs > 0 && offlineDirs == gauges.logDirs().size()) {
      return unknown(broker, Reason.LOG_DIR_OFFLINE, offline(gauges));
    }
    boolean omitted = gauges.exported() && process.logsLeft.isEmpty();
    if (gauges.brokerState().isEmpty()) {
      return unknown(
          broker,
          Reason.UNSUPPORTED,
          "reports no broker state and no recovery metric: "
              + (gauges.exported()
                  ? "unless it has just started, the exporter's rules omit them; "
                      + PrometheusSource.RULE_ADVICE
                  : "it has just started, runs Kafka before 3.3, or is not a broker"));
    }
    double idle = second - process.idleSince.orElse(second);
    process.idleSince = OptionalDouble.of(second - idle);
    String stuck = LoadingRate.stuck(idle);
    // Without gauges loading has not begun, or has ended if this very process was seen loading.
    if (process.logsLeft.isPresent() && process.started.isPresent()) {
      process.logsLeft = OptionalInt.of(0);
      Observed<Duration> timeLeft =
          stuck.isEmpty()
              ? Observed.known(Duration.ZERO)
              : Observed.unknown(Reason.RECOVERING, stuck);
      return recovery(broker, State.LOADED, timeLeft, stuck);
    }
    if (omitted) {
      return recovery(
          broker,
          State.STARTING,
          Observed.unknown(Reason.UNSUPPORTED, "no recovery gauges"),
          "the exporter has no remainingLogsToRecover gauge: if the broker is loading logs, the rules omit it; "
              + PrometheusSource.RULE_ADVICE);
    }
    String detail =
        stuck.isEmpty() ? "has not started loading logs, or has loaded them all" : stuck;
    return recovery(broker, State.STARTING, Observed.unknown(Reason.RECOVERING, detail), detail);
  }

  private static String detail(Observed<Duration> timeLeft, RecoveryGauges gauges) {
    int segments = gauges.segmentsLeft();
    return Stream.of(
            timeLeft.why().map(Unknown::detail).orElse(""),
            segments > 0 ? segments + " segments left in the logs being recovered" : "",
            offline(gauges))
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private static String offline(RecoveryGauges gauges) {
    return gauges.offlineDirs().isEmpty()
        ? ""
        : "log directory offline: " + String.join(", ", gauges.offlineDirs());
  }

  private BrokerRecovery unknown(Broker broker, Reason reason, String detail) {
    return recovery(broker, State.UNKNOWN, Observed.unknown(reason, detail), detail);
  }

  private BrokerRecovery recovery(
      Broker broker, State state, Observed<Duration> timeLeft, String detail) {
    boolean counted = state == State.RECOVERING || state == State.LOADED;
    return new BrokerRecovery(
        broker.id(),
        state,
        counted ? process.logsLeft : OptionalInt.empty(),
        counted ? process.logsTotal : OptionalInt.empty(),
        timeLeft,
        restarts,
        detail);
  }
}
