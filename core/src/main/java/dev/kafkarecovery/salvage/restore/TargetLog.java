package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.salvage.BatchRecords;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.SpillMap;
import dev.kafkarecovery.salvage.TransactionHeads;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.salvage.topics.TopicRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** What a target partition has received since the salvaged records were truncated from it. */
final class TargetLog implements TargetReader.Visitor, AutoCloseable {
  /** An application's record of at most this age shows that the partition is being written. */
  private static final long RECENT_MS = Duration.ofMinutes(5).toMillis();

  /** The origins of the restored records in it. */
  final PositionSet restored = new PositionSet();

  /** Where it was seen to have its own restored records. */
  final RestoredCopies copies = new RestoredCopies();

  final KeyVersions keys = new KeyVersions();
  final LateMarkers markers;

  /** Empty unless the target is the records' own partition. */
  final Optional<Resends> resends;

  /** One for each position at which saved logs leave this one, oldest first. */
  final List<SplitTransactions> splits;

  /** The offset after each leader epoch's last batch. */
  final TreeMap<Integer, Long> epochEnds = new TreeMap<>();

  private RetryingClient client;
  private final TopicPartition id;
  private final TopicRules rules;
  private final TopicKind kind;
  private final Map<TopicPartition, SourceTopic> sources;
  private final List<RangeOutline> home;
  private final TargetReader reader;

  /** One more than the last sequence of each producer. */
  private final SpillMap sequences = new SpillMap();

  /** Before this offset the leader has only what the saved logs had too. */
  private final long divergence;

  /** Records from this offset on may have been written after the election. */
  private final long elected;

  /** Records up to this leader epoch have survived the outage, wherever they lie. */
  private final int lastOldEpoch;

  /** The end of each run of offsets that is missing although the topic is not compacted. */
  private final TreeMap<Long, Long> holes = new TreeMap<>();

  /** The runs of batches of one leader epoch, by their first offsets. */
  private final TreeMap<Long, EpochRange> runs = new TreeMap<>();

  /** By producer, the offsets of its aborted transactions that a saved range may have too. */
  private final Map<Long, TreeMap<Long, Long>> aborted = new HashMap<>();

  /** Where the reading begins. */
  private final long start;

  private long logStart;
  private long end;
  private boolean compactedSince;
  private boolean writtenSince;
  private boolean tombstonesMayBeGone;
  private long lastWriteMs = -1;
  private Optional<KeyRace> race = Optional.empty();

  /** Whether a record that decided about salvaged ones was aborted after it had been read. */
  private boolean misled;

  /**
   * @param home the ranges that were truncated from this very partition
   * @param unverified what an earlier restore has left in this partition
   */
  TargetLog(
      RetryingClient client,
      RestoreTask task,
      TopicRules rules,
      List<RangeOutline> home,
      Optional<UnverifiedWrite> unverified) {
    this.client = client;
    this.id = task.target();
    this.rules = rules;
    kind = task.purpose().kind();
    this.home = home;
    sources = SourceTopic.of(task);

    reader = new TargetReader(id, this);
    markers = new LateMarkers(home, task.home());
    resends =
        task.home()
            .map(
                source -> new Resends(source.salvage(), source.known().revived(), this::checkStop));
    logStart = client.call(topics -> topics.logStart(id));
    divergence = divergence();
    elected =
        home.stream()
            .map(range -> range.saved)
            .mapToLong(saved ->
                saved.election().isPresent()
                    ? saved.range().leaderEnd().orElse(divergence)
                    : divergence)
            .min()
            .orElse(0);
    lastOldEpoch = lastOldEpoch(task, home);
    splits = splits(task);
    long first = splits.stream().mapToLong(SplitTransactions::start).reduce(divergence, Math::min);
    start =
        Math.max(logStart, Math.min(first, unverified.map(UnverifiedWrite::from).orElse(first)));
    end = start;
    follow(unverified);
  }

  private List<SplitTransactions> splits(RestoreTask task) {

    Map<Position, RangeOutline> newest = new TreeMap<>();
    for (RangeOutline range : home) {
      long from = range.saved.range().from();
      if (range.hasMarkers()
          && TransactionHeads.continuesLog(range.saved)
          && from == divergence(range)) {
        newest.merge(
            new Position(id, range.firstEpoch(), from),
            range,
            BinaryOperator.maxBy(RangeOutline.OLDEST_FIRST));
      }
    }
    return newest.values().stream()
        .map(range ->
            new SplitTransactions(client, task.home().orElseThrow().salvage().directory(), range))
        .toList();
  }

  private static int lastOldEpoch(RestoreTask task, List<RangeOutline> home) {
    int last = Integer.MIN_VALUE;
    for (RangeOutline range : home) {
      last = Math.max(last, range.lastEpoch());
    }
    for (int outage : task.home().map(RestoreTask.Source::outages).orElse(Set.of())) {
      last = Math.max(last, outage);
    }
    return last;
  }

  private void checkStop() {
    client.checkStop();
  }

  /** Reads on with another client; false if what was read before no longer holds. */
  boolean resume(RetryingClient other, Optional<UnverifiedWrite> unverified) {
    client = other;
    splits.forEach(transactions -> transactions.continueWith(other));
    boolean sameLog = divergence() == divergence && logEnd() >= end && !truncatedSince(lastEpoch());
    if (!sameLog || !race.map(KeyRace::write).equals(unverified)) {
      return false;
    }
    catchUp();
    return !misled;
  }

  private long divergence() {
    return home.stream().mapToLong(this::divergence).min().orElse(0);
  }

  /** The elected log may have ended before the saved one began, or have been cut again since. */
  private long divergence(RangeOutline outline) {
    TruncatedRange range = outline.saved.range();
    long recorded = Math.min(range.from(), range.leaderEnd().orElse(range.from()));
    if (outline.firstEpoch() < 0) {
      return recorded;
    }
    long byEpoch = client.call(topics -> topics.epochEnd(id, outline.firstEpoch())).orElse(0);
    // A leader forgets the epochs before its log start.
    return byEpoch < recorded && byEpoch <= logStart ? 0 : Math.min(recorded, byEpoch);
  }

  /** Reads all that is unread and that a decision about the salvaged records needs. */
  void scan(long nowMs) {
    splits.forEach(split -> split.requireEnded());
    catchUp();
    markers.passEpochsBefore(Integer.MAX_VALUE);
    markers.await(Set.of());
    if (!markers.unended().isEmpty()) {
      Set<Long> running = client.call(topics -> topics.inTransaction(id, markers.unended()));
      // A transaction that has just ended has its marker by now.
      catchUp();
      markers.await(running);
    }
    boolean expired =
        home.stream()
            .anyMatch(range -> nowMs - range.beforeElectionMs() >= rules.tombstoneRetentionMs());

    boolean cleaned =
        rules.compacted() && !home.isEmpty() && (deletedSince() || (compactedSince && expired));
    if (cleaned && !tombstonesMayBeGone) {
      tombstonesMayBeGone = true;
      // The cleaner removes a key's older records before its tombstone, so one that is left clears
      // it.
      forEachRecord(logStart, start, record -> record.key().ifPresent(key -> keys.add(key, -1, 0)));
    }
  }

  /**
   * Reads what was written since the last call. Keys change while a compacted log is read, so it is
   * read on while each pass halves the backlog, which ends beside any producer.
   */
  void catchUp() {
    long previous = Long.MAX_VALUE;
    while (true) {
      long backlog = logEnd() - end;
      readUpTo(end + backlog);
      if (!rules.compacted() || backlog == 0 || backlog > previous / 2) {
        return;
      }
      previous = backlog;
    }
  }

  private long logEnd() {
    return client.call(topics -> topics.logEnd(id));
  }

  private void readUpTo(long to) {
    if (to < end) {
      throw new RestoreBlocker.BlockedException(
          RestoreBlocker.Cause.LOG_CHANGED, "its log was truncated to offset " + to);
    }
    int lastEpoch = lastEpoch();
    // A record that a change of leader can remove must not stand in for a replaced value.
    boolean settling = race.isPresent() && !race.get().unsettled().isEmpty();
    LeaderBatches batches =
        new LeaderBatches(
            client, id, end, to, batch -> settling || !OriginHeaders.positions(batch).isEmpty());
    reader.read(client, batches);
    logStart = Math.max(logStart, batches.overtakenAt());
    compactedSince |= Math.max(end, elected) < to;
    end = to;
    race.ifPresent(followed -> followed.reached(to));
    if (truncatedSince(lastEpoch)) {
      throw new RestoreBlocker.BlockedException(
          RestoreBlocker.Cause.LOG_CHANGED, "its log was truncated before offset " + to);
    }
  }

  private int lastEpoch() {
    return epochEnds.isEmpty() ? 0 : Math.max(0, epochEnds.lastKey());
  }

  /** A new leader may lack what was read above the high watermark, in this epoch or a later one. */
  private boolean truncatedSince(int epoch) {
    for (var read : epochEnds.tailMap(epoch).entrySet()) {
      long seen = read.getValue();
      if (client.call(topics -> topics.epochEnd(id, read.getKey())).orElse(seen) < seen) {
        return true;
      }
    }
    return false;
  }

  /** The record at an offset; empty if it has been removed. */
  Optional<SalvagedRecord> fetch(long offset) {
    List<SalvagedRecord> found = new ArrayList<>(1);
    forEachRecord(
        offset,
        offset + 1,
        record -> {
          if (record.position().offset() == offset) {
            found.add(record);
          }
        });
    return found.stream().findFirst();
  }

  private void forEachRecord(long from, long to, Consumer<SalvagedRecord> visitor) {
    LeaderBatches batches = new LeaderBatches(client, id, from, to, batch -> false);
    try (BatchRecords records = new BatchRecords(id, -1, 0);
        Activity reading = Activity.begin("Reading the earlier records of " + id)) {
      batches.reportTo(reading);
      while (batches.hasNext()) {
        RecordBatch batch = batches.next();
        if (!batch.isControlBatch()) {
          TargetReader.visit(records, batch, Kind.PLAIN, visitor);
        }
      }
    }
    logStart = Math.max(logStart, batches.overtakenAt());
  }

  @Override
  public void header(RecordBatch batch) {
    race.ifPresent(followed -> followed.header(batch));
    Integer count = batch.countOrNull();
    compactedSince |=
        batch.baseOffset() > Math.max(end, elected)
            || (batch.lastOffset() >= elected
                && (count == null || count < batch.nextOffset() - batch.baseOffset()));
    if (batch.baseOffset() > end && !rules.compacted()) {
      holes.put(end, batch.baseOffset());
    }
    end = batch.nextOffset();
    int epoch = batch.partitionLeaderEpoch();
    epochEnds.put(epoch, end);
    boolean continuesRun = !runs.isEmpty() && runs.lastEntry().getValue().epoch() == epoch;
    long from = continuesRun ? runs.lastKey() : batch.baseOffset();
    runs.put(from, new EpochRange(epoch, from, end));
    markers.add(batch);
    noteSequence(batch);
  }

  @Override
  public void add(SalvagedRecord record) {
    race.ifPresent(followed -> followed.add(record));
    Position at = record.position();
    List<Position> origins = origins(record);
    if (!origins.isEmpty() && !OriginHeaders.copied(record)) {
      origins.forEach(restored::add);
    }
    for (Position original : ownOrigins(record, origins)) {
      copies.add(original, at.leaderEpoch(), at.offset());
    }
    Optional<Position> origin = origin(record, origins);
    boolean byApplication = origin.isEmpty() && OriginHeaders.rewriteOf(record).isEmpty();
    if (byApplication && at.offset() >= divergence && resends.isPresent()) {
      resends.get().add(record);
    }
    if (byApplication && at.leaderEpoch() > lastOldEpoch) {
      lastWriteMs = record.timestampMs();
    }
    writtenSince |= origin.isEmpty() && fixesOrder(record);
    addKey(record, origin);
  }

  @Override
  public void decided(SalvagedRecord record) {
    race.ifPresent(followed -> followed.decided(record));
    if (rules.compacted()) {
      record.key().ifPresent(keys::removeUndecided);
    }
    if (record.kind() == Kind.COMMITTED) {
      addKey(record, origin(record, origins(record)));
    } else {
      misled |= fixesOrder(record) || (resends.isPresent() && resends.get().matches(record));
    }
  }

  @Override
  public void aborted(long producerId, long first, long after) {
    if (home.stream().anyMatch(range -> first < range.saved.range().to())
        || splits.stream().anyMatch(split -> first < split.end())) {
      aborted.computeIfAbsent(producerId, any -> new TreeMap<>()).put(first, after);
    }
  }

  /**
   * Whether the leader has aborted its original of a committed record. An election can bring a
   * transaction back, and truncate the marker that another leader wrote for it.
   *
   * @throws RestoreBlocker.BlockedException while that transaction is open
   */
  boolean hidesOriginal(SalvagedRecord record) {
    if (record.kind() != Kind.COMMITTED) {
      return false;
    }
    long offset = record.position().offset();
    SplitTransactions.requireEnded(reader.openSince(record.producerId(), offset));
    TreeMap<Long, Long> ranges = aborted.get(record.producerId());
    Map.Entry<Long, Long> range = ranges == null ? null : ranges.floorEntry(offset);
    return range != null && offset < range.getValue();
  }

  /** Returns a record's earlier positions, except those in namesakes of the source topics. */
  List<Position> origins(SalvagedRecord record) {
    return OriginHeaders.read(record, sources);
  }

  /** An application may pass on the headers of a record that was restored, here or elsewhere. */
  private Optional<Position> origin(SalvagedRecord record, List<Position> origins) {
    if (!home.isEmpty()) {
      return ownOrigins(record, origins).stream().findFirst();
    }
    return origins.isEmpty() || OriginHeaders.inherited(record)
        ? Optional.empty()
        : Optional.of(origins.get(origins.size() - 1));
  }

  /**
   * Returns the position that orders a saved record among those of its key. A restored copy is as
   * old as its original.
   */
  Position firstWritten(SalvagedRecord record) {
    return home.isEmpty()
        ? record.position()
        : origin(record, origins(record)).orElse(record.position());
  }

  /** Returns those of a record's origins at which this very partition had it. */
  List<Position> ownOrigins(SalvagedRecord record, List<Position> origins) {
    if (origins.isEmpty() || home.isEmpty() || OriginHeaders.inherited(record)) {
      return List.of();
    }
    List<Position> own = new ArrayList<>(origins);
    own.removeIf(origin -> !origin.partition().equals(id));
    return List.copyOf(own);
  }

  private boolean fixesOrder(SalvagedRecord record) {
    return kind.policy() == TopicKind.Policy.IN_ORDER
        && record.position().offset() >= elected
        && kind.fixesOrder(TopicRecord.of(record.key(), Optional.empty()));
  }

  private void addKey(SalvagedRecord record, Optional<Position> origin) {
    if (!rules.compacted() || record.key().isEmpty()) {
      return;
    }
    ByteBuffer key = record.key().get();
    Position at = record.position();
    if (record.kind() == Kind.OPEN) {
      keys.addUndecided(key, at.offset());
    } else if (origin.isPresent()) {
      keys.add(key, origin.get().leaderEpoch(), origin.get().offset());
    } else {
      keys.add(
          key,
          home.isEmpty() || at.leaderEpoch() < 0 ? Integer.MAX_VALUE : at.leaderEpoch(),
          at.offset());
    }
  }

  /** Reads up to a batch of salvaged records that was just written, and passes over it. */
  void passRestored(List<SalvagedRecord> records, ByteBuffer batch, long baseOffset) {
    pass(records, batch, baseOffset, record -> -1);
    records.forEach(record -> restored.add(record.position()));
  }

  /** The same for copies of this log's own records. */
  void passRewritten(List<SalvagedRecord> records, ByteBuffer batch, long baseOffset) {
    pass(records, batch, baseOffset, record -> record.position().offset());
  }

  private void pass(
      List<SalvagedRecord> records,
      ByteBuffer batch,
      long baseOffset,
      ToLongFunction<SalvagedRecord> copyOf) {
    if (baseOffset < end) {
      // The batch was read while its request was retried.
      return;
    }
    if (baseOffset > end) {
      readUpTo(baseOffset);
    }
    noteSequence(MemoryRecords.readableRecords(batch).firstBatch());
    for (SalvagedRecord record : records) {
      if (race.isPresent()) {
        race.get().addWritten(record, end, copyOf.applyAsLong(record));
      }
      end++;
    }
  }

  /** Follows the keys of this write, in place of those of the one before. */
  void follow(Optional<UnverifiedWrite> write) {
    race.ifPresent(KeyRace::close);
    race = write.map(KeyRace::new);
  }

  Optional<KeyRace> race() {
    return race;
  }

  /** Whether the log has grown since it ended at this offset, or its last record is recent. */
  boolean beingWritten(long earlierEnd, long nowMs) {
    return Math.abs(nowMs - lastWriteMs) <= RECENT_MS || logEnd() > earlierEnd;
  }

  /** Whether the leader has a record where it was first written. */
  boolean hasOriginal(Position position) {
    long offset = position.offset();
    Map.Entry<Long, Long> hole = holes.floorEntry(offset);
    boolean inHole = hole != null && offset < hole.getValue();
    // A replica that failed to truncate has records of its own inside an epoch that it joined
    // later.
    Map.Entry<Long, EpochRange> run = runs.floorEntry(offset);
    boolean replaced =
        run != null
            && offset < run.getValue().to()
            && run.getValue().epoch() != position.leaderEpoch();
    return position.leaderEpoch() >= 0
        && !replaced
        && offset < epochEnds.getOrDefault(position.leaderEpoch(), 0L)
        && offset >= logStart
        && !inHole;
  }

  /** Whether this log is compacted, and has neither this record nor a later one of its key. */
  boolean lacksVersion(SalvagedRecord record) {
    if (!rules.compacted() || record.key().isEmpty()) {
      return false;
    }
    KeyVersions.Version version = keys.of(record);
    return version == KeyVersions.Version.NONE
        || (version == KeyVersions.Version.OLDER
            && keys.offset(record.key().get()).orElseThrow() != record.position().offset());
  }

  long logStart() {
    return logStart;
  }

  long end() {
    return end;
  }

  /** Whether retention has deleted records that were written after the election. */
  boolean deletedSince() {
    return logStart > elected;
  }

  /**
   * Whether this offset was saved only from stale replicas whose logs end before the leader's
   * begins. Nothing then shows that the leader never had it.
   */
  boolean overtook(long offset) {
    if (offset >= logStart) {
      return false;
    }
    for (RangeOutline outline : home) {
      TruncatedRange range = outline.saved.range();
      boolean comparable =
          range.to() > logStart
              || outline.saved.election().filter(SavedRange.Election::inSync).isPresent();
      if (comparable && range.from() <= offset && offset < range.to()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether a log that is replayed in order has, or had, records that older ones must not follow.
   */
  boolean writtenSince() {
    return writtenSince || deletedSince();
  }

  /** Whether restored records may have been deleted or compacted away. */
  boolean incomplete() {
    return deletedSince() || (compactedSince && rules.compacted());
  }

  boolean tombstonesMayBeGone() {
    return tombstonesMayBeGone;
  }

  /** Whether the old leader's cleaner may have removed tombstones that this log never got. */
  boolean mayHaveMissedTombstones(long nowMs) {
    if (!rules.compacted() || divergence <= logStart) {
      return false;
    }
    for (RangeOutline range : home) {
      if (range.cleaned()) {
        long partedMs =
            fetch(divergence - 1).map(SalvagedRecord::timestampMs).orElse(range.firstTimestampMs());
        long cleanedByMs = Math.min(nowMs, range.savedAtMs().orElse(nowMs));
        if (cleanedByMs - partedMs >= rules.tombstoneRetentionMs()) {
          return true;
        }
      }
    }
    return false;
  }

  /** A producer's last sequence in what was read or passed over. */
  OptionalInt lastSequence(long producerId) {
    long stored = sequences.get(producerId, 0);
    return stored == 0 ? OptionalInt.empty() : OptionalInt.of((int) (stored - 1));
  }

  private void noteSequence(RecordBatch batch) {
    if (!batch.isTransactional() && batch.lastSequence() >= 0) {
      sequences.put(batch.producerId(), 0, batch.lastSequence() + 1L);
    }
  }

  /** Frees the heap until {@link #resume}. */
  void park() {
    restored.park();
    keys.park();
    sequences.park();
    reader.park();
    race.ifPresent(KeyRace::park);
    resends.ifPresent(Resends::park);
  }

  @Override
  public void close() {
    restored.close();
    keys.close();
    sequences.close();
    race.ifPresent(KeyRace::close);
    resends.ifPresent(Resends::close);
  }
}
