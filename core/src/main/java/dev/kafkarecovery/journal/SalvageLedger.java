package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.salvage.Unrestored;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the journals say about saved and restored records. */
public final class SalvageLedger {
  private final Map<TopicPartition, PartitionLedger> partitions = new TreeMap<>();

  /**
   * Of earlier incidents, as far as their directories hold records that are still to be restored.
   */
  private final Map<TopicPartition, PartitionLedger> earlier = new TreeMap<>();

  /** The directories whose records the operator does not want restored. */
  private final Set<Path> dismissed = new HashSet<>();

  private final Set<Integer> collecting = new TreeSet<>();

  private final Set<Integer> collectedSinceElection = new TreeSet<>();
  private final ApplicationLedger applications = new ApplicationLedger();
  private final KeyLedger keys = new KeyLedger();

  SalvageLedger() {}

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
    followLeader(event);
    if (event instanceof IncidentEvent.Saved saved) {
      open(saved.span().partition()).add(saved);
      if (!dismissed.isEmpty()) {
        dismissed.remove(Path.of(saved.directory()));
      }
    } else if (event instanceof IncidentEvent.Restored restored) {
      open(restored.span().partition()).add(restored);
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
          .filter(path -> path.equals(named) || root(path).equals(named))
          .forEach(dismissed::add);
    } else if (event instanceof IncidentEvent.Decided decided && !decided.impact().loss().none()) {
      collectedSinceElection.clear();
      Optional.ofNullable(partitions.get(decided.id())).ifPresent(PartitionLedger::elected);
      Optional.ofNullable(earlier.get(decided.id())).ifPresent(PartitionLedger::elected);
      of(decided.id()).electedWithout(decided.impact().loss().unreadBrokers());
    } else if (event instanceof IncidentEvent.Settled settled && settled.returnedWhole()) {
      Optional.ofNullable(partitions.get(settled.id()))
          .ifPresent(ledger -> ledger.returnedWhole(settled.leader().orElseThrow()));
    } else if (event instanceof IncidentEvent.Collected disk) {
      disk.complete().forEach(id -> open(id).collected(disk.broker()));
      if (disk.running()) {
        collecting.add(disk.broker());
      } else {
        collecting.remove(disk.broker());
        collectedSinceElection.add(disk.broker());
      }
    }
  }

  private void followLeader(IncidentEvent event) {
    if (event instanceof IncidentEvent.Decided decided && partitions.containsKey(decided.id())) {
      of(decided.id()).decided(decided.leader());
    } else if (event instanceof IncidentEvent.Repairs repair
        && repair.event() instanceof RepairEvent.Diverged diverged
        && partitions.containsKey(diverged.divergence().id())) {
      of(diverged.divergence().id()).leaderEndsAt(diverged.divergence().leaderEnd());
    } else if (event instanceof IncidentEvent.Settled settled
        && settled.leader().isPresent()
        && partitions.containsKey(settled.id())) {
      of(settled.id()).ledBy(settled.leader().getAsInt());
    }
  }

  /**
   * @param later whether it came after the election whose records may have been restored
   */
  void electedByOthers(TopicPartition id, boolean later) {
    applications.lostRecords();
    collectedSinceElection.clear();
    if (later) {
      Optional.ofNullable(partitions.get(id)).ifPresent(PartitionLedger::forgetCollected);
      Optional.ofNullable(partitions.get(id)).ifPresent(PartitionLedger::mayHaveLostRestored);
      Optional.ofNullable(earlier.get(id)).ifPresent(PartitionLedger::mayHaveLostRestored);
    }
  }

  void wentOffline(TopicPartition id) {
    Optional.ofNullable(partitions.get(id)).ifPresent(PartitionLedger::wentOffline);
  }

  /** One restore can cover the records of this incident and of earlier ones. */
  private void account(IncidentEvent.Accounted account) {
    PartitionLedger old = earlier.get(account.id());
    if (old == null || Collections.disjoint(old.directories(), account.directories())) {
      open(account.id()).add(account);
      return;
    }
    Map<Boolean, List<String>> directories =
        account.directories().stream()
            .collect(Collectors.partitioningBy(old.directories()::contains));
    boolean onlyOld =
        directories.getOrDefault(false, List.of()).isEmpty()
            && Collections.disjoint(of(account.id()).directories(), account.directories());
    Map<Boolean, List<StatusRange>> statuses =
        account.statuses().stream()
            .collect(Collectors.partitioningBy(range -> onlyOld || old.holds(range)));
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
                  account.copies()));
    }
  }

  /** Forgets all but the directories with records that are still to be restored. */
  void newIncident() {
    partitions.forEach(
        (id, ledger) -> earlier.computeIfAbsent(id, PartitionLedger::new).addAll(ledger));
    partitions.clear();
    collecting.clear();
    collectedSinceElection.clear();
    Set<Path> needed = pending().keySet();
    earlier
        .values()
        .removeIf(
            ledger -> ledger.directories().stream().map(Path::of).noneMatch(needed::contains));
  }

  /** The events that give the same unfinished work of earlier incidents. */
  List<IncidentEvent> earlierEvents() {
    List<IncidentEvent> events = new ArrayList<>(applications.events());
    events.addAll(keys.events());
    earlier.values().forEach(ledger -> ledger.events().forEach(events::add));
    for (Path directory : directories(earlier)) {
      if (dismissed.contains(directory)) {
        events.add(new IncidentEvent.Dismissed(Unfinished.RECORDS, directory.toString()));
      }
    }
    return List.copyOf(events);
  }

  private PartitionLedger open(TopicPartition id) {
    return partitions.computeIfAbsent(id, PartitionLedger::new);
  }

  PartitionLedger of(TopicPartition id) {
    return partitions.getOrDefault(id, new PartitionLedger(id));
  }

  public Set<TopicPartition> partitions() {
    return Collections.unmodifiableSet(partitions.keySet());
  }

  /** How many of these offsets were saved since the partition last went offline. */
  public long savedOffsets(TopicPartition id, long from, long to) {
    return of(id).savedInOutage(new Offsets(from, to));
  }

  /** Whether any of this replica's records were saved since the partition last went offline. */
  public boolean savedInOutage(TopicPartition id, int broker) {
    return of(id).savedInOutageFrom(broker);
  }

  /** Each once, however many replicas held it. */
  public long savedRecords(TopicPartition id) {
    return of(id).statuses().stream().mapToLong(StatusRange::records).sum();
  }

  /** Those of them that belong to aborted transactions. */
  public long abortedRecords(TopicPartition id) {
    return of(id).statuses().stream()
        .filter(range -> range.status() == RecordStatus.ABORTED)
        .mapToLong(StatusRange::records)
        .sum();
  }

  /** What a report cannot cover because it was not journalled. */
  List<String> unfinished() {
    List<String> unfinished = new ArrayList<>();
    for (int broker : collecting) {
      unfinished.add(
          "the end of the salvage of broker %d, which was incomplete, was killed or is still running. Save its disk again"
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

  private static List<Path> directories(Map<TopicPartition, PartitionLedger> ledgers) {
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
    return unlessDismissed(of(id).directoryBefore(offset));
  }

  /** The records of a partition that were restored to a topic since its last election. */
  public List<StatusRange> restored(TopicPartition source, String topic) {
    List<StatusRange> restored = new ArrayList<>();
    for (Map<TopicPartition, PartitionLedger> ledgers : List.of(earlier, partitions)) {
      PartitionLedger ledger = ledgers.get(source);
      if (ledger != null) {
        restored.addAll(ledger.restoredSinceElection(topic));
      }
    }
    return restored;
  }

  /** How many records of this incident have each status, without those that are dismissed. */
  public Map<RecordStatus, Long> totals() {
    Map<RecordStatus, Long> totals = new EnumMap<>(RecordStatus.class);
    for (PartitionLedger ledger : partitions.values()) {
      for (StatusRange range : ledger.statuses()) {
        if (dismissed.isEmpty()
            || ledger.directoryOf(range).map(Path::of).filter(dismissed::contains).isEmpty()) {
          totals.merge(range.status(), range.records(), Long::sum);
        }
      }
    }
    return totals;
  }

  /** Whether this broker's disk was compared with the partition's leader in full, and saved. */
  public boolean collected(TopicPartition id, int broker) {
    return of(id).isCollected(broker);
  }

  /**
   * Whether this broker's disk was saved, or had nothing to save, since the last election with a
   * loss.
   */
  public boolean collectedSinceElection(int broker) {
    return collectedSinceElection.contains(broker);
  }

  /** The partitions that had offsets only in remote storage. */
  public Set<TopicPartition> tiered() {
    return partitions.keySet().stream()
        .filter(id -> of(id).remote().any())
        .collect(Collectors.toSet());
  }

  /** Those offsets under this leader, whether or not they were copied since. */
  public List<RemoteRange> remote(TopicPartition id, int leader) {
    return of(id).remote().all(OptionalInt.of(leader));
  }

  /** The last comparison of a partition's remote segments with its leader. */
  public Optional<IncidentEvent.Segments> segments(TopicPartition id) {
    return of(id).remote().compared();
  }

  /** Whether these remote offsets need no copy any more if this broker leads. */
  public boolean settles(RemoteRange range, int leader) {
    return of(range.id()).remote().unsaved(range, OptionalInt.of(leader)).isEmpty();
  }

  /** Whether they still need one, and the operator has not given them up. */
  public boolean toCopy(RemoteRange range, int leader) {
    List<Offsets> givenUp =
        segments(range.id()).map(IncidentEvent.Segments::dismissed).orElse(List.of());
    return of(range.id()).remote().unsaved(range, OptionalInt.of(leader)).stream()
        .anyMatch(left -> !left.without(givenUp).isEmpty());
  }

  /** Whether every offset that is known to be lost under this leader is saved or dismissed. */
  public boolean nothingToCopy(TopicPartition id, int leader) {
    return of(id).remote().open(OptionalInt.of(leader)).stream().noneMatch(RemoteRange::lost);
  }

  public boolean anySavedFrom(int broker) {
    return partitions.values().stream()
        .flatMap(ledger -> ledger.saved().stream())
        .anyMatch(saved -> saved.span().broker() == broker);
  }

  /**
   * The records still to restore, in the order for that. Several run folders are named by their
   * parent.
   */
  List<Unrestored> unrestored() {
    List<Path> all = restorable();
    Map<Path, Long> siblings =
        new HashMap<>(
            all.stream()
                .collect(Collectors.groupingBy(SalvageLedger::root, Collectors.counting())));
    // A parent that also holds an earlier incident would restore too much.
    siblings.keySet().removeIf(root -> !all.containsAll(SalvageContents.runFolders(root)));
    Map<Path, Map<TopicPartition, Long>> pending = new LinkedHashMap<>();
    for (var entry : pending().entrySet()) {
      Path root = root(entry.getKey());
      Path named = siblings.getOrDefault(root, 0L) > 1 ? root : entry.getKey();
      Map<TopicPartition, Long> sums = pending.computeIfAbsent(named, any -> new TreeMap<>());
      entry.getValue().forEach((id, count) -> sums.merge(id, count, Long::sum));
    }
    Set<Path> first = new HashSet<>();
    for (TopicPartition id : tiered()) {
      of(id)
          .saved()
          .forEach(saved -> segmentsBefore(id, saved.span().fromOffset()).ifPresent(first::add));
    }
    return pending.entrySet().stream()
        .sorted(
            Comparator.comparing((Map.Entry<Path, ?> entry) -> !first.contains(entry.getKey()))
                .thenComparing(Map.Entry::getKey))
        .map(
            entry ->
                new Unrestored(
                    entry.getKey(),
                    entry.getValue().values().stream().mapToLong(Long::longValue).sum(),
                    entry.getValue().keySet()))
        .toList();
  }

  private Map<Path, Map<TopicPartition, Long>> pending() {
    Map<Path, Map<TopicPartition, Long>> pending = new LinkedHashMap<>();
    for (Map<TopicPartition, PartitionLedger> ledgers : List.of(earlier, partitions)) {
      for (var entry : ledgers.entrySet()) {
        for (StatusRange range : entry.getValue().statuses()) {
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

  private static Path root(Path directory) {
    Path parent = directory.getParent();
    return parent != null && SalvageContents.isRunFolder(directory) ? parent : directory;
  }

  /** The directory with this partition's records that are restored only if their topic is named. */
  public Optional<Path> withheldIn(TopicPartition id) {
    PartitionLedger ledger = of(id);
    for (StatusRange range : ledger.statuses()) {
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
