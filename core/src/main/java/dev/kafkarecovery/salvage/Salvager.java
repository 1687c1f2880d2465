package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.plan.RecordSaver;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import dev.kafkarecovery.plan.RecordSaver.Saved;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.store.TextFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Saves records that elections are about to remove as files in a directory. */
public final class Salvager implements RecordSaver, AutoCloseable {
  /** Replicas that are read at the same time; each takes the memory of two chunks. */
  private static final int THREADS = 4;

  private final Path directory;
  private final String clusterId;
  private @Nullable Manifest manifest;
  private final LogSource source;
  private final long maxFileBytes;
  private final LongSupplier freeBytes;
  private final AtomicLong bytesWritten = new AtomicLong();

  private final Queue<SavedContent> contents = new ConcurrentLinkedQueue<>();
  private volatile Consumer<SavedContent> listener = contents::add;
  private volatile EarlierSaves earlier = EarlierSaves.NONE;
  private volatile Map<String, TopicPolicy> policies = Map.of();
  private final Map<TruncatedRange, SavedRange.Election> elections = new ConcurrentHashMap<>();

  /** Notes that were given already. */
  private final Set<String> reported = new HashSet<>();

  /** Ranges that are saved: an offline partition's log does not change. */
  private final Set<TruncatedRange> saved = ConcurrentHashMap.newKeySet();

  /** The folders whose last save failed, in any call, and whether it can be continued there. */
  private final Map<Path, Boolean> unfinished = new ConcurrentHashMap<>();

  /** Files that were checked or written, so that a next call need not read them again. */
  private final Map<Path, ReplicaFiles> replicas = new ConcurrentHashMap<>();

  /** The offset before which a range is only in tiered storage. */
  private final Map<TruncatedRange, Long> remote = new ConcurrentHashMap<>();

  /** The offsets that are missing between a disk's segments. */
  private final Map<TruncatedRange, OffsetSet> gaps = new ConcurrentHashMap<>();

  private final Map<TruncatedRange, OptionalLong> estimatedBytes = new ConcurrentHashMap<>();

  Salvager(
      Path directory,
      String clusterId,
      LogSource source,
      long maxFileBytes,
      LongSupplier freeBytes) {
    this.directory = directory;
    this.clusterId = clusterId;
    this.source = source;
    this.maxFileBytes = maxFileBytes;
    this.freeBytes = freeBytes;
  }

  /**
   * Makes the directory, or continues in one that was made for the same cluster, once there is
   * something to save.
   *
   * @param source {@code cluster::readLog}
   */
  public Salvager(Path directory, String clusterId, LogSource source) {
    // Kafka's tools read no file of 2 GiB.
    this(
        directory,
        clusterId,
        source,
        1024 * 1024 * 1024,
        () -> TextFile.nearestExisting(directory).toFile().getUsableSpace());
  }

  /**
   * The same, but makes or opens the directory at once.
   *
   * @throws SalvageException if it holds something else, or another process writes to it
   */
  public static Salvager open(Path directory, String clusterId, LogSource source) {
    Salvager salvager = new Salvager(directory, clusterId, source);
    var unused = salvager.manifest();
    return salvager;
  }

  /** Why a directory, which need not exist, cannot take so many bytes; empty if it can. */
  public static Optional<String> cannotTake(Path directory, long bytes) {
    Path existing = TextFile.nearestExisting(directory);
    if (!TextFile.canCreateIn(directory)) {
      return Optional.of(existing + " is not a writable directory");
    }
    boolean fits = existing.toFile().getUsableSpace() - RangeSaver.RESERVE_BYTES >= bytes;
    return fits ? Optional.empty() : Optional.of(existing + " has too little free space");
  }

  private synchronized Manifest manifest() {
    if (manifest == null) {
      manifest = new Manifest(directory, clusterId);
    }
    return manifest;
  }

  /** Bytes written so far, to show progress. */
  public long bytesWritten() {
    return bytesWritten.get();
  }

  @Override
  public Saved save(List<Removal> removals, BooleanSupplier stop) throws InterruptedException {
    Queue<String> notes = new ConcurrentLinkedQueue<>();
    Map<TopicPartition, String> failed = new TreeMap<>();
    List<TruncatedRange> ranges = ranges(removals, notes, failed);
    ranges.removeAll(saved);
    long before = bytesWritten.get();
    save(ranges, stop, notes)
        .forEach((range, why) -> addFailure(failed, range.partition(), range.broker(), why));
    return new Saved(
        failed, notes.stream().filter(reported::add).toList(), bytesWritten.get() > before);
  }

  /**
   * Saves one range that no snapshot shows; gives why it is not saved.
   *
   * @param notes takes a line for each part that is deleted or damaged
   */
  public Optional<String> save(
      TruncatedRange range,
      Optional<SavedRange.Election> election,
      BooleanSupplier stop,
      Consumer<String> notes)
      throws InterruptedException {
    election.ifPresent(known -> elections.put(range, known));
    Queue<String> lines = new ConcurrentLinkedQueue<>();
    Map<TruncatedRange, String> unsaved = save(List.of(range), stop, lines);
    lines.forEach(notes);
    return Optional.ofNullable(unsaved.get(range));
  }

  /** The partitions for which {@link #save} would fail before copying anything, and why. */
  public Map<TopicPartition, String> unsavable(List<Removal> removals) throws InterruptedException {
    Map<TopicPartition, String> failed = new TreeMap<>();
    RangeSaver saver = new RangeSaver(source, freeBytes, () -> false);
    for (TruncatedRange range : ranges(removals, new ArrayDeque<>(), failed)) {
      try {
        saver.rehearse(range, ReplicaFiles.peekLast(range.directory(directory), range.topicId()));
      } catch (IOException | SalvageException e) {
        addFailure(failed, range.partition(), range.broker(), SalvageException.reason(e));
      }
    }
    return failed;
  }

  /**
   * Checks the directory without changing it.
   *
   * @throws SalvageException if it cannot be used
   */
  public void check() {
    Manifest.check(directory, clusterId);
  }

  /** What was saved since the last call. */
  public List<SavedContent> takeContents() {
    List<SavedContent> taken = new ArrayList<>(contents);
    contents.clear();
    taken.sort(
        Comparator.comparing(
            SavedContent::span,
            Comparator.comparing(RecordSpan::partition).thenComparingInt(RecordSpan::broker)));
    return taken;
  }

  /** Copies from these other salvage directories what they hold already. */
  public void reuse(Supplier<List<Path>> directories) {
    earlier = new EarlierSaves(directories);
  }

  /** Tells which topics are compacted. In any other, every gap between segments counts as lost. */
  public void usePolicies(Map<String, TopicPolicy> byTopic) {
    policies = byTopic;
  }

  /** Reports each range as soon as it is saved, on any thread, instead of keeping it. */
  public void reportTo(Consumer<SavedContent> receiver) {
    listener = receiver;
  }

  private static SavedRange.Election election(
      PartitionState partition, int broker, ReplicaLog log) {
    ReplicaLog newest =
        partition.replicas().stream()
            .flatMap(replica -> replica.log().asOptional().stream())
            .filter(other -> !other.empty())
            .reduce(
                log,
                (replicaLog, other) ->
                    replicaLog.endsBefore(other.lastEpoch(), other.endOffset())
                        ? other
                        : replicaLog);
    return new SavedRange.Election(
        partition.leaderEpoch(),
        Truncation.divergence(newest, log).orElse(log.startOffset()),
        partition.lastInSync().contains(broker));
  }

  private List<TruncatedRange> ranges(
      List<Removal> removals, Queue<String> notes, Map<TopicPartition, String> failed) {
    List<TruncatedRange> ranges = new ArrayList<>();
    for (Removal removal : removals) {
      PartitionState partition = removal.partition();
      TopicPartition id = partition.id();
      int leader = removal.election().leader();
      Optional<ReplicaLog> leaderLog = partition.log(leader);
      for (Replica replica : partition.replicas()) {
        int broker = replica.broker();
        Optional<ReplicaLog> log = replica.log().asOptional();
        OptionalLong from = Truncation.offset(partition, leader, broker);
        long end = log.map(ReplicaLog::endOffset).orElse(-1L);
        long leaderEnd = leaderLog.map(ReplicaLog::endOffset).orElse(0L);
        Long differsFrom = removal.differences().get(broker);
        // Of a log that the leader has deleted, the verdict knows best which part it never had.
        boolean deleted =
            !partition.offline() && end < leaderLog.map(ReplicaLog::startOffset).orElse(0L);
        if (differsFrom != null && (deleted || differsFrom < from.orElse(end))) {
          // Another replica may lead, and write from this offset on.
          from = OptionalLong.of(differsFrom);
          leaderEnd = Math.min(leaderEnd, differsFrom);
        }
        if ((broker == leader && differsFrom == null)
            || replica.log().isUnknown(Reason.NO_REPLICA)
            || from.equals(OptionalLong.of(end))) {
          continue;
        }
        if (!replica.readable()
            && (removal.election().declaredLost(broker) || removal.election().losesNothing())) {
          continue;
        }
        if (!replica.readable()) {
          notes.add(
              (replica.state() == Replica.State.LOG_DIR_OFFLINE
                      ? "The failed log directory of broker %d was not read, so its records cannot be salvaged. A restart will truncate them"
                      : "Broker %d is unreachable, so its records cannot be salvaged. It will truncate them when it rejoins")
                  .formatted(broker));
        } else if (from.isPresent()) {
          TruncatedRange range =
              new TruncatedRange(
                  id, partition.topicId(), broker, leader, from.getAsLong(), end, leaderEnd);
          ranges.add(range);
          describe(range, partition, replica);
        } else {
          String why =
              log.isPresent() ? "its truncation offset is unknown" : RangeSaver.text(replica.log());
          if (removal.election().acceptsUnknownLoss()) {
            notes.add("%s: nothing was salvaged from broker %d: %s".formatted(id, broker, why));
          } else {
            addFailure(failed, id, broker, why);
          }
        }
      }
    }
    return ranges;
  }

  /** Keeps what only the snapshot shows of a range. */
  private void describe(TruncatedRange range, PartitionState partition, Replica replica) {
    ReplicaLog log = replica.log().asOptional().orElseThrow();
    estimate(range, LogTail.of(partition, replica, range.from()).bytes());
    if (partition.offline()) {
      elections.put(range, election(partition, replica.broker(), log));
    }
    log.localStartOffset().ifPresent(offset -> remote.put(range, offset));
    noteGaps(range, replica.flaws());
  }

  /** Takes the flaws of a range's log, so that its lost segments are listed as missing. */
  public void noteGaps(TruncatedRange range, List<LogFlaw> flaws) {
    List<Offsets> missing = new ArrayList<>();
    for (LogFlaw flaw : flaws) {
      if (flaw.kind() == LogFlaw.Kind.GAP) {
        missing.add(new Offsets(flaw.from(), flaw.to()));
      }
    }
    gaps.put(range, Offsets.setOf(missing));
  }

  /**
   * A follower copies the gaps of a compacted leader before its own cleaner has run. A cleaner
   * works from the log start on, so it has passed a gap if offsets are skipped behind that too.
   */
  private boolean madeByCleaner(
      TruncatedRange range, Offsets gone, OffsetSet allGone, ReplicaFiles files) {
    if (!mayBeCompacted(range) || !betweenSegments(range, gone)) {
      return false;
    }
    OffsetSet skippedBetweenFiles = Offsets.setOf(files.missing(range)).minus(allGone);
    return !skippedBetweenFiles.from(gone.to()).isEmpty()
        || files.of(range).stream()
            .anyMatch(file -> file.firstOffset() >= gone.to() && file.skipsOffsets());
  }

  private boolean mayBeCompacted(TruncatedRange range) {
    TopicPolicy policy = policies.get(range.partition().topic());
    return policy == null || policy.compacted();
  }

  private boolean betweenSegments(TruncatedRange range, Offsets missing) {
    return missing.asSet().minus(gaps.getOrDefault(range, OffsetSet.EMPTY)).isEmpty();
  }

  private static void addFailure(
      Map<TopicPartition, String> failed, TopicPartition id, int broker, String why) {
    failed.merge(id, "broker %d: %s".formatted(broker, why), (first, more) -> first + "; " + more);
  }

  /**
   * Saves ranges, several at a time; gives those that are not saved, and why.
   *
   * @param notes takes a line for each part that is deleted or damaged, from several threads
   */
  public Map<TruncatedRange, String> save(
      List<TruncatedRange> ranges, BooleanSupplier stop, Queue<String> notes)
      throws InterruptedException {
    return Activity.during("Saving records", () -> saveAll(ranges, stop, notes));
  }

  /** Tells how large a range is, so that its save can show the time left. */
  public void estimate(TruncatedRange range, OptionalLong bytes) {
    estimatedBytes.put(range, bytes);
  }

  /** Without what earlier runs have saved; empty if a range has no estimate. */
  private OptionalLong bytesLeft(List<TruncatedRange> ranges) {
    long left = 0;
    for (TruncatedRange range : ranges) {
      OptionalLong bytes = estimatedBytes.getOrDefault(range, OptionalLong.empty());
      if (bytes.isEmpty()) {
        return bytes;
      }
      File[] earlier = range.directory(directory).toFile().listFiles();
      long present = earlier == null ? 0 : Stream.of(earlier).mapToLong(File::length).sum();
      left += Math.max(0, bytes.getAsLong() - present);
    }
    return OptionalLong.of(left);
  }

  private Map<TruncatedRange, String> saveAll(
      List<TruncatedRange> ranges, BooleanSupplier stop, Queue<String> notes)
      throws InterruptedException {
    Map<TruncatedRange, String> unsaved = new ConcurrentHashMap<>();
    bytesLeft(ranges).ifPresent(Activity.current()::expectBytes);
    AtomicBoolean interrupted = new AtomicBoolean();
    RangeSaver saver =
        new RangeSaver(source, freeBytes, () -> interrupted.get() || stop.getAsBoolean());
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    for (TruncatedRange range : ranges) {
      unsaved.put(range, RangeSaver.STOPPED);
      threads.execute(() -> {
        try {
          save(range, saver, notes);
          saved.add(range);
          unsaved.remove(range);
          unfinished.remove(range.directory(directory));
        } catch (IOException | InterruptedException | RuntimeException e) {
          DebugLog.failure("saving a range", e);
          unsaved.put(range, SalvageException.reason(e));
          unfinished.put(range.directory(directory), !needsNewDirectory(e));
        }
      });
    }
    threads.shutdown();
    try {
      threads.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    } finally {
      // Interrupting these threads would close their files. Nobody writes once this method ends.
      interrupted.set(true);
      threads.awaitTermination(1, TimeUnit.MINUTES);
    }
    try {
      if (!ranges.isEmpty()) {
        manifest().force();
        UnfinishedSave.mark(directory, !unfinished.isEmpty() && !unfinished.containsValue(false));
      }
    } catch (IOException | SalvageException e) {
      ranges.forEach(range -> unsaved.putIfAbsent(range, SalvageException.reason(e)));
    }
    return unsaved;
  }

  /**
   * Whether the directory itself is the obstacle. After any other failure, a save continues in it.
   */
  private boolean needsNewDirectory(Exception failure) {
    if (failure instanceof SalvageException refusal) {
      return refusal.needsNewDirectory();
    }
    boolean diskFull = freeBytes.getAsLong() < RangeSaver.RESERVE_BYTES;
    return failure instanceof FileSystemException && !diskFull;
  }

  private void save(TruncatedRange wanted, RangeSaver saver, Queue<String> notes)
      throws IOException, InterruptedException {
    TruncatedRange range = manifest().withSavedStart(wanted);
    Path path = range.directory(directory);
    ReplicaFiles known = replicas.remove(path);
    try (ReplicaFiles files =
        known != null
            ? known
            : new ReplicaFiles(
                path, range.topicId(), manifest().files(path), maxFileBytes, bytesWritten)) {
      UnfinishedSave.mark(directory, /* unfinished= */ true);
      // Copied remote segments are accounted for in the directory that has them.
      boolean offloaded = range.from() < remote.getOrDefault(wanted, 0L);
      List<Offsets> deleted =
          saver.save(
              range,
              files,
              gaps.getOrDefault(wanted, OffsetSet.EMPTY),
              offloaded ? EarlierSaves.NONE : earlier);
      OffsetSet allGone = Offsets.setOf(deleted);
      deleted.removeIf(gone -> madeByCleaner(wanted, gone, allGone, files));
      List<Offsets> lostSegments =
          deleted.stream().filter(gone -> betweenSegments(wanted, gone)).toList();
      String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
      SavedRange done =
          new SavedRange(
              range,
              now,
              deleted,
              files.of(range),
              truncatingElection(wanted),
              Optional.empty(),
              files.epochBefore(range.to()),
              lostSegments.isEmpty() ? Optional.empty() : Optional.of(lostSegments));
      TransactionHeads.save(directory, done, saver, notes::add);
      manifest().add(done);
      listener.accept(SavedContent.read(directory, done));
      replicas.put(path, files);
      deleted.forEach(gone -> notes.add(note(wanted, gone)));
    }
  }

  private String note(TruncatedRange range, Offsets gone) {
    String what = "has deleted the offsets %d to %d, or they are damaged";
    if (gone.to() <= remote.getOrDefault(range, 0L)) {
      what =
          "has offsets %d to %d only in tiered storage, so they are saved only from copied segments";
    } else if (mayBeCompacted(range) && betweenSegments(range, gone)) {
      what =
          "lacks the offsets %d to %d between two segments. They count as lost, although compaction may explain that: only a cleaner-offset-checkpoint beside the log would show it";
    }
    return "%s: broker %d %s"
        .formatted(range.partition(), range.broker(), what.formatted(gone.from(), gone.to() - 1));
  }

  /**
   * Records that are saved again in a later outage still belong to the election that dropped them.
   */
  private Optional<SavedRange.Election> truncatingElection(TruncatedRange range) {
    Optional<SavedRange.Election> now = Optional.ofNullable(elections.get(range));
    Optional<SavedRange> earlier = manifest().find(range);
    if (earlier.isEmpty()) {
      return now;
    }
    Optional<SavedRange.Election> first = earlier.get().election();
    boolean sameOutage =
        now.isPresent()
            && first.isPresent()
            && PartitionState.sameOutage(first.get().offlineEpoch(), now.get().offlineEpoch());
    return sameOutage ? now : first;
  }

  @Override
  public synchronized void close() {
    if (manifest != null) {
      manifest.close();
    }
  }
}
