package dev.kafkarecovery.startup;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.disk.BrokerSite;
import dev.kafkarecovery.disk.DiskCheck;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.time.Ticker;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reads one broker's log and checks its disk again and again. Each has a thread of its own, since
 * either can hang.
 */
final class BrokerInspection implements AutoCloseable {
  private static final Duration LOG_INTERVAL = Duration.ofMillis(500);
  private static final Duration DISK_INTERVAL = Duration.ofSeconds(3);

  private final Broker broker;
  private final LogSources logs;
  private final BrokerDisks disks;
  private final FaultFacts.Lookup cluster;
  private final List<Thread> threads =
      List.of(new Thread(this::followLog, "broker-log"), new Thread(this::checkDisk, "disk-check"));
  private final CountDownLatch diskSeen = new CountDownLatch(1);
  private volatile Optional<DiskCheck> disk = Optional.empty();
  private volatile Optional<String> problem = Optional.empty();
  private volatile Optional<BrokerRecovery> latest = Optional.empty();
  private Optional<LogFeed> feed = Optional.empty();
  private List<Object> joined = List.of();
  private List<StartFault> faults = List.of();

  BrokerInspection(Broker broker, LogSources logs, BrokerDisks disks, FaultFacts.Lookup cluster) {
    this.broker = broker;
    this.logs = logs;
    this.disks = disks;
    this.cluster = cluster;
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

  private BrokerSite site() throws InterruptedException {
    try {
      return disks.site(broker).get();
    } catch (ExecutionException e) {
      throw new HostException(
          String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
    }
  }

  private void checkDisk() {
    try {
      while (true) {
        long began = System.nanoTime();
        try {
          BrokerSite site = site();
          problem = Optional.of(site.problem()).filter(text -> !text.isEmpty());
          // A recovery changes the files, and its work was measured at the first look.
          if (!site.directories().isEmpty()
              && !(disk.filter(DiskCheck::running).isPresent() && DiskCheck.running(site))) {
            disk = Optional.of(DiskCheck.of(site, broker.id(), disks.clusterId()));
          }
        } catch (HostException | InvalidPathException e) {
          problem = Optional.of(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
          problem =
              Optional.of("it could not be evaluated (%s)".formatted(e.getClass().getSimpleName()));
        }
        diskSeen.countDown();
        Thread.sleep(
            Math.max(
                DISK_INTERVAL.toMillis(),
                10 * Math.min(3_000, Ticker.SYSTEM.since(began).toMillis())));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void followLog() {
    try {
      while (true) {
        boolean diskPending = diskSeen.getCount() > 0;
        Optional<DiskCheck> checked = disk;
        byLog(checked)
            .ifPresent(recovery -> latest = Optional.of(withDisk(recovery, checked, diskPending)));
        if (diskPending) {
          var unused = diskSeen.await(LOG_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        } else {
          Thread.sleep(LOG_INTERVAL.toMillis());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      feed.ifPresent(LogFeed::close);
    }
  }

  private Optional<BrokerRecovery> byLog(Optional<DiskCheck> checked) throws InterruptedException {
    try {
      feed = feed.isPresent() ? feed : logs.command(broker);
      if (feed.isEmpty()) {
        BrokerSite site = site();
        feed = logs.file(broker, site);
        if (feed.isEmpty()) {
          return Optional.of(
              LogVerdict.unknown(
                  broker.id(),
                  Reason.NOT_REQUESTED,
                  site.host().remote()
                      ? "its log is in none of the usual places: add --broker-log or --broker-log-command"
                      : ""));
        }
      }
      LogFeed source = feed.get();
      synchronized (source) {
        return source.read().map(reading -> LogVerdict.of(broker.id(), reading, checked));
      }
    } catch (IOException | HostException | InvalidPathException e) {
      return Optional.of(
          LogVerdict.unknown(broker.id(), Reason.FAILED, String.valueOf(e.getMessage())));
    } catch (RuntimeException e) {
      // Else the thread would end, and its last reading would stand for good. The message may quote
      // the log.
      return Optional.of(
          LogVerdict.unknown(
              broker.id(),
              Reason.FAILED,
              "its log could not be evaluated (%s)".formatted(e.getClass().getSimpleName())));
    }
  }

  private BrokerRecovery withDisk(
      BrokerRecovery byLog, Optional<DiskCheck> checked, boolean pending) {
    FaultFacts facts = new FaultFacts(broker.id(), disks.clusterId(), checked, cluster);
    List<StartFault> logged = byLog.start().faults();
    // The cluster is asked again only after another look at the disk.
    List<Object> inputs = List.of(logged, facts.clusterId(), checked.map(System::identityHashCode));
    if (!inputs.equals(joined)) {
      faults = facts.join(logged);
      joined = inputs;
    }
    List<String> notes = new ArrayList<>(byLog.start().notes());
    logged.stream()
        .filter(facts::repaired)
        .forEach(
            fault ->
                notes.add(
                    "Start it: its disk no longer shows why its last start failed (%s)."
                        .formatted(fault.clause())));
    Stream.concat(problem.stream(), checked.stream().flatMap(one -> one.unread().stream()).limit(3))
        .filter(text -> !text.equals(byLog.detail()))
        .forEach(text -> notes.add("Its disk was not read in full: %s.".formatted(text)));
    if (byLog.timeLeft().isUnknown(Reason.NOT_REQUESTED) && !byLog.detail().isEmpty()) {
      notes.add("I%s.".formatted(byLog.detail().substring(1)));
    }
    boolean starting = checked.filter(DiskCheck::running).isPresent();
    BrokerStart start =
        new BrokerStart(
            faults,
            byLog.start().loadedEnds(),
            notes,
            checked.filter(one -> !starting && one.unread().isEmpty()).isPresent(),
            pending);
    if (faults.isEmpty() || byLog.comingBack()) {
      return (starting && byLog.timeLeft().isUnknown(Reason.NOT_REQUESTED) ? byLock(byLog) : byLog)
          .with(start);
    }
    String detail = "will not start: " + start.why();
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

  private BrokerRecovery byLock(BrokerRecovery byLog) {
    return new BrokerRecovery(
        broker.id(),
        BrokerRecovery.State.UNKNOWN,
        OptionalInt.empty(),
        OptionalInt.empty(),
        byLog.timeLeft(),
        0,
        "a process holds its lock: it is starting, or cut off");
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
  }
}
