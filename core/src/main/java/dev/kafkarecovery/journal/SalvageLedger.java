package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.ledger.LeaderAnswer;
import dev.kafkarecovery.ledger.LeaderQuestion;
import dev.kafkarecovery.ledger.Observation;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.ledger.ShortReturn;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.salvage.KnownRecords;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.salvage.Unrestored;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the journals say about saved and restored records. */
public final class SalvageLedger {
  private final Map<TopicPartition, PartitionEvents> partitions = new TreeMap<>();

  /**
   * Of earlier incidents, as far as their directories hold records that are still to be restored.
   */
  private final Map<TopicPartition, PartitionEvents> earlier = new TreeMap<>();

  /** The directories whose records the operator does not want restored. */
  private final Set<Path> dismissed = new HashSet<>();

  private final IncidentHistory history;
  private final Map<TopicPartition, PartitionAccount.Summary> summaries = new ConcurrentHashMap<>();

  /** The accounts of the deleted topics whose names are in use again. */
  private final Map<TopicPartition, List<PartitionAccount.Summary>> retired = new HashMap<>();

  private ComparedDisks disks = new ComparedDisks();
  private final ApplicationLedger applications = new ApplicationLedger();
  private final KeyLedger keys = new KeyLedger();

  SalvageLedger(IncidentHistory history) {
    this.history = history;
  }

  public ApplicationLedger applications() {
    return applications;
  }

  /** Whether the operator does not want the records of this directory restored. */
  public boolean isDismissed(Path directory) {
    Path wanted = directory.toAbsolutePath().normalize();
    return dismissed.stream().map(Path::normalize).anyMatch(wanted::equals);
  }

  public KeyLedger keys() {
    return keys;
  }

  void take(IncidentEvent event) {
    keys.take(event);
    applications.take(event);
    disks.take(event, history::lastOutageEpoch);
    if (event instanceof IncidentEvent.Saved saved) {
      open(saved.span().partition()).add(saved, history.lastOutageEpoch(saved.span().partition()));
      if (!dismissed.isEmpty()) {
        dismissed.remove(Path.of(saved.directory()));
      }
    } else if (event instanceof IncidentEvent.Restored restored) {
      open(restored.span().partition())
          .add(restored, history.lastOutageEpoch(restored.span().partition()));
    } else if (event instanceof IncidentEvent.Accounted account) {
      account(account);
    } else if (event instanceof IncidentEvent.Remote remote) {
      open(remote.range().id()).remote().add(remote.range());
    } else if (event instanceof IncidentEvent.Segments segments) {
      open(segments.id()).remote().add(segments);
    } else if (event instanceof IncidentEvent.Untracked old) {
      open(old.id()).add(old);
    } else if (event instanceof IncidentEvent.Dismissed done && done.work() == Unfinished.RECORDS) {
      Path named = Path.of(done.subject());
      restorable().stream()
          .filter(path -> path.equals(named) || RestoreOrder.root(path).equals(named))
          .forEach(dismissed::add);
    } else if (event instanceof IncidentEvent.FilesMissing missing) {
      of(missing.id()).add(missing);
    } else if (event instanceof IncidentEvent.ReplicaFlawed seen) {
      of(seen.replica().id()).add(seen.replica());
    } else if (event instanceof IncidentEvent.Settled settled && settled.returnedWhole()) {
      of(settled.id()).remote().returnedWhole();
    } else if (event instanceof IncidentEvent.Repairs repair
        && repair.event() instanceof RepairEvent.Diverged diverged
        && partitions.containsKey(diverged.divergence().id())) {
      of(diverged.divergence().id()).add(diverged.divergence());
    }
  }

  /**
   * Closes a partition's account. Its unrestored records stay listed, like those of an earlier
   * incident.
   */
  void retire(TopicPartition id) {
    List<Outage> ended =
        history.outages(id).stream().filter(outage -> !outage.state().open()).toList();
    PartitionAccount.Summary last =
        new PartitionAccount(history, of(id), history.observations().of(id), ended).sum();
    retired.computeIfAbsent(id, any -> new ArrayList<>()).add(last);
    earlier.computeIfAbsent(id, PartitionEvents::new).addAll(of(id), last.statuses());
    partitions.put(id, new PartitionEvents(id));
    disks.forget(id);
  }

  /** Returns an account for each topic that has had this partition's name, the present one last. */
  List<PartitionAccount.Summary> summaries(TopicPartition id) {
    List<PartitionAccount.Summary> all = new ArrayList<>(retired.getOrDefault(id, List.of()));
    all.add(summary(id));
    return all;
  }

  /** Drops what was derived, since the history has taken more events. */
  void changed() {
    summaries.clear();
  }

  void electedByOthers() {
    applications.lostRecords();
    disks.mayHaveLostRecords();
  }

  ComparedDisks disks() {
    return disks;
  }

  private PartitionAccount accountOf(TopicPartition id) {
    return new PartitionAccount(
        history, of(id), history.observations().of(id), history.outages(id));
  }

  PartitionAccount.Summary summary(TopicPartition id) {
    return summaries.computeIfAbsent(id, any -> accountOf(id).sum());
  }

  /** Works out the accounts of these partitions on all cores, ahead of the questions about each. */
  public void sumUp(Collection<TopicPartition> ids) {
    ids.parallelStream().forEach(this::summary);
  }

  /**
   * No reading of this incident tells of an earlier one's records, but its outages may have cut
   * them.
   */
  private SavedStatuses ofEarlier(PartitionEvents events) {
    return new PartitionAccount(history, events, List.of(), summary(events.id()).outages())
        .statuses();
  }

  private List<StatusRange> statuses(PartitionEvents events) {
    if (events.isEmpty()) {
      return List.of();
    }
    return events.equals(earlier.get(events.id()))
        ? ofEarlier(events).all()
        : summary(events.id()).statuses();
  }

  /**
   * Whether an election of this partition may truncate records that are saved or counted already.
   */
  public boolean hasPast(TopicPartition id) {
    return partitions.containsKey(id) || history.hadLeaderSince(id);
  }

  /** Returns what electing this broker would add to the totals. */
  public RecordsAtRisk ifElected(PartitionState partition, int leader, DataLoss loss) {
    TopicPartition id = partition.id();
    Optional<PartitionReading> now =
        hasPast(id) && loss.lost().isPresent()
            ? PartitionReading.ofOffline(partition, ElectionSources.NONE)
            : Optional.empty();
    if (now.isEmpty()) {
      return RecordsAtRisk.of(loss);
    }
    List<Observation> observations = new ArrayList<>(history.observations().of(id));
    observations.add(now.get());
    List<Outage> outages = new ArrayList<>(history.outages(id));
    outages.removeIf(outage -> outage.state().open());
    outages.add(Outage.ifElected(partition, leader));
    PartitionAccount after = new PartitionAccount(history, of(id), observations, outages);
    long current = loss.lost().getAsLong();
    if (!loss.unreadBrokers().isEmpty()) {
      // An earlier run may have read the logs that are unread now.
      current = Math.max(current, after.statuses().ledger().droppedOfNewestLog().size());
    }
    return RecordsAtRisk.between(summary(id).totals(), after.sum().totals(), loss, current);
  }

  /** Returns the divergences to journal for the leaders that came back with less, oldest first. */
  public List<Divergence> cutByReturns(LeaderAnswer answer) {
    List<Divergence> known = new ArrayList<>();
    history.repairs().journalled(answer.id()).forEach(election -> known.add(election.divergence()));
    known.removeIf(divergence -> !divergence.topicId().equals(answer.topicId()));
    return ShortReturn.news(summary(answer.id()).shortReturns(), answer, known);
  }

  /**
   * Returns how many current offsets the outage in this epoch has cost, if it is the last one and
   * all are known.
   */
  public OptionalLong cutBy(TopicPartition id, int leaderEpoch) {
    return PartitionState.sameOutage(history.lastOutageEpoch(id), leaderEpoch)
        ? summary(id).lastCut()
        : OptionalLong.empty();
  }

  /** Empty if nothing was read of the partition that its leader could be asked about. */
  public Optional<LeaderQuestion> question(TopicPartition id) {
    return summary(id).question();
  }

  /** Returns the brokers whose disks could change the partition's totals. */
  public Set<Integer> wantedDisks(TopicPartition id) {
    Set<Integer> brokers = summary(id).totals().unread();
    question(id).ifPresent(question -> brokers.addAll(question.stopped()));
    return brokers;
  }

  /**
   * Returns the stopped brokers that may have unsaved records of any of the partition's outages.
   */
  public Set<Integer> toSave(TopicPartition id) {
    Set<Integer> brokers = new TreeSet<>();
    summary(id)
        .toSave()
        .forEach((broker, epoch) -> {
          if (!disks.comparedSince(id, broker, epoch)) {
            brokers.add(broker);
          }
        });
    return brokers;
  }

  /** Whether a replica was read, and each of its records is kept, saved or given up. */
  public boolean nothingToSave(TopicPartition id, int broker) {
    return accountOf(id).nothingToSave(broker);
  }

  /** Returns those of the brokers that may have records which a flawed replica lacks. */
  public Set<Integer> mayFill(FlawedReplica flaw, Set<Integer> brokers) {
    if (brokers.isEmpty()) {
      return Set.of();
    }
    var ledger = accountOf(flaw.id()).statuses().ledger();
    Set<Integer> holders = new TreeSet<>();
    for (int broker : brokers) {
      Optional<OffsetSet> held = ledger.heldBy(broker);
      if (held.isEmpty() || !held.get().from(flaw.from()).before(flaw.to()).isEmpty()) {
        holders.add(broker);
      }
    }
    return Collections.unmodifiableSet(holders);
  }

  /** Returns the offset up to which the leader of this epoch was shown to have a tail's records. */
  public long servedUntil(LogTail tail, int leaderEpoch) {
    LeaderQuestion asked = question(tail.id()).orElse(null);
    if (asked == null
        || !asked.topicId().equals(tail.topicId())
        || asked.answeredIn().orElse(-1) < leaderEpoch) {
      return tail.from();
    }
    SavedStatuses statuses = accountOf(tail.id()).statuses();
    return statuses.ledger().records(tail).minus(statuses.served()).ranges().stream()
        .mapToLong(EpochRange::from)
        .min()
        .orElse(tail.to());
  }

  /** Whether every record that a partition is known or feared to have lost is saved. */
  public boolean allSaved(TopicPartition id) {
    RecordTotals totals = summary(id).totals();
    long unsaved =
        totals.count(RecordTotals.Term.UNSAVED)
            + totals.count(RecordTotals.Term.ON_DISKS)
            + totals.untracked();
    return unsaved == 0 && totals.unknowns().isEmpty();
  }

  public KnownRecords known(TopicPartition id) {
    PartitionAccount account = accountOf(id);
    SavedStatuses statuses = account.statuses();
    // The same positions may be of another topic, or have been current in an earlier incident.
    boolean ambiguous = earlier.containsKey(id) || history.observations().reusesPositions(id);
    return new KnownRecords(
        statuses.current(),
        ambiguous ? OffsetSet.EMPTY : statuses.abandoned(),
        statuses.served(),
        statuses.revived(),
        statuses.ledger().flawsOfLeaders(),
        ambiguous ? OffsetSet.EMPTY : statuses.ledger().mayBePurged(),
        account.unreadOutages(),
        ambiguous ? Map.of() : statuses.ledger().emptiedAt(),
        history.observations().hints().inDoubt(id));
  }

  /**
   * Returns an event for each partition whose saved files have vanished or come back. Reads the
   * directories.
   */
  public List<IncidentEvent> testFiles() {
    List<IncidentEvent> news = new ArrayList<>();
    SavedRanges present = new SavedRanges(history);
    for (PartitionEvents events : partitions.values()) {
      Set<IncidentEvent.Saved> missing = new LinkedHashSet<>();
      for (IncidentEvent.Saved save : events.saves().keySet()) {
        if (!present.hold(save)) {
          missing.add(save.withoutDetail());
        }
      }
      if (!missing.equals(events.withoutFiles())) {
        news.add(new IncidentEvent.FilesMissing(events.id(), List.copyOf(missing)));
      }
    }
    return news;
  }

  /** One restore can cover the records of this incident and of earlier ones. */
  private void account(IncidentEvent.Accounted account) {
    PartitionEvents old = earlier.get(account.id());
    int outage = history.lastOutageEpoch(account.id());
    if (account
        .topicId()
        .filter(source -> history.observations().isOtherTopic(account.id(), source))
        .isPresent()) {
      earlier.computeIfAbsent(account.id(), PartitionEvents::new).add(account, outage);
      return;
    }
    if (old == null || Collections.disjoint(old.directories(), account.directories())) {
      open(account.id()).add(account, outage);
      return;
    }
    Map<Boolean, List<String>> directories =
        account.directories().stream()
            .collect(Collectors.partitioningBy(old.directories()::contains));
    boolean onlyOld =
        directories.getOrDefault(false, List.of()).isEmpty()
            && Collections.disjoint(of(account.id()).directories(), account.directories());
    List<StatusRange> held = onlyOld ? List.of() : statuses(old);
    Map<Boolean, List<StatusRange>> statuses =
        account.statuses().stream()
            .collect(
                Collectors.partitioningBy(range ->
                    onlyOld
                        || held.stream().anyMatch(own -> StatusLayers.overlap(own, range) > 0)));
    for (boolean isOld : onlyOld ? List.of(true) : List.of(true, false)) {
      (isOld ? old : open(account.id()))
          .add(
              new IncidentEvent.Accounted(
                  account.id(),
                  account.topic(),
                  directories.getOrDefault(isOld, List.of()),
                  statuses.getOrDefault(isOld, List.of()),
                  account.running(),
                  account.stoppedBy(),
                  account.copies(),
                  account.topicId()),
              outage);
    }
  }

  /** Forgets all but the directories with records that are still to be restored. */
  void newIncident() {
    Set<Path> needed = pending().keySet();
    Map<TopicPartition, PartitionEvents> past = new TreeMap<>();
    for (Map<TopicPartition, PartitionEvents> incident : List.of(earlier, partitions)) {
      incident.forEach((id, events) ->
          past.computeIfAbsent(id, PartitionEvents::new).addAll(events, statuses(events)));
    }
    earlier.putAll(past);
    partitions.clear();
    retired.clear();
    disks = new ComparedDisks();
    changed();
    earlier
        .values()
        .removeIf(
            ledger -> ledger.directories().stream().map(Path::of).noneMatch(needed::contains));
  }

  /** The events that give the same unfinished work of earlier incidents. */
  List<IncidentEvent> earlierEvents() {
    List<IncidentEvent> events = new ArrayList<>(applications.events());
    events.addAll(keys.events());
    earlier.values().forEach(ledger -> events.addAll(ledger.events()));
    for (Path directory : directories(earlier)) {
      if (dismissed.contains(directory)) {
        events.add(new IncidentEvent.Dismissed(Unfinished.RECORDS, directory.toString()));
      }
    }
    return List.copyOf(events);
  }

  private PartitionEvents open(TopicPartition id) {
    return partitions.computeIfAbsent(id, PartitionEvents::new);
  }

  PartitionEvents of(TopicPartition id) {
    return Objects.requireNonNullElseGet(partitions.get(id), () -> new PartitionEvents(id));
  }

  public Set<TopicPartition> partitions() {
    return Collections.unmodifiableSet(partitions.keySet());
  }

  /** What a report cannot cover because it was not journalled. */
  List<String> unfinished() {
    List<String> unfinished = new ArrayList<>();
    for (int broker : disks.unfinished()) {
      unfinished.add(
          "the end of the salvage of broker %d, which was incomplete, was killed or is still running. While that broker is stopped, a check with its disk says whether anything is left to save"
              .formatted(broker));
    }
    if (partitions.values().stream().anyMatch(ledger -> ledger.untracked().isPresent())) {
      unfinished.add(
          "what a release before 0.3.0 saved and restored. A restore counts the records of its salvage directory");
    }
    return List.copyOf(unfinished);
  }

  /** Every directory in which records of this incident were saved. */
  public List<Path> directories() {
    return directories(partitions);
  }

  private static List<Path> directories(Map<TopicPartition, PartitionEvents> ledgers) {
    return ledgers.values().stream()
        .flatMap(ledger -> ledger.directories().stream())
        .distinct()
        .map(Path::of)
        .toList();
  }

  /**
   * Those, and the directories that earlier incidents left to restore, unless they are dismissed.
   */
  public List<Path> restorable() {
    Set<Path> needed = earlier.isEmpty() ? Set.of() : pending().keySet();
    return Stream.concat(
            directories(earlier).stream().filter(needed::contains), directories().stream())
        .distinct()
        .filter(path -> !dismissed.contains(path))
        .toList();
  }

  /** Where the copies of remote segments were saved that have to be restored before this offset. */
  public Optional<Path> segmentsBefore(TopicPartition id, long offset) {
    if (segments(id).isEmpty()) {
      return Optional.empty();
    }
    return unlessDismissed(of(id).directoryBefore(offset, statuses(of(id))));
  }

  /**
   * The records of a partition that were restored to a topic and cannot have been truncated since.
   */
  public List<StatusRange> restored(TopicPartition source, String topic) {
    List<StatusRange> restored = new ArrayList<>();
    Optional.ofNullable(earlier.get(source))
        .ifPresent(events -> restored.addAll(ofEarlier(events).restoredForGood(topic)));
    if (!of(source).accounts().isEmpty()) {
      restored.addAll(accountOf(source).statuses().restoredForGood(topic));
    }
    return restored;
  }

  /** How many records of this incident have each status, without those that are dismissed. */
  public Map<RecordStatus, Long> totals() {
    Map<RecordStatus, Long> totals = new EnumMap<>(RecordStatus.class);
    for (PartitionEvents ledger : partitions.values()) {
      for (StatusRange range : statuses(ledger)) {
        if (dismissed.isEmpty()
            || ledger.directoryOf(range).map(Path::of).filter(dismissed::contains).isEmpty()) {
          totals.merge(range.status(), range.records(), Long::sum);
        }
      }
    }
    return totals;
  }

  /**
   * Whether a save has left nothing of this log unsaved, in or after the outage with this leader
   * epoch.
   */
  public boolean collectedSince(TopicPartition id, int broker, int epoch) {
    return disks.comparedSince(id, broker, epoch);
  }

  /** Whether that holds for the partition's last outage, and the broker has not served since. */
  public boolean collected(TopicPartition id, int broker) {
    return disks.unchangedSince(id, broker, history.lastOutageEpoch(id));
  }

  /**
   * Whether this broker's disk was saved, or had nothing to save, since the last election with a
   * loss.
   */
  public boolean collectedSinceElection(int broker) {
    return disks.savedSinceLastLoss(broker);
  }

  /** The partitions that had offsets only in remote storage. */
  public Set<TopicPartition> tiered() {
    return partitions.keySet().stream()
        .filter(id -> of(id).remote().any())
        .collect(Collectors.toSet());
  }

  public RemoteOffsets remote(TopicPartition id) {
    return of(id).remote();
  }

  /** The last comparison of a partition's remote segments with its leader. */
  public Optional<IncidentEvent.Segments> segments(TopicPartition id) {
    return of(id).remote().compared();
  }

  /** Whether records were saved from a broker's logs, and not just from its remote segments. */
  public boolean anySavedFrom(int broker) {
    return partitions.values().stream()
        .filter(ledger ->
            ledger.remote().compared().isEmpty()
                || disks.comparedSince(ledger.id(), broker, ReplicaLog.NO_EPOCH))
        .flatMap(ledger -> ledger.saved().stream())
        .anyMatch(saved -> saved.span().broker() == broker);
  }

  /** The records still to restore, in the order for that. */
  List<Unrestored> unrestored() {
    Set<Path> first = new HashSet<>();
    for (TopicPartition id : tiered()) {
      of(id)
          .saved()
          .forEach(saved -> segmentsBefore(id, saved.span().fromOffset()).ifPresent(first::add));
    }
    Set<Path> withFiles =
        pending(events ->
                events.withoutFiles().isEmpty()
                    ? statuses(events)
                    : summary(events.id()).balance().statuses())
            .keySet();
    return new RestoreOrder(restorable(), withFiles, first).of(pending());
  }

  private Map<Path, Map<TopicPartition, Long>> pending() {
    return pending(this::statuses);
  }

  private Map<Path, Map<TopicPartition, Long>> pending(
      Function<PartitionEvents, List<StatusRange>> statuses) {
    Map<Path, Map<TopicPartition, Long>> pending = new LinkedHashMap<>();
    for (Map<TopicPartition, PartitionEvents> ledgers : List.of(earlier, partitions)) {
      for (var entry : ledgers.entrySet()) {
        for (StatusRange range : statuses.apply(entry.getValue())) {
          if (range.status() != RecordStatus.PENDING) {
            continue;
          }
          Optional<Path> directory = unlessDismissed(entry.getValue().directoryOf(range));
          if (directory.isPresent()) {
            var records = pending.computeIfAbsent(directory.get(), any -> new TreeMap<>());
            records.merge(entry.getKey(), range.records(), Long::sum);
          }
        }
      }
    }
    return pending;
  }

  private Optional<Path> unlessDismissed(Optional<String> directory) {
    return directory.map(Path::of).filter(path -> !dismissed.contains(path));
  }

  /** The directory with this partition's records that are restored only if their topic is named. */
  public Optional<Path> withheldIn(TopicPartition id) {
    PartitionEvents ledger = of(id);
    for (StatusRange range : statuses(ledger)) {
      if (range.status() == RecordStatus.APPLICATION_STATE) {
        return unlessDismissed(ledger.directoryOf(range));
      }
    }
    return Optional.empty();
  }

  /** How many salvaged records are restored only if the operator chooses them. */
  public long optionalRecords() {
    Map<RecordStatus, Long> totals = totals();
    return RecordStatus.OPTIONAL.stream()
        .mapToLong(status -> totals.getOrDefault(status, 0L))
        .sum();
  }

  /** The parts of a tiered log share a directory, so that one restore has them all in order. */
  public Optional<Path> sharedDirectory() {
    List<Path> used = tiered().isEmpty() ? List.of() : directories();
    return used.isEmpty() ? Optional.empty() : Optional.of(used.get(used.size() - 1));
  }
}
