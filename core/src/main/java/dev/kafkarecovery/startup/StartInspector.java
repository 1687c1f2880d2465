package dev.kafkarecovery.startup;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.progress.Inspector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Adds to the gauges of brokers what their logs and disks tell. */
public final class StartInspector implements Inspector {
  private static final Duration LOOKUP = Duration.ofSeconds(5);

  private final LogSources logs;
  private final BrokerDisks disks;
  private final Supplier<Optional<Cluster>> clusters;
  private final Map<Integer, BrokerInspection> inspections = new HashMap<>();
  private final Map<Integer, String> hosts = new HashMap<>();
  private boolean closed;

  /**
   * @param clusters opens a cluster that reads no disks, for the rare facts that remedies need
   */
  public StartInspector(LogSources logs, BrokerDisks disks, Supplier<Optional<Cluster>> clusters) {
    this.logs = logs;
    this.disks = disks;
    this.clusters = clusters;
  }

  @Override
  public synchronized BrokerRecovery refine(Broker broker, BrokerRecovery byGauges) {
    if (closed) {
      return byGauges;
    }
    if (!broker.host().equals(hosts.put(broker.id(), broker.host()))) {
      Optional.ofNullable(inspections.remove(broker.id())).ifPresent(BrokerInspection::close);
    }
    Optional<BrokerRecovery> known =
        inspections
            .computeIfAbsent(
                broker.id(), any -> new BrokerInspection(broker, logs, disks, this::lookUp).start())
            .latest();
    if (known.isEmpty()) {
      return byGauges.with(
          new BrokerStart(List.of(), Map.of(), List.of(), false, /* pending= */ true));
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
    return logTellsMore
        ? byLog
        : byGauges.with(
            new BrokerStart(
                List.of(),
                start.loadedEnds(),
                start.notes(),
                start.diskChecked(),
                start.pending()));
  }

  private Optional<Map<TopicPartition, PartitionState>> lookUp(Set<TopicPartition> ids) {
    if (ids.isEmpty() || disks.clusterId().isEmpty()) {
      return Optional.empty();
    }
    Optional<Cluster> opened = Optional.empty();
    try {
      opened = clusters.get();
      if (opened.isEmpty()) {
        return Optional.empty();
      }
      ClusterSnapshot seen = opened.get().snapshot(Targets.of(ids), LOOKUP);
      return seen.has(Gap.Kind.CONTROLLER) || seen.has(Gap.Kind.TOPIC)
          ? Optional.empty()
          : Optional.of(
              seen.partitions().stream().collect(Collectors.toMap(PartitionState::id, one -> one)));
    } catch (ClusterException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } finally {
      opened.ifPresent(Cluster::close);
    }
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
