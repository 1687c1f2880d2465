package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.PartitionState;
import java.util.List;
import java.util.Optional;

/**
 * Whether a directory is the one that its broker last ran on. One that the broker has moved away
 * from keeps its IDs. But a leader records its epoch before it takes a write, and the partition's
 * epoch rises by one when it loses its last leader.
 */
enum LastUse {
  /** It has the epoch in which the broker last led a partition that is still offline. */
  CONFIRMED,
  /** It was closed cleanly, and the broker was elected after that. */
  OUTDATED,
  /**
   * It was closed cleanly and lacks the last epoch, but the real directory can too. A cancelled
   * reassignment takes one epoch, and with ZooKeeper so does each new controller.
   */
  SUSPECT,
  /** The broker led nothing last, or it crashed and may have been elected when already dead. */
  UNKNOWN;

  /** Judges a directory by the logs that were scanned. Never blocks. */
  static LastUse of(DirectoryLogs disk, List<PartitionState> partitions) {
    int missingEpochs = 0;
    for (PartitionState partition : partitions) {
      if (!partition.ledLastBy(disk.broker())) {
        continue;
      }
      for (DiskLog log : disk.logs().getOrDefault(partition.id(), List.of())) {
        Optional<Integer> recorded = log.recordedEpoch();
        boolean current =
            log.role() == DiskLog.Role.CURRENT && log.log(partition.topicId()).isKnown();
        if (current && recorded.isPresent()) {
          if (recorded.get() >= partition.leaderEpoch() - 1) {
            return CONFIRMED;
          }
          missingEpochs = Math.max(missingEpochs, partition.leaderEpoch() - 1 - recorded.get());
        }
      }
    }
    if (missingEpochs == 0 || !disk.closedCleanly()) {
      return UNKNOWN;
    }
    return missingEpochs > 1 && disk.kraft() ? OUTDATED : SUSPECT;
  }

  /** Resolves {@link #SUSPECT}: such a directory counts only if the operator has named it. */
  LastUse given(boolean named) {
    if (this != SUSPECT) {
      return this;
    }
    return named ? UNKNOWN : OUTDATED;
  }

  /** Why an {@link #OUTDATED} directory does not count. */
  static String uncertainty(DirectoryLogs disk) {
    return "%s may be an old copy: it lacks the broker's last leader epoch, unless cancelled reassignments raised that"
        .formatted(disk.directory().path());
  }
}
