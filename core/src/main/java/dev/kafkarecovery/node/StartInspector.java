package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.log.ServerLogSources;
import dev.kafkarecovery.node.progress.BrokerDetailsSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Adds to the gauges of brokers what their logs and disks tell. */
public final class StartInspector implements BrokerDetailsSource {
  /** Opens the cluster that a stopped node is compared with. */
  public interface Clusters {
    Clusters NONE = disks -> Optional.empty();

    /** Empty if no address is known. The caller closes it. */
    Optional<Cluster> open(BrokerDisks disks);
  }

  private final ServerLogSources logs;
  private final BrokerDisks disks;
  private final Clusters clusters;
  private final LiveMetadata live;
  private final Map<Integer, BrokerInspection> inspections = new HashMap<>();
  private final Map<Integer, String> hosts = new HashMap<>();
  private boolean closed;

  public StartInspector(ServerLogSources logs, BrokerDisks disks, Clusters clusters) {
    this.logs = logs;
    this.disks = disks;
    this.clusters = clusters;
    live = new LiveMetadata(disks);
  }

  @Override
  public synchronized BrokerRecovery refine(Broker broker, BrokerRecovery byGauges) {
    BrokerRecovery known = inspect(broker, byGauges);
    Optional<NodePod> pod = disks.pods().flatMap(pods -> pods.of(broker.id()));
    return pod.isEmpty()
        ? known
        : known.with(known.start().in(pod.get(), disks.podOfFiles(broker.id()).isPresent()));
  }

  private BrokerRecovery inspect(Broker broker, BrokerRecovery byGauges) {
    if (closed) {
      return byGauges;
    }
    if (!broker.host().equals(hosts.put(broker.id(), broker.host()))) {
      Optional.ofNullable(inspections.remove(broker.id())).ifPresent(BrokerInspection::close);
    }
    Optional<BrokerRecovery> known =
        inspections
            .computeIfAbsent(
                broker.id(),
                any -> new BrokerInspection(broker, logs, disks, clusters, live).start())
            .latest();
    if (known.isEmpty()) {
      return byGauges.with(
          BrokerStart.withoutVerdict(List.of(), Map.of(), List.of(), false, /* pending= */ true));
    }
    BrokerRecovery byLog = known.get();
    if (byGauges.state() == BrokerRecovery.State.UNKNOWN) {
      boolean saysLess =
          byLog.timeLeft().isUnknown(Reason.NOT_REQUESTED)
              && (byLog.detail().isEmpty() || !byGauges.timeLeft().isUnknown(Reason.NOT_REQUESTED));
      return saysLess ? byGauges.with(byLog.start()) : byLog;
    }
    // The log has the whole history, so its estimate is there at once.
    boolean logTellsMore =
        byGauges.comingBack()
            && byLog.comingBack()
            && (byLog.timeLeft().isKnown() || byGauges.logsLeft().isEmpty());
    BrokerStart start = byLog.start();
    StartVerdict running = StartVerdict.of(StartRisk.Kind.RUNNING, "");
    return logTellsMore
        ? byLog
        : byGauges.with(
            new BrokerStart(
                List.of(),
                start.suspects(),
                start.loadedEnds(),
                start.notes(),
                start.diskChecked(),
                start.pending(),
                Optional.of(start.verdict().map(StartVerdict::onceStarted).orElse(running)),
                Optional.empty(),
                Optional.empty()));
  }

  @Override
  public synchronized boolean reading(int broker, Duration silence) {
    BrokerInspection inspection = inspections.get(broker);
    return inspection != null && !disks.waits().hasLimit() && inspection.reading(silence);
  }

  @Override
  public synchronized void retain(Set<Integer> brokers) {
    for (int id : List.copyOf(inspections.keySet())) {
      if (!brokers.contains(id)) {
        Objects.requireNonNull(inspections.remove(id)).close();
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    retain(Set.of());
  }
}
