package dev.kafkarecovery.cluster;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * How far a broker that does not serve yet has loaded its logs (KIP-831).
 *
 * @param logsLeft logs still to load; empty where the broker does not count them now
 * @param logsTotal all its logs, or the most that were seen to be left; empty where not counted
 * @param timeLeft until all logs are loaded
 * @param restarts how often its process started again before it had loaded all logs
 * @param detail what was seen or why nothing was, such as {@code no progress for 5 min}
 */
public record BrokerRecovery(
    int broker,
    State state,
    OptionalInt logsLeft,
    OptionalInt logsTotal,
    Observed<Duration> timeLeft,
    int restarts,
    String detail,
    BrokerStart start) {
  /** A broker that has just started is not in the latest snapshot yet. */
  public static final Duration JOINING = Duration.ofSeconds(10);

  public BrokerRecovery(
      int broker,
      State state,
      OptionalInt logsLeft,
      OptionalInt logsTotal,
      Observed<Duration> timeLeft,
      int restarts,
      String detail) {
    this(broker, state, logsLeft, logsTotal, timeLeft, restarts, detail, BrokerStart.NONE);
  }

  public BrokerRecovery with(BrokerStart known) {
    return new BrokerRecovery(
        broker, state, logsLeft, logsTotal, timeLeft, restarts, detail, known);
  }

  /** True if something has to be repaired before it can start. */
  public boolean willNotStart() {
    return !start.faults().isEmpty();
  }

  /** Where a broker is between its start and its service. */
  public enum State {
    /** Its process is up and has not begun to load logs, or does not say so. */
    STARTING,
    RECOVERING,
    /** All logs are loaded. It does not serve yet. */
    LOADED,
    SERVING,
    SHUTTING_DOWN,
    UNKNOWN
  }

  /** Whether it is loading its logs, or has loaded them and does not serve yet. */
  public boolean loadsLogs() {
    return state == State.RECOVERING || state == State.LOADED;
  }

  /** True while it is expected to serve without anybody's doing. */
  public boolean comingBack() {
    return state == State.STARTING || state == State.RECOVERING || state == State.LOADED;
  }

  /**
   * True unless something shows that its process has ended or is ending, or nothing looks at this
   * broker at all. Silence, a closed port and a reading that is still pending show nothing.
   */
  public boolean mayComeBack() {
    if (comingBack() || state == State.SERVING || sourceFailed() || start.pending()) {
      return true;
    }
    if (start.pod().filter(NodePod::runs).isPresent()) {
      return true;
    }
    if (willNotStart()) {
      return start.faults().stream().anyMatch(fault -> StartFault.PASSING.contains(fault.cause()));
    }
    if (timeLeft.isUnknown(Observed.Reason.NOT_REQUESTED)) {
      boolean hostWasRead = !start.equals(BrokerStart.NONE);
      return hostWasRead;
    }
    return timeLeft.isUnknown(Observed.Reason.UNREACHABLE);
  }

  /** True if it was started, and nothing shows that it fails or is shutting down. */
  public boolean runs() {
    boolean holdsLock = start.running() && !willNotStart() && state != State.SHUTTING_DOWN;
    return comingBack() || state == State.SERVING || holdsLock;
  }

  /** True if its log can be read, and does not tell whether the start is still going on. */
  public boolean silent() {
    return state == State.UNKNOWN && timeLeft.isUnknown(Observed.Reason.RECOVERING);
  }

  /**
   * Until all these brokers have loaded their logs; empty unless each is starting and has an
   * estimate.
   */
  public static Optional<Duration> timeLeft(
      Collection<Integer> brokers, Map<Integer, BrokerRecovery> recovery) {
    List<Duration> times =
        brokers.stream()
            .flatMap(broker -> Stream.ofNullable(recovery.get(broker)))
            .filter(BrokerRecovery::comingBack)
            .flatMap(known -> known.timeLeft.asOptional().stream())
            .toList();
    return times.size() < brokers.size()
        ? Optional.empty()
        : times.stream().max(Comparator.naturalOrder());
  }

  /** The part of the logs that is loaded, from 0 to 1; negative where it is unknown. */
  public double loaded() {
    if (state == State.LOADED) {
      return 1;
    }
    return logsLeft.isEmpty() || logsTotal.isEmpty() || logsTotal.getAsInt() == 0
        ? -1
        : 1 - Math.min(1, (double) logsLeft.getAsInt() / logsTotal.getAsInt());
  }

  /** True if its source gave an error or no answer, which does not show that the broker is down. */
  public boolean sourceFailed() {
    if (silent()) {
      return true;
    }
    return timeLeft
        .why()
        .filter(why ->
            switch (why.reason()) {
              case FAILED, UNSUPPORTED, NOT_AUTHORIZED, NOT_RESPONDING -> true;
              default -> false;
            })
        .isPresent();
  }

  /** True if its log merely stops or its port is closed, and no disk shows that it is down. */
  public boolean unheard() {
    return timeLeft.isUnknown(Observed.Reason.UNREACHABLE)
        && !start.diskChecked()
        && !willNotStart();
  }

  /**
   * Returns the brokers that are starting, with no sign that this will fail. An earlier run's
   * declaration that one is lost does not count meanwhile.
   */
  public static Set<Integer> startingSoundly(Map<Integer, BrokerRecovery> nodes) {
    Set<Integer> ids = new TreeSet<>();
    for (BrokerRecovery node : nodes.values()) {
      boolean fails =
          !node.start.faults().isEmpty()
              || node.start.pod().filter(NodePod::crashLoops).isPresent();
      if (node.comingBack() && !fails) {
        ids.add(node.broker);
      }
    }
    return ids;
  }
}
