package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Dependents;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.ExecutionSettings;
import dev.kafkarecovery.execute.RecordSaver.Removal;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.FileJournal;
import dev.kafkarecovery.files.JournalFolder;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.history.IncidentReport;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.time.Ticker;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The cluster that a process works on, with its read-only mode, journal and salvage directory.
 * Workflows change the cluster only through {@link #begin}. Thread-safe.
 */
public final class RecoveryContext {
  private final Cluster cluster;
  private final IncidentLog log;
  private final Optional<String> readOnly;
  private final Optional<SalvageTarget> salvage;
  private final ExecutionSettings settings;
  private final Instant opened;

  /** Partitions whose logs may have changed since they were saved in the present folder. */
  private final Set<TopicPartition> elected = new HashSet<>();

  private final Object assignmentLock = new Object();
  private int folder = 1;
  private int running;

  /**
   * @param readOnly why the cluster must not be changed; empty if it may be
   */
  public RecoveryContext(
      Cluster cluster,
      IncidentLog log,
      Optional<String> readOnly,
      Optional<SalvageTarget> salvage,
      ExecutionSettings settings) {
    this.cluster = cluster;
    this.log = log;
    this.readOnly = readOnly;
    this.salvage = salvage;
    this.settings = settings;
    this.opened = log.now();
  }

  Cluster cluster() {
    return cluster;
  }

  Ticker ticker() {
    return cluster.ticker();
  }

  ExecutionSettings settings() {
    return settings;
  }

  /** Held by a repair from reading assignments until it has changed them. */
  Object assignmentLock() {
    return assignmentLock;
  }

  public IncidentLog log() {
    return log;
  }

  Optional<Path> salvageDirectory() {
    return salvage.map(SalvageTarget::directory);
  }

  /** Brings the journal up to date with the cluster, and computes the report. */
  public Optional<IncidentReport> report() {
    return readOnly.isPresent() ? log.report() : log.catchUp(cluster, settings.readTimeout());
  }

  public boolean readOnly() {
    return readOnly.isPresent();
  }

  /** Records new outages, and partitions that got a leader without an election from here. */
  public void witnessed(
      List<IncidentEvent.Offline> outages, List<ElectionResult> returned, Instant at) {
    if (readOnly.isEmpty()) {
      List<IncidentEvent> events =
          new ArrayList<>(
              log.sightings(returned.stream().flatMap(result -> result.seen().stream()).toList()));
      returned.forEach(
          result -> events.add(IncidentEvent.Settled.of(result, at, Dependents.UNKNOWN)));
      events.addAll(
          IncidentEvent.Repairs.of(
              returned.stream()
                  .flatMap(result -> IncidentEvent.Settled.divergence(result).stream())
                  .toList()));
      events.addAll(outages);
      log.record(events);
    }
  }

  /** Without the topics whose configuration cannot be read. */
  Map<String, Integer> minIsr(Set<String> topics) throws InterruptedException {
    try {
      return topics.isEmpty() ? Map.of() : cluster.repairs().minIsr(topics, settings.readTimeout());
    } catch (ClusterException e) {
      return Map.of();
    }
  }

  /** Consumer groups and transactions, as far as the brokers tell. */
  Dependents clients(List<PartitionState> partitions) throws InterruptedException {
    try {
      return partitions.isEmpty()
          ? Dependents.NONE
          : cluster.dependents(partitions, settings.readTimeout());
    } catch (ClusterException e) {
      return Dependents.UNKNOWN;
    }
  }

  /**
   * Makes the checks of {@link #begin} and of the salvage, and writes nothing.
   *
   * @return the partitions whose records could not be saved, and why
   */
  Map<TopicPartition, String> rehearse(List<Removal> removals) throws InterruptedException {
    log.journals().check();
    if (salvage.filter(target -> !target.bestEffort()).isEmpty()) {
      return Map.of();
    }
    try (Salvager salvager =
        new Salvager(directory(salvage.get()), log.clusterId(), cluster::readLog)) {
      salvager.check();
      return salvager.unsavable(removals);
    }
  }

  /**
   * Opens the journal and the salvage directory for a change of these partitions.
   *
   * @throws FileException if no journal can be opened
   * @throws SalvageException if the salvage directory cannot be used
   */
  synchronized Change begin(Set<TopicPartition> partitions) {
    if (readOnly.isPresent()) {
      throw new ClusterException(ClusterException.Kind.CONFIGURATION, readOnly.get());
    }
    if (running > 0 || !Collections.disjoint(elected, partitions)) {
      folder++;
      elected.clear();
    }
    FileJournal journal = log.journals().get();
    try {
      Change change =
          new Change(
              this,
              journal,
              salvage.map(
                  target ->
                      new SalvageTarget(
                          directory(target), target.folderPerRun(), target.bestEffort())));
      running++;
      return change;
    } catch (RuntimeException e) {
      journal.close();
      throw e;
    }
  }

  synchronized void ended(Collection<ElectionResult> results) {
    running--;
    results.stream()
        .filter(result -> result.code().sent())
        .forEach(result -> elected.add(result.id()));
  }

  private synchronized Path directory(SalvageTarget target) {
    return target.folderPerRun()
        ? target.directory().resolve(JournalFolder.stamp(opened) + "-" + folder)
        : target.directory();
  }
}
