package dev.kafkarecovery.history;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.OrderResult;
import dev.kafkarecovery.execute.RecoveryReport.Note;
import dev.kafkarecovery.history.IncidentEvent.Decided;
import dev.kafkarecovery.history.IncidentEvent.Offline;
import dev.kafkarecovery.history.IncidentEvent.Settled;
import dev.kafkarecovery.repair.RepairEvent;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.salvage.Unrestored;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Folds the events of one cluster, in the order of their time, into its latest incident. */
public final class IncidentHistory {
  /** A new outage after so long without any event begins a new incident. */
  private static final Duration QUIET = Duration.ofHours(24);

  private final String clusterId;
  private final List<String> unread;
  private final RepairHistory repairs;
  private final Map<TopicPartition, List<OutageTracker>> outages = new TreeMap<>();
  private final SalvageLedger salvage = new SalvageLedger();
  private final Map<TopicPartition, OrderResult> orders = new TreeMap<>();
  private final Set<Note> notes = new LinkedHashSet<>();
  private final Set<String> journals = new LinkedHashSet<>();
  private Instant first = Instant.MAX;
  private Instant last = Instant.EPOCH;
  private int saves;

  private IncidentHistory(String clusterId, List<String> unread, RepairHistory repairs) {
    this.repairs = repairs;
    repairs.newIncident();
    this.clusterId = clusterId;
    this.unread = new ArrayList<>(unread);
  }

  static IncidentHistory of(List<HistoryReader.Line> lines, String clusterId, List<String> unread) {

    IncidentHistory history = new IncidentHistory(clusterId, unread, new RepairHistory());
    for (HistoryReader.Line line : lines) {
      history =
          history.isOver(line) ? new IncidentHistory(clusterId, unread, history.repairs) : history;
      history.take(line);
    }
    return history;
  }

  private boolean isOver(HistoryReader.Line next) {
    if (next.at().isBefore(last.plus(QUIET))) {
      return false;
    }
    List<Offline> seen =
        next.events().stream().filter(Offline.class::isInstance).map(Offline.class::cast).toList();
    return !seen.isEmpty() && seen.stream().noneMatch(one -> knows(one.id(), one.leaderEpoch()));
  }

  /** Takes in events that were just appended to a journal. */
  public void add(Path journal, Instant at, List<IncidentEvent> events) {
    take(new HistoryReader.Line(journal, at, "", events, Set.of(), Set.of()));
  }

  private void take(HistoryReader.Line line) {
    journals.add(line.journal().toString());
    first = line.at().isBefore(first) ? line.at() : first;
    // A check that is run every day must not keep an incident open.
    boolean onlyChecks =
        !line.events().isEmpty()
            && line.events().stream()
                .allMatch(
                    event ->
                        event instanceof IncidentEvent.Repairs repair
                            && repair.event() instanceof RepairEvent.Checked);
    last = onlyChecks ? last : line.at();
    for (IncidentEvent event : line.events()) {
      take(event, line.by());
      if (event instanceof IncidentEvent.Repairs repair && !secondHand(repair.event())) {
        repairs.take(repair.event(), line.at(), line.by());
      } else if (event instanceof IncidentEvent.Saved saved) {
        saves++;
        repairs.salvaged(
            saved.span().partition(), saved.span().fromOffset(), saved.span().toOffset());
      }
    }
    line.sent().forEach(id -> current(id).ifPresent(OutageTracker::sent));
    line.accepted().forEach(id -> current(id).ifPresent(OutageTracker::accepted));
  }

  /** A console that only watched an election may know less than the run that sent it. */
  private boolean secondHand(RepairEvent event) {
    return event instanceof RepairEvent.Diverged seen
        && current(seen.divergence().id()).filter(OutageTracker::endedAsDecided).isPresent()
        && repairs.elections(seen.divergence().id()).stream()
            .map(RepairHistory.Election::divergence)
            .anyMatch(
                known ->
                    known.topicId().equals(seen.divergence().topicId())
                        && known.epoch() >= seen.divergence().epoch());
  }

  private void take(IncidentEvent event, String by) {
    salvage.take(event);
    if (event instanceof Offline seen) {
      first = seen.since().isBefore(first) ? seen.since() : first;
      if (current(seen.id()).filter(outage -> outage.continues(seen)).isEmpty()) {
        outages.computeIfAbsent(seen.id(), any -> new ArrayList<>()).add(new OutageTracker(seen));
      }
    } else if (event instanceof Decided decided) {
      current(decided.id()).ifPresent(outage -> outage.decide(decided, by));
    } else if (event instanceof Settled settled) {
      current(settled.id()).ifPresent(outage -> outage.settle(settled));

    } else if (event instanceof IncidentEvent.Order order) {
      orders.put(order.result().id(), order.result());
    } else if (event instanceof IncidentEvent.Noted noted) {
      notes.add(noted.note());
    }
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
        .toList();
  }

  /** Changes whenever records are salvaged. */
  public int saves() {
    return saves;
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
    return outages.getOrDefault(id, List.of()).stream()
        .map(one -> one.outage().leaderEpoch())
        .collect(Collectors.toSet());
  }

  public RepairHistory repairs() {
    return repairs;
  }

  /** Names something that the report does not cover. */
  public void omits(String what) {
    unread.add(what);
  }

  /** Empty if no outage, salvage or repair is recorded. */
  public Optional<IncidentReport> report() {
    Map<String, IncidentReport.Topic> topics = new TreeMap<>();
    Function<TopicPartition, IncidentReport.Topic> topic =
        id ->
            topics.computeIfAbsent(
                id.topic(),
                name ->
                    new IncidentReport.Topic(
                        name,
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>()));
    outages.forEach((id, all) -> all.forEach(one -> topic.apply(id).outages().add(one.outage())));
    Set<TopicPartition> concerned = new TreeSet<>(outages.keySet());
    concerned.addAll(salvage.partitions());
    for (TopicPartition id : concerned) {
      PartitionLedger ledger = salvage.of(id);
      SalvageBalance balance =
          ledger.balance(
              outages.getOrDefault(id, List.of()).stream().map(OutageTracker::outage).toList());
      if (!balance.fates().isEmpty() || !balance.gone().isEmpty()) {
        topic.apply(id).saved().addAll(ledger.saved());
        topic.apply(id).restored().addAll(ledger.restored());
        topic.apply(id).balances().add(balance);
      }
    }
    if (topics.isEmpty() && repairs.results().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new IncidentReport(
            IncidentReport.VERSION,
            clusterId,
            first,
            IncidentReport.ended(
                topics.values().stream().flatMap(one -> one.latest().stream()).toList()),
            List.copyOf(topics.values()),
            orders.values().stream().filter(order -> !order.success()).toList(),
            List.copyOf(notes),
            repairs.results(),
            repairs.lastCheck(),
            List.copyOf(journals),
            Stream.concat(unread.stream(), salvage.unfinished().stream()).toList()));
  }
}
