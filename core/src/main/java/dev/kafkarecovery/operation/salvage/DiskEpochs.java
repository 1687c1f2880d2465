package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica.Batches;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.salvage.HoleSearch;
import dev.kafkarecovery.salvage.TruncatedRange;
import java.util.ArrayList;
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
   * Returns the disk's batches if any differs from the leader's. Until one does, the disk is read
   * only where its recorded epochs disagree. Blocks.
   */
  Optional<Batches> ifDifferentFrom(Batches leader) throws InterruptedException {
    for (EpochRange doubtful : recorded().differingFrom(leader)) {
      if (!read(doubtful.from(), doubtful.to()).differingFrom(leader).isEmpty()) {
        return Optional.of(read(shared.from(), shared.to()));
      }
    }
    return Optional.empty();
  }

  /** The oldest epoch stands for all earlier ones too, which a checkpoint may have lost. */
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

  private Batches read(long from, long to) throws InterruptedException {
    int broker = shared.broker();
    TruncatedRange part =
        new TruncatedRange(
            shared.partition(), shared.topicId(), broker, broker, from, to, disk.endOffset());
    return new Batches(broker, search.gaps(part, new ArrayList<>()));
  }
}
