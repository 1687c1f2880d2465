package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Time;
import dev.kafkarecovery.cluster.ElectionTraces.Truncated;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ReplacedLeader;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.SavedRanges;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.operation.DivergentTails.Compared;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.ExternalElection.Tail;
import dev.kafkarecovery.plan.ExternalElections;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.store.FileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Finds the elections that others made, and journals them unless the context is read-only. It never
 * changes the cluster. Thread-safe.
 */
public final class ElectionSearch {

  /**
   * A day less than the journalled elections are kept, so that none of those is taken for
   * another's.
   */
  private static final Duration RECENT = RepairHistory.EVIDENCE.minusDays(1);

  /**
   * What a search has found.
   *
   * @param history with the elections in it
   * @param unanswered partitions with a trace whose leaders could not be asked about it
   */
  public record Result(
      IncidentHistory history, List<Searched> searched, List<TopicPartition> unanswered) {}

  /** The partitions of which one search has a trace. */
  private record Traced(
      ClusterHealth health,
      IncidentHistory history,
      Map<TopicPartition, ExternalElections> partitions) {

    /** For a partition that exists. */
    ExternalElections of(TopicPartition id) {
      return partitions.computeIfAbsent(id, this::journalled);
    }

    private ExternalElections journalled(TopicPartition id) {
      PartitionHealth partition = health.partition(id).orElseThrow();
      List<ExternalElection> known =
          history.repairs().external().of(id).stream()
              .filter(election -> election.topicId().equals(partition.topicId()))
              .toList();
      return new ExternalElections(partition, history.ownElections(partition), known);
    }
  }

  private final RecoveryContext context;
  private final ElectionSources sources;
  private final DivergentTails tails;

  ElectionSearch(RecoveryContext context, ElectionSources sources) {
    this.context = context;
    this.sources = sources;
    tails = new DivergentTails(context, sources);
  }

  /**
   * Comes before the journals are read, so that these have every election of ours that it shows.
   */
  public ElectionTraces traces(ClusterHealth health) throws InterruptedException {
    return sources.read(health);
  }

  /**
   * Takes a snapshot that has the logs of the supplied disks, so that they are not compared again.
   */
  public synchronized void take(ClusterSnapshot snapshot) {
    tails.take(snapshot);
  }

  /**
   * Joins the traces, the disks and the journals.
   *
   * @param differing for brokers whose disks were compared already, the partitions that differ from
   *     their leaders
   * @param notJournalled takes the failure, if the journal cannot be written
   */
  public synchronized Result run(
      ClusterHealth health,
      ElectionTraces traces,
      IncidentHistory history,
      ConsumerGroups groups,
      Map<Integer, Set<TopicPartition>> differing,
      Consumer<FileException> notJournalled)
      throws InterruptedException {
    Instant now = context.log().now();
    Traced traced = new Traced(health, history, new TreeMap<>());
    Set<TopicPartition> recorded =
        takeRecords(traced, telling(traces.elections(), history, groups), now);

    List<Searched> searched = new ArrayList<>(traces.searched());
    List<ReplacedLeader> replaced = replacedLeaders(traced);
    Set<TopicPartition> elected = new HashSet<>(recorded);
    replaced.forEach(leader -> elected.add(leader.id()));
    elected.addAll(wantedFromDisks(history, health));
    SuspectedElections suspected = new SuspectedElections(context, health, history);
    Set<TopicPartition> toCompare = suspected.partitions();
    toCompare.addAll(elected);
    searched.addAll(tails.compareDisks(health, toCompare, differing));
    sources.testDisks(replaced);
    Map<TopicPartition, List<Compared>> disks = tails.disks(health, recorded);
    List<Truncated> truncations =
        traces.truncations().stream().filter(truncation -> recent(truncation.at(), now)).toList();

    Map<TopicPartition, Set<Integer>> epochs = lookups(traced, disks, truncations);
    Map<TopicPartition, LeaderLog> leaders =
        epochs.isEmpty()
            ? Map.of()
            : context.cluster().repairs().logs(health, epochs, context.settings().checkTimeout());

    for (Truncated truncation : truncations) {
      LeaderLog leader = leaders.get(truncation.id());
      if (leader != null) {
        traced.of(truncation.id()).add(truncation, leader);
      }
    }
    disks.forEach((id, logs) -> {
      LeaderLog leader = leaders.get(id);
      if (leader != null) {
        for (Compared disk : logs) {
          Tail tail = tails.tail(id, disk, logs, leader);
          traced.of(id).add(tail, sources.lastUsed(disk.broker(), disk.log()));
        }
      }
    });
    addSalvaged(traced, recorded);

    List<RepairEvent> news = news(traced, leaders, groups, now);
    epochs.keySet().removeAll(leaders.keySet());
    List<IncidentEvent> events = new ArrayList<>(IncidentEvent.Repairs.of(news));
    List<Searched> toRecord = news.isEmpty() ? notListed(searched, history.searched()) : searched;
    if (!news.isEmpty() || !toRecord.isEmpty()) {
      events.add(new IncidentEvent.Repairs(new RepairEvent.SourcesSearched(toRecord)));
    }
    suspected.dropProven(news);
    suspected.dropRuledOut(traces);
    suspected.dropCompared(sources, tails);
    suspected.news().ifPresent(events::add);
    for (PartitionReading reading : tails.readings(health, elected, differing)) {
      if (history.observations().isNews(reading)) {
        events.add(new IncidentEvent.Read(reading));
      }
    }
    return new Result(
        context.withEvents(history, events, notJournalled), searched, List.copyOf(epochs.keySet()));
  }

  /** Returns what the report's list of sources lacks; nothing if it has no such list. */
  private static List<Searched> notListed(List<Searched> searched, List<Searched> listed) {
    List<Searched> more = new ArrayList<>(listed.isEmpty() ? List.of() : searched);
    for (Searched known : listed) {
      more.removeIf(known::sameSource);
    }
    return more;
  }

  /**
   * Takes the journalled elections and the controllers' records; gives the partitions that have a
   * record.
   */
  private static Set<TopicPartition> takeRecords(
      Traced traced, List<Elected> records, Instant now) {
    for (ExternalElection known : traced.history().repairs().external().all()) {
      if (traced
          .health()
          .partition(known.id())
          .filter(partition -> partition.topicId().equals(known.topicId()))
          .isPresent()) {
        var unused = traced.of(known.id());
      }
    }
    for (Elected election :
        records.stream().sorted(Comparator.comparingInt(Elected::epoch)).toList()) {
      if (recent(election.at(), now) && traced.health().partition(election.id()).isPresent()) {
        traced.of(election.id()).add(election);
      }
    }
    Set<TopicPartition> recorded = new HashSet<>(traced.partitions().keySet());
    recorded.removeIf(id -> traced.of(id).recorded().isEmpty());
    return recorded;
  }

  /**
   * Leaves out the returns with which nothing can be compared. After a power cut, every partition
   * has one.
   */
  private static List<Elected> telling(
      List<Elected> records, IncidentHistory history, ConsumerGroups groups) {
    Set<TopicPartition> traced = new HashSet<>(history.salvage().partitions());
    records.stream()
        .filter(record -> !record.returned())
        .forEach(record -> traced.add(record.id()));
    groups.groups().stream()
        .filter(group -> !group.active())
        .forEach(group -> traced.addAll(group.commits().keySet()));
    return records.stream().filter(record -> traced.contains(record.id())).toList();
  }

  private static List<ReplacedLeader> replacedLeaders(Traced traced) {
    List<ReplacedLeader> leaders = new ArrayList<>();
    for (ExternalElections elections : traced.partitions().values()) {
      elections.recorded().forEach(election -> ReplacedLeader.of(election).ifPresent(leaders::add));
    }
    for (PartitionHealth partition : traced.health().partitions().values()) {
      traced.history().replacedUnread(partition).ifPresent(leaders::add);
    }
    return leaders;
  }

  /** The epochs whose ends the leaders have to tell. An offline partition has to wait. */
  private static Map<TopicPartition, Set<Integer>> lookups(
      Traced traced, Map<TopicPartition, List<Compared>> disks, List<Truncated> truncations) {
    Map<TopicPartition, Set<Integer>> epochs = new TreeMap<>();
    traced
        .partitions()
        .forEach((id, elections) -> elections.epochs().forEach(epoch -> want(epochs, id, epoch)));
    disks.forEach((id, logs) -> logs.forEach(disk -> want(epochs, id, disk.log().lastEpoch())));
    truncations.forEach(truncation -> want(epochs, truncation.id(), truncation.epoch()));
    epochs
        .keySet()
        .removeIf(id ->
            traced.health().partition(id).filter(partition -> !partition.offline()).isEmpty());
    return epochs;
  }

  /** The partitions whose elections differ from the journalled ones. */
  private static List<RepairEvent> news(
      Traced traced, Map<TopicPartition, LeaderLog> leaders, ConsumerGroups groups, Instant now) {
    List<RepairEvent> news = new ArrayList<>();
    Map<TopicPartition, List<GroupCommit>> commits = takeCommits(groups, traced);
    traced
        .partitions()
        .forEach((id, elections) -> {
          List<ExternalElection> found =
              elections.result(
                  Optional.ofNullable(leaders.get(id)), commits.getOrDefault(id, List.of()), now);
          if (!found.isEmpty() && !found.equals(traced.history().repairs().external().of(id))) {
            news.add(new RepairEvent.ExternalElectionsFound(id, found));
          }
        });
    return news;
  }

  private static boolean recent(Optional<Time> at, Instant now) {
    return at.isEmpty() || at.get().instant().isAfter(now.minus(RECENT));
  }

  private static void want(Map<TopicPartition, Set<Integer>> epochs, TopicPartition id, int epoch) {
    Set<Integer> wanted = epochs.computeIfAbsent(id, any -> new TreeSet<>());
    if (epoch >= 0) {
      wanted.add(epoch);
    }
  }

  private static void addSalvaged(Traced traced, Set<TopicPartition> recorded) {
    if (recorded.isEmpty()) {
      return;
    }
    IncidentHistory history = traced.history();
    SavedRanges saved = new SavedRanges(history);
    for (TopicPartition id : recorded) {
      List<SavedRange.Offsets> remote =
          history.salvage().segments(id).map(IncidentEvent.Segments::lost).orElse(List.of());
      for (SavedRange range : saved.of(id)) {
        // The newest records are never in remote storage, so a range that ends there is no whole
        // log.
        boolean onlySegments =
            remote.stream().anyMatch(offsets -> offsets.to() >= range.range().to());
        if (!onlySegments
            && range
                .range()
                .topicId()
                .equals(traced.health().partition(id).orElseThrow().topicId())) {
          traced
              .of(id)
              .addSalvaged(
                  range.range().broker(),
                  range.range().from(),
                  range.range().to(),
                  range.lastEpoch().orElse(Divergence.NO_EPOCH));
        }
      }
    }
  }

  private static Map<TopicPartition, List<GroupCommit>> takeCommits(
      ConsumerGroups groups, Traced traced) {
    Set<TopicPartition> wanted = traced.partitions().keySet();
    Map<TopicPartition, List<GroupCommit>> commits = new HashMap<>();
    for (ConsumerGroups.Group group :
        wanted.isEmpty() ? List.<ConsumerGroups.Group>of() : groups.groups()) {
      for (var commit : group.commits().entrySet()) {
        if (wanted.contains(commit.getKey())) {
          commits.computeIfAbsent(commit.getKey(), any -> new ArrayList<>()).add(commit.getValue());
          if (!group.active()) {
            traced.of(commit.getKey()).addIdle(commit.getValue());
          }
        }
      }
    }
    return commits;
  }

  /**
   * Returns the partitions of which a supplied disk has, or may have, records that the totals count
   * or that a live replica lacks.
   */
  private Set<TopicPartition> wantedFromDisks(IncidentHistory history, ClusterHealth health) {
    Set<Integer> supplied = sources.onDisks().keySet();
    if (supplied.isEmpty()) {
      return Set.of();
    }
    Set<TopicPartition> ids = history.concerned();
    ids.removeIf(id ->
        health.partition(id).filter(partition -> !partition.offline()).isEmpty()
            || Collections.disjoint(history.salvage().wantedDisks(id), supplied));
    history.observations().hints().flawed().all().forEach(flaw -> ids.add(flaw.id()));
    return ids;
  }
}
