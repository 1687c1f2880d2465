package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochTree;
import dev.kafkarecovery.cluster.LastSeen;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.plan.UncertainReplicas;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What one replica's log held.
 *
 * @param epochs newest first, as in {@link ReplicaLog#epochs}
 * @param committed the high watermark of a live replica; 0 for a disk, which may only guess it
 * @param localStart present if the offsets before it are only in tiered storage
 * @param flawed the offsets that its broker may not serve after a start
 * @param writtenAt when its broker last ran on the disk, if it may have missed an election
 * @param mayBePurgedBefore as in {@link ReplicaLog}
 */
public record LogReading(
    int broker,
    long start,
    long end,
    long committed,
    List<EpochEnd> epochs,
    List<Mark> marks,
    OptionalLong localStart,
    Optional<List<Offsets>> flawed,
    Optional<Instant> writtenAt,
    OptionalLong mayBePurgedBefore) {
  /** A disk can have hundreds of epochs, of which the shared older ones tell nothing. */
  private static final int RECENT_EPOCHS = 4;

  /** How far a reading can be trusted. */
  public enum Mark {
    ON_DISK,
    /** Its broker could not be read, and this is what was last seen of it. */
    REMEMBERED,
    /** The directory may be an old copy, or was still being written. */
    UNCONFIRMED,
    DAMAGED,
    /** It was in sync, and is gone or lacks what another log has as committed. */
    SHRUNK,
    /** Its disk shows that no power cut has taken unflushed records. */
    FLUSHED,
    /** It begins inside a segment, which only a deliberate deletion causes. */
    TRIMMED,
    /** Offsets may outnumber records. */
    SPARSE,
    /** It has {@link ReplicaLog#mayBeCleanedBefore}. */
    COMPACTED,
    /** It has flaws, and each is {@link LogFlaw#repairable}. */
    REPAIRABLE,
    /** Its broker misstates where an epoch ends, so that followers truncate too little. */
    EPOCHS_LOST
  }

  /** Returns the reading of a replica; empty if it is unknown what it holds. */
  static Optional<LogReading> of(PartitionState partition, Replica replica, ElectionSources disks) {
    if (replica.latestLog().isEmpty() && !replica.log().isUnknown(Reason.NO_REPLICA)) {
      return Optional.empty();
    }
    ReplicaLog log =
        replica
            .latestLog()
            .orElseGet(() -> new ReplicaLog(0, 0, List.of(), 0, OptionalLong.empty()));
    List<Offsets> flawed = new ArrayList<>();
    for (LogFlaw flaw : replica.flaws()) {
      if (flaw.seen()) {
        flawed.add(new Offsets(flaw.from(), flaw.to()));
      }
    }
    boolean lastInSync = partition.offline() && partition.wasInSync(replica.broker());
    return Optional.of(
        new LogReading(
            replica.broker(),
            log.startOffset(),
            log.endOffset(),
            replica.online() ? Math.min(log.highWatermark(), log.endOffset()) : 0,
            telling(partition, log),
            marks(partition, replica, disks),
            log.localStartOffset(),
            flawed.isEmpty() ? Optional.empty() : Optional.of(flawed),
            replica.onDisk() && !lastInSync
                ? disks.lastUsed(replica.broker(), log)
                : Optional.empty(),
            log.mayBePurgedBefore()));
  }

  /** Returns the recent epochs, and those that show where the log leaves each other one. */
  private static List<EpochEnd> telling(PartitionState partition, ReplicaLog log) {
    if (log.epochs().size() <= RECENT_EPOCHS) {
      return log.epochs();
    }
    long shared = log.endOffset();
    for (Replica other : partition.replicas()) {
      shared =
          Math.min(shared, Truncation.divergence(log, other.latestLog().orElse(log)).orElse(0));
    }
    int count = RECENT_EPOCHS;
    while (count < log.epochs().size() && log.epochs().get(count).endOffset() >= shared) {
      count++;
    }
    return List.copyOf(log.epochs().subList(0, count));
  }

  private static List<Mark> marks(
      PartitionState partition, Replica replica, ElectionSources disks) {
    List<Mark> marks = new ArrayList<>(2);
    if (replica.onDisk() || replica.lastSeen().filter(LastSeen::onDisk).isPresent()) {
      marks.add(Mark.ON_DISK);
    }
    if (replica.lastSeen().isPresent()) {
      marks.add(Mark.REMEMBERED);
    }
    // Only an offline partition can confirm a directory that nobody named.
    boolean unconfirmed =
        partition.offline()
            ? replica.guessed()
            : replica.onDisk() && disks.oldCopy(replica.broker()).isPresent();
    if (unconfirmed || replica.inUse()) {
      marks.add(Mark.UNCONFIRMED);
    }
    if (replica.latestLog().flatMap(ReplicaLog::epochsLost).isPresent()) {
      marks.add(Mark.EPOCHS_LOST);
    }
    // A disk beside a leader is not called damaged, and may still have had more than it shows.
    boolean mayHaveHadMore =
        replica.flaws().stream()
            .anyMatch(flaw -> flaw.kind() == LogFlaw.Kind.DAMAGE && !flaw.repairable());
    if (replica.damaged() || mayHaveHadMore) {
      marks.add(Mark.DAMAGED);
    }
    if (UncertainReplicas.shrunk(partition, replica)) {
      marks.add(Mark.SHRUNK);
    }
    if (replica
        .storage()
        .filter(disk -> disk.closedCleanly().isPresent() || disk.killedAtMs().isPresent())
        .isPresent()) {
      marks.add(Mark.FLUSHED);
    }
    if (replica.latestLog().flatMap(ReplicaLog::sparse).isPresent()) {
      marks.add(Mark.SPARSE);
    }
    if (replica.latestLog().filter(seen -> seen.mayBeCleanedBefore().isPresent()).isPresent()) {
      marks.add(Mark.COMPACTED);
    }
    if (replica.storage().flatMap(Replica.Storage::trimmed).isPresent()) {
      marks.add(Mark.TRIMMED);
    }
    List<LogFlaw> flaws = replica.flaws().stream().filter(LogFlaw::seen).toList();
    if (!flaws.isEmpty() && flaws.stream().allMatch(LogFlaw::repairable)) {
      marks.add(Mark.REPAIRABLE);
    }
    return List.copyOf(marks);
  }

  /** Returns the log of a replica that is created empty. */
  static LogReading empty() {
    return new LogReading(
        -1,
        0,
        0,
        0,
        List.of(),
        List.of(),
        OptionalLong.empty(),
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty());
  }

  LogReading withFlaws(List<Offsets> offsets) {
    return new LogReading(
        broker,
        start,
        end,
        committed,
        epochs,
        marks,
        localStart,
        Optional.of(offsets),
        writtenAt,
        mayBePurgedBefore);
  }

  boolean is(Mark mark) {
    return marks.contains(mark);
  }

  /** Whether its first record beyond another log is one of these. */
  boolean continuesIn(OffsetSet records, LogReading other) {
    long first = Math.max(start, divergence(other).orElse(0));
    return epochs.stream()
        .anyMatch(end -> end.endOffset() > first && records.contains(end.epoch(), first));
  }

  public int lastEpoch() {
    return epochs.isEmpty() ? ReplicaLog.NO_EPOCH : epochs.get(0).epoch();
  }

  /** Whether its records were deleted, and it has no epoch by which to truncate. */
  public boolean emptied() {
    return start == end && end > 0 && epochs.isEmpty();
  }

  boolean endsBefore(LogReading other) {
    return asLog().endsBefore(other.lastEpoch(), other.end);
  }

  /** Whether both are of one broker, and end in the same record. */
  boolean sameAs(LogReading other) {
    return broker == other.broker && !endsBefore(other) && !other.endsBefore(this);
  }

  /** Whether a later reading of the disk shows the same records, without this one's flaws. */
  boolean repairedIn(LogReading later) {
    boolean current =
        later.is(Mark.ON_DISK) && !later.is(Mark.REMEMBERED) && !later.is(Mark.UNCONFIRMED);
    return is(Mark.REPAIRABLE)
        && current
        && later.flawed.isEmpty()
        && sameAs(later)
        && start == later.start;
  }

  OptionalLong divergence(LogReading other) {
    return Truncation.divergence(asLog(), other.asLog());
  }

  private ReplicaLog asLog() {
    return new ReplicaLog(start, end, epochs, start, OptionalLong.empty());
  }

  OffsetSet records(EpochTree tree) {
    return tree.history(lastEpoch(), start, end);
  }

  /** Returns its offsets outside the flaws. A live replica may have flaws that it does not show. */
  OffsetSet soundOffsets() {
    return OffsetSet.plain(start, end).minusOffsets(Offsets.setOf(flawed.orElse(List.of())));
  }

  /** Returns the offsets that are missing between its segments. */
  OffsetSet holes() {
    return Offsets.setOf(
        flawed.orElse(List.of()).stream().filter(range -> range.to() < Long.MAX_VALUE).toList());
  }
}
