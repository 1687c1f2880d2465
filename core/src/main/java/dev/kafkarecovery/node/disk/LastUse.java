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
  /** The broker led nothing last, or it crashed and may have been elected when already dead. */
  UNKNOWN;

  /**
   * Judges a directory by the logs that were scanned. Never blocks.
   *
   * @param named whether the operator named it. One more epoch then proves nothing against it,
   *     since a cancelled reassignment takes one
   */
  static LastUse of(DirectoryLogs disk, List<PartitionState> partitions, boolean named) {
    boolean ledLater = false;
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
          ledLater |=
              !named || !PartitionState.sameOutage(recorded.get() + 1, partition.leaderEpoch());
        }
      }
    }
    return ledLater && disk.closedCleanly() ? OUTDATED : UNKNOWN;
  }

  /** Why an {@link #OUTDATED} directory does not count. */
  static String uncertainty(DirectoryLogs disk) {
    return "%s may be an old copy: it lacks the broker's last leader epoch"
        .formatted(disk.directory().path());
  }

  /**
   * Whether a directory that the operator named can be shown to be old. With ZooKeeper, each new
   * controller raises the epochs of offline partitions, so the real directory can look old too.
   */
  static boolean canRefute(DirectoryLogs disk) {
    return disk.closedCleanly() && disk.kraft();
  }
}
