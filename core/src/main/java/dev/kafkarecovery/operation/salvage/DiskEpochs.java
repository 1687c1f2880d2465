package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.DecidedRecords;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica.Batches;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.salvage.HoleSearch;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.TruncatedRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Compares the epochs of a disk's batches with those of its leader. Logs that end in the same epoch
 * differ before it if one of them failed to truncate.
 *
 * @param shared what the disk and the leader have in common by their last epochs
 */
record DiskEpochs(HoleSearch search, TruncatedRange shared, ReplicaLog disk) {

  /**
   * Where a disk has other records than its leader.
   *
   * @param from {@link Long#MAX_VALUE} if nowhere
   * @param replaced the offsets at which the disk may have the right ones
   */
  record Difference(long from, List<Offsets> replaced) {}

  /** Reads the disk once, and only where its recorded epochs disagree with the leader. Blocks. */
  Difference compare(Batches leader, DecidedRecords decided) throws InterruptedException {
    Batches recorded = recorded();
    List<EpochRange> doubtful = recorded.differingFrom(leader);
    List<EpochRange> runs =
        new ArrayList<>(new OffsetSet(recorded.epochs()).minus(new OffsetSet(doubtful)).ranges());
    for (EpochRange part : doubtful) {
      runs.addAll(read(part));
    }
    runs.sort(Comparator.comparingLong(EpochRange::from));
    Batches own = new Batches(shared.broker(), runs);
    List<Offsets> differing = new ArrayList<>();
    own.differingFrom(leader).forEach(part -> differing.add(new Offsets(part.from(), part.to())));
    if (differing.isEmpty()) {
      return new Difference(Long.MAX_VALUE, List.of());
    }
    boolean diskIsWrong = decided.wrong(own, leader).equals(Optional.of(own));
    return new Difference(differing.get(0).from(), diskIsWrong ? List.of() : differing);
  }

  /** Returns the disk's epochs within the shared offsets. */
  private Batches recorded() {
    List<EpochRange> runs = new ArrayList<>();
    long from = shared.from();
    for (int i = disk.epochs().size() - 1; i >= 0; i--) {
      EpochEnd end = disk.epochs().get(i);
      long to = Math.min(end.endOffset(), shared.to());
      if (from < to) {
        runs.add(new EpochRange(end.epoch(), from, to));
        from = to;
      }
    }
    return new Batches(shared.broker(), runs);
  }

  private List<EpochRange> read(EpochRange part) throws InterruptedException {
    TruncatedRange range = shared.on(shared.broker(), part.from(), part.to());
    return search.gaps(range, new ArrayList<>());
  }
}
