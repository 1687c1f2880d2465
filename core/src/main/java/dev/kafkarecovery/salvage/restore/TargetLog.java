package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.BatchRecords;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.TransactionHeads;
import dev.kafkarecovery.salvage.TransactionOutcomes;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.salvage.topics.TopicRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.record.internal.RecordBatch;

/** What a target partition has received since the salvaged records were truncated from it. */
final class TargetLog implements AutoCloseable {
  /** Keys change while a compacted log is read, so it is read on until a pass is short. */
  private static final int PASSES = 5;

  private static final long SHORT_PASS_NANOS = Duration.ofMillis(50).toNanos();

  /** The origins of the restored records in it. */
  final PositionSet restored = new PositionSet();

  final KeyVersions keys = new KeyVersions();
  final LateMarkers markers;

  /** Empty unless the target is the records' own partition. */
  final Optional<Resends> resends;

  final Optional<SplitTransactions> split;

  /** The offset after each leader epoch's last batch. */
  final TreeMap<Integer, Long> epochEnds = new TreeMap<>();

  private final RetryingClient client;
  private final TopicPartition id;
  private final TopicRules rules;
  private final TopicKind kind;
  private final List<RangeOutline> home;
  private final OptionalLong producerId;
  private final TransactionOutcomes outcomes = new TransactionOutcomes();

  /** Before this offset the leader has only what the saved logs had too. */
  private final long divergence;

  /** Records from this offset on may have been written after the election. */
  private final long elected;

  /** The end of each run of offsets that is missing although the topic is not compacted. */
  private final TreeMap<Long, Long> holes = new TreeMap<>();

  private long logStart;
  private long end;
  private boolean compactedSince;
  private boolean writtenSince;
  private boolean tombstonesMayBeGone;
  private OptionalInt lastSequence = OptionalInt.empty();

  /**
   * @param home the ranges that were truncated from this very partition
   * @param producerId with which records are about to be restored
   */
  TargetLog(
      RetryingClient client,
      RestoreTask task,
      TopicRules rules,
      List<RangeOutline> home,
      OptionalLong producerId) {
    this.client = client;
    this.id = task.target();
    this.rules = rules;
    kind = task.purpose().kind();
    this.home = home;
    this.producerId = producerId;
    markers = new LateMarkers(home);
    resends = task.home().map(source -> new Resends(source.salvage(), client::checkStop));
    logStart = client.call(topics -> topics.logStart(id));
    divergence = home.stream().mapToLong(this::divergence).min().orElse(0);
    elected =
        home.stream()
            .map(range -> range.saved)
            .mapToLong(
                saved ->
                    saved.election().isPresent()
                        ? saved.range().leaderEnd().orElse(divergence)
                        : divergence)
            .min()
            .orElse(0);
    split =
        home.stream()
            .filter(
                range ->
                    range.hasMarkers()
                        && TransactionHeads.continuesLog(range.saved)
                        && range.saved.range().from() == divergence(range))
            .max(
                Comparator.comparingInt(RangeOutline::lastEpoch)
                    .thenComparingLong(range -> range.saved.range().to()))
            .map(
                range ->
                    new SplitTransactions(
                        client, task.home().orElseThrow().salvage().directory(), range.saved));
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

  void scan(long nowMs) {
    split.ifPresent(SplitTransactions::requireEnded);
    long start =
        Math.max(
            logStart, Math.min(divergence, split.map(SplitTransactions::start).orElse(divergence)));
    end = start;
    catchUp();
    boolean expired =
        home.stream()
            .anyMatch(range -> nowMs - range.beforeElectionMs() >= rules.tombstoneRetentionMs());
    tombstonesMayBeGone =
        rules.compacted() && !home.isEmpty() && (deletedSince() || (compactedSince && expired));
    if (tombstonesMayBeGone) {
      // The cleaner removes a key's older records before its tombstone, so one that is left clears
      // it.
      read(
          logStart,
          start,
          batch -> !batch.isControlBatch(),
          record -> record.key().ifPresent(key -> keys.add(key, -1, 0)));
    }
  }

  /** Reads what was written since the last call. */
  void catchUp() {
    for (int pass = 0; pass < PASSES; pass++) {
      long begun = System.nanoTime();
      readUpTo(client.call(topics -> topics.logEnd(id)));
      if (!rules.compacted() || System.nanoTime() - begun < SHORT_PASS_NANOS) {
        return;
      }
    }
  }

  void readUpTo(long to) {
    long from = end;
    int lastEpoch = epochEnds.isEmpty() ? 0 : epochEnds.lastKey();
    AtomicLong firstTransaction = new AtomicLong(to);
    read(
        from,
        to,
        batch -> {
          addHeader(batch);
          if (batch.isTransactional()) {
            firstTransaction.accumulateAndGet(batch.baseOffset(), Math::min);
          }
          return !batch.isTransactional() && !batch.isControlBatch();
        },
        this::add);
    // Their outcomes are known only now.
    read(
        firstTransaction.get(),
        to,
        batch ->
            batch.isTransactional()
                && !batch.isControlBatch()
                && outcomes.kind(batch) != Kind.ABORTED,
        this::add);
    compactedSince |= Math.max(end, elected) < to;
    end = to;
    // A new leader may lack what was read above the high watermark.
    epochEnds
        .tailMap(Math.max(0, lastEpoch))
        .forEach(
            (epoch, seen) -> {
              if (client.call(topics -> topics.epochEnd(id, epoch)).orElse(seen) < seen) {
                throw new RestoreBlocker.BlockedException(
                    RestoreBlocker.Cause.LOG_CHANGED,
                    "its log was truncated before offset " + seen);
              }
            });
  }

  private void read(
      long from, long to, Predicate<RecordBatch> wanted, Consumer<SalvagedRecord> visitor) {
    LeaderBatches batches =
        new LeaderBatches(client, id, from, to, batch -> !OriginHeaders.positions(batch).isEmpty());
    try (BatchRecords records = new BatchRecords(id, -1, 0)) {
      while (batches.hasNext()) {
        RecordBatch batch = batches.next();
        if (wanted.test(batch)) {
          records.open(batch, outcomes.kind(batch));
          while (records.hasNext()) {
            visitor.accept(records.next());
          }
        }
      }
    }
    logStart = Math.max(logStart, batches.overtakenAt());
  }

  private void addHeader(RecordBatch batch) {
    Integer count = batch.countOrNull();
    compactedSince |=
        batch.baseOffset() > Math.max(end, elected)
            || (batch.lastOffset() >= elected
                && (count == null || count < batch.nextOffset() - batch.baseOffset()));
    if (batch.baseOffset() > end && !rules.compacted()) {
      holes.put(end, batch.baseOffset());
    }
    end = batch.nextOffset();
    epochEnds.put(batch.partitionLeaderEpoch(), end);
    outcomes.add(batch);
    markers.add(batch);
    if (producerId.equals(OptionalLong.of(batch.producerId()))) {
      lastSequence = OptionalInt.of(batch.lastSequence());
    }
  }

  private void add(SalvagedRecord record) {
    Position at = record.position();
    Position origin = null;
    for (Position position : OriginHeaders.read(record)) {
      restored.add(position);
      // An application may pass on the headers of a record that was restored elsewhere.
      origin = home.isEmpty() || position.partition().equals(id) ? position : origin;
    }
    if (origin == null && at.offset() >= divergence && resends.isPresent()) {
      resends.get().add(record);
    }
    if (origin == null && at.offset() >= elected && kind.policy() == TopicKind.Policy.IN_ORDER) {
      writtenSince |= kind.fixesOrder(TopicRecord.of(record.key(), Optional.empty()));
    }
    if (rules.compacted() && record.key().isPresent()) {
      ByteBuffer key = record.key().get();
      if (record.kind() == Kind.OPEN) {
        keys.addUndecided(key);
      } else if (origin != null) {
        keys.add(key, origin.leaderEpoch(), origin.offset());
      } else {
        keys.add(
            key,
            home.isEmpty() || at.leaderEpoch() < 0 ? Integer.MAX_VALUE : at.leaderEpoch(),
            at.offset());
      }
    }
  }

  /** Passes over a batch that was just restored; false if something else was written before it. */
  boolean skip(long baseOffset, int records) {
    boolean next = baseOffset == end;
    end += next ? records : 0;
    return next;
  }

  /** Whether the leader has a record where it was first written. */
  boolean hasOriginal(Position position) {
    long offset = position.offset();
    Map.Entry<Long, Long> hole = holes.floorEntry(offset);
    boolean inHole = hole != null && offset < hole.getValue();
    return position.leaderEpoch() >= 0
        && offset < epochEnds.getOrDefault(position.leaderEpoch(), 0L)
        && offset >= logStart
        && !inHole;
  }

  long end() {
    return end;
  }

  /** Whether retention has deleted records that were written after the election. */
  boolean deletedSince() {
    return logStart > elected;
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

  /** The last sequence of the restoring producer that the scan met. */
  OptionalInt lastSequence() {
    return lastSequence;
  }

  @Override
  public void close() {
    restored.close();
    keys.close();
    outcomes.close();
    resends.ifPresent(Resends::close);
  }
}
