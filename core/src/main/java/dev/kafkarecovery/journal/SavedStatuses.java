package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.TransactionDoubt;
import dev.kafkarecovery.journal.IncidentEvent.Restored;
import dev.kafkarecovery.journal.IncidentEvent.Saved;
import dev.kafkarecovery.ledger.CutCopies;
import dev.kafkarecovery.ledger.RecordLedger;
import dev.kafkarecovery.ledger.SavedOffsets;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.StatusRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tells what has become of a partition's saved records. A restore has compared them one by one, so
 * its findings come first, until a later outage cuts the log that it read, or a replica is found to
 * have kept truncated records. The ledger decides about the rest.
 *
 * @param served the records that the leader is shown to have
 */
record SavedStatuses(
    PartitionEvents events,
    RecordLedger ledger,
    OffsetSet served,
    CutCopies copies,
    List<Outage> outages,
    List<TransactionDoubt> inDoubt) {
  /** The findings that rest on records which the target had. */
  private static final Set<RecordStatus> BY_TARGET =
      Set.of(
          RecordStatus.NOT_TRUNCATED,
          RecordStatus.RESENT,
          RecordStatus.POSSIBLY_RESENT,
          RecordStatus.DUPLICATE,
          RecordStatus.NEWER_VALUE);

  /** Returns every saved record once, however many replicas held it. */
  List<StatusRange> all() {
    if (events.isEmpty()) {
      return List.of();
    }
    String own = events.id().topic();
    List<StatusRange> source = accounted(own);
    List<String> others = targets().stream().filter(topic -> !topic.equals(own)).toList();
    StatusLayers layers = new StatusLayers();
    if (!others.isEmpty()) {
      layers.addBelow(
          source.stream().filter(range -> range.status() != RecordStatus.PENDING).toList());
      for (String topic : others) {
        // A restore to another topic does not read the source, which may still have the records.
        layers.addBelow(
            recast(accounted(topic), any -> true, served, RecordStatus.NOT_TRUNCATED).stream()
                .filter(range -> range.status() == RecordStatus.NOT_TRUNCATED)
                .toList());
        layers.addBelow(
            restoredIn(accounted(topic)).stream()
                .map(range -> range.withStatus(RecordStatus.COPIED))
                .toList());
      }
    }
    layers.addBelow(source);
    for (String topic : others) {
      layers.addBelow(
          accounted(topic).stream()
              .filter(range ->
                  range.status() != RecordStatus.PENDING && range.status() != RecordStatus.RESTORED)
              .toList());
    }
    OffsetSet abandoned = abandoned();
    OffsetSet mayBePurged = ledger.mayBePurged();
    // The longest replica knows best how transactions ended.
    events.saves().keySet().stream()
        .sorted(Comparator.comparingLong(PartitionEvents::end).reversed())
        .forEach(save -> layers.addBelow(whenSaved(save, abandoned, mayBePurged)));
    List<StatusRange> statuses =
        recast(
            layers.toList(),
            status -> status == RecordStatus.ABANDONED,
            current(),
            RecordStatus.PENDING);
    statuses =
        recast(
            statuses,
            status -> status == RecordStatus.PENDING,
            copies.back(),
            RecordStatus.RESTORED);
    return recast(statuses, any -> true, copies.redundant(), RecordStatus.DUPLICATE);
  }

  /** Returns the records that no earlier election had dropped when they were first saved or cut. */
  OffsetSet current() {
    OffsetSet current = ledger.current();
    for (Map.Entry<Saved, Integer> save : events.saves().entrySet()) {
      SavedOffsets offsets = PartitionEvents.offsets(save.getKey());
      if (ledger.anyReading() && save.getValue() < offsets.lastEpoch()) {
        current = current.union(ledger.records(offsets));
      }
      current = current.union(committedBy(save.getKey(), offsets));
    }
    return current;
  }

  /** Returns the records of an older history whose commit markers a save holds. */
  private static OffsetSet committedBy(Saved save, SavedOffsets offsets) {
    if (offsets.epochs().isEmpty() || offsets.offsets().isEmpty()) {
      return OffsetSet.EMPTY;
    }
    int firstEpoch = offsets.epochs().get(offsets.epochs().size() - 1).epoch();
    return offsets(PartitionEvents.statuses(save))
        .inEpochs(epoch -> epoch >= 0 && epoch < firstEpoch)
        .from(offsets.offsets().ranges().get(0).from());
  }

  OffsetSet revived() {
    return ledger.everDropped().minus(ledger.dropped()).intersect(current());
  }

  OffsetSet abandoned() {
    return ledger.abandoned().minus(current());
  }

  private List<StatusRange> whenSaved(Saved save, OffsetSet abandoned, OffsetSet mayBePurged) {
    List<StatusRange> statuses =
        PartitionEvents.statuses(save).stream().map(this::withDoubt).toList();
    statuses = recast(statuses, any -> true, served, RecordStatus.NOT_TRUNCATED);
    statuses =
        recast(
            statuses, status -> status == RecordStatus.PENDING, abandoned, RecordStatus.ABANDONED);
    return recast(
        statuses,
        status -> status == RecordStatus.PENDING,
        mayBePurged,
        RecordStatus.POSSIBLY_RESENT);
  }

  /** Ranges have no producer IDs, so only a restore tells which of their records are in doubt. */
  private StatusRange withDoubt(StatusRange range) {
    boolean doubted =
        range.status() == RecordStatus.ABORTED
            && inDoubt.stream().anyMatch(doubt -> !doubt.among(range.offsets()).isEmpty());
    return doubted ? range.withStatus(RecordStatus.PENDING) : range;
  }

  private List<StatusRange> accounted(String topic) {
    StatusLayers layers = new StatusLayers();
    for (PartitionEvents.Account account : events.accounts()) {
      if (account.event().topic().equals(topic)) {
        layers.addBelow(
            topic.equals(events.id().topic()) ? stillTrue(account) : account.event().statuses());
      }
    }
    return layers.toList();
  }

  private List<StatusRange> stillTrue(PartitionEvents.Account account) {
    List<StatusRange> statuses = account.event().statuses();
    OffsetSet all = offsets(statuses);
    List<Outage> cuts = cutsSince(account);
    // Our own elections save the copies that they cut, even where nobody knows their offsets.
    boolean cutUnsaved = cuts.stream().anyMatch(outage -> outage.external().isPresent());
    statuses =
        recast(
            statuses,
            status -> status == RecordStatus.RESTORED,
            cutUnsaved ? all.minus(copies.back()) : copies.cut(),
            RecordStatus.PENDING);
    statuses =
        recast(
            statuses,
            BY_TARGET::contains,
            cuts.isEmpty() ? OffsetSet.EMPTY : all,
            RecordStatus.PENDING);
    statuses =
        recast(
            statuses,
            status -> status == RecordStatus.NOT_TRUNCATED,
            all.from(account.doubtfulFrom()).minus(served),
            RecordStatus.PENDING);
    OffsetSet inLog = cuts.isEmpty() ? served.intersect(ledger.everDropped()) : served;
    return recast(
        statuses,
        status -> status == RecordStatus.PENDING || status == RecordStatus.ABANDONED,
        inLog,
        RecordStatus.NOT_TRUNCATED);
  }

  /** Returns the outages after a restore that have cost records, or may have. */
  private List<Outage> cutsSince(PartitionEvents.Account account) {
    List<Outage> cuts = new ArrayList<>();
    for (Outage outage : outages) {
      // An election that a disk has shown gets the next epoch once its record is found.
      boolean later = outage.leaderEpoch() > account.outage() + (account.outage() < 0 ? 0 : 1);
      if (later && outage.impact().filter(impact -> !impact.loss().none()).isPresent()) {
        cuts.add(outage);
      }
    }
    return cuts;
  }

  /** Returns what was restored to a topic and cannot have been truncated since. */
  List<StatusRange> restoredForGood(String topic) {
    StatusLayers layers = new StatusLayers();
    for (PartitionEvents.Account account : events.accounts()) {
      if (account.event().topic().equals(topic)) {
        List<StatusRange> statuses = account.event().statuses();
        OffsetSet doubtful =
            cutsSince(account).isEmpty() ? copies.cut() : offsets(statuses).minus(copies.back());
        layers.addBelow(recast(statuses, any -> true, doubtful, RecordStatus.PENDING));
      }
    }
    return restoredIn(layers.toList());
  }

  /** Returns what is restored, to any topic. */
  List<Restored> restored() {
    List<Restored> restored = new ArrayList<>();
    for (String topic : targets()) {
      restoredIn(accounted(topic))
          .forEach(range -> restored.add(new Restored(events.span(range), topic)));
    }
    return List.copyOf(restored);
  }

  private List<String> targets() {
    return events.accounts().stream().map(account -> account.event().topic()).distinct().toList();
  }

  private static List<StatusRange> restoredIn(List<StatusRange> statuses) {
    return statuses.stream().filter(range -> range.status() == RecordStatus.RESTORED).toList();
  }

  static OffsetSet offsets(List<StatusRange> statuses) {
    return new OffsetSet(
        statuses.stream().flatMap(range -> range.offsets().ranges().stream()).toList());
  }

  /**
   * Gives some records another status. Where a range does not tell how many they are, more count as
   * missing.
   */
  private static List<StatusRange> recast(
      List<StatusRange> statuses,
      Predicate<RecordStatus> from,
      OffsetSet records,
      RecordStatus to) {
    List<StatusRange> changed = new ArrayList<>();
    for (StatusRange range : statuses) {
      if (!from.test(range.status()) || range.offsets().intersect(records).isEmpty()) {
        changed.add(range);
      } else if (to == RecordStatus.PENDING) {
        changed.addAll(range.split(records, to, range.status()));
      } else {
        changed.addAll(range.split(range.offsets().minus(records), range.status(), to));
      }
    }
    return changed;
  }
}
