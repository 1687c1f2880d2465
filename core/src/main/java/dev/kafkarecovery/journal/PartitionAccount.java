package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent.Restored;
import dev.kafkarecovery.journal.IncidentEvent.Saved;
import dev.kafkarecovery.journal.SalvageBalance.Gone;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.ledger.CutCopies;
import dev.kafkarecovery.ledger.LeaderChange;
import dev.kafkarecovery.ledger.LeaderQuestion;
import dev.kafkarecovery.ledger.Observation;
import dev.kafkarecovery.ledger.RecordLedger;
import dev.kafkarecovery.ledger.SavedOffsets;
import dev.kafkarecovery.ledger.ShortReturn;
import dev.kafkarecovery.ledger.UnknownLoss;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.RestoredCopy;
import dev.kafkarecovery.salvage.SavedContent;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.StatusRange;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Works out where the records that one partition lost are now. Every total is a sum of these. */
final class PartitionAccount {
  /**
   * What is kept of an account, since an incident can have 100,000.
   *
   * @param statuses also of the records whose files are missing
   * @param lastCut the current offsets that the last outage has cost, if they are all known
   * @param toSave the stopped brokers that may have unsaved records, each with the epoch of its
   *     outage
   */
  record Summary(
      List<Outage> outages,
      List<StatusRange> statuses,
      List<Saved> saves,
      List<Restored> restored,
      SalvageBalance balance,
      RecordTotals totals,
      Optional<LeaderQuestion> question,
      Map<Integer, Integer> toSave,
      OptionalLong lastCut,
      List<ShortReturn> shortReturns) {}

  private final IncidentHistory history;
  private final PartitionEvents events;
  private final TopicPartition id;
  private final RecordLedger ledger;
  private final List<Outage> outages = new ArrayList<>();
  private final List<RecordLedger.Cut> cuts = new ArrayList<>();
  private final SavedStatuses statuses;
  private final Optional<UnknownLoss.Cause> notCompared;

  /** The offsets that were ever saved, and those whose files are still there. */
  private OffsetSet saved = OffsetSet.EMPTY;

  private OffsetSet filed = OffsetSet.EMPTY;

  /** The offsets that a save has found damaged or deleted. */
  private OffsetSet unreadable = OffsetSet.EMPTY;

  private final List<Gone> gone = new ArrayList<>();
  private final List<UnknownLoss> unknown = new ArrayList<>();
  private final Map<Integer, Integer> toSave = new TreeMap<>();
  private final Map<RecordTotals.Term, Long> terms = new EnumMap<>(RecordTotals.Term.class);
  private final Set<RecordTotals.Flag> flags = EnumSet.noneOf(RecordTotals.Flag.class);

  PartitionAccount(
      IncidentHistory history,
      PartitionEvents events,
      List<Observation> observations,
      List<Outage> seen) {
    this.history = history;
    this.events = events;
    id = events.id();
    Set<RestoredCopy> copies = observations.isEmpty() ? Set.of() : events.copies();
    List<LeaderChange> changes = seen.stream().map(Outage::change).toList();
    ledger =
        new RecordLedger(
            observations,
            changes,
            events.saves().keySet().stream().map(PartitionEvents::offsets).toList(),
            new OffsetSet(copies.stream().map(RestoredCopy::copy).toList()));
    for (Saved save : events.saves().keySet()) {
      SavedOffsets offsets = PartitionEvents.offsets(save);
      OffsetSet records = ledger.records(offsets);
      saved = saved.union(records);
      filed = events.withoutFiles().contains(save.withoutDetail()) ? filed : filed.union(records);
      unreadable =
          unreadable.union(
              ledger
                  .records(
                      new SavedOffsets(
                          offsets.epochs(),
                          OffsetSet.plain(save.span().fromOffset(), save.span().toOffset())))
                  .minus(records));
    }
    notCompared = ledger.notCompared(saved);
    for (int i = 0; i < seen.size(); i++) {
      cuts.add(ledger.cut(changes.get(i)));
      outages.add(notCompared.isPresent() ? seen.get(i) : seen.get(i).judgedBy(cuts.get(i)));
    }
    OffsetSet served =
        ledger.anyReading() ? ledger.served() : CountedLosses.keptByLeader(events, seen, ledger);
    served =
        history.observations().reusesPositions(id)
            ? OffsetSet.EMPTY
            : served.minus(cutTransactions(served));
    statuses =
        new SavedStatuses(
            events,
            ledger,
            served,
            CutCopies.of(copies, ledger.dropped(), filed.union(served), ledger.onDisks()),
            outages,
            history.observations().hints().inDoubt(id));
  }

  /**
   * Returns the first records of the transactions whose ends were truncated. The leader has them,
   * but aborts them.
   */
  private OffsetSet cutTransactions(OffsetSet served) {
    OffsetSet heads = OffsetSet.EMPTY;
    for (Saved save : events.saves().keySet()) {
      OffsetSet tail = ledger.records(PartitionEvents.offsets(save));
      if (!tail.minus(served).isEmpty()) {
        OffsetSet all = SavedStatuses.offsets(PartitionEvents.statuses(save));
        // A save before the election has them among its other records. Only a restore finds them,
        // so one has to be due even if just a marker was cut.
        List<StatusRange> pending = new ArrayList<>(PartitionEvents.statuses(save));
        pending.removeIf(range -> range.status() != RecordStatus.PENDING);
        boolean onlyMarkersCut =
            !tail.intersect(ledger.dropped()).minus(all).isEmpty()
                && SavedStatuses.offsets(pending).minus(served).isEmpty();
        boolean anywhere = onlyMarkersCut || history.repairs().abortedIn(id);
        heads = heads.union(anywhere ? SavedStatuses.offsets(pending) : all.minus(tail));
        boolean mayHaveMarkers = save.span().records() < tail.size();
        if (mayHaveMarkers && !tail.intersect(ledger.dropped()).isEmpty()) {
          // The leader that wrote them may have ended a transaction that a later one brought back.
          heads = heads.union(ledger.everDropped().intersect(served));
        }
      }
    }
    return heads;
  }

  SavedStatuses statuses() {
    return statuses;
  }

  /** Returns the leader epochs of the outages at which an unread log may have had more. */
  Set<Integer> unreadOutages() {
    Set<Integer> epochs = new TreeSet<>();
    for (int i = 0; i < outages.size(); i++) {
      if (!cuts.get(i).unread().isEmpty()) {
        epochs.add(outages.get(i).leaderEpoch());
      }
    }
    return epochs;
  }

  /** Whether a replica was read, and each of its records is kept, saved or given up. */
  boolean nothingToSave(int broker) {
    return ledger
        .heldBy(broker)
        .filter(held ->
            held.minus(ledger.kept())
                .minus(filed)
                .minus(unreadable)
                .minus(records(history.unsaved().dismissed(id)))
                .isEmpty())
        .isPresent();
  }

  /** Counts the records. To be called once. */
  Summary sum() {
    List<StatusRange> all = statuses.all();
    OffsetSet vanished = vanished(all);
    List<StatusRange> left = without(all, vanished);
    // A restore can account for records that another user's journal has saved.
    OffsetSet accounted = saved.union(SavedStatuses.offsets(all).minus(unreadable));
    // A check is journalled only after its own totals.
    OffsetSet justFound =
        outages.isEmpty() ? OffsetSet.EMPTY : records(history.unsaved().openIn(id));
    OffsetSet suspected =
        ledger.anyReading() && !awaitsLeader()
            ? records(history.unsaved().checked(id)).union(justFound).minus(statuses.served())
            : OffsetSet.EMPTY;
    OffsetSet missing = ledger.dropped().union(suspected);
    OffsetSet unsaved =
        missing
            .minus(accounted)
            .minusOffsets(accounted.inEpochs(epoch -> epoch < 0))
            .union(vanished.minus(precautions(accounted)))
            .minus(statuses.copies().redundant())
            .minus(ledger.unacknowledged());
    List<RemoteRange> remote = events.remote().open(leader());
    OffsetSet inRemoteStorage = OffsetSet.EMPTY;
    for (RemoteRange range : remote) {
      inRemoteStorage =
          range.lost()
              ? inRemoteStorage.union(OffsetSet.plain(range.from(), range.to()))
              : inRemoteStorage;
    }
    countUnsaved(unsaved, inRemoteStorage);
    flag(
        RecordTotals.Flag.UPPER_BOUND,
        ledger.mayOvercount(unsaved, saved)
            || !unsaved.minus(ledger.dropped()).isEmpty()
            || !statuses.copies().exact());
    countCarried(accounted.union(missing).union(ledger.everDropped()), all, inRemoteStorage);
    addUnknown(accounted.union(missing));
    addFlawedLeaders(all);
    if (!vanished.isEmpty()) {
      addUnknown(UnknownLoss.Cause.FILES_MISSING, Set.of());
      ledger.holders().forEach(broker -> toSave.put(broker, Integer.MAX_VALUE));
    }
    Map<RecordStatus, Long> salvaged = countSaved(left, accounted.minus(vanished));
    long intact = Offsets.setOf(events.remote().intact(leader())).size();
    long offloaded =
        outages.stream()
            .flatMap(outage -> outage.impact().stream())
            .mapToLong(impact -> impact.atRisk().orElse(0))
            .sum();
    count(RecordTotals.Term.UNVERIFIED, offloaded - intact);
    flag(RecordTotals.Flag.NEEDS_REMOTE_COPY, !remote.isEmpty());
    flag(RecordTotals.Flag.ABORT_CUT, droppedAbortMarker());
    flag(
        RecordTotals.Flag.MARKERS_UNCHECKED,
        history.observations().hints().markersUnchecked().contains(id));
    flag(RecordTotals.Flag.INTERRUPTED, events.interrupted());
    flag(RecordTotals.Flag.OPEN, last().filter(outage -> outage.state().open()).isPresent());
    flag(RecordTotals.Flag.UNFLUSHED, ledger.mayLackUnflushed());
    SalvageBalance balance =
        new SalvageBalance(
            id.partition(),
            left,
            List.copyOf(gone),
            events.interrupted(),
            events.stoppedBy(),
            remote,
            intact,
            events.untracked());
    return new Summary(
        List.copyOf(outages),
        all,
        events.saved(),
        statuses.restored(),
        balance,
        RecordTotals.ofPartition(id, salvaged, terms, unknown, flags),
        ledger.question(
            toSave.keySet(), unknown.stream().anyMatch(loss -> loss.cause().needsElections())),
        Map.copyOf(toSave),
        cuts.isEmpty() || !unknown.isEmpty()
            ? OptionalLong.empty()
            : cuts.get(cuts.size() - 1).count(),
        ledger.shortReturns());
  }

  private Optional<Outage> last() {
    return outages.isEmpty() ? Optional.empty() : Optional.of(outages.get(outages.size() - 1));
  }

  private OptionalInt leader() {
    return last().map(Outage::leader).orElse(OptionalInt.empty());
  }

  private boolean awaitsLeader() {
    return ledger.awaitsLeader()
        && last().filter(outage -> outage.state() == Outage.State.DELETED).isEmpty();
  }

  private OffsetSet records(List<LogTail> tails) {
    return tails.stream().map(ledger::records).reduce(OffsetSet.EMPTY, OffsetSet::union);
  }

  /** Returns the offsets that are still to be restored or decided on, and whose files are gone. */
  private OffsetSet vanished(List<StatusRange> all) {
    OffsetSet withoutFiles = saved.minus(filed);
    return withoutFiles.isEmpty()
        ? withoutFiles
        : withoutFiles.intersect(
            SavedStatuses.offsets(
                all.stream()
                    .filter(range ->
                        range.status() == RecordStatus.PENDING
                            || RecordStatus.OPTIONAL.contains(range.status()))
                    .toList()));
  }

  private static List<StatusRange> without(List<StatusRange> ranges, OffsetSet records) {
    if (records.isEmpty()) {
      return ranges;
    }
    List<StatusRange> left = new ArrayList<>();
    for (StatusRange range : ranges) {
      left.addAll(range.split(range.offsets().minus(records), range.status(), range.status()));
    }
    left.removeIf(range -> records.contains(range.leaderEpoch(), range.fromOffset()));
    return left;
  }

  /** Returns the records that were saved ahead of the next leader, and that no leader lacks yet. */
  private OffsetSet precautions(OffsetSet accounted) {
    if (!awaitsLeader()) {
      return OffsetSet.EMPTY;
    }
    int lastUnread = Integer.MIN_VALUE;
    for (int i = 0; i < outages.size(); i++) {
      if (outages.get(i).impact().isPresent() && !ledger.anyReading()) {
        lastUnread = Integer.MAX_VALUE;
      } else if (outages.get(i).impact().isPresent() && !cuts.get(i).read()) {
        lastUnread = outages.get(i).leaderEpoch();
      }
    }
    int counted = lastUnread;
    OffsetSet undecided = accounted.minus(ledger.dropped()).minus(statuses.copies().back());
    return undecided.inEpochs(epoch -> epoch > counted).union(undecided.intersect(ledger.kept()));
  }

  private Map<RecordStatus, Long> countSaved(List<StatusRange> all, OffsetSet accounted) {
    Map<RecordStatus, Long> salvaged = new EnumMap<>(RecordStatus.class);
    boolean leaderSeen =
        outages.stream()
            .anyMatch(outage ->
                outage.impact().isPresent()
                    && (outage.state() != Outage.State.RETURNED
                        || !outage.impact().get().loss().equals(DataLoss.UNKNOWN)));
    long records = all.stream().mapToLong(StatusRange::records).sum();
    long truncated = 0;
    // A range also spans the offsets that its save could not read.
    OffsetSet undecided = precautions(accounted.union(unreadable));
    for (StatusRange range : without(all, undecided.union(ledger.unacknowledged()))) {
      if (range.status() != RecordStatus.NOT_TRUNCATED
          && range.status() != RecordStatus.DUPLICATE) {
        boolean droppedEarlier =
            range.status() == RecordStatus.INTERNAL
                && range.offsets().minus(statuses.abandoned()).isEmpty();
        salvaged.merge(
            droppedEarlier ? RecordStatus.ABANDONED : range.status(), range.records(), Long::sum);
        truncated += range.records();
      }
      // Only a restore can tell whether a leader that was not compared with them has them.
      boolean proven =
          ledger.anyReading()
              ? range.offsets().intersect(saved).minus(ledger.dropped()).isEmpty()
              : leaderSeen;
      boolean leaderMayHaveHadIt =
          range.status() == RecordStatus.PENDING
              || range.status() == RecordStatus.POSSIBLY_RESENT
              || range.status() == RecordStatus.INTERNAL;
      flag(RecordTotals.Flag.UPPER_BOUND, leaderMayHaveHadIt && !proven);
    }
    count(RecordTotals.Term.NOT_LOST, records - truncated);
    count(RecordTotals.Term.WITHOUT_RECORD, truncated == records ? accounted.size() - records : 0);
    return salvaged;
  }

  /** Divides the missing offsets that the ledger knows by where they still are. */
  private void countUnsaved(OffsetSet unsaved, OffsetSet inRemoteStorage) {
    if (unsaved.isEmpty()) {
      return;
    }
    OffsetSet abandoned = statuses.abandoned();

    // A tail that no leader is shown to lack has no holder in the ledger.
    OffsetSet held =
        ledger
            .onDisks()
            .union(
                records(history.unsaved().savable(id, outages, history.uptimes()))
                    .minus(ledger.dropped()));
    OffsetSet remote = unsaved.minus(abandoned).atOffsets(inRemoteStorage);
    OffsetSet onDisks =
        unsaved
            .minus(remote)
            .intersect(held)
            .minus(unreadable)
            .minus(records(history.unsaved().dismissed(id)));
    OffsetSet lost = unsaved.minus(remote).minus(onDisks);
    count(RecordTotals.Term.IN_REMOTE_STORAGE, remote.size());
    count(RecordTotals.Term.ON_DISKS, onDisks.size());
    count(RecordTotals.Term.UNSAVED, lost.size());
    count(RecordTotals.Term.ABANDONED, lost.intersect(abandoned).size());
    count(RecordTotals.Term.ABANDONED_ON_DISKS, onDisks.intersect(abandoned).size());
    for (EpochRange range : unsaved.minus(abandoned).ranges()) {
      boolean continues =
          !gone.isEmpty() && gone.get(gone.size() - 1).toOffset().orElseThrow() == range.from();
      gone.add(
          Gone.of(
              new Offsets(
                  continues
                      ? gone.remove(gone.size() - 1).fromOffset().orElseThrow()
                      : range.from(),
                  range.to())));
    }
  }

  /** Adds the counts that have no reading. */
  private void countCarried(OffsetSet known, List<StatusRange> all, OffsetSet inRemoteStorage) {
    List<StatusRange> abandoned =
        all.stream().filter(range -> range.status() == RecordStatus.ABANDONED).toList();
    CountedLosses carried =
        new CountedLosses(
            ledger,
            known.minus(SavedStatuses.offsets(abandoned)),
            abandoned.stream().mapToLong(StatusRange::records).sum());
    for (int i = 0; i < outages.size(); i++) {
      carried.add(
          outages.get(i),
          cuts.get(i).read(),
          outages.size() == 1 ? events.remote().lostEnd(leader()) : 0);
    }
    if (!ledger.anyReading() && !awaitsLeader()) {
      carried.addUnsaved(history.unsaved().checked(id), leader());
    }
    boolean untracked = events.untracked().isPresent();
    for (Offsets range : carried.located) {
      OffsetSet local = range.asSet().minus(inRemoteStorage);
      long onDisks =
          local
              .atOffsets(records(history.unsaved().savable(id, outages, history.uptimes())))
              .size();
      count(RecordTotals.Term.IN_REMOTE_STORAGE, range.asSet().size() - local.size());
      count(RecordTotals.Term.ON_DISKS, onDisks);
      count(RecordTotals.Term.UNSAVED, local.size() - onDisks);
      gone.add(Gone.of(range));
    }
    count(
        untracked ? RecordTotals.Term.UNTRACKED : RecordTotals.Term.UNSAVED,
        carried.unlocated + carried.abandoned);
    count(RecordTotals.Term.ABANDONED, untracked ? 0 : carried.abandoned);
    flag(
        RecordTotals.Flag.UPPER_BOUND,
        (carried.sparse || untracked)
            && (!carried.located.isEmpty() || carried.unlocated + carried.abandoned > 0));
    boolean explained =
        cuts.stream().anyMatch(cut -> !cut.read() && !cut.unread().isEmpty())
            && ledger.anyReading();
    if (carried.uncounted && !explained) {
      addUnknown(UnknownLoss.Cause.NOT_COUNTED, Set.of());
    }
    if (carried.unlocated > 0) {
      gone.add(
          Gone.somewhere(untracked ? OptionalLong.empty() : OptionalLong.of(carried.unlocated)));
    }
  }

  /** Names the brokers that may have had more than is known. */
  private void addUnknown(OffsetSet known) {
    for (int i = 0; i < outages.size(); i++) {
      Outage outage = outages.get(i);
      Map<Integer, UnknownLoss.Cause> unread = new TreeMap<>(cuts.get(i).unread());
      unread.replaceAll((broker, cause) ->
          cause == UnknownLoss.Cause.DISK_NOT_READ && outage.rejoined(broker)
              ? UnknownLoss.Cause.READ_TOO_LATE
              : cause);
      if (!ledger.anyReading()) {
        // Earlier releases journalled only that a disk was saved.
        unread
            .keySet()
            .removeIf(broker ->
                history.salvage().disks().comparedSince(id, broker, outage.leaderEpoch()));
      }
      if (!cuts.get(i).read()) {
        outage
            .impact()
            .map(Impact::unreadLeader)
            .orElse(OptionalInt.empty())
            .ifPresent(broker -> unread.put(broker, UnknownLoss.Cause.RETURNED_UNREAD));

        if (onlyTraced(outage) && unread.isEmpty() && ledger.anyReading()) {
          addUnknown(UnknownLoss.Cause.LAST_LEADER_UNKNOWN, Set.of());
        }
      }
      OptionalLong from = outage.impact().map(Impact::fromOffset).orElse(OptionalLong.empty());
      if (from.isPresent() && !unread.isEmpty()) {
        DataLoss loss = outage.impact().orElseThrow().loss();
        long end =
            known
                .inEpochs(epoch -> epoch <= outage.leaderEpoch())
                .newest()
                .map(EpochRange::to)
                .orElse(0L);
        // Where the known histories have parted, an unread one may leave them anywhere.
        boolean electedAgainByOthers = i > 0 && outage.external().isPresent();
        from =
            loss.abandoned() + loss.revived() > 0 || electedAgainByOthers
                ? OptionalLong.empty()
                : OptionalLong.of(
                    Math.max(
                        Math.max(end, events.remote().lostEnd(leader())),
                        from.getAsLong() + loss.lost().orElse(0) - loss.older()));
      }
      addUnread(unread, from);
      cuts.get(i).stillStopped().stream()
          .filter(broker -> unread.containsKey(broker) && !outage.rejoined(broker))
          .forEach(broker -> toSave.put(broker, outage.leaderEpoch()));
    }
    for (RecordLedger.Cut cut : ledger.otherCuts()) {
      addUnread(cut.unread(), OptionalLong.empty());
      cut.stillStopped()
          .forEach(broker -> toSave.putIfAbsent(broker, last().map(Outage::leaderEpoch).orElse(0)));
    }
    notCompared.ifPresent(cause -> addUnknown(cause, Set.of()));
    if (unknown.isEmpty() && known.isEmpty() && onlyCommitShowsLoss()) {
      addUnknown(UnknownLoss.Cause.LAST_LEADER_UNKNOWN, Set.of());
    }
    Set<UnknownLoss.Cause> causes = history.observations().hints().causes(id);
    if (mayHaveLostMarker()) {
      causes.add(UnknownLoss.Cause.TRANSACTION_CUT);
      flags.add(RecordTotals.Flag.ABORT_CUT);
    }
    causes.forEach(cause -> addUnknown(cause, Set.of()));
    if (history.observations().recreated(id) && !saved.isEmpty()) {
      addUnknown(UnknownLoss.Cause.NOT_COUNTED, Set.of());
    }
  }

  /**
   * A hole is settled once each of its offsets is put back. A transaction marker never is, and
   * decides about other records too.
   */
  private void addFlawedLeaders(List<StatusRange> all) {
    List<StatusRange> putBack =
        all.stream()
            .filter(range ->
                range.status() == RecordStatus.RESTORED
                    && range.records() == range.offsets().size())
            .toList();
    Set<Integer> brokers = ledger.flawedLeaders(SavedStatuses.offsets(putBack));
    history.observations().hints().flawed().of(id).forEach(flaw -> brokers.add(flaw.broker()));
    if (!brokers.isEmpty()) {
      addUnknown(UnknownLoss.Cause.REPLICA_FLAWED, brokers);
    }
  }

  /** Whether a group had read more than any log had, as when a disk has lost its last writes. */
  private boolean onlyCommitShowsLoss() {
    List<RepairHistory.Election> elections = history.repairs().journalled(id);
    return !elections.isEmpty()
        && elections.stream().allMatch(election -> election.divergence().branches().isEmpty())
        && !history.repairs().affectedGroups().pastTruncation(id).isEmpty();
  }

  /** Whether an outage is known from its traces, and no controller's record shows how it ended. */
  private boolean onlyTraced(Outage outage) {
    return outage.external().isPresent()
        && outages.stream()
            .filter(other -> other.leaderEpoch() == outage.leaderEpoch())
            .flatMap(other -> other.external().stream())
            .allMatch(election -> election.elected().isEmpty());
  }

  /** Without its marker, a committed transaction loses the records that the leader has kept too. */
  private boolean mayHaveLostMarker() {
    boolean lostUnsaved =
        terms.getOrDefault(RecordTotals.Term.UNSAVED, 0L)
            > terms.getOrDefault(RecordTotals.Term.ABANDONED, 0L);
    if (!lostUnsaved && unknown.stream().noneMatch(loss -> loss.cause().truncatedUnseen())) {
      return false;
    }
    boolean anyWasOpen = history.repairs().abortedIn(id);
    for (Outage outage : outages) {
      // Only our own elections count the open transactions before a producer can end them.
      boolean uncounted =
          history.observations().hints().transactional(id)
              && !outage.change().byUs()
              && !outage.state().open();
      anyWasOpen |=
          uncounted || outage.impact().filter(impact -> impact.openTransactions() > 0).isPresent();
    }
    return anyWasOpen;
  }

  private boolean droppedAbortMarker() {
    for (Saved save : events.saves().keySet()) {
      List<Offsets> aborts = save.detail().flatMap(SavedContent.Detail::aborts).orElse(List.of());
      if (aborts.isEmpty()) {
        continue;
      }
      OffsetSet dropped = ledger.records(PartitionEvents.offsets(save)).intersect(ledger.dropped());
      long cut = dropped.isEmpty() ? -1 : dropped.withoutEpochs().ranges().get(0).from();
      if (aborts.stream().anyMatch(offsets -> offsets.from() <= cut && cut < offsets.to())) {
        return true;
      }
    }
    return false;
  }

  private void addUnread(Map<Integer, UnknownLoss.Cause> unread, OptionalLong from) {
    List<Integer> brokers = new ArrayList<>();
    unread.forEach((broker, cause) -> {
      addUnknown(cause, Set.of(broker));
      if (cause.alarming()) {
        brokers.add(broker);
      }
    });
    if (!brokers.isEmpty()) {
      gone.add(new Gone(from, OptionalLong.empty(), OptionalLong.empty(), brokers));
    }
  }

  private void addUnknown(UnknownLoss.Cause cause, Set<Integer> brokers) {
    unknown.add(new UnknownLoss(cause, Set.of(id.topic()), brokers));
    if (cause.alarming() && brokers.isEmpty()) {
      gone.add(Gone.somewhere(OptionalLong.empty()));
    }
  }

  private void count(RecordTotals.Term term, long offsets) {
    if (offsets > 0) {
      terms.merge(term, offsets, Long::sum);
    }
  }

  private void flag(RecordTotals.Flag flag, boolean holds) {
    if (holds) {
      flags.add(flag);
    }
  }
}
