package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.LastSeenLogs;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplacedLeader;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.journal.IncidentEvent.Decided;
import dev.kafkarecovery.journal.IncidentEvent.Offline;
import dev.kafkarecovery.journal.IncidentEvent.Settled;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.salvage.Unrestored;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Folds the events of one cluster, in the order of their time, into its latest incident. */
public final class IncidentHistory {
  /** A new outage after so long without any event begins a new incident. */
  private static final Duration QUIET = Duration.ofHours(24);

  private final String clusterId;
  private final List<String> omitted = new ArrayList<>();
  private final List<String> unreadable = new ArrayList<>();
  private final RepairHistory repairs = new RepairHistory();
  private final Uptimes uptimes = new Uptimes();
  private final Declarations declarations = new Declarations();
  private final UnsavedLedger unsaved = new UnsavedLedger();
  private final Set<String> dismissedFaults = new TreeSet<>();

  /** The last event of each earlier incident, and the time a day before the next incident. */
  private final NavigableMap<Instant, Instant> breaks = new TreeMap<>();

  private final Map<TopicPartition, List<OutageTracker>> outages = new HashMap<>();
  private final SalvageLedger salvage = new SalvageLedger(this);
  private final Observations observations = new Observations();
  private final Map<TopicPartition, OrderResult> orders = new TreeMap<>();
  private final Set<Note> notes = new LinkedHashSet<>();
  private final Set<String> journals = new LinkedHashSet<>();
  private Instant first = Instant.MAX;
  private Instant last = Instant.EPOCH;
  private Optional<IncidentEvent.Silence> silence = Optional.empty();
  private int saves;
  private QuorumLedger quorum = new QuorumLedger();

  /** Elections by others that were found before this belong to an earlier incident. */
  private Instant begun = Instant.EPOCH;

  private final List<ElectionTraces.Searched> searched = new ArrayList<>();

  private IncidentHistory(String clusterId) {
    this.clusterId = clusterId;
  }

  /**
   * Folds lines.
   *
   * @param carried what the incidents before these lines have left unfinished
   * @param recent earlier elections are no longer evidence about commits
   * @param named the journals whose elections of the latest incident are, however old
   */
  static IncidentHistory of(
      String clusterId,
      List<IncidentEvent> carried,
      List<HistoryReader.Line> lines,
      Instant recent,
      Predicate<Path> named) {
    IncidentHistory history = new IncidentHistory(clusterId);
    history.take(
        new HistoryReader.Line(Path.of(""), Instant.EPOCH, "", carried), /* recent= */ false);
    history.begin(Instant.EPOCH);
    for (HistoryReader.Line line : lines) {
      if (history.isOver(line)) {
        history.begin(line.at().minus(QUIET));
        history.repairs.forgetElections(recent);
      }
      history.take(line, line.at().isAfter(recent) || named.test(line.journal()));
    }
    return history;
  }

  /** Begins an incident. Unfinished work stays. */
  private void begin(Instant since) {
    if (!last.equals(Instant.EPOCH)) {
      breaks.put(last, since);
    }
    salvage.newIncident();
    begun = since;
    searched.clear();
    quorum = new QuorumLedger();
    repairs.newIncident();
    unsaved.newIncident();
    observations.forget(since);
    declarations.forget(since);
    outages.clear();
    orders.clear();
    notes.clear();
    journals.clear();
    silence = Optional.empty();
    first = Instant.MAX;
  }

  /** The latest time until this one that lies between two incidents. */
  Optional<Instant> lastBreakBefore(Instant time) {
    return Optional.ofNullable(breaks.floorEntry(time))
        .map(rest -> rest.getValue().isBefore(time) ? rest.getValue() : time);
  }

  /** The events from which a later incident learns all that it needs of the ones so far. */
  List<IncidentEvent> carried() {
    salvage.newIncident();
    return Stream.of(
            IncidentEvent.Repairs.of(repairs.unfinished()),
            salvage.earlierEvents(),
            unsaved.events(),
            observations.hints().flawed().events(),
            dismissedFaults.stream()
                .map(fault -> new IncidentEvent.Dismissed(Unfinished.JOURNALS, fault))
                .toList())
        .<IncidentEvent>flatMap(List::stream)
        .toList();
  }

  private boolean isOver(HistoryReader.Line next) {
    if (next.at().isBefore(last.plus(QUIET))) {
      return false;
    }
    boolean anyOffline = false;
    boolean continues = false;
    for (IncidentEvent event : next.events()) {
      if (event instanceof Offline seen) {
        anyOffline = true;
        continues |=
            knows(seen.id(), seen.leaderEpoch()) && current(seen.id()).orElseThrow().state().open();
      } else if (event instanceof IncidentEvent.QuorumSeen seen && !seen.active()) {
        return true;
      } else if (EventKinds.readWithoutCluster(event) && open().isEmpty()) {
        return true;
      } else if (EventKinds.isCheck(event) && unsavedElsewhere()) {
        return true;
      }
      for (ExternalElection election : EventKinds.externalElections(event)) {
        if (election.foundAt().isAfter(last)) {
          return true;
        }
      }
    }
    return anyOffline && !continues;
  }

  /** Whether the outages are over, and the unsaved records are of none of their partitions. */
  private boolean unsavedElsewhere() {
    return unsaved.allNew()
        && open().isEmpty()
        && unsaved.open().stream().allMatch(tail -> outages(tail.id()).isEmpty());
  }

  /** When the incident last had an event other than a check. */
  public Instant lastEvent() {
    return last;
  }

  /** Whether the report needs the findings of a check. */
  public boolean needsChecks() {
    return repairs.anyElection()
        || !repairs.results().isEmpty()
        || !outages.isEmpty()
        || !unsaved.checked().isEmpty()
        || !salvage.partitions().isEmpty()
        || !salvage.disks().isEmpty();
  }

  /** Whether a partition has lost or gained a leader since the journals last saw it. */
  public boolean lagsBehind(ClusterHealth health) {
    Set<TopicPartition> ended = new HashSet<>(open());
    for (PartitionHealth partition : health.where(PartitionHealth::offline)) {
      if (!knows(partition.id(), partition.leaderEpoch())) {
        return true;
      }
      ended.remove(partition.id());
    }
    return !ended.isEmpty();
  }

  /** Takes in events that a read-only run has found. */
  public void addUnjournalled(Instant at, List<IncidentEvent> events) {
    HistoryReader.Line line = new HistoryReader.Line(Path.of(""), at, "", events);
    if (isOver(line)) {
      begin(at.minus(QUIET));
    }
    take(line, /* recent= */ true);
    journals.remove("");
  }

  /** Takes in events that were just appended to a journal. */
  public void add(Path journal, Instant at, List<IncidentEvent> events) {
    take(new HistoryReader.Line(journal, at, "", events), /* recent= */ true);
  }

  private void take(HistoryReader.Line line, boolean recent) {
    if (line.events().isEmpty() || !line.events().stream().allMatch(EventKinds::passive)) {
      journals.add(line.journal().toString());
      first = line.at().isBefore(first) ? line.at() : first;
      // A check that is run every day must not keep an incident open.
      if (line.events().isEmpty() || !line.events().stream().allMatch(EventKinds::isCheck)) {
        if (!line.at().isBefore(last.plus(QUIET)) && open().isEmpty()) {
          declarations.end(line.at().minus(QUIET));
        }
        last = line.at();
      }
    }
    for (IncidentEvent event : line.events()) {
      take(event, line.at(), line.by());
      if (event instanceof IncidentEvent.Repairs repair
          && (recent || !(repair.event() instanceof RepairEvent.Diverged))
          && !secondHand(repair.event())) {
        repairs.take(repair.event(), line.at(), line.by());
      } else if (event instanceof IncidentEvent.Saved saved) {
        saves++;
        int epoch = PartitionEvents.offsets(saved).lastEpoch();
        repairs.salvaged(saved.span(), epoch, observations.outageWithoutLogOf(saved.span(), epoch));
      }
    }
    line.sent().forEach(id -> current(id).ifPresent(OutageTracker::sent));
    line.accepted().forEach(id -> current(id).ifPresent(OutageTracker::accepted));
    salvage.changed();
  }

  /** A console that only watched an election may know less than the run that sent it. */
  private boolean secondHand(RepairEvent event) {
    return event instanceof RepairEvent.Diverged seen
        && current(seen.divergence().id())
            .filter(last -> last.endedAsDecided() && last.spans(seen.divergence().epoch()))
            .isPresent()
        && repairs.journalled(seen.divergence().id()).stream()
            .map(RepairHistory.Election::divergence)
            .anyMatch(known ->
                known.topicId().equals(seen.divergence().topicId())
                    && known.epoch() >= seen.divergence().epoch());
  }

  private void take(IncidentEvent event, Instant at, String by) {
    if (event instanceof IncidentEvent.Read read && observations.replacesTopic(read.reading())) {
      retireTopic(read.reading(), at);
    }
    salvage.take(event);
    observations.take(event, at);
    unsaved.take(event);
    declarations.take(event, at, by);
    quorum.take(event, at);
    for (ExternalElection found : EventKinds.externalElections(event)) {
      if (isNewLoss(found)) {
        salvage.electedByOthers();
        // A declaration holds for the outages that are journalled with it.
        found
            .elected()
            .filter(elected -> !knows(elected.id(), elected.epoch()))
            .ifPresent(declarations::overtakenBy);
      }
      if (found.foundAt().isAfter(begun) && ExternalOutages.since(found).isBefore(first)) {
        first = ExternalOutages.since(found);
      }
    }
    if (event instanceof IncidentEvent.Repairs repair
        && repair.event() instanceof RepairEvent.SourcesSearched looked) {
      for (ElectionTraces.Searched source : looked.sources()) {
        searched.removeIf(source::sameSource);
        searched.add(source);
      }
    } else if (event instanceof Offline seen) {
      first = seen.since().isBefore(first) ? seen.since() : first;
      if (current(seen.id()).filter(outage -> outage.continues(seen)).isEmpty()) {
        outages.computeIfAbsent(seen.id(), any -> new ArrayList<>()).add(new OutageTracker(seen));
        salvage.disks().mayHaveLostRecords();
      }
    } else if (event instanceof IncidentEvent.Silence seen) {
      first = seen.since().isBefore(first) ? seen.since() : first;
      silence = Optional.of(silence.map(seen::with).orElse(seen));
    } else if (event instanceof Decided decided) {
      current(decided.id()).ifPresent(outage -> outage.decide(decided, at, by));
    } else if (event instanceof Settled settled) {
      current(settled.id()).ifPresent(outage -> outage.settle(settled));

    } else if (event instanceof IncidentEvent.Order order) {
      orders.put(order.result().id(), order.result());
    } else if (event instanceof IncidentEvent.Noted noted) {
      notes.add(noted.note());
    } else if (event instanceof IncidentEvent.BrokerSeen seen) {
      var unused = uptimes.take(seen.change());
    } else if (event instanceof IncidentEvent.Dismissed dismissed) {
      if (dismissed.work() == Unfinished.JOURNALS) {
        dismissedFaults.add(dismissed.subject());
      }
      notes.add(dismissed.note(by));
    }
  }

  /**
   * Closes the account of a partition whose topic was created again, since the new one uses the
   * same epochs and offsets.
   */
  private void retireTopic(PartitionReading ofNewTopic, Instant at) {
    TopicPartition id = ofNewTopic.id();
    salvage.retire(id);
    observations.forget(id);
    outages.remove(id);
    if (ofNewTopic.leader().isEmpty()) {
      take(new Offline(id, ofNewTopic.leaderEpoch(), at), at, "");
    }
  }

  private boolean isNewLoss(ExternalElection found) {
    boolean known =
        repairs.external().of(found.id()).stream()
            .anyMatch(election -> election.proven() && election.sameAs(found));
    return !known && !found.impact().loss().none();
  }

  private Optional<OutageTracker> current(TopicPartition id) {
    return Optional.ofNullable(outages.get(id)).map(all -> all.get(all.size() - 1));
  }

  /** Whether the outage with this leader epoch is recorded. */
  public boolean knows(TopicPartition id, int leaderEpoch) {
    return current(id)
        .filter(outage -> outage.spans(leaderEpoch) && outage.state() != Outage.State.DELETED)
        .isPresent();
  }

  /** The partitions that were not seen online again. */
  public List<TopicPartition> open() {
    return outages.keySet().stream()
        .filter(id -> current(id).orElseThrow().state().open())
        .sorted()
        .toList();
  }

  /** Changes whenever records are salvaged. */
  public int saves() {
    return saves;
  }

  public QuorumLedger quorum() {
    return quorum;
  }

  public UnsavedLedger unsaved() {
    return unsaved;
  }

  public SalvageLedger salvage() {
    return salvage;
  }

  /** The salvaged records that are still to be restored, for each salvage directory. */
  public List<Unrestored> unrestored() {
    return salvage.unrestored();
  }

  /** The leader epochs at which a partition was seen offline. */
  public Set<Integer> offlineEpochs(TopicPartition id) {
    return outages(id).stream().map(Outage::leaderEpoch).collect(Collectors.toSet());
  }

  /** Oldest first, with those that others ended. */
  public List<Outage> outages(TopicPartition id) {
    List<Outage> seen = new ArrayList<>(1);
    for (OutageTracker tracker : outages.getOrDefault(id, List.of())) {
      seen.add(tracker.outage());
    }
    List<ExternalElection> external = new ArrayList<>(repairs.external().of(id));
    external.removeIf(
        election -> !ofIncident(election) || observations.isOtherTopic(id, election.topicId()));
    return ExternalOutages.merge(seen, external);
  }

  /** The leader epoch of the partition's latest outage; {@link ReplicaLog#NO_EPOCH} without one. */
  int lastOutageEpoch(TopicPartition id) {
    return offlineEpochs(id).stream().max(Integer::compare).orElse(ReplicaLog.NO_EPOCH);
  }

  /** Whether an outage of this partition has ended in this incident, or an election was sent. */
  public boolean hadLeaderSince(TopicPartition id) {
    return !repairs.external().of(id).isEmpty()
        || (outages.containsKey(id) && outages.get(id).get(0).state() != Outage.State.OFFLINE);
  }

  /** The partitions whose records the incident's totals count. */
  public Set<TopicPartition> concerned() {
    Set<TopicPartition> ids = new HashSet<>(outages.keySet());
    ids.addAll(salvage.partitions());
    ids.addAll(unsaved.checked().keySet());
    externalElections().forEach(election -> ids.add(election.id()));
    ids.addAll(first.equals(Instant.MAX) ? Set.of() : observations.concerned());
    return ids;
  }

  public Observations observations() {
    return observations;
  }

  public Uptimes uptimes() {
    return uptimes;
  }

  private boolean ofIncident(ExternalElection election) {
    return election.proven() && election.foundAt().isAfter(begun);
  }

  /** Whether runs have read every partition offline that could have had an unclean election. */
  public boolean allOutagesSeen(Collection<PartitionHealth> partitions) {
    Set<TopicPartition> read = observations.readOffline();
    return !read.isEmpty()
        && externalElections().isEmpty()
        && partitions.stream()
            .filter(partition -> partition.replicas().size() > 1 && partition.leaderEpoch() != 0)
            .allMatch(partition -> read.contains(partition.id()));
  }

  /** The elections of this incident that others made. */
  public List<ExternalElection> externalElections() {
    return repairs.external().all().stream().filter(this::ofIncident).toList();
  }

  /**
   * The elections of a partition that a journalled run sent. One that it only planned or saw is
   * none.
   */
  public List<Divergence> ownElections(PartitionHealth partition) {
    List<Divergence> own = new ArrayList<>();
    for (RepairHistory.Election election : repairs.journalled(partition.id())) {
      Divergence divergence = election.divergence();
      boolean ofTopic =
          divergence.topicId().isEmpty() || divergence.topicId().equals(partition.topicId());
      List<OutageTracker> seen = new ArrayList<>(outages.getOrDefault(partition.id(), List.of()));
      seen.removeIf(tracker -> !tracker.spans(divergence.epoch()));
      boolean notSent =
          election.origin() == RepairHistory.Origin.RETURNED
              || seen.stream().anyMatch(OutageTracker::withoutElection);
      if (ofTopic && !notSent) {
        own.add(divergence);
      }
    }
    return own;
  }

  /** The leader that a run's election has replaced unread, in the partition's last outage. */
  public Optional<ReplacedLeader> replacedUnread(PartitionHealth partition) {
    return current(partition.id()).flatMap(outage -> outage.replacedUnread(partition));
  }

  /** The sources that were searched when this incident's elections by others were found. */
  public List<ElectionTraces.Searched> searched() {
    return List.copyOf(searched);
  }

  public RepairHistory repairs() {
    return repairs;
  }

  /** Names something that the report does not cover. */
  public void omits(String what) {
    omitted.add(what);
  }

  void unreadable(String what) {
    unreadable.add(what);
  }

  /** What could not be read of the journals, and was not dismissed. */
  public List<String> unreadable() {
    return unreadable.stream().filter(what -> !dismissedFaults.contains(what)).toList();
  }

  /** When the incident was first seen, if this snapshot is still about it. */
  public Optional<Instant> continuedBy(ClusterSnapshot now) {
    if (first.equals(Instant.MAX)) {
      return Optional.empty();
    }
    boolean continues =
        now.takenAt().isBefore(last.plus(QUIET))
            || now.partitions().stream()
                .anyMatch(state -> state.offline() && knows(state.id(), state.leaderEpoch()));
    return continues ? Optional.of(first) : Optional.empty();
  }

  /**
   * Whether {@link #declarations} may have any that holds, which can be told without a snapshot.
   */
  public boolean anyDeclaration() {
    return !declarations.brokers().isEmpty();
  }

  /** The brokers of the declarations that were in sync before an outage which is not journalled. */
  public Set<Integer> inSyncSinceDeclared(ClusterSnapshot now) {
    Set<Integer> brokers = declarations.brokers();
    brokers.removeIf(broker ->
        now.partitions().stream()
            .noneMatch(state ->
                state.offline()
                    && !knows(state.id(), state.leaderEpoch())
                    && state.wasInSync(broker)));
    return brokers;
  }

  /** The declarations as of this snapshot. Those of an incident that is over have ended. */
  public Declarations declarations(ClusterSnapshot now) {
    if (continuedBy(now).isEmpty()) {
      declarations.end(now.takenAt().minus(QUIET));
    }
    inSyncSinceDeclared(now).forEach(declarations::end);
    return declarations;
  }

  /**
   * Whether a partition's last outage went on after the elections that were agreed to by this time.
   */
  public boolean leftOfflineAt(TopicPartition id, Instant time) {
    return current(id).filter(outage -> outage.leftOfflineAt(time)).isPresent();
  }

  /** The last outage of each partition. */
  public Map<TopicPartition, Outage> outages() {
    Map<TopicPartition, Outage> latest = new HashMap<>();
    outages.forEach((id, all) -> latest.put(id, all.get(all.size() - 1).outage()));
    return latest;
  }

  /**
   * The election that was agreed to in the outage that this partition is in, if not before this
   * time.
   */
  public Optional<Decided> approved(PartitionState now, LastSeenLogs logs, Instant since) {
    return current(now.id())
        .filter(
            outage -> outage.state().open() && logs.sameOutage(now, outage.outage().leaderEpoch()))
        .flatMap(outage -> outage.decidedSince(since))
        .filter(decided -> !decided.empty());
  }

  /** Empty if no outage, unsaved record, salvage or repair is recorded. */
  public Optional<IncidentReport> report() {
    List<IncidentReport.Topic> topics = TopicReports.of(this);
    if (topics.isEmpty() && repairs.results().isEmpty() && quorum.summary().outages().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new IncidentReport(
            IncidentReport.VERSION,
            clusterId,
            first,
            IncidentReport.ended(
                topics.stream().flatMap(topic -> topic.latest().stream()).toList()),
            topics,
            orders.values().stream().filter(order -> !order.success()).toList(),
            List.copyOf(notes),
            repairs.results(),
            repairs.lastCheck(),
            List.copyOf(journals),
            Stream.of(unreadable, omitted, salvage.unfinished()).flatMap(List::stream).toList(),
            declarations.all(),
            uptimes.changesAfter(first),
            repairs.checks(),
            silence,
            repairs.affectedGroups(),
            List.copyOf(searched),
            quorum.summary()));
  }
}
