package dev.kafkarecovery.disk;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The supplied log directories of one broker, and what they hold together. */
record StoppedBroker(List<BrokerDisk> disks) {
  StoppedBroker {
    disks = List.copyOf(disks);
  }

  /** With one more directory; one that is given twice counts once. */
  StoppedBroker with(BrokerDisk disk) {
    return new StoppedBroker(
        Stream.concat(disks.stream().filter(one -> !one.key().equals(disk.key())), Stream.of(disk))
            .toList());
  }

  StoppedBroker reopened() {
    return new StoppedBroker(disks.stream().map(BrokerDisk::reopened).toList());
  }

  /** Scans a partition's folders. Blocks while a disk hangs. */
  void scan(TopicPartition id, String topicId, DiskHints hints) {
    folders(id)
        .forEach(log -> log.scan(topicId, Optional.ofNullable(hints.tiered().get(id.topic()))));
  }

  /** The current folders; only without any the stray ones, and then the unfinished copies. */
  private List<DiskLog> folders(TopicPartition id) {
    List<DiskLog> all = new ArrayList<>(1);
    for (BrokerDisk disk : disks) {
      all.addAll(disk.logs().getOrDefault(id, List.of()));
    }
    if (all.size() < 2) {
      return all;
    }
    all.sort(Comparator.comparing(DiskLog::role));
    return all.stream().filter(log -> log.role() == all.get(0).role()).toList();
  }

  /** The newest log: a directory that failed can have more than the one that took its place. */
  Optional<DiskLog> newest(TopicPartition id, String topicId) {
    return folders(id).stream()
        .max(
            Comparator.comparing(
                (DiskLog log) -> log.log(topicId).asOptional(),
                Comparator.comparingInt(
                        (Optional<ReplicaLog> log) -> log.map(ReplicaLog::lastEpoch).orElse(-2))
                    .thenComparingLong(log -> log.map(ReplicaLog::endOffset).orElse(0L))));
  }

  /** The replica with what the disks hold of it; unchanged while a folder is not scanned. */
  Replica describe(Replica replica, PartitionState partition, DiskHints hints) {
    if (!folders(partition.id()).stream().allMatch(DiskLog::scanned)) {
      return replica;
    }
    Optional<DiskLog> newest = newest(partition.id(), partition.topicId());
    boolean mayBeElsewhere = partition.offline() && disks.size() < hints.logDirsPerBroker();
    if (newest.isEmpty() || (newest.get().role() != DiskLog.Role.CURRENT && mayBeElsewhere)) {
      return replica.withLog(absent(partition.id(), hints));
    }
    DiskLog folder = newest.get();
    Observed<ReplicaLog> log = folder.log(partition.topicId());
    Replica.State state =
        folder.damage().isEmpty() ? Replica.State.ON_DISK : Replica.State.ON_DISK_DAMAGED;
    return log.isKnown()
        ? replica.withLog(state, log).withStorage(Optional.of(folder.storage()))
        : replica.withLog(log);
  }

  /** A log without a folder is gone, or it is in a directory that was not supplied. */
  private Observed<ReplicaLog> absent(TopicPartition id, DiskHints hints) {
    for (BrokerDisk disk : disks) {
      // Kafka stops rewriting the high watermarks of a directory that was drained.
      if (disk.logs().isEmpty()
          ? disk.checkpoints().recoveryPoints().offset(id).isPresent()
          : disk.checkpoints().list(id)) {
        return Observed.unknown(
            Reason.NO_REPLICA, "its partition directory was deleted from " + disk.directory());
      }
    }
    if (disks.size() < hints.logDirsPerBroker()) {
      return Observed.unknown(
          Reason.NOT_SUPPLIED,
          "%d supplied; live brokers have %d".formatted(disks.size(), hints.logDirsPerBroker()));
    }
    return disks.stream().anyMatch(disk -> disk.checkpoints().blank())
        ? Observed.unknown(
            Reason.NO_REPLICA,
            "no supplied log directory contains this partition; if the broker has"
                + " others, supply them too")
        : Observed.unknown(Reason.NOT_SUPPLIED, "");
  }

  Stream<String> damage() {
    return logs().flatMap(log -> log.damage().stream());
  }

  Stream<String> ignored() {
    return Stream.concat(
        disks.stream().flatMap(disk -> disk.ignored().stream()),
        logs().flatMap(log -> log.ignored().stream()));
  }

  Stream<DiskLog> logs() {
    return disks.stream().flatMap(disk -> disk.logs().values().stream()).flatMap(List::stream);
  }

  /** Scans the folders of many partitions, those of each directory together. */
  void scan(List<PartitionState> partitions, DiskHints hints) {
    record Wanted(DiskLog log, PartitionState partition) {}
    partitions.stream()
        .flatMap(
            one ->
                folders(one.id()).stream()
                    .filter(log -> !log.scanned())
                    .map(log -> new Wanted(log, one)))
        .collect(Collectors.groupingBy(one -> one.log().folder().host()))
        .forEach(
            (host, wanted) ->
                host.batch(
                    wanted,
                    one ->
                        one.log()
                            .scan(
                                one.partition().topicId(),
                                Optional.ofNullable(
                                    hints.tiered().get(one.partition().id().topic())))));
  }
}
