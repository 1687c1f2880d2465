package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads the stopped brokers' logs of a snapshot's partitions, all disks at once.
 *
 * @param peers the brokers whose logs are read only for offline partitions
 */
record SnapshotLogs(
    Collection<DiskReader> readers,
    Set<Integer> peers,
    DiskVerification verification,
    LastUses lastUses,
    WaitLimits waits,
    FailedDirectories failed) {

  /** Implements {@link BrokerDisks#addLogs}. */
  List<PartitionState> addTo(
      List<PartitionState> partitions,
      Set<Integer> live,
      DiskHints hints,
      List<MissingEvidence> gaps,
      DiskWait wait)
      throws InterruptedException {
    Deadline usual = Deadline.after(wait.limit());
    List<PartitionState> offline = partitions.stream().filter(PartitionState::offline).toList();
    Map<DiskReader, DiskReader.Scan> scans = new LinkedHashMap<>();
    Map<Integer, RecoveryDamage> damage = new TreeMap<>();
    Map<Integer, DiskReader> stopped = new TreeMap<>();
    for (DiskReader reader : readers) {
      if (live.contains(reader.broker()) && !failed.on(reader.broker())) {
        reader.markOutdated();
        gaps.add(reader.missing(MissingEvidence.LIVE));
      } else {
        stopped.put(reader.broker(), reader);
        List<PartitionState> wanted = peers.contains(reader.broker()) ? offline : partitions;
        if (live.contains(reader.broker())) {
          Set<TopicPartition> idle = failed.partitions(reader.broker());
          wanted = wanted.stream().filter(partition -> idle.contains(partition.id())).toList();
        }
        scans.put(
            reader,
            reader.startScan(wanted, hints, wait, verification.verifiesInFull(reader.broker())));
      }
    }
    for (Map.Entry<DiskReader, DiskReader.Scan> scan : scans.entrySet()) {
      DiskReader reader = scan.getKey();
      Optional<RecoveryDamage> scanned =
          reader.awaitScan(scan.getValue(), waits.limited(wait), gaps);
      waits.countIfLong(usual, scan.getValue().activity(), wait);
      scanned.ifPresent(found -> damage.put(reader.broker(), found));
      boolean current = reader.accept(lastUses, partitions, gaps);
      // Without a cluster, logs that are being written cannot be compared with each other.
      if (scanned.isEmpty() || !current || (reader.serving() && live.isEmpty())) {
        stopped.remove(reader.broker());
      }
    }
    stopped.values().removeIf(DiskReader::outdated);
    if (stopped.isEmpty()) {
      return partitions;
    }
    DiskHints known = hints.with(lastUses.flaws(stopped.values().iterator().next().stopped()));
    return partitions.stream()
        .map(partition -> withDamage(withLogs(partition, stopped, known), damage))
        .toList();
  }

  private static PartitionState withDamage(
      PartitionState partition, Map<Integer, RecoveryDamage> damage) {
    PartitionState marked = partition;
    for (Map.Entry<Integer, RecoveryDamage> disk : damage.entrySet()) {
      marked = disk.getValue().mark(disk.getKey(), marked);
    }
    return marked;
  }

  private static PartitionState withLogs(
      PartitionState partition, Map<Integer, DiskReader> stopped, DiskHints hints) {
    PartitionState read = withLogs(partition.replicas(), partition, stopped, hints);
    // A log's late start can be a hole only by what another disk shows, so all are read first.
    return hints.flaws().dependOnOtherLogs(partition.id())
        ? withLogs(partition.replicas(), read, stopped, hints)
        : read;
  }

  private static PartitionState withLogs(
      List<Replica> assigned,
      PartitionState partition,
      Map<Integer, DiskReader> stopped,
      DiskHints hints) {
    List<Replica> replicas = new ArrayList<>();
    for (Replica replica : assigned) {
      DiskReader reader = stopped.get(replica.broker());
      replicas.add(
          reader == null || replica.online()
              ? replica
              : reader.describe(replica, partition, hints));
    }
    for (DiskReader reader : stopped.values()) {
      if (!partition.offline()
          && assigned.stream().noneMatch(own -> own.broker() == reader.broker())) {
        Replica former = reader.stopped().describe(reader.broker(), partition, hints);
        if (former.onDisk()) {
          replicas.add(former);
        }
      }
    }
    return partition.withReplicas(replicas);
  }
}
