package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.node.disk.BrokerDisks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the errors of a live broker from the same sources as the log of a stopped one. */
public final class LiveBrokerLogs implements ErrorLog {
  private static final Duration SILENCE = Duration.ofSeconds(10);

  /** The console checks every few seconds, and a reading can be megabytes over SSH. */
  private static final Duration KEPT_FOR = Duration.ofSeconds(30);

  private record Errors(List<Entry> entries, List<StartFault> suspects) {}

  private record Reading(Observed<Errors> errors, Deadline kept) {}

  private final ServerLogSources sources;
  private final BrokerDisks disks;
  private final Map<Integer, Reading> readings = new ConcurrentHashMap<>();

  public LiveBrokerLogs(ServerLogSources sources, BrokerDisks disks) {
    this.sources = sources;
    this.disks = disks;
  }

  @Override
  public Observed<List<Entry>> of(Broker broker) throws InterruptedException {
    return errors(broker).map(Errors::entries);
  }

  /**
   * Only a log that was named or that of a broker with a failed directory is worth its transfer.
   */
  @Override
  public boolean watches(Broker broker) {
    return broker.serving() && (sources.named().contains(broker.id()) || disks.hasIdleLogs(broker));
  }

  @Override
  public List<StartFault> suspects(Broker broker) {
    try {
      return watches(broker)
          ? errors(broker).asOptional().map(Errors::suspects).orElse(List.of())
          : List.of();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }

  private Observed<Errors> errors(Broker broker) throws InterruptedException {
    Reading last = readings.get(broker.id());
    if (last == null || last.kept().passed()) {
      last = new Reading(readUntilSilent(broker), Deadline.after(KEPT_FOR));
      readings.put(broker.id(), last);
    }
    return last.errors();
  }

  /** On a thread of its own, since a file or a shell can hang. */
  private Observed<Errors> readUntilSilent(Broker broker) throws InterruptedException {
    String title = "Reading the log of broker " + broker.id();
    try {
      return new BackgroundTask<>(
              "live-broker-log", () -> Activity.during(title, () -> read(broker)))
          .get(SILENCE)
          .orElse(
              Observed.unknown(Reason.NOT_RESPONDING, "the source of its log is not responding"));
    } catch (RuntimeException e) {
      DebugLog.failure("reading a live broker's log", e);
      return Observed.unknown(Reason.FAILED, "its log could not be evaluated");
    }
  }

  private Observed<Errors> read(Broker broker) throws InterruptedException {

    return sources
        .readOnce(
            broker,
            disks,
            log ->
                log.namesOnly(broker.id())
                    ? Observed.known(new Errors(log.errors(), log.ownSuspects()))
                    : Observed.<Errors>unknown(Reason.FAILED, "its log has lines of other nodes"))
        .flatMap(errors -> errors);
  }
}
