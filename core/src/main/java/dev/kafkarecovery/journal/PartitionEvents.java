package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent.Accounted;
import dev.kafkarecovery.journal.IncidentEvent.Restored;
import dev.kafkarecovery.journal.IncidentEvent.Saved;
import dev.kafkarecovery.ledger.SavedOffsets;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.salvage.RecordSpan;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.RestoredCopy;
import dev.kafkarecovery.salvage.SavedContent;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.StatusRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The saves and restores of one partition, as they were journalled. {@link PartitionAccount} tells
 * what follows from them.
 */
final class PartitionEvents {
  /**
   * What a restore found or did.
   *
   * @param outage the leader epoch of the last outage before it
   * @param doubtfulFrom from where a replica was later found to have failed to truncate
   */
  record Account(Accounted event, int outage, long doubtfulFrom) {}

  private final TopicPartition id;

  /** Each with the leader epoch of the last outage that had begun before it. */
  private final Map<Saved, Integer> saves = new LinkedHashMap<>();

  /** Newest first. */
  private final Deque<Account> accounts = new ArrayDeque<>(1);

  private final Set<Saved> withoutFiles = new HashSet<>();
  private final Set<String> directories = new LinkedHashSet<>();
  private final RemoteOffsets remote = new RemoteOffsets();
  private Optional<IncidentEvent.Untracked> untracked = Optional.empty();
  private Optional<Divergence> lastDivergence = Optional.empty();

  PartitionEvents(TopicPartition id) {
    this.id = id;
  }

  TopicPartition id() {
    return id;
  }

  void add(Saved event, int outage) {
    saves.putIfAbsent(event, outage);
    withoutFiles.remove(event.withoutDetail());
    directories.add(event.directory());
  }

  void add(Accounted event, int outage) {
    accounts.addFirst(new Account(event, outage, Long.MAX_VALUE));
    directories.addAll(event.directories());
  }

  void add(Restored event, int outage) {
    add(event.topic(), whole(RecordStatus.RESTORED, event.span()), outage);
  }

  private void add(String topic, List<StatusRange> statuses, int outage) {
    add(
        new Accounted(
            id,
            topic,
            List.of(),
            statuses,
            /* running= */ false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty()),
        outage);
  }

  void add(IncidentEvent.Untracked event) {
    untracked = Optional.of(event);
  }

  void add(IncidentEvent.FilesMissing event) {
    withoutFiles.clear();
    withoutFiles.addAll(event.saves());
  }

  /** A restore may have taken the records that this replica kept for those of the leader. */
  void add(FlawedReplica flaw) {
    if (flaw.ownEpoch().isEmpty()) {
      return;
    }
    List<Account> earlier = List.copyOf(accounts);
    accounts.clear();
    for (Account account : earlier) {
      long from = Math.min(account.doubtfulFrom(), flaw.from());
      accounts.add(new Account(account.event(), account.outage(), from));
    }
  }

  void add(Divergence divergence) {
    lastDivergence = Optional.of(divergence);
  }

  /**
   * Takes over the saves of an incident that is over, with their last statuses in place of its
   * readings.
   */
  void addAll(PartitionEvents past, List<StatusRange> statuses) {
    past.saves.keySet().forEach(save -> add(save, ReplicaLog.NO_EPOCH));
    past.accounts
        .descendingIterator()
        .forEachRemaining(account -> {
          if (!account.event().directories().isEmpty()
              || !account.event().topic().equals(id.topic())) {
            add(account.event(), ReplicaLog.NO_EPOCH);
          }
        });
    add(id.topic(), statuses, ReplicaLog.NO_EPOCH);
  }

  /** The events that give the same statuses. */
  List<IncidentEvent> events() {
    List<IncidentEvent> oldestFirst = new ArrayList<>(saves.keySet());
    accounts.descendingIterator().forEachRemaining(account -> oldestFirst.add(account.event()));
    return oldestFirst;
  }

  boolean isEmpty() {
    return saves.isEmpty() && accounts.isEmpty();
  }

  Map<Saved, Integer> saves() {
    return saves;
  }

  /** Newest first. */
  Collection<Account> accounts() {
    return accounts;
  }

  Set<Saved> withoutFiles() {
    return withoutFiles;
  }

  RemoteOffsets remote() {
    return remote;
  }

  Set<String> directories() {
    return directories;
  }

  Optional<Divergence> lastDivergence() {
    return lastDivergence;
  }

  Set<RestoredCopy> copies() {
    Set<RestoredCopy> copies = new LinkedHashSet<>();
    accounts.forEach(account -> account.event().copies().ifPresent(copies::addAll));
    return copies;
  }

  private static List<StatusRange> whole(RecordStatus status, RecordSpan span) {
    return List.of(
        new StatusRange(
            status,
            span.broker(),
            StatusLayers.ANY_EPOCH,
            span.fromOffset(),
            span.toOffset(),
            span.records(),
            /* mixed= */ false));
  }

  /** Returns a save's records, as far as it alone tells what they are. */
  static List<StatusRange> statuses(Saved save) {
    RecordStatus unknown =
        save.span().partition().internal() ? RecordStatus.INTERNAL : RecordStatus.PENDING;
    return save.detail()
        .map(SavedContent.Detail::statuses)
        .orElseGet(() -> whole(unknown, save.span()));
  }

  /**
   * Returns what a save holds. Earlier releases journalled the epochs and offsets only with its
   * records.
   */
  static SavedOffsets offsets(Saved save) {
    OffsetSet records =
        new OffsetSet(
            statuses(save).stream().flatMap(range -> range.offsets().ranges().stream()).toList());
    TreeMap<Integer, EpochEnd> ends = new TreeMap<>();
    for (EpochRange range :
        save.detail().flatMap(SavedContent.Detail::epochs).orElse(records.ranges())) {
      ends.put(range.epoch(), new EpochEnd(range.epoch(), range.to()));
    }
    // No checksum covers a batch's epoch, and one above that of the last batch is damaged.
    if (!ends.isEmpty()) {
      EpochEnd last = Collections.max(ends.values(), Comparator.comparingLong(EpochEnd::endOffset));
      ends.keySet().removeIf(epoch -> epoch > last.epoch());
    }
    OffsetSet covered =
        Offsets.setOf(
            save.detail()
                .map(detail -> detail.offsets().orElse(detail.covered()))
                .orElse(List.of()));
    if (save.detail().flatMap(SavedContent.Detail::offsets).isEmpty()) {
      covered =
          covered.union(
              records.withoutEpochs().from(covered.newest().map(EpochRange::to).orElse(0L)));
    }
    return new SavedOffsets(List.copyOf(ends.descendingMap().values()), covered);
  }

  static long end(Saved save) {
    return Math.max(
        save.span().toOffset(), offsets(save).offsets().newest().map(EpochRange::to).orElse(0L));
  }

  /** Without their details, which the balance sums up. */
  List<Saved> saved() {
    return saves.keySet().stream()
        .filter(saved -> saved.span().records() > 0)
        .map(Saved::withoutDetail)
        .distinct()
        .toList();
  }

  /** Write times are known only for whole saved ranges. */
  RecordSpan span(StatusRange range) {
    return saves.keySet().stream()
        .map(Saved::span)
        .filter(span ->
            span.broker() == range.broker()
                && span.fromOffset() == range.fromOffset()
                && span.records() == range.records())
        .findFirst()
        .orElseGet(() ->
            new RecordSpan(
                id,
                range.broker(),
                range.fromOffset(),
                range.toOffset(),
                range.records(),
                Optional.empty(),
                Optional.empty()));
  }

  /** The directory whose unrestored records lead up to this offset. */
  Optional<String> directoryBefore(long offset, List<StatusRange> statuses) {
    for (Saved event : saves.keySet()) {
      long from = event.span().fromOffset();
      boolean leadsUp = from < offset && offset <= end(event);
      if (leadsUp
          && statuses.stream()
              .anyMatch(range ->
                  range.status() == RecordStatus.PENDING
                      && range.fromOffset() < offset
                      && from < range.toOffset())) {
        return Optional.of(event.directory());
      }
    }
    return Optional.empty();
  }

  /**
   * The directory that has most of these records: one that still has its files, and of equals the
   * last.
   */
  Optional<String> directoryOf(StatusRange range) {
    Optional<String> best = directories.stream().findFirst();
    long most = 1;
    for (Saved save : saves.keySet()) {
      long shared = 0;
      for (StatusRange own : statuses(save)) {
        shared += StatusLayers.overlap(own, range);
      }
      shared = withoutFiles.contains(save.withoutDetail()) ? Math.min(shared, 1) : 2 * shared;
      if (shared >= most) {
        best = Optional.of(save.directory());
        most = shared;
      }
    }
    return best;
  }

  /** A run that could not read the target does not settle what a killed one wrote. */
  boolean interrupted() {
    for (Account account : accounts) {
      Accounted event = account.event();
      if (event.running() || !event.statuses().isEmpty() || event.stoppedBy().isEmpty()) {
        return event.running();
      }
    }
    return false;
  }

  Optional<String> stoppedBy() {
    return Optional.ofNullable(accounts.peekFirst()).flatMap(last -> last.event().stoppedBy());
  }

  /** Empty once a later salvage or restore has accounted for the records. */
  Optional<IncidentEvent.Untracked> untracked() {
    return isEmpty() ? untracked : Optional.empty();
  }
}
