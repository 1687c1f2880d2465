package dev.kafkarecovery.startup;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerRecovery.State;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartFault.Cause;
import dev.kafkarecovery.cluster.StartFault.Fact;
import dev.kafkarecovery.disk.DiskCheck;
import dev.kafkarecovery.startup.BrokerRun.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** What a broker's log means for its start. */
final class LogVerdict {
  /** One large segment can take this long. */
  private static final Duration QUIET = Duration.ofSeconds(30);

  private static final Duration STOPPED = Duration.ofMinutes(3);

  private final int broker;
  private final List<BrokerRun> runs;
  private final Duration silence;
  private final Optional<DiskCheck> disk;
  private final List<String> notes = new ArrayList<>();

  private LogVerdict(int broker, LogFeed.Reading reading, Optional<DiskCheck> disk) {
    this.broker = broker;
    this.runs = reading.log().runs();
    this.silence = reading.silence();
    this.disk = disk;
  }

  static BrokerRecovery of(int broker, LogFeed.Reading reading, Optional<DiskCheck> disk) {
    Set<Integer> nodes = reading.log().nodes();
    if (!nodes.isEmpty() && !nodes.contains(broker)) {
      return unknown(
          broker,
          Reason.FAILED,
          "its log is that of broker %d: correct --broker-log".formatted(nodes.iterator().next()));
    }
    return new LogVerdict(broker, reading, disk).verdict(reading.log().whole());
  }

  static BrokerRecovery unknown(int broker, Reason reason, String detail) {
    return new BrokerRecovery(
        broker,
        State.UNKNOWN,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(reason, detail),
        0,
        detail);
  }

  private BrokerRecovery verdict(boolean whole) {
    BrokerRun run = runs.isEmpty() ? new BrokerRun(0) : runs.get(runs.size() - 1);
    if (!run.faults().isEmpty()) {
      return down("", run.faults());
    }
    if (!whole && run.stage() == Stage.LAUNCHED && !run.isShutDown()) {
      return unknown(
          broker,
          silent() ? Reason.NOT_LIVE : Reason.UNSUPPORTED,
          silent()
              ? "its log ended %s ago without an error".formatted(ago())
              : "the end of its log shows no start: it needs the level INFO, and must be the broker's server.log");
    }
    if (run.isShutDown() && !run.interrupted()) {
      return down("it was shut down %s ago".formatted(ago()), List.of());
    }
    if (run.stage() == Stage.STARTED) {
      return down(
          silence.compareTo(QUIET) > 0
              ? "its log ended %s ago without an error".formatted(ago())
              : "its log shows no error since it started",
          List.of());
    }
    List<BrokerRun> ended = interrupted();
    if (silent() || run.isShutDown()) {
      if (!run.interrupted() || (disk.isEmpty() && !run.terminated() && ended.isEmpty())) {
        return down(
            "its log stopped %s ago, during its start: it was killed, or it hangs".formatted(ago()),
            List.of());
      }
      ended.add(run);
      return down("", List.of(StartFault.of(Cause.KILLED, "").with(Fact.FINDING, killer(ended))));
    }
    if (!ended.isEmpty()) {
      notes.add(killer(ended));
    } else if (runs.size() > 1) {
      runs.get(runs.size() - 2).faults().stream()
          .findFirst()
          .filter(any -> run.stage().compareTo(Stage.LOADING) < 0)
          .ifPresent(
              fault -> notes.add("Its previous start failed: %s.".formatted(fault.clause())));
    }
    return starting(run);
  }

  /** The lock shows that it runs. A free one proves less: the disk may be mounted elsewhere. */
  private boolean silent() {
    return disk.filter(DiskCheck::running).isEmpty()
        && silence.compareTo(disk.isPresent() && loading() ? QUIET : STOPPED) > 0;
  }

  private boolean loading() {
    return !runs.isEmpty() && runs.get(runs.size() - 1).stage().compareTo(Stage.LOADING) >= 0;
  }

  private BrokerRecovery starting(BrokerRun run) {
    boolean quiet = silence.compareTo(QUIET) > 0;
    double now = run.last() + silence.toMillis() / 1000.0;
    Observed<Duration> left =
        quiet
            ? Observed.unknown(Reason.RECOVERING, "its log is silent for " + ago())
            : switch (run.stage()) {
              case LAUNCHED, STARTING ->
                  Observed.unknown(Reason.RECOVERING, "has not started loading logs");
              case LOADING ->
                  LoadEstimate.timeLeft(run, now, disk.map(DiskCheck::unflushed).orElse(List.of()));
              case LOADED, STARTED -> Observed.known(Duration.ZERO);
            };
    left.asOptional()
        .flatMap(time -> LoadEstimate.threadAdvice(run, now, time))
        .ifPresent(notes::add);
    boolean counted = !run.directories().isEmpty() && run.allCounted();
    return new BrokerRecovery(
        broker,
        run.stage() == Stage.LOADING
            ? State.RECOVERING
            : run.stage() == Stage.LOADED ? State.LOADED : State.STARTING,
        counted
            ? OptionalInt.of(run.stage() == Stage.LOADED ? 0 : run.logsLeft())
            : OptionalInt.empty(),
        counted
            ? OptionalInt.of(run.directories().stream().mapToInt(BrokerRun.Directory::total).sum())
            : OptionalInt.empty(),
        left,
        interrupted().size(),
        left.why().map(Observed.Unknown::detail).orElse(""),
        new BrokerStart(List.of(), Map.copyOf(run.ends()), notes, false, false));
  }

  private BrokerRecovery down(String detail, List<StartFault> faults) {
    return new BrokerRecovery(
        broker,
        State.UNKNOWN,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(Reason.NOT_LIVE, detail),
        interrupted().size(),
        detail,
        new BrokerStart(faults, Map.of(), notes, false, false));
  }

  /** The starts right before the last one that were cut short while they loaded logs. */
  private List<BrokerRun> interrupted() {
    List<BrokerRun> ended = new ArrayList<>();
    for (int i = runs.size() - 2; i >= 0 && runs.get(i).interrupted(); i--) {
      ended.add(0, runs.get(i));
    }
    return ended;
  }

  private static String killer(List<BrokerRun> ended) {
    DoubleSummaryStatistics lives =
        ended.stream().mapToDouble(BrokerRun::lifetime).summaryStatistics();
    String often =
        "It was ended %s while it loaded its logs"
            .formatted(ended.size() == 1 ? "once" : ended.size() + " times");
    if (ended.size() > 1 && lives.getMax() - lives.getMin() <= lives.getMax() / 5) {
      return "%s, each time after about %s: probably by a liveness probe or a start timeout."
          .formatted(often, span(Duration.ofSeconds((long) lives.getAverage())));
    }
    return often
        + (ended.stream().anyMatch(BrokerRun::terminated)
            ? ", by SIGTERM: probably by a liveness probe, a start timeout or a rolling restart."
            : ", without a message: probably by the kernel's OOM killer, a container's memory limit or a power failure.");
  }

  private String ago() {
    return span(silence);
  }

  private static String span(Duration time) {
    return time.toSeconds() < 90
        ? time.toSeconds() + " s"
        : time.toMinutes() < 90 ? time.toMinutes() + " min" : time.toHours() + " h";
  }
}
