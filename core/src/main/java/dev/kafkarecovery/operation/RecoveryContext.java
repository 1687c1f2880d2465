package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.LastSeenState;
import dev.kafkarecovery.journal.ResumeEvent;
import dev.kafkarecovery.journal.file.FileJournal;
import dev.kafkarecovery.journal.file.JournalFolder;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.store.FileException;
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
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The cluster that a process works on, with its read-only mode, journal and salvage directory.
 * Operations change the cluster only through {@link #begin}. Thread-safe.
 */
public final class RecoveryContext {
  private final Cluster cluster;
  private final IncidentLog log;
  private final Optional<String> readOnly;
  private final Optional<SalvageTarget> salvage;
  private final ExecutionSettings settings;
  private final Instant opened;
  private final ElectionSources sources;
  private final ElectionSearch search;

  /** Partitions whose logs may have changed since they were saved in the present folder. */
  private final Set<TopicPartition> elected = new HashSet<>();

  private final Object assignmentLock = new Object();
  private int folder = 1;
  private int running;

  /** The same with files in which elections by others can be found. */
  public RecoveryContext(
      Cluster cluster,
      IncidentLog log,
      Optional<String> readOnly,
      Optional<SalvageTarget> salvage,
      ExecutionSettings settings,
      ElectionSources sources) {
    this.sources = sources;
    search = new ElectionSearch(this, sources);
    this.cluster = cluster;
    this.log = log;
    this.readOnly = readOnly;
    this.salvage = salvage;
    this.settings = settings;
    this.opened = log.now();
  }

  public Cluster cluster() {
    return cluster;
  }

  public Ticker ticker() {
    return cluster.ticker();
  }

  public ExecutionSettings settings() {
    return settings;
  }

  /** Held by a repair from reading assignments until it has changed them. */
  public Object assignmentLock() {
    return assignmentLock;
  }

  public IncidentLog log() {
    return log;
  }

  public Optional<SalvageTarget> salvage() {
    return salvage;
  }

  public Optional<Path> salvageDirectory() {
    return salvage.map(SalvageTarget::directory);
  }

  /** Brings the journal up to date with the cluster, and computes the report. */
  public Optional<IncidentReport> report() {
    IncidentHistory history =
        readOnly.isPresent() ? log.history() : log.catchUp(cluster, settings.readTimeout());
    return new LedgerUpdate(this).withOpenAnswers(history).report();
  }

  /**
   * Returns the history with what was just seen, which is journalled unless the context is
   * read-only.
   */
  public IncidentHistory withEvents(
      IncidentHistory history,
      List<? extends IncidentEvent> events,
      Consumer<FileException> notJournalled) {
    if (events.isEmpty()) {
      return history;
    }
    if (readOnly.isEmpty()) {
      try {
        log.record(events);
        return history();
      } catch (FileException e) {
        notJournalled.accept(e);
      }
    }
    history.addUnjournalled(log.now(), List.copyOf(events));
    return history;
  }

  /** Why nothing may be changed or journalled; empty if it may. */
  public Optional<String> readOnly() {
    return readOnly;
  }

  /** Throws a {@link NotStartedException} in read-only mode. */
  public void requireWritable() {
    if (readOnly.isPresent()) {
      throw new NotStartedException(
          new ClusterException(ClusterException.Kind.CONFIGURATION, readOnly.get()));
    }
  }

  /**
   * The run folder of an unfinished save, or else a new one, for records that are saved outside an
   * election.
   */
  public Optional<Path> collectFolder() {
    return salvageDirectory().map(root -> SalvageTarget.runFolder(root, log));
  }

  /** The same cluster, appending to this journal unless the user named another. */
  public RecoveryContext appendingTo(Path journal) {
    return new RecoveryContext(
        cluster, log.preferring(journal), readOnly, salvage, settings, sources);
  }

  /** The same with the files in which elections by others can be found. */
  public RecoveryContext searching(ElectionSources files) {
    return new RecoveryContext(cluster, log, readOnly, salvage, settings, files);
  }

  public ElectionSources sources() {
    return sources;
  }

  public ElectionSearch electionSearch() {
    return search;
  }

  /** Records new outages, and partitions that got a leader without an election from here. */
  public void recordOutages(
      List<? extends IncidentEvent> outages, List<ElectionResult> returned, Instant at) {
    if (readOnly.isEmpty()) {
      List<IncidentEvent> events =
          new ArrayList<>(
              log.sightings(returned.stream().flatMap(result -> result.seen().stream()).toList()));
      events.addAll(log.lastSeen().takeReadings(List.of()));
      returned.forEach(
          result -> events.add(IncidentEvent.Settled.of(result, at, AffectedClients.UNKNOWN)));
      events.addAll(
          IncidentEvent.Repairs.of(
              returned.stream()
                  .flatMap(result -> IncidentEvent.Settled.divergence(result).stream())
                  .toList()));
      events.addAll(outages);
      log.record(events);
    }
  }

  /**
   * Journals what was seen since the last call, and these decisions, unless the context is
   * read-only.
   *
   * @throws FileException if they cannot be written
   */
  public void remember(List<? extends IncidentEvent> decisions, List<LeaderChoice> choices) {
    LastSeenState.News news = log.lastSeen().takeNews();
    if (readOnly.isEmpty()) {
      log.record(
          Stream.concat(news.events().stream(), decisions.stream()).toList(),
          Stream.concat(news.memory().stream(), choices.stream().map(ResumeEvent.Chose::new))
              .toList());
    }
  }

  /** The history by the journals. Unless the context is read-only, later runs find it sooner. */
  public IncidentHistory history() {
    IncidentHistory history = log.history();
    if (readOnly.isEmpty()) {
      log.keepDigest(history);
    }
    return history;
  }

  /**
   * Journals the end of the declarations that this snapshot's outages have overtaken, and returns
   * their brokers. It has to come before those outages are journalled.
   */
  public Set<Integer> endOvertakenDeclarations(IncidentHistory history, ClusterSnapshot now) {
    Set<Integer> brokers = history.inSyncSinceDeclared(now);
    try {
      if (readOnly.isEmpty()) {
        log.record(brokers.stream().map(IncidentEvent.InSyncSince::new).toList());
      }
    } catch (FileException e) {
      // The outages cannot be journalled either, so later runs come to the same result.
      DebugLog.failure("journalling the end of a declaration", e);
    }
    return brokers;
  }

  /** Journals that no broker is declared lost any more, unless the context is read-only. */
  public void takeBackDeclarations(ClusterSnapshot now) {
    remember(
        history().declarations(now).unended(now).stream()
            .map(lost -> new IncidentEvent.Declared(lost.broker(), /* lost= */ false))
            .toList(),
        List.of());
  }

  /** The history after journalling the outages that began or ended since, unless read-only. */
  public IncidentHistory withOutages(
      IncidentHistory known, ClusterHealth health, Consumer<FileException> notJournalled)
      throws InterruptedException {
    if (readOnly.isPresent() || !known.lagsBehind(health)) {
      return known;
    }
    try {
      log.record(log.news(known, cluster, settings.readTimeout()));
      return history();
    } catch (FileException e) {
      notJournalled.accept(e);
      return known;
    }
  }

  /** Gives a salvager what this run knows of the topics and of earlier saves. */
  public void configure(Salvager salvager) {
    salvager.usePolicies(cluster.topicPolicies());
    salvager.reuse(() -> log.history().salvage().directories());
  }

  /**
   * Makes the checks of {@link #begin} and of the salvage, and writes nothing.
   *
   * @return the partitions whose records could not be saved, and why
   */
  public Map<TopicPartition, String> rehearse(List<Removal> removals) throws InterruptedException {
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
   * Opens the journal for a change that may elect these partitions.
   *
   * @throws NotStartedException in read-only mode, and if no journal can be opened
   */
  public synchronized Change begin(Set<TopicPartition> partitions) {
    requireWritable();
    if (running > 0 || !Collections.disjoint(elected, partitions)) {
      folder++;
      elected.clear();
    }
    FileJournal journal = NotStartedException.guarding(log.journals());
    running++;
    return new Change(
        this,
        journal,
        salvage.map(target ->
            new SalvageTarget(directory(target), target.folderPerRun(), target.bestEffort())));
  }

  synchronized void elected(Collection<TopicPartition> partitions) {
    elected.addAll(partitions);
  }

  synchronized void ended() {
    running--;
  }

  private synchronized Path directory(SalvageTarget target) {
    return target.folderPerRun()
        ? target.directory().resolve(JournalFolder.stamp(opened) + "-" + folder)
        : target.directory();
  }

  /** Returns the minimum ISR of those of these topics whose configuration can be read. */
  public Map<String, Integer> minIsr(Set<String> topics) throws InterruptedException {
    try {
      return topics.isEmpty()
          ? Map.of()
          : cluster().repairs().minIsr(topics, settings().readTimeout());
    } catch (ClusterException e) {
      return Map.of();
    }
  }
}
