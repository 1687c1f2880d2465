package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerRecovery.State;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.disk.DiskCheck;
import dev.kafkarecovery.node.log.BrokerRun.Stage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What a broker's log means for its start. A process has ended only if it says so. Silence proves
 * nothing: a segment can be large, and the log's clock can differ from ours. Neither does a lock
 * that looks free, since a lock is invisible from another PID namespace.
 */
public final class LogVerdict {
  /** One large segment can take this long. */
  private static final Duration QUIET = Duration.ofSeconds(30);

  /** After this a start no longer counts as going on, nor as ended. */
  private static final Duration STOPPED = Duration.ofMinutes(3);

  private static final Pattern DEFAULT_DIRECTORY =
      Pattern.compile("/tmp/(?:kafka|kraft-\\w+)-logs");

  private static final int MOST_NOTED = 3;

  private final int broker;
  private final ServerLog log;
  private final List<BrokerRun> runs;
  private final Duration silence;
  private final Optional<DiskCheck> disk;
  private final List<String> notes = new ArrayList<>();
  private List<StartFault> suspects = List.of();

  private LogVerdict(int broker, ServerLog log, Duration sinceLastLine, Optional<DiskCheck> disk) {
    this.log = log;
    this.broker = broker;
    this.disk = disk;
    List<BrokerRun> all = log.runs();
    this.runs = withoutSecondStarts(all, lockHeld());
    if (runs.size() == all.size()) {
      this.silence = sinceLastLine;
      return;
    }
    // The lines of a second start are no sign of life from the first.
    BrokerRun second = all.get(all.size() - 1);
    double earlier = Math.max(0, second.last() - runs.get(runs.size() - 1).last());
    this.silence = sinceLastLine.plusSeconds((long) earlier);
    if (!second.faults().isEmpty()) {
      notes.add("A second start failed: %s.".formatted(second.faults().get(0).clause()));
    }
  }

  static BrokerRecovery of(int broker, LogFeed.Reading reading, Optional<DiskCheck> disk) {
    return of(broker, reading, disk, /* alone= */ false, /* seenStarting= */ false);
  }

  /**
   * Judges the last start in the log.
   *
   * @param alone no other process can hold its lock, as in a pod
   * @param seenStarting whether the previous reading showed a start going on
   */
  public static BrokerRecovery of(
      int broker,
      LogFeed.Reading reading,
      Optional<DiskCheck> disk,
      boolean alone,
      boolean seenStarting) {
    Observed<ServerLog> own = reading.logs().of(broker);
    if (own.why().isPresent()) {
      return unknown(broker, Reason.FAILED, own.why().get().detail());
    }
    ServerLog log = own.asOptional().orElseThrow();
    Set<Integer> nodes = log.nodes();
    if (!nodes.isEmpty() && !nodes.contains(broker)) {
      return unknown(
          broker,
          Reason.FAILED,
          "its log is that of broker %d: correct --broker-log".formatted(nodes.iterator().next()));
    }
    for (int node : nodes) {
      if (node != broker) {
        return unknown(
            broker,
            Reason.FAILED,
            "its log also has lines of node %d: supply the lines of broker %d alone"
                .formatted(node, broker));
      }
    }
    LogVerdict verdict = new LogVerdict(broker, log, reading.silenceOf(log), disk);
    // A copy is newer than its lines, but so is the log of a host whose clock is wrong.
    Duration age = log.lastTime().map(time -> time.age(Instant.now())).orElse(Duration.ZERO);
    if (age.minus(verdict.silence).toDays() >= 2
        && !log.runs().isEmpty()
        && !log.runs().get(log.runs().size() - 1).dead()) {
      verdict.notes.add(
          "Its last line is dated %s ago. If this is an old copy, give the current log."
              .formatted(span(age)));
    }
    List<String> containers = reading.logs().unnamedFailures();
    if (broker == ServerLogSources.UNNAMED
        && !containers.isEmpty()
        && !containers.get(0).isEmpty()) {
      verdict.notes.add("This is container %s.".formatted(containers.get(0)));
      containers.stream()
          .skip(1)
          .forEach(name ->
              verdict.notes.add(
                  "Container %s has errors too: give its lines alone.".formatted(name)));
    }
    BrokerRecovery judged = verdict.verdict(alone, seenStarting);
    return judged.with(judged.start().withSuspects(verdict.suspects));
  }

  /** Leaves out the last starts if they were tried while an earlier one was going on. */
  private static List<BrokerRun> withoutSecondStarts(List<BrokerRun> runs, boolean lockHeld) {
    boolean concurrent = false;
    for (int i = runs.size() - 1; i >= 0; i--) {
      BrokerRun run = runs.get(i);
      boolean beforeLoading = run.stage().compareTo(Stage.LOADING) < 0;
      if (beforeLoading && (run.dead() || run.besideAnother())) {
        // The earlier process is the likeliest holder of a port.
        concurrent |= run.besideAnother() || lockHeld || run.failedOn(Causes.PORT);
      } else {
        boolean goesOn = concurrent && !run.ending() && run.stage() != Stage.STARTED;
        return goesOn ? runs.subList(0, i + 1) : runs;
      }
    }
    return runs;
  }

  public static BrokerRecovery unknown(int broker, Reason reason, String detail) {
    return new BrokerRecovery(
        broker,
        State.UNKNOWN,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(reason, detail),
        0,
        detail);
  }

  private BrokerRecovery verdict(boolean alone, boolean seenStarting) {
    BrokerRun run = runs.isEmpty() ? new BrokerRun(0) : runs.get(runs.size() - 1);
    boolean underWay = (!silent() || undated()) && !run.ending() && !run.gone();
    boolean loops = !alone && underWay && failedTwiceBefore() && mayFailAgain(run);
    if (loops && !run.beforeKafka()) {
      notes.add(
          "It keeps restarting. Unless you have repaired it, stop its container or service, and run this again.");
    }
    List<StartFault> faults = run.faults();
    boolean cutShort = faults.isEmpty() && run.gone() && run.stage() != Stage.STARTED;
    boolean inStartScript = loops && faults.isEmpty() && run.beforeKafka();
    if (inStartScript || (cutShort && runs.size() > 1 && mayFailAgain(run))) {
      // A start of a crash loop may not have met the fault yet, or was stopped before that.
      faults = runs.get(runs.size() - 2).faults();
    }
    if (!faults.isEmpty()) {
      log.directories().stream()
          .filter(DEFAULT_DIRECTORY.asMatchPredicate())
          .findFirst()
          .ifPresent(directory ->
              notes.add(
                  "Its data is in %s. Unless that is on a volume, copy it before you recreate a container or restart the host."
                      .formatted(directory)));
      return lockHeld() && !alone && !run.failedOn(Causes.LOCK)
          ? uncertain(
              "its log ends with a failure (%s), but a process holds its lock"
                  .formatted(faults.get(0).clause()))
          : down("", faults);
    }
    if (run.isShutDown()
        || run.gone()
        || (run.terminated() && (silence.compareTo(QUIET) > 0 || run.stage() == Stage.STARTED))) {
      return stopped(run);
    }
    String trouble = noteTrouble(run);
    if (!log.whole() && run.stage() == Stage.LAUNCHED) {
      for (OrdinaryEvent event : run.events()) {
        if (explainsEvents() && !notes.contains(event.step())) {
          notes.add(event.step());
        }
      }
      return withoutStart(trouble);
    }
    boolean joining =
        (lockHeld() || seenStarting)
            && silence.plusSeconds((long) run.inStage()).compareTo(BrokerRecovery.JOINING) < 0;
    if (run.stage() == Stage.STARTED && !joining) {
      String shows = log.whole() ? "no error since it started" : "only the end of a start";
      String age = silence.compareTo(QUIET) > 0 ? ", and ended %s ago".formatted(ago()) : "";
      return notHeardFrom("its log shows %s%s".formatted(trouble.isEmpty() ? shows : trouble, age));
    }
    List<BrokerRun> ended = interrupted();
    if (!ended.isEmpty()) {
      notes.add(killer(ended));
    } else if (runs.size() > 1 && (mayFailAgain(run) || silent())) {
      note("Its previous start failed", runs.get(runs.size() - 2).faults());
    }
    if (silent()) {
      return uncertain(
          "its start has logged nothing for %s%s: it may be busy, hang, or have been killed"
              .formatted(
                  undated() ? ago() : "about " + ago(), trouble.isEmpty() ? "" : ", after errors"));
    }
    return starting(run);
  }

  private boolean failedTwiceBefore() {
    return runs.size() > 2
        && runs.subList(runs.size() - 3, runs.size() - 1).stream().allMatch(BrokerRun::dead);
  }

  /** Whether it has come no further than the start before it, which may have failed there. */
  private boolean mayFailAgain(BrokerRun run) {
    BrokerRun before = runs.get(runs.size() - 2);
    return run.stage().compareTo(Stage.LOADING) < 0
        || (run.stage().compareTo(before.stage()) <= 0 && run.lifetime() <= 2 * before.lifetime());
  }

  /** Notes the errors of a process that has not given up. Says what they are; empty if none. */
  private String noteTrouble(BrokerRun run) {
    suspects = run.suspects();
    if (!suspects.isEmpty()) {
      note("Its last errors suggest a cause", suspects);
      return "errors: " + suspects.get(0).clause();
    }
    String lines = run.errors().shown();
    if (lines.isEmpty()) {
      return "";
    }
    Optional<OrdinaryEvent> ordinary = run.errors().ordinaryEvent();
    if (ordinary.isPresent()) {
      if (explainsEvents()) {
        notes.add(ordinary.get().step());
        notes.add("Its log: " + lines);
      }
      return "errors about " + ordinary.get().subject();
    }
    notes.add("Its log has errors that this tool does not know: " + lines);
    return "errors that were not understood";
  }

  /**
   * An ordinary event only leads on to a check, and with the broker's disk its verdict says more.
   */
  private boolean explainsEvents() {
    return disk.isEmpty();
  }

  private void note(String lead, List<StartFault> faults) {
    for (StartFault fault : faults.subList(0, Math.min(MOST_NOTED, faults.size()))) {
      notes.add(lead + ": " + fault.explained());
      if (!fault.logLine().isEmpty()) {
        notes.add("Its log: " + fault.logLine());
      }
    }
  }

  /** Neither a start nor an end is in what was read. */
  private BrokerRecovery withoutStart(String trouble) {
    String shows = trouble.isEmpty() ? "" : ", with " + trouble;
    if (!log.recognized() && (runs.isEmpty() || runs.get(runs.size() - 1).suspects().isEmpty())) {
      notes.removeIf(
          note -> note.chars().anyMatch(character -> character == 0 || character == 0xFFFD));
      notes.add(
          "For a container, add 2>&1 to the command, and --previous if it has just restarted.");
      return notStarting(
          Reason.UNSUPPORTED,
          "its log is empty, or not a Kafka log: give the broker's server.log as text or gzip",
          List.of());
    }
    if (runs.size() > 1) {
      note("An earlier start failed", runs.get(runs.size() - 2).faults());
    }
    if (trouble.isEmpty()) {
      notes.add(
          "Give its server.log from the last start on, at level INFO. Bitnami's scripts show their errors only with BITNAMI_DEBUG=true.");
    }
    return notStarting(
        silent() ? Reason.UNREACHABLE : Reason.UNSUPPORTED,
        "its log is an excerpt without a start" + shows,
        List.of());
  }

  /** It got SIGTERM, or has shut down. */
  private BrokerRecovery stopped(BrokerRun run) {
    if (lockHeld()) {
      return uncertain("its log ends with a shutdown, but a process holds its lock");
    }
    if (run.interrupted() && run.terminated()) {
      List<BrokerRun> ended = interrupted();
      ended.add(run);
      return down("", List.of(Causes.KILLED.fault("").withFinding(killer(ended))));
    }
    if (run.stage() != Stage.STARTED || run.hasLastingSign() || !run.terminated()) {
      var unused = noteTrouble(run);
    }
    if (run.stage() != Stage.STARTED && runs.size() > 1) {
      note("Its previous start failed", runs.get(runs.size() - 2).faults());
    }
    String ended = run.gone() ? "its container has stopped" : "it got SIGTERM";
    String what = run.isShutDown() ? "it was shut down" : ended + ", and its log ended";
    return down("%s %s ago".formatted(what, ago()), List.of());
  }

  private boolean lockHeld() {
    return disk.isPresent() && disk.get().running();
  }

  private boolean silent() {
    return silence.compareTo(STOPPED) > 0 && !lockHeld();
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
    boolean loaded = run.stage().compareTo(Stage.LOADED) >= 0;
    boolean counted = !run.loading().directories().isEmpty() && run.loading().allCounted();
    return new BrokerRecovery(
        broker,
        run.stage() == Stage.LOADING ? State.RECOVERING : loaded ? State.LOADED : State.STARTING,
        counted ? OptionalInt.of(loaded ? 0 : run.loading().logsLeft()) : OptionalInt.empty(),
        counted
            ? OptionalInt.of(
                run.loading().directories().stream().mapToInt(LoadProgress.Directory::total).sum())
            : OptionalInt.empty(),
        left,
        interrupted().size(),
        left.why().map(Observed.Unknown::detail).orElse(""),
        BrokerStart.withoutVerdict(
            List.of(), Map.copyOf(run.loading().ends()), notes, false, false));
  }

  private BrokerRecovery down(String detail, List<StartFault> faults) {
    return notStarting(Reason.NOT_LIVE, detail, faults);
  }

  /** The log shows neither a start that is going on nor the end of the process. */
  private BrokerRecovery notHeardFrom(String detail) {
    return notStarting(Reason.UNREACHABLE, detail, List.of());
  }

  /** A start may be going on. See {@link BrokerRecovery#silent}. */
  private BrokerRecovery uncertain(String detail) {
    return notStarting(Reason.RECOVERING, detail, List.of());
  }

  private BrokerRecovery notStarting(Reason reason, String detail, List<StartFault> faults) {
    return new BrokerRecovery(
        broker,
        State.UNKNOWN,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(reason, detail),
        interrupted().size(),
        detail,
        BrokerStart.withoutVerdict(faults, Map.of(), notes, false, false));
  }

  /** The starts right before the last one that were cut short while they loaded logs. */
  private List<BrokerRun> interrupted() {
    List<BrokerRun> ended = new ArrayList<>();
    for (int i = runs.size() - 2; i >= 0 && runs.get(i).interrupted(); i--) {
      // Only a process that loads logs has the lock, and so shows that the one before is gone.
      boolean replaced = runs.get(i + 1).stage().compareTo(Stage.LOADING) >= 0;
      if (replaced || runs.get(i).ending()) {
        ended.add(0, runs.get(i));
      }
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

  private boolean undated() {
    return silence.compareTo(LogFeed.Reading.UNDATED) >= 0;
  }

  private String ago() {
    return undated() ? "an unknown time" : span(silence);
  }

  private static String span(Duration time) {
    if (time.toSeconds() < 90) {
      return time.toSeconds() + " s";
    }
    if (time.toMinutes() < 90) {
      return time.toMinutes() + " min";
    }
    return time.toHours() < 48 ? time.toHours() + " h" : time.toDays() + " days";
  }
}
