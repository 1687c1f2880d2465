package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Leadership;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.journal.IncidentEvent.Offline;
import dev.kafkarecovery.journal.IncidentEvent.Settled;
import dev.kafkarecovery.journal.file.FileJournal;
import dev.kafkarecovery.journal.file.JournalFolder;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.journal.file.UnfinishedRun;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.TextFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster's journals as the history of its incident. Thread-safe. */
public final class IncidentLog {
  private final JournalStore journals;
  private final String clusterId;
  private final ParsedJournals parsed;
  private final LastSeenState lastSeen = new LastSeenState(this);

  /** When this process first saw each partition's latest outage. */
  private final Map<TopicPartition, Offline> firstSeen = new ConcurrentHashMap<>();

  /** The journal that this process wrote to last. */
  private volatile Optional<Path> own = Optional.empty();

  private volatile @Nullable FlawedReplicas flawed;

  /** Names the report. Later evidence can move the beginning of an incident back. */
  private Instant reportedBegin = Instant.MIN;

  public IncidentLog(JournalStore journals, String clusterId) {
    this.journals = journals;
    this.clusterId = clusterId;
    parsed = new ParsedJournals(clusterId, journals);
  }

  public String clusterId() {
    return clusterId;
  }

  public JournalStore journals() {
    return own.map(journals::preferring).orElse(journals);
  }

  public IncidentLog preferring(Path journal) {
    return new IncidentLog(journals.preferring(journal), clusterId);
  }

  public Instant now() {
    return journals.clock().instant();
  }

  /** Remembers when partitions were first seen offline, and gives the new ones. Writes nothing. */
  public List<Offline> observe(ClusterSnapshot snapshot) {
    List<Offline> fresh = new ArrayList<>();
    for (PartitionState partition : snapshot.partitions()) {
      Offline known = firstSeen.get(partition.id());
      if (partition.offline()
          && (known == null || known.leaderEpoch() != partition.leaderEpoch())) {
        fresh.add(sighting(partition.id(), partition.leaderEpoch(), snapshot.takenAt()));
      }
    }
    return fresh;
  }

  private Offline sighting(TopicPartition id, int leaderEpoch, Instant at) {
    return firstSeen.merge(
        id,
        new Offline(id, leaderEpoch, at),
        (known, seen) -> known.leaderEpoch() == seen.leaderEpoch() ? known : seen);
  }

  public List<Offline> sightings(Collection<PartitionState> partitions) {
    Instant now = now();
    return partitions.stream()
        .filter(PartitionState::offline)
        .map(partition -> sighting(partition.id(), partition.leaderEpoch(), now))
        .toList();
  }

  public void append(FileJournal journal, List<? extends IncidentEvent> events) {
    IncidentEvent.append(journal, clusterId, events);
    own = Optional.of(journal.file());
  }

  /**
   * Appends events that no request of an operation goes with.
   *
   * @throws FileException if they cannot be written
   */
  public void record(List<? extends IncidentEvent> events) {
    record(events, List.of());
  }

  public synchronized void record(List<? extends IncidentEvent> events, List<ResumeEvent> memory) {
    if (!events.isEmpty() || !memory.isEmpty()) {
      try (FileJournal journal = journals().get()) {
        append(journal, events);
        ResumeEvent.append(journal, clusterId, memory);
      } catch (UncheckedIOException e) {
        throw new FileException(String.valueOf(e.getMessage()), e);
      }
    }
  }

  public LastSeenState lastSeen() {
    return lastSeen;
  }

  Uptimes uptimes() {
    return parsed.uptimes(journals());
  }

  /** Older readings may belong to an earlier incident, and are journalled again. */
  Map<TopicPartition, PartitionReading> recentReadings() {
    return parsed.lastReadings(journals(), now().minus(Duration.ofHours(12)));
  }

  ResumedState resumedState() {
    return parsed.resumedState(journals());
  }

  /** The runs that left replica orders changed. */
  public List<UnfinishedRun> unfinishedRuns() {
    return parsed.unfinished(journals());
  }

  public void keepDigest(IncidentHistory history) {
    parsed.keepDigest(journals(), history);
  }

  /** The latest incident, by the journals alone. */
  public IncidentHistory history() {
    IncidentHistory history = parsed.history(journals());
    flawed = history.observations().hints().flawed();
    return history;
  }

  /**
   * Returns the flaws of followers as of the last {@link #history}, since a snapshot must not wait
   * for the journals each time.
   */
  FlawedReplicas flawedReplicas() {
    FlawedReplicas known = flawed;
    if (known == null) {
      known = parsed.flawedReplicas(journals());
      flawed = known;
    }
    return known;
  }

  /** Begins to parse the journals on another thread, so that {@link #history} returns sooner. */
  public void readAhead() {
    var unused = new BackgroundTask<>("read-journals", () -> parsed.prepare(journals()));
  }

  /** The report by the journals alone; empty if they record no incident. */
  public Optional<IncidentReport> report() {
    return history().report();
  }

  /**
   * Returns the history after recording which other partitions are offline now, and which are no
   * longer.
   */
  public synchronized IncidentHistory catchUp(Cluster cluster, Duration timeLimit) {
    IncidentHistory history = history();
    try {
      List<IncidentEvent> news = news(history, cluster, timeLimit);
      record(news);
      if (!news.isEmpty()) {
        own.ifPresent(journal -> history.add(journal, now(), news));
      }
    } catch (ClusterException | FileException e) {
      history.omits("the current state of the cluster: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      history.omits("the current state of the cluster");
    }
    return history;
  }

  public List<IncidentEvent> news(IncidentHistory history, Cluster cluster, Duration timeLimit)
      throws InterruptedException {
    List<IncidentEvent> news = new ArrayList<>();
    Map<TopicPartition, Integer> offline = new TreeMap<>(cluster.offline(timeLimit));
    // Metadata that lags behind an election shows the epoch of an outage that is known.
    offline.forEach((id, epoch) -> {
      if (!history.knows(id, epoch)) {
        news.add(sighting(id, epoch, now()));
      }
    });
    Set<TopicPartition> ended = new TreeSet<>(history.open());
    ended.removeAll(offline.keySet());
    if (!ended.isEmpty()) {
      Map<TopicPartition, Leadership> shown = cluster.leaders(ended, timeLimit);
      Map<TopicPartition, Integer> leaders = new HashMap<>();
      shown.forEach(
          (id, leadership) -> leadership.leader().ifPresent(leader -> leaders.put(id, leader)));
      Set<TopicPartition> served = cluster.served(leaders, timeLimit);
      for (TopicPartition id : ended) {
        Leadership leadership = shown.get(id);
        if (leadership == null) {
          news.add(
              new Settled(
                  id,
                  now(),
                  ResultCode.UNKNOWN_PARTITION,
                  OptionalInt.empty(),
                  "",
                  Optional.empty()));
        } else if (served.contains(id)) {
          news.add(
              new Settled(
                  id, now(), ResultCode.HAS_LEADER, leadership.leader(), "", Optional.empty()));
        }
      }
    }
    return news;
  }

  /**
   * Writes a report as Markdown and as JSON beside this process's journal; gives the Markdown file.
   *
   * @throws FileException if they cannot be written
   */
  public synchronized Path write(IncidentReport report, Supplier<String> markdown) {
    List<String> texts =
        Stream.<Supplier<String>>of(report::jsonWithNetResult, markdown)
            .parallel()
            .map(Supplier::get)
            .toList();
    Path journal =
        own.filter(Files::isRegularFile)
            .orElseGet(() -> Path.of(report.journals().get(report.journals().size() - 1)));
    if (report.begunAt().isAfter(reportedBegin)) {
      reportedBegin = report.begunAt();
    }
    String name = "report-" + JournalFolder.stamp(reportedBegin);
    TextFile.write(journal.resolveSibling(name + ".json"), texts.get(0), /* overwrite= */ true);
    Path file = journal.resolveSibling(name + ".md");
    TextFile.write(file, texts.get(1), /* overwrite= */ true);
    return file;
  }
}
