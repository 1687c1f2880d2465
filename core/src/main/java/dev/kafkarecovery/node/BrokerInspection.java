package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.node.DiskInspection.FromLog;
import dev.kafkarecovery.node.causes.Cause;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.BrokerSite;
import dev.kafkarecovery.node.disk.DiskCheck;
import dev.kafkarecovery.node.disk.KafkaFiles;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.log.BrokerRun;
import dev.kafkarecovery.node.log.DiskTrouble;
import dev.kafkarecovery.node.log.LogCoverage;
import dev.kafkarecovery.node.log.LogFeed;
import dev.kafkarecovery.node.log.LogVerdict;
import dev.kafkarecovery.node.log.ServerLog;
import dev.kafkarecovery.node.log.ServerLogSources;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Reads one broker's log and checks its disk again and again. Each has a thread of its own, since
 * either can hang.
 */
final class BrokerInspection implements AutoCloseable {
  private static final Duration LOG_INTERVAL = Duration.ofMillis(500);
  private static final Duration DISK_INTERVAL = Duration.ofSeconds(3);

  /** How long the disk waits for the log, which may name its directories and its fault. */
  private static final Duration LOG_WAIT = Duration.ofSeconds(10);

  /** A verdict may rest on a listing of this age. */
  private static final Duration LISTING_HOLDS = Duration.ofSeconds(30);

  private final Broker broker;
  private final ServerLogSources logs;
  private final BrokerDisks disks;
  private final DiskInspection inspection;
  private final Activity logWork = new Activity();
  private final Activity diskWork = new Activity();
  private final List<Thread> threads =
      List.of(
          new Thread(() -> logWork.run(this::followLog), "broker-log"),
          new Thread(() -> diskWork.run(this::checkDisk), "disk-check"));
  private final CrashLoop crashLoop = new CrashLoop();
  private final CountDownLatch logRead = new CountDownLatch(1);

  /** Wakes the thread that publishes the result, and the one that reads the disk. */
  private final Semaphore diskChanged = new Semaphore(0);

  private final Semaphore logChanged = new Semaphore(0);
  private volatile FromLog fromLog = FromLog.NOTHING;
  private volatile boolean starting;
  private volatile boolean loadsLogs;
  private volatile Optional<DiskCheck> disk = Optional.empty();
  private volatile Optional<Diagnosis> diagnosis = Optional.empty();
  private volatile Optional<BrokerRecovery> latest = Optional.empty();
  private Optional<LogFeed> feed = Optional.empty();
  private List<String> loggedDirectories = List.of();

  /** Whether the lock would be seen if the broker held it. */
  private volatile boolean lockVisible;

  private Optional<LogCoverage> coverage = Optional.empty();
  private boolean endsAtFormat;
  private DiskTrouble trouble = DiskTrouble.NONE;
  private Set<Cause> stuckOn = Set.of();
  private OptionalLong logOwner = OptionalLong.empty();
  private OptionalLong containerUser = OptionalLong.empty();

  BrokerInspection(
      Broker broker,
      ServerLogSources logs,
      BrokerDisks disks,
      StartInspector.Clusters clusters,
      LiveMetadata live) {
    this.broker = broker;
    this.logs = logs;
    this.disks = disks;
    inspection = new DiskInspection(broker.id(), disks, clusters, live);
  }

  BrokerInspection start() {
    for (Thread thread : threads) {
      thread.setDaemon(true);
      thread.start();
    }
    return this;
  }

  /** Empty before the first reading. */
  Optional<BrokerRecovery> latest() {
    return latest;
  }

  /** Whether a verdict is yet to come from work that has not been silent for this long. */
  boolean reading(Duration silence) {
    return (latest.isEmpty() && !logWork.silentFor(silence))
        || (!diagnosed() && !diskWork.silentFor(silence));
  }

  private boolean diagnosed() {
    return diagnosis.filter(known -> known.logged().equals(fromLog.faults())).isPresent();
  }

  private BrokerSite site() throws InterruptedException {
    try {
      return disks.awaitSite(broker);
    } catch (ExecutionException e) {
      DebugLog.failure("finding a broker's files", e);
      throw new HostException(
          String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
    }
  }

  private void checkDisk() {
    try {
      var unused = logRead.await(LOG_WAIT.toMillis(), TimeUnit.MILLISECONDS);
      while (true) {
        long began = System.nanoTime();
        logChanged.drainPermits();
        diagnosis =
            Optional.of(
                diagnosed()
                    ? diagnose(fromLog)
                    : Activity.during(BrokerDisks.reading(broker.id()), () -> diagnose(fromLog)));
        diskChanged.release();
        long pause =
            Math.max(
                DISK_INTERVAL.toMillis(),
                10 * Math.min(3_000, Ticker.SYSTEM.since(began).toMillis()));
        unused = logChanged.tryAcquire(pause, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Diagnosis diagnose(FromLog log) throws InterruptedException {
    String problem;
    try {
      BrokerSite site = site();
      if (!site.directories().isEmpty()) {
        Deadline current = Deadline.after(LISTING_HOLDS);
        Diagnosis found = diagnose(site, log);
        // The broker may have started meanwhile. A second pass reads only what has changed.
        return current.passed() ? diagnose(site, log) : found;
      }
      boolean searchedClaims =
          disks
              .podOfFiles(broker.id())
              .filter(pod -> !pod.claims().isEmpty() && pod.state() != NodePod.State.READY)
              .isPresent();
      if (searchedClaims) {
        return inspection.diagnoseEmptyClaims(log);
      }
      problem = site.problem();
    } catch (IOException | HostException | InvalidPathException e) {
      problem = String.valueOf(e.getMessage());
    } catch (RuntimeException e) {
      DebugLog.failure("evaluating a broker's disk", e);
      problem = "it could not be evaluated (%s)".formatted(e.getClass().getSimpleName());
    }
    return inspection.diagnoseUnread(
        log,
        problem.isEmpty() ? List.of() : List.of("Its disk was not read: %s.".formatted(problem)));
  }

  private Diagnosis diagnose(BrokerSite site, FromLog log)
      throws IOException, InterruptedException {
    boolean failsAgain = crashLoops() && !log.faults().isEmpty();
    boolean loading = loadsLogs && !failsAgain;
    NodeDisk read = inspection.read(site, log, loading);
    disk = Optional.of(read.check());
    if (loading && !read.running() && pod().isEmpty() && wouldShowLock(read, log)) {
      lockVisible = true;
      return inspection.diagnose(inspection.read(site, log, /* loading= */ false), log);
    }
    // Its lock may be invisible from here.
    if (!loading && !starting && !read.running()) {
      Diagnosis stopped = inspection.diagnose(read, log);
      boolean seenToEnd = lockVisible || pod().isPresent() || !stopped.faults().isEmpty();
      boolean anyOffline =
          stopped.verdict().filter(verdict -> !verdict.offline().isEmpty()).isPresent();
      return anyOffline && !seenToEnd && read.lockHidden() ? stopped.withHiddenLock() : stopped;
    }
    return failsAgain
        ? inspection.diagnoseCrashLoop(read, log)
        : inspection.diagnoseRunning(read, log, loading);
  }

  /**
   * A copy of the directories has no lock, so they must be on the broker's host, and the ones that
   * its log names.
   */
  private static boolean wouldShowLock(NodeDisk read, FromLog log) {
    return read.host().remote()
        && !log.directories().isEmpty()
        && log.directories().stream().map(Path::of).allMatch(read.layout().directories()::contains)
        && read.host().seesAllLocks(Path.of(log.directories().get(0), KafkaFiles.LOCK));
  }

  private void followLog() {
    try {
      while (true) {
        // A pod tells sooner than its disk whether Kafka runs.
        Optional<DiskCheck> checked =
            disk.filter(check -> pod().map(pod -> pod.runs() == check.running()).orElse(true));
        Optional<BrokerRecovery> read = byLog(checked).map(byLog -> withPod(byLog, checked));
        if (read.isPresent()) {
          tellDisk(read.get());
          BrokerRecovery whole = withDisk(read.get(), checked);
          latest = Optional.of(pod().map(pod -> crashLoop.steady(whole, pod)).orElse(whole));
        }
        var unused = diskChanged.tryAcquire(LOG_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      feed.ifPresent(LogFeed::close);
    }
  }

  private Optional<NodePod> pod() {
    return disks.pods().flatMap(pods -> pods.of(broker.id()));
  }

  private boolean crashLoops() {
    return pod().filter(NodePod::crashLoops).isPresent();
  }

  private BrokerRecovery withPod(BrokerRecovery byLog, Optional<DiskCheck> checked) {
    Optional<NodePod> pod = pod();
    return pod.isPresent()
        ? PodEvidence.add(byLog, pod.get(), endsAtFormat)
        : unlessEnded(byLog, checked);
  }

  /**
   * A broker holds its lock while it loads logs. Where the lock can be seen, its absence counts.
   */
  private BrokerRecovery unlessEnded(BrokerRecovery byLog, Optional<DiskCheck> checked) {
    boolean locked = checked.filter(DiskCheck::running).isPresent();
    if (locked) {
      lockVisible = true;
    }

    if (locked || !lockVisible || !byLog.loadsLogs()) {
      return byLog;
    }
    // It may have been restarted since the lock was looked at, so it does not count as down.
    String detail = "its process seems to have ended while it was starting";
    return new BrokerRecovery(
        broker.id(),
        BrokerRecovery.State.UNKNOWN,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(Reason.RECOVERING, detail),
        byLog.restarts(),
        detail,
        byLog.start());
  }

  private void tellDisk(BrokerRecovery byLog) {
    FromLog now =
        new FromLog(
            byLog.start().faults(), stuckOn, loggedDirectories, logOwner, containerUser, trouble);
    boolean changed = !now.equals(fromLog) || starting != byLog.comingBack();
    fromLog = now;
    starting = byLog.comingBack();
    loadsLogs = byLog.loadsLogs();
    if (changed) {
      logChanged.release();
    }
    logRead.countDown();
  }

  private Optional<BrokerRecovery> byLog(Optional<DiskCheck> checked) throws InterruptedException {
    coverage = Optional.empty();
    try {
      feed = feed.isPresent() ? feed : logs.command(broker, disks);
      if (feed.isEmpty()) {
        BrokerSite site = site();
        feed = logs.file(broker, site);
        if (feed.isEmpty()) {
          return Optional.of(
              LogVerdict.unknown(
                  broker.id(),
                  Reason.NOT_REQUESTED,
                  site.host().remote()
                      ? "its server.log is in none of the usual places: add --broker-log or --broker-log-command"
                      : ""));
        }
      }
      LogFeed source = feed.get();
      synchronized (source) {
        Optional<LogFeed.Reading> read = source.read();
        if (read.isEmpty()) {
          return Optional.empty();
        }
        // A file of several brokers, or of another one, names other directories.
        Optional<ServerLog> own =
            read.get()
                .logs()
                .of(broker.id())
                .asOptional()
                .filter(log -> log.namesOnly(broker.id()));
        coverage = own.flatMap(log -> LogCoverage.of(read.get(), log, Instant.now()));
        trouble = own.map(ServerLog::diskTrouble).orElse(DiskTrouble.NONE);
        endsAtFormat = own.filter(ServerLog::endsAtFormat).isPresent();
        loggedDirectories = own.map(ServerLog::directories).orElse(List.of());
        List<BrokerRun> runs = own.map(ServerLog::runs).orElse(List.of());
        stuckOn = own.map(ServerLog::stuckOn).orElse(Set.of());
        containerUser = own.map(ServerLog::containerUser).orElse(OptionalLong.empty());
        logOwner = logOwner.isPresent() ? logOwner : source.owner();
        Optional<NodePod> pod = pod();
        BrokerRecovery byLog =
            LogVerdict.of(broker.id(), read.get(), checked, /* alone= */ pod.isPresent(), starting);
        return Optional.of(
            pod.isPresent() ? CrashLoop.withExpectedFaults(byLog, pod.get(), runs) : byLog);
      }
    } catch (IOException | HostException | InvalidPathException e) {
      return Optional.of(
          LogVerdict.unknown(broker.id(), Reason.FAILED, String.valueOf(e.getMessage())));
    } catch (RuntimeException e) {
      DebugLog.failure("evaluating a broker's log", e);
      // Else the thread would end, and its last reading would stand for good. The message may quote
      // the log.
      return Optional.of(
          LogVerdict.unknown(
              broker.id(),
              Reason.FAILED,
              "its log could not be evaluated (%s)".formatted(e.getClass().getSimpleName())));
    }
  }

  private BrokerRecovery withDisk(BrokerRecovery byLog, Optional<DiskCheck> checked) {
    List<StartFault> logged = byLog.start().faults();
    boolean locked = checked.filter(DiskCheck::running).isPresent();
    Optional<Diagnosis> last = diagnosis;
    // What was decided before the log changed, or a process took the lock, may no longer hold.
    Optional<Diagnosis> current =
        last.filter(found -> found.logged().equals(logged) && !(locked && found.allowsStart()));
    boolean noDiskError =
        coverage.flatMap(log -> disk.map(DiskCheck::lastServed).filter(log::covers)).isPresent();
    boolean started = (locked || byLog.comingBack()) && logged.isEmpty() && disk.isPresent();
    Diagnosis known =
        last.filter(earlier -> started)
            .flatMap(Diagnosis::onceStarted)
            .or(() -> current)
            .map(found -> noDiskError ? found.withLogRead() : found)
            .orElse(Diagnosis.ofLog(logged, List.of()));
    List<StartFault> faults = known.faults();
    List<String> notes = new ArrayList<>(byLog.start().notes());
    known.notes().stream()
        .filter(note -> byLog.detail().isEmpty() || !note.contains(byLog.detail()))
        .forEach(notes::add);
    if (byLog.timeLeft().isUnknown(Reason.NOT_REQUESTED) && !byLog.detail().isEmpty()) {
      notes.add("I%s.".formatted(byLog.detail().substring(1)));
    }
    boolean diskChecked =
        known
            .verdict()
            .filter(verdict ->
                !verdict.has(StartRisk.Kind.RUNNING) && !verdict.has(StartRisk.Kind.DISK_NOT_READ))
            .isPresent();
    BrokerStart start =
        new BrokerStart(
            faults,
            byLog.start().suspects(),
            byLog.start().loadedEnds(),
            notes,
            diskChecked,
            current.isEmpty(),
            known.verdict(),
            known.remedy(),
            Optional.empty());
    boolean mayStillServe =
        (byLog.comingBack() || byLog.silent()) && (logged.isEmpty() || !crashLoops());
    if (faults.isEmpty() || mayStillServe) {
      return (locked && byLog.timeLeft().isUnknown(Reason.NOT_REQUESTED) ? byLock() : byLog)
          .with(start);
    }
    String detail = start.outlook() + ": " + start.why();
    return new BrokerRecovery(
        broker.id(),
        BrokerRecovery.State.UNKNOWN,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(Reason.NOT_LIVE, detail),
        byLog.restarts(),
        detail,
        start);
  }

  private BrokerRecovery byLock() {
    String detail = "a process holds its lock: it is starting, or cut off";
    return new BrokerRecovery(
        broker.id(),
        BrokerRecovery.State.UNKNOWN,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(Reason.RECOVERING, detail),
        0,
        detail);
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
  }
}
