package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * Reads the logs of one stopped or starting broker on threads of its own. A disk that hangs keeps
 * the threads of its broker, and no others.
 */
final class DiskReader {
  /** A disk, above all one behind a network, serves many at once better than one by one. */
  private static final int THREADS = 16;

  private static final int FAULTS_SHOWN = 5;

  private static final Duration FRESH = Duration.ofSeconds(10);
  private static final Observed<ReplicaLog> STILL_IN_USE =
      Observed.unknown(
          Reason.NOT_LIVE,
          "but its process still uses this log: stop it, unless it is about to rejoin");

  /** The reading of some partitions' logs. */
  record Scan(
      Set<TopicPartition> partitions,
      Targets.Disks reading,
      Activity activity,
      CompletableFuture<RecoveryDamage> result) {}

  private record Read(Activity activity, Future<Observed<LogChunk>> result) {}

  private final int broker;
  private final ForkJoinPool threads = new ForkJoinPool(THREADS);
  private volatile StoppedBroker stopped;

  /** Stands for the logs that a second reading has not covered yet. */
  private volatile Optional<StoppedBroker> earlier = Optional.empty();

  private volatile boolean outdated;
  private final SegmentCaches caches;

  /** The scans under way. A later reading joins one, so that a hung disk takes few threads. */
  private final List<Scan> scans = new ArrayList<>();

  /** The reads that a caller has given up on. Its retry joins the read, and does not compete. */
  private final Map<List<Object>, Read> lateReads = new ConcurrentHashMap<>();

  /** Until then the ends of the logs count as just read. */
  private volatile Optional<Deadline> fresh = Optional.empty();

  /** Why the ends of the logs could not be read again, the last time that this was tried. */
  private volatile Optional<String> notReadAgain = Optional.empty();

  /**
   * Why the broker could not be shown to have left its logs alone, the last time that this was
   * tried.
   */
  private volatile Optional<String> notConfirmed = Optional.empty();

  /** The directories may be old copies, so their logs cannot show that nothing is lost. */
  private volatile boolean unconfirmed;

  /** False in a view of directories that others have opened, and keep current. */
  private volatile boolean owned;

  /** Whether the broker led or followed when its logs were last read. */
  private volatile boolean serving;

  /** The leader epoch of each partition when its reading was last shown to hold. */
  private final Map<TopicPartition, Integer> confirmedIn = new ConcurrentHashMap<>();

  DiskReader(int broker, StoppedBroker stopped, SegmentCaches caches) {
    this.caches = caches;
    this.broker = broker;
    this.stopped = stopped;
  }

  int broker() {
    return broker;
  }

  StoppedBroker stopped() {
    return stopped;
  }

  /** Whether the broker was live since its directories were opened. */
  boolean outdated() {
    return outdated;
  }

  void markOutdated() {
    outdated = true;
  }

  /**
   * Adds a directory, or replaces what was read of it.
   *
   * @param foundAgain whether a repeated search is the only reason to replace it
   */
  synchronized void add(DirectoryLogs disk, boolean foundAgain) {
    StoppedBroker next = stopped.with(disk);
    earlier =
        Optional.of(earlier.orElse(stopped))
            .filter(before ->
                foundAgain && !disk.running() && next.lastServed().equals(before.lastServed()));
    stopped = next;
    owned = true;
  }

  boolean serving() {
    return serving;
  }

  /** Leaves out the directories whose lock is held, and returns whether none is left. */
  synchronized boolean leaveOutLocked() {
    stopped = new StoppedBroker(stopped.disks().stream().filter(disk -> !disk.running()).toList());
    return stopped.disks().isEmpty();
  }

  /**
   * Begins to read logs that were not read before.
   *
   * @param inFull whether a verification has no budget
   */
  synchronized Scan startScan(
      List<PartitionState> partitions, DiskHints hints, DiskWait wait, boolean inFull) {
    Set<TopicPartition> ids =
        partitions.stream().map(PartitionState::id).collect(Collectors.toSet());
    scans.removeIf(scan -> scan.result().isDone());
    for (Scan scan : scans) {
      boolean same = scan.reading() == wait.reading() && scan.partitions().equals(ids);
      if (same) {
        return scan;
      }
      if (scan.activity().silentFor(wait.limit())) {
        // The result of the silent scan would not cover this reading, so only its silence counts.
        return new Scan(ids, wait.reading(), scan.activity(), new CompletableFuture<>());
      }
    }
    Activity activity = new Activity();
    Scan scan =
        new Scan(
            ids,
            wait.reading(),
            activity,
            activity.start(() -> scan(partitions, hints, wait.reading(), inFull), threads));
    scans.add(scan);
    return scan;
  }

  @SuppressWarnings("try") // The activity shows the progress of what runs within it.
  private RecoveryDamage scan(
      List<PartitionState> partitions, DiskHints hints, Targets.Disks reading, boolean inFull) {
    try (Activity shown = Activity.begin(BrokerDisks.reading(broker))) {
      if (outdated) {
        reopen();
      } else if (reading == Targets.Disks.READ_AGAIN
          && fresh.filter(Deadline::passed).isPresent()) {
        readAgain(partitions, hints);
      }
      stopped.scan(partitions, hints);
      confirm(partitions, hints);
      fresh = fresh.or(() -> Optional.of(Deadline.after(FRESH)));
      if (reading != Targets.Disks.VERIFIED) {
        return RecoveryDamage.NONE;
      }
      List<DiskLog> logs =
          stopped.current(
              partitions.stream().filter(PartitionState::offline).map(PartitionState::id).toList());
      return inFull ? RecoveryDamage.inFull(broker, logs, () -> false) : RecoveryDamage.of(logs);
    }
  }

  private void reopen() {
    earlier = Optional.empty();
    stopped = stopped.reopened(caches);
    outdated = false;
    notReadAgain = Optional.empty();
  }

  /**
   * A reading holds only if the broker had not served by its end. Otherwise the logs are read
   * again.
   */
  private void confirm(List<PartitionState> partitions, DiskHints hints) {
    List<DirectoryLogs> disks = owned ? stopped.holding(partitions) : List.of();
    boolean due =
        serving || notConfirmed.isPresent() || disks.stream().anyMatch(DirectoryLogs::running);
    for (PartitionState partition : partitions) {
      due |= !Objects.equals(confirmedIn.get(partition.id()), partition.leaderEpoch());
    }
    if (disks.isEmpty() || !due) {
      return;
    }
    try {
      if (serving || disks.stream().anyMatch(DirectoryLogs::usedSince)) {
        // The doubt stays if the directories cannot be opened again.
        serving = true;
        reopen();
        serving = stopped.holding(partitions).stream().anyMatch(DirectoryLogs::mayServe);
        stopped.scan(partitions, hints);
      }
      partitions.forEach(partition -> confirmedIn.put(partition.id(), partition.leaderEpoch()));
      notConfirmed = Optional.empty();

    } catch (HostException e) {
      DebugLog.failure("confirming that a broker has not served", e);
      notConfirmed = Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * If this fails the earlier reading stands, so that an election still has to save its records.
   */
  void readAgain(List<PartitionState> partitions, DiskHints hints) {
    try {
      StoppedBroker before = stopped;
      StoppedBroker again = before.reopened(caches);
      again.scan(partitions, hints);
      earlier = Optional.of(before).filter(again::idleSince);
      synchronized (this) {
        stopped = stopped.equals(before) ? again : stopped;
      }
      notReadAgain = Optional.empty();
    } catch (ClusterException | HostException e) {
      DebugLog.failure("reading the ends of a broker's logs again", e);
      notReadAgain = Optional.of(String.valueOf(e.getMessage()));
    }
    fresh = Optional.empty();
  }

  /** Adds what could not be read to the missing evidence. Empty if the scan failed. */
  Optional<RecoveryDamage> awaitScan(Scan scan, DiskWait wait, List<MissingEvidence> missing)
      throws InterruptedException {
    Optional<RecoveryDamage> result = Optional.of(RecoveryDamage.NONE);
    try {
      result = Optional.of(wait.await(broker, scan.activity(), scan.result()));
    } catch (TimeoutException e) {
      // What was read of it counts.
      missing.add(
          missing(
              scan.activity().silentFor(wait.limit())
                  ? "it is not responding"
                  : DiskWait.STILL_READING));
    } catch (ExecutionException e) {
      DebugLog.failure("reading a broker's disks", e);
      missing.add(missing(Optional.ofNullable(e.getCause()).map(Throwable::getMessage).orElse("")));
      result = Optional.empty();
    }
    notReadAgain
        .or(() -> notConfirmed)
        .ifPresent(why ->
            missing.add(missing("an earlier reading stands, since a new one failed: " + why)));
    missing.addAll(summarize(MissingEvidence.Kind.LOG_DIRS, stopped.damage()));
    missing.addAll(summarize(MissingEvidence.Kind.LOG_FILE, stopped.ignored()));
    return result;
  }

  Optional<String> oldCopy(LastUses lastUses) {
    return lastUses.oldCopies(broker, stopped).stream().findFirst().map(LastUse::uncertainty);
  }

  /** Whether the logs are used. An old copy is, if it was named: its records can still be saved. */
  boolean accept(
      LastUses lastUses, List<PartitionState> partitions, List<MissingEvidence> missing) {
    LastOutage outage = LastOutage.of(broker, partitions);
    lastUses.update(stopped, disk -> outage);
    Optional<String> oldCopy = oldCopy(lastUses);
    if (oldCopy.isPresent()) {
      missing.add(
          missing(
              "%s. Name its current log.dirs with --log-dirs %d=DIR"
                  .formatted(oldCopy.get(), broker)));
      unconfirmed = true;
      return lastUses.oldCopies(broker, stopped).stream().noneMatch(lastUses::guessed);
    }
    boolean decidesLoss =
        partitions.stream()
            .anyMatch(partition -> partition.offline() && partition.lastInSync().contains(broker));
    List<String> paths =
        lastUses.unconfirmed(stopped).stream().map(disk -> disk.directory().toString()).toList();
    unconfirmed = !paths.isEmpty();
    if (decidesLoss && unconfirmed) {
      missing.add(
          new MissingEvidence(
              MissingEvidence.Kind.GUESSED_LOG_DIRS, "" + broker, String.join(", ", paths)));
    }
    return true;
  }

  MissingEvidence missing(String detail) {
    return new MissingEvidence(MissingEvidence.Kind.LOG_DIRS, "" + broker, detail);
  }

  /** The first few of these faults, and how many more there are. */
  private List<MissingEvidence> summarize(MissingEvidence.Kind kind, Stream<String> faults) {
    List<String> all = faults.distinct().sorted().toList();
    List<String> shown = new ArrayList<>(all.subList(0, Math.min(all.size(), FAULTS_SHOWN)));
    if (all.size() > FAULTS_SHOWN) {
      shown.add("%d more files are affected".formatted(all.size() - FAULTS_SHOWN));
    }
    return shown.stream().map(fault -> new MissingEvidence(kind, "" + broker, fault)).toList();
  }

  Replica describe(Replica replica, PartitionState partition, DiskHints hints) {
    StoppedBroker latest = stopped;
    Replica read =
        (latest.scanned(partition.id()) ? latest : earlier.orElse(latest))
            .describe(replica, partition, hints);
    if (replica.state() == Replica.State.LOG_DIR_OFFLINE) {
      read = inFailedDirectory(replica, read);
    }
    if (serving && !partition.offline()) {
      // It may follow the leader, whose log was read earlier.
      return replica.log().isUnknown(Reason.NOT_LIVE) ? replica.withLog(STILL_IN_USE) : replica;
    }
    int confirmed = confirmedIn.getOrDefault(partition.id(), partition.leaderEpoch());
    boolean mayHaveLed =
        partition.offline() && PartitionState.hadLeaderBetween(confirmed, partition.leaderEpoch());
    if ((serving || mayHaveLed) && read.onDisk()) {
      read =
          read.withFlaw(
              LogFlaw.onwards(
                  Long.MAX_VALUE,
                  LogFlaw.Kind.IN_USE,
                  "its broker may have written since it was read"));
    }
    return unconfirmed && partition.offline() ? read.asGuessed() : read;
  }

  /**
   * Keeps the state, which says that its broker cannot simply be started. A log that is not found
   * may be on a volume that has yet to return.
   */
  private static Replica inFailedDirectory(Replica unread, Replica read) {
    if (!read.onDisk()) {
      return unread;
    }
    Replica replica = read.withLog(Replica.State.LOG_DIR_OFFLINE, read.log());
    long end = read.log().asOptional().orElseThrow().endOffset();
    return read.damaged() && !replica.damaged()
        ? replica.withFlaw(
            LogFlaw.onwards(end, LogFlaw.Kind.DAMAGE, "its failed log directory is damaged"))
        : replica;
  }

  Observed<LogChunk> readLog(
      TopicPartition id, String topicId, long offset, int maxBytes, Duration silence)
      throws InterruptedException {
    List<Object> request = List.of(id, topicId, offset, maxBytes);
    Read read = lateReads.remove(request);
    if (read == null || read.result().isDone()) {
      Activity activity = Activity.current().part();
      read =
          new Read(activity, activity.start(() -> chunk(id, topicId, offset, maxBytes), threads));
    }
    try {
      read.activity().alive();
      return read.activity().await(read.result(), silence);
    } catch (TimeoutException e) {
      lateReads.put(request, read);
      return Observed.unknown(Reason.NOT_RESPONDING, "its disk is not responding");
    } catch (ExecutionException e) {
      DebugLog.failure("reading a log on disk", e);
      if (e.getCause() instanceof HostException lost) {
        return Observed.unknown(Reason.NOT_RESPONDING, String.valueOf(lost.getMessage()));
      }
      throw new IllegalStateException("a disk could not be read", e);
    }
  }

  private Observed<LogChunk> chunk(TopicPartition id, String topicId, long offset, int maxBytes) {
    stopped.scan(id, topicId, DiskHints.NONE);
    Optional<DiskLog> folder = stopped.newest(id, topicId);
    if (folder.isEmpty()) {
      return Observed.unknown(Reason.NOT_LIVE, "");
    }
    return folder.get().log(topicId).flatMap(log -> chunk(folder.get(), log, offset, maxBytes));
  }

  private static Observed<LogChunk> chunk(
      DiskLog folder, ReplicaLog log, long offset, int maxBytes) {
    try {
      return Observed.known(folder.chunk(log, offset, maxBytes));
    } catch (IOException | UncheckedIOException | KafkaException e) {
      folder.cache().failed(e);
      return Observed.unknown(Reason.FAILED, DiskFile.reason(e));
    }
  }
}
