package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** The supplied log directories of one broker, and what they hold together. */
record StoppedBroker(List<DirectoryLogs> disks) {

  StoppedBroker {
    disks = List.copyOf(disks);
  }

  /** With one more directory; one that is given twice counts once. */
  StoppedBroker with(DirectoryLogs disk) {
    List<DirectoryLogs> all = new ArrayList<>(disks);
    all.removeIf(known -> known.key().equals(disk.key()));
    all.add(disk);
    return new StoppedBroker(all);
  }

  StoppedBroker reopened(SegmentCaches caches) {
    return new StoppedBroker(disks.stream().map(disk -> disk.reopened(caches)).toList());
  }

  /** Scans a partition's folders. Blocks while a disk hangs. */
  void scan(TopicPartition id, String topicId, DiskHints hints) {
    folders(id)
        .forEach(log -> log.scan(topicId, Optional.ofNullable(hints.tiered().get(id.topic()))));
  }

  /** Whether the directories show that their broker has not served since that reading of them. */
  boolean idleSince(StoppedBroker earlier) {
    return disks.stream().noneMatch(DirectoryLogs::mayServe)
        && lastServed().equals(earlier.lastServed());
  }

  /** Never blocks. */
  List<Long> lastServed() {
    return disks.stream().map(disk -> disk.servedAtSecond()).sorted().toList();
  }

  boolean scanned(TopicPartition id) {
    return folders(id).stream().allMatch(DiskLog::scanned);
  }

  /** The current folders first. */
  private List<DiskLog> folders(TopicPartition id) {
    List<DiskLog> all = new ArrayList<>(1);
    for (DirectoryLogs disk : disks) {
      all.addAll(disk.logs().getOrDefault(id, List.of()));
    }
    all.sort(Comparator.comparing(DiskLog::role));
    return all;
  }

  /** The newest log: a directory that failed can have more than the one that took its place. */
  Optional<DiskLog> newest(TopicPartition id, String topicId) {
    Comparator<Optional<ReplicaLog>> byEpoch =
        Comparator.comparingInt(log -> log.map(ReplicaLog::lastEpoch).orElse(-2));
    Comparator<Optional<ReplicaLog>> byEpochAndEnd =
        byEpoch.thenComparingLong(log -> log.map(ReplicaLog::endOffset).orElse(0L));
    return folders(id).stream()
        .max(Comparator.comparing(folder -> folder.log(topicId).asOptional(), byEpochAndEnd));
  }

  /** A broker's replica by the disks alone, whether or not it is assigned. */
  Replica describe(int broker, PartitionState partition, DiskHints hints) {
    Observed<ReplicaLog> unread = Observed.unknown(Reason.NOT_LIVE, "");
    return describe(new Replica(broker, Replica.State.NOT_LIVE, unread), partition, hints);
  }

  /** The replica with what the disks hold of it; unchanged while a folder is not scanned. */
  Replica describe(Replica replica, PartitionState partition, DiskHints hints) {
    if (!scanned(partition.id())) {
      return replica;
    }
    for (DiskLog folder : folders(partition.id())) {
      if (folder.role() == DiskLog.Role.CURRENT
          && folder.log(partition.topicId()).isUnknown(Reason.FAILED)) {
        // Another folder must not stand in for the one that Kafka loads.
        return replica.withLog(folder.log(partition.topicId()));
      }
    }
    Optional<DiskLog> newest = newest(partition.id(), partition.topicId());
    boolean mayBeElsewhere = partition.offline() && disks.size() < hints.logDirsPerBroker();
    if (newest.isEmpty() || (newest.get().role() != DiskLog.Role.CURRENT && mayBeElsewhere)) {
      return replica.withLog(absent(partition.id(), hints));
    }
    DiskLog folder = newest.get();
    Observed<ReplicaLog> log = folder.log(partition.topicId());
    if (!(log instanceof Observed.Known<ReplicaLog> known)) {
      return replica.withLog(log);
    }
    List<LogFlaw> flaws = folderFlaws(folder, known.value(), partition);
    flaws.addAll(folder.plain().flaws(hints.tiered().getOrDefault(partition.id().topic(), true)));
    hints.flaws().before(partition, replica.broker(), known.value()).ifPresent(flaws::add);
    if (partition.offline() && !folder.damage().isEmpty() && hasGapButNoHole(flaws)) {
      // A live replica can explain the gaps, and the log must count as damaged all the same.
      String damage = folder.damage().iterator().next();
      flaws.add(LogFlaw.onwards(known.value().endOffset(), LogFlaw.Kind.HOLE, damage));
    }
    // A log that Kafka would not load says so in its storage, and lacks no record for that.
    boolean mayLackRecords =
        flaws.stream().filter(LogFlaw::seen).count()
            > (folder.storage().notLoadable().isPresent() ? 1 : 0);
    boolean intact = folder.damage().isEmpty() && !(mayLackRecords && partition.offline());

    long start = known.value().startOffset();
    long deletedEnd = deletedEnd(partition, known.value());
    Replica.Dated dated = folder.plain().dated(start, deletedEnd);
    // Until the deleted batches are dated, they may be as new as any of the log.
    boolean undated = !folder.plain().undated(start, deletedEnd).isEmpty();
    OptionalLong deleted =
        folder.plain().newestTimestamp(start, undated ? Long.MAX_VALUE : deletedEnd);
    boolean compacted = hints.compacted().contains(partition.id().topic());
    Replica described =
        replica
            .withLog(
                intact ? Replica.State.ON_DISK : Replica.State.ON_DISK_DAMAGED,
                Observed.known(folder.withCleaner(known.value(), compacted)))
            .withStorage(
                Optional.of(
                    folder
                        .storage()
                        .onDisk(
                            deleted,
                            dated,
                            folder.plain().shutDown(),
                            folder.plain().killedAtMs())));
    for (LogFlaw flaw : flaws) {
      described = described.withFlaw(flaw);
    }
    return described;
  }

  private static boolean hasGapButNoHole(List<LogFlaw> flaws) {
    List<LogFlaw.Kind> kinds = flaws.stream().map(LogFlaw::kind).toList();
    return kinds.contains(LogFlaw.Kind.GAP) && !kinds.contains(LogFlaw.Kind.HOLE);
  }

  /** A plain log is the one current folder. Kafka never loads a stray one beside it. */
  private List<LogFlaw> folderFlaws(DiskLog read, ReplicaLog log, PartitionState partition) {
    List<LogFlaw> flaws = new ArrayList<>();
    Optional<String> notLoaded =
        read.role() == DiskLog.Role.FUTURE
            ? Optional.of(read.folder() + " is an unfinished copy")
            : read.storage().notLoadable();
    notLoaded.ifPresent(
        why -> flaws.add(LogFlaw.onwards(log.startOffset(), LogFlaw.Kind.FOLDER, why)));
    for (DiskLog other : folders(partition.id())) {
      if (!other.equals(read) && other.role() != DiskLog.Role.STRAY) {
        long end =
            other.log(partition.topicId()).asOptional().map(ReplicaLog::endOffset).orElse(0L);
        flaws.add(
            LogFlaw.onwards(
                end, LogFlaw.Kind.FOLDER, other.folder() + " is a second folder of this log"));
      }
    }
    return flaws;
  }

  /** A log without a folder is gone, or it is in a directory that was not supplied. */
  private Observed<ReplicaLog> absent(TopicPartition id, DiskHints hints) {
    for (DirectoryLogs disk : disks) {
      if (disk.checkpointed(id)) {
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
    List<DiskLog> logs = scanOnce(partitions, hints);
    for (int round = 0; round < DiskLog.RESCANS && forgetMoved(logs); round++) {
      logs = scanOnce(partitions, hints);
    }
  }

  /** Lists the logs with faults again, and returns whether any has to be scanned again. */
  private static boolean forgetMoved(List<DiskLog> logs) {
    Map<Path, DiskFile> listings = new HashMap<>();
    boolean any = false;
    for (DiskLog log : logs.stream().filter(DiskLog::unconfirmedFaults).toList()) {
      DiskFile directory = log.folder().parent();
      try {
        DiskFile now = listings.get(directory.path());
        if (now == null) {
          now = directory.tree();
          listings.put(directory.path(), now);
        }
        any |= log.forgetIfMoved(now.resolve(log.folder().name()));
      } catch (IOException e) {
        DebugLog.failure("listing a faulty log again", e);
      }
    }
    return any;
  }

  /** Returns the directories that have a log of any of these partitions. */
  List<DirectoryLogs> holding(List<PartitionState> partitions) {
    return disks.stream()
        .filter(
            disk -> partitions.stream().map(PartitionState::id).anyMatch(disk.logs()::containsKey))
        .toList();
  }

  private List<DiskLog> scanOnce(List<PartitionState> partitions, DiskHints hints) {
    Map<Host, List<Runnable>> scans = new HashMap<>();
    List<DiskLog> logs = new ArrayList<>();
    for (PartitionState partition : partitions) {
      Optional<Boolean> tiered = Optional.ofNullable(hints.tiered().get(partition.id().topic()));
      for (DiskLog log : folders(partition.id())) {
        logs.add(log);
        if (!log.scanned()) {
          scans
              .computeIfAbsent(log.folder().host(), host -> new ArrayList<>())
              .add(() -> log.scan(partition.topicId(), tiered));
        }
      }
    }
    run(scans, "logs");
    Map<Host, List<Runnable>> segments = new HashMap<>();
    for (DiskLog log : logs) {
      segments
          .computeIfAbsent(log.folder().host(), host -> new ArrayList<>())
          .addAll(log.plain().uncheckedSegments());
    }
    run(segments, "segments");
    dateDeleted(partitions);
    logs.stream().map(DiskLog::cache).distinct().forEach(SegmentCache::write);
    return logs;
  }

  /**
   * Reads the age of the records that a live replica has deleted, where the segments' ends have not
   * shown it.
   */
  private void dateDeleted(List<PartitionState> partitions) {
    Map<Host, List<Runnable>> readings = new HashMap<>();
    for (PartitionState partition : partitions) {
      for (DiskLog folder : folders(partition.id())) {
        if (folder.log(partition.topicId()) instanceof Observed.Known<ReplicaLog> log) {
          long end = deletedEnd(partition, log.value());
          for (IntConsumer reading : folder.plain().undated(log.value().startOffset(), end)) {
            List<Runnable> ofHost =
                readings.computeIfAbsent(folder.folder().host(), host -> new ArrayList<>());
            // The list is complete before any of its readings runs.
            ofHost.add(() -> reading.accept(TimeIndex.scanLimit(ofHost.size())));
          }
        }
      }
    }
    if (!readings.isEmpty()) {
      run(readings, "segments");
    }
  }

  /** Returns up to where a live replica has deleted the offsets of a disk's log. */
  private static long deletedEnd(PartitionState partition, ReplicaLog disk) {
    long start = 0;
    for (int broker : partition.brokers(Replica::online)) {
      start = Math.max(start, partition.log(broker).map(ReplicaLog::startOffset).orElse(0L));
    }
    return Math.min(start, disk.endOffset());
  }

  private static void run(Map<Host, List<Runnable>> byHost, String unit) {
    Activity activity = Activity.current();
    activity.expect(byHost.values().stream().mapToInt(List::size).sum(), unit);
    byHost.forEach((host, all) ->
        host.batch(
            all,
            work -> {
              work.run();
              activity.advance(1);
            }));
  }

  /** The logs that Kafka loads for these partitions, in the order of their names. */
  List<DiskLog> current(Collection<TopicPartition> partitions) {
    return partitions.stream()
        .sorted()
        .flatMap(id -> folders(id).stream())
        .filter(log -> log.role() == DiskLog.Role.CURRENT)
        .toList();
  }
}
