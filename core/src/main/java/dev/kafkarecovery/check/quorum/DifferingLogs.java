package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.Observations;
import dev.kafkarecovery.journal.SavedRanges;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.node.DiskDifferences;
import dev.kafkarecovery.node.DiskReplicas;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.operation.SalvageTarget;
import dev.kafkarecovery.operation.salvage.WholeLogs;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.store.FileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Saves {@link DiskDifferences} without a cluster. They are journalled, so that a later check
 * offers to restore what the leaders lack.
 *
 * @param logs opens the journals of a cluster ID
 */
public record DifferingLogs(Function<String, IncidentLog> logs) {
  /** Those that this incident has not saved, with a directory for them. */
  public DiskDifferences unsaved(DiskDifferences all) {
    if (all.tails().isEmpty()) {
      return all;
    }
    IncidentLog log = logs.apply(all.clusterId());
    SavedRanges saved = new SavedRanges(log.history());
    return new DiskDifferences(
        all.clusterId(),
        all.tails().stream().filter(tail -> !saved.hold(tail)).toList(),
        all.unread(),
        Optional.of(SalvageTarget.next(log, log.history(), Optional.empty())),
        all.differing());
  }

  /**
   * Journals the logs that differ or are damaged, so that the next leaders can be asked which of
   * their records they have.
   */
  public void journal(DiskDifferences found) {
    if (found.differing().isEmpty()) {
      return;
    }
    IncidentLog log = logs.apply(found.clusterId());
    Observations known = log.history().observations();
    try {
      log.record(
          found.differing().stream()
              .map(PartitionReading::withoutCluster)
              .filter(known::isNews)
              .map(IncidentEvent.Read::new)
              .toList());
    } catch (FileException e) {
      // A save fails for the same reason, and says so.
      DebugLog.failure("journalling the logs that differ", e);
    }
  }

  /**
   * Blocks. It reads running nodes too: one that waits for a quorum truncates once there is one.
   *
   * @param write false to only list the ranges, and check the directory
   * @param notCompared takes a clause for each disk that was not read in full
   * @throws SalvageException if the directory cannot be used, or fewer than two disks can
   */
  public WholeLogs.Result save(
      BrokerDisks disks,
      Collection<Broker> nodes,
      Path directory,
      boolean write,
      BooleanSupplier stop,
      Consumer<String> notCompared)
      throws InterruptedException {
    List<NodeDisk> read = new ArrayList<>();
    for (Broker node : nodes) {
      try {
        NodeDisk disk = WholeLogs.read(disks, node);
        disk.unread().stream().findFirst().ifPresent(notCompared);
        read.add(disk);
      } catch (SalvageException e) {
        notCompared.accept(String.valueOf(e.getMessage()));
      }
    }
    DiskDifferences all = DiskReplicas.of(read, any -> true).differences();
    if (read.size() < 2 && all.tails().isEmpty()) {
      throw new SalvageException(
          "the disks of at least two brokers are needed: name them with --log-dirs");
    }
    DiskDifferences found = unsaved(all);
    found
        .unread()
        .forEach(
            broker -> notCompared.accept("a log of broker %d cannot be read".formatted(broker)));
    try (Salvager salvager =
        new Salvager(directory, found.clusterId(), BrokerDisks.of(read)::readLog)) {
      if (write) {
        SalvageTarget.remember(directory, logs.apply(found.clusterId()));
        journal(found);
      }
      WholeLogs.Result result = WholeLogs.copy(found.tails(), salvager, write, stop);
      String place = directory.toAbsolutePath().toString();
      logs.apply(found.clusterId())
          .record(
              salvager.takeContents().stream()
                  .map(content -> new IncidentEvent.Saved(content, place))
                  .toList());
      return result;
    }
  }
}
