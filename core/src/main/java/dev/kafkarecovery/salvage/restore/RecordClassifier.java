package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.salvage.KnownRecords;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SalvagedRecords;
import dev.kafkarecovery.salvage.SpillMap;
import dev.kafkarecovery.salvage.StatusRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Decides about the salvaged records of one source partition, which it must see in order. */
final class RecordClassifier implements AutoCloseable {
  private final RestoreTask task;
  private final RestoreTask.Source source;
  private final TargetLog log;
  private final boolean home;
  private final EarlierDroppedRecords abandonment;

  /** A record can be saved twice if it was resent or restored in a later leader epoch. */
  private final boolean severalEpochs;

  /** The first records of cut transactions, which the leader has or had. */
  private final PositionSet heads = new PositionSet();

  /** Those of the first records that lie before the histories diverge. */
  private final PositionSet sharedHeads = new PositionSet();

  private final PositionSet takenPositions = new PositionSet();
  private final SpillMap takenSequences = new SpillMap();
  private final List<RecordStatus> uncertainties = new ArrayList<>();

  RecordClassifier(
      RestoreTask task, RestoreTask.Source source, List<RangeOutline> ranges, TargetLog log) {
    this.task = task;
    this.source = source;
    this.log = log;
    home = task.home().equals(Optional.of(source));
    abandonment =
        new EarlierDroppedRecords(
            ranges, source, home ? log.epochEnds.navigableKeySet() : new TreeSet<>());
    severalEpochs =
        ranges.stream().flatMap(range -> range.epochEnds.keySet().stream()).distinct().count() > 1;
  }

  /** Visits the records in the order of a restore; returns how many replicas' copies it merged. */
  long forEachRecord(Consumer<SalvagedRecord> visitor) {
    if (severalEpochs && !log.restored.isEmpty()) {
      try (SalvagedRecords records = SalvagedRecords.ofVerified(source.salvage())) {
        records.forEachRemaining(record -> {
          if (log.restored.contains(record.position())) {
            take(record);
          }
        });
      }
    }
    Deque<SplitTransactions> splits = new ArrayDeque<>(home ? log.splits : List.of());

    try (SalvagedRecords records = SalvagedRecords.ofVerified(source.salvage());
        PositionSet visited = new PositionSet()) {

      while (records.hasNext()) {
        SalvagedRecord record = records.next();
        while (!splits.isEmpty() && comesAfter(splits.getFirst(), record)) {
          visitHeads(splits.removeFirst(), visited, visitor);
        }
        if (record.truncated() && !record.kind().marker() && !heads.contains(record.position())) {
          if (!splits.isEmpty()) {
            visited.add(record.position());
          }
          visitor.accept(home ? log.markers.resolve(record) : record);
        }
      }
      splits.forEach(split -> visitHeads(split, visited, visitor));
      return records.duplicates();
    }
  }

  private boolean comesAfter(SplitTransactions split, SalvagedRecord record) {
    return split.precedes(record)
        || (split.continuesWith(record) && log.hasOriginal(record.position()));
  }

  /** Leaves out those that were visited as part of another save. */
  private void visitHeads(
      SplitTransactions split, PositionSet visited, Consumer<SalvagedRecord> visitor) {
    split.forEachFirstRecord(record -> {
      if (!visited.contains(record.position())) {
        visited.add(record.position());
        heads.add(record.position());
        if (split.shares(record)) {
          sharedHeads.add(record.position());
        }
        visitor.accept(record);
      }
    });
  }

  RecordDecision judge(SalvagedRecord record) {
    RecordStatus found = find(record);

    // The leader may have aborted any other transaction that it has.
    boolean readable = record.kind() == Kind.PLAIN || heads.contains(record.position());
    if (severalEpochs && found == RecordStatus.NOT_TRUNCATED && readable) {
      // A later election has brought the original back, so a saved copy of it is a duplicate.
      takenPositions.add(record.position());
    }
    if (found != RecordStatus.PENDING && found != RecordStatus.POSSIBLY_RESENT) {
      return new RecordDecision(record, found, /* send= */ false);
    }
    // Before the risks: in a replayed log, a newer value of the key does not make up for the
    // record.
    if (task.ordered() && log.writtenSince() && record.kind() != Kind.ABORTED) {
      return new RecordDecision(record, RecordStatus.OUT_OF_ORDER, /* send= */ false);
    }
    collectUncertainties(record, found);
    for (RecordStatus uncertainty : uncertainties) {
      if (!task.options().included().contains(uncertainty)) {
        return new RecordDecision(record, uncertainty, /* send= */ false);
      }
    }
    if (task.withheld()) {
      return new RecordDecision(record, RecordStatus.APPLICATION_STATE, /* send= */ false);
    }

    Optional<Position> resumeAfter = task.options().resumeAfter();
    if (resumeAfter.isPresent() && record.position().compareTo(resumeAfter.get()) <= 0) {
      return new RecordDecision(
          record,
          journalled(record) ? RecordStatus.RESTORED : RecordStatus.PENDING,
          /* send= */ false);
    }
    if (!task.selects(record.broker())) {
      return new RecordDecision(record, RecordStatus.PENDING, /* send= */ false);
    }
    if (severalEpochs) {
      take(record);
    }
    return new RecordDecision(
        record,
        uncertainties.isEmpty() ? RecordStatus.PENDING : uncertainties.get(0),
        /* send= */ true);
  }

  /** How the target already has this record; PENDING if it does not. */
  private RecordStatus find(SalvagedRecord record) {
    Position position = record.position();
    boolean head = sharedHeads.contains(position);
    RecordStatus resent =
        home && !head ? log.resends.orElseThrow().judge(record) : RecordStatus.PENDING;
    if (log.restored.contains(position)) {
      return RecordStatus.RESTORED;
    }
    if (home
        && log.incomplete()
        && journalled(record)
        && !task.options().included().contains(RecordStatus.REMOVED_SINCE)) {
      return RecordStatus.REMOVED_SINCE;
    }
    if (head || (home && log.hasOriginal(position) && !lostInside(record))) {
      return log.splits.stream().anyMatch(split -> split.hides(record))
              || (!head && log.hidesOriginal(record))
          ? RecordStatus.PENDING
          : RecordStatus.NOT_TRUNCATED;
    }
    boolean expired =
        position.offset() < log.logStart()
            && source.known().served().contains(position.leaderEpoch(), position.offset());
    if (home && expired) {
      return RecordStatus.NOT_TRUNCATED;
    }
    return duplicate(record) ? RecordStatus.DUPLICATE : resent;
  }

  /**
   * Whether a compacted leader lacks a record of its own history. Behind a hole that includes
   * cleaned tombstones, which have to follow the restored values.
   */
  private boolean lostInside(SalvagedRecord record) {
    Position at = record.position();
    KnownRecords known = source.known();
    boolean onlyCleaned =
        known.served().contains(at.leaderEpoch(), at.offset())
            && !known.revived().contains(at.leaderEpoch(), at.offset())
            && known.holes().before(at.offset()).isEmpty();
    boolean committed = record.kind() == Kind.PLAIN || record.kind() == Kind.COMMITTED;
    return committed && !onlyCleaned && log.lacksVersion(record);
  }

  private void collectUncertainties(SalvagedRecord record, RecordStatus found) {
    uncertainties.clear();
    if (record.kind() == Kind.ABORTED) {
      uncertainties.add(RecordStatus.ABORTED);
    }

    KeyVersions.Version version = log.keys.of(record, log.firstWritten(record));
    if (version == KeyVersions.Version.NEWER) {
      uncertainties.add(RecordStatus.NEWER_VALUE);
    } else if (version == KeyVersions.Version.NONE && log.tombstonesMayBeGone()) {
      uncertainties.add(RecordStatus.POSSIBLY_DELETED);
    }
    // A newer value comes first, since it leaves the operator nothing to decide.
    if (abandonment.covers(record.position())) {
      uncertainties.add(RecordStatus.ABANDONED);
    }
    // A record whose outcome is still to come stops its partition.
    if (record.kind() == Kind.OPEN && !log.markers.awaited(record)) {
      uncertainties.add(RecordStatus.OPEN_TRANSACTION);
    }
    if (found == RecordStatus.POSSIBLY_RESENT || (home && copyMayBeDeleted(record.position()))) {
      uncertainties.add(RecordStatus.POSSIBLY_RESENT);
    }
  }

  /**
   * Whether the leader may have had a record, or its retry, among those that it has deleted. A late
   * save does not know where the elected log ended, so the log and the journal come before it.
   */
  private boolean copyMayBeDeleted(Position position) {
    if (source.known().mayBePurged(position.leaderEpoch(), position.offset())) {
      return true;
    }
    if (source.known().skipped(position.leaderEpoch(), position.offset(), log.logStart())) {
      return false;
    }
    if (!log.deletedSince()) {
      return log.overtook(position.offset());
    }
    if (position.offset() < log.logStart() || position.leaderEpoch() < 0) {
      return true;
    }
    String topicId = task.topic().orElseThrow().topicId();
    long parted =
        source.elections().stream()
            .filter(election ->
                election.topicId().equals(topicId) && election.epoch() >= position.leaderEpoch())
            .mapToLong(Divergence::lowest)
            .min()
            .orElse(0);
    Map.Entry<Integer, Long> older = log.epochEnds.floorEntry(position.leaderEpoch());
    OffsetSet lastDeleted = source.known().served().from(log.logStart() - 1).before(log.logStart());
    boolean deletedOnlyOlder =
        (older != null && older.getValue() >= log.logStart())
            || lastDeleted
                .newest()
                .filter(last -> last.epoch() <= position.leaderEpoch())
                .isPresent();
    return parted < log.logStart() && !deletedOnlyOlder;
  }

  private boolean journalled(SalvagedRecord record) {
    Position at = record.position();
    for (StatusRange range : source.restored()) {
      if (range.leaderEpoch() == at.leaderEpoch()
          && range.fromOffset() <= at.offset()
          && at.offset() < range.toOffset()) {
        return !range.mixed()
            || (record.kind() != Kind.ABORTED && log.keys.of(record) != KeyVersions.Version.NEWER);
      }
    }
    return false;
  }

  private boolean duplicate(SalvagedRecord record) {
    for (Position origin : log.origins(record)) {
      if (origin.partition().equals(source.id())
          && !OriginHeaders.inherited(record)
          && (log.restored.contains(origin) || takenPositions.contains(origin))) {
        return true;
      }
    }
    if (!severalEpochs || record.producerId() < 0 || !Fingerprint.provesRetry(record)) {
      return false;
    }
    Fingerprint sent = Fingerprint.of(record).sentAs(record);
    return takenSequences.get(sent.high(), sent.low()) != 0;
  }

  private void take(SalvagedRecord record) {
    takenPositions.add(record.position());
    if (record.producerId() >= 0) {
      Fingerprint sent = Fingerprint.of(record).sentAs(record);
      takenSequences.put(sent.high(), sent.low(), 1);
    }
  }

  @Override
  public void close() {
    heads.close();
    sharedHeads.close();
    takenPositions.close();
    takenSequences.close();
  }
}
