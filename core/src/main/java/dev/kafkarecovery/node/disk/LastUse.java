package dev.kafkarecovery.node.disk;

import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Whether a directory is the one that its broker last ran on. A copy has the same IDs, but a leader
 * records its epoch before it takes a write.
 */
enum LastUse {
  /** It has an epoch in which the broker led until it stopped. */
  CONFIRMED,
  /** It was closed cleanly, and the broker was elected after that. */
  OUTDATED,
  /**
   * It was closed cleanly and lacks the last epoch, but the real directory can too. A cancelled
   * reassignment takes one epoch, and with ZooKeeper so does each new controller.
   */
  SUSPECT,
  /**
   * It was not closed, and each log that the broker led lacks several epochs, as in an old
   * snapshot. A broker that was elected when already dead mostly lacks only one.
   */
  BEHIND,
  /** The broker led nothing last, or it crashed and may have been elected when already dead. */
  UNKNOWN;

  /** Judges a directory by the logs that were scanned. Never blocks. */
  static LastUse of(DirectoryLogs disk, LastOutage outage) {
    IntSummaryStatistics missingEpochs = new IntSummaryStatistics();
    for (LastOutage.Led led : outage.led()) {
      for (DiskLog log : disk.logs().getOrDefault(led.id(), List.of())) {
        if (log.role() == DiskLog.Role.CURRENT && log.log(led.topicId()).isKnown()) {
          log.recordedEpoch().ifPresent(recorded -> missingEpochs.accept(led.epoch() - recorded));
        }
      }
    }
    if (missingEpochs.getCount() == 0) {
      return UNKNOWN;
    }
    if (missingEpochs.getMin() <= 0) {
      return CONFIRMED;
    }
    if (disk.closedCleanly()) {
      return missingEpochs.getMax() > 1 && disk.kraft() ? OUTDATED : SUSPECT;
    }
    // Loading a log removes the last epochs if no record was written in them.
    return missingEpochs.getMin() > 1 && disk.kraft() && !disk.running() ? BEHIND : UNKNOWN;
  }

  /**
   * Returns those directories of one broker that are taken for old copies. Naming a directory
   * outweighs {@link #SUSPECT}. One that was only found counts as a guess unless it is confirmed,
   * so {@link #BEHIND} adds nothing to that.
   *
   * @param configured whether the broker's configuration lists these very directories; may block
   */
  static List<DirectoryLogs> oldCopies(
      StoppedBroker broker,
      Function<DirectoryLogs, LastUse> use,
      Predicate<DirectoryLogs> named,
      BooleanSupplier configured) {

    List<DirectoryLogs> old = new ArrayList<>();
    for (DirectoryLogs disk : broker.disks()) {
      boolean refuted =
          switch (use.apply(disk)) {
            case OUTDATED -> true;
            case SUSPECT -> !named.test(disk);
            case BEHIND ->
                named.test(disk) && !anyConfirmed(broker, use) && !configured.getAsBoolean();
            case CONFIRMED, UNKNOWN -> false;
          };
      if (refuted) {
        old.add(disk);
      }
    }
    return old;
  }

  static boolean anyConfirmed(StoppedBroker broker, Function<DirectoryLogs, LastUse> use) {
    return broker.disks().stream().anyMatch(disk -> use.apply(disk) == CONFIRMED);
  }

  /** Why an old copy does not count, and what else could explain it. */
  static String uncertainty(DirectoryLogs disk) {
    return "%s may be an old copy: it lacks the broker's last leader epoch (as the real one would after %s, or once truncated)"
        .formatted(
            disk.directory().path(),
            disk.closedCleanly() ? "cancelled reassignments" : "an election of the dead broker");
  }
}
