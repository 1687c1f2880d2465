package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Turns;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.node.disk.Segment.ValidBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * One partition's folder in a log directory that no broker serves from. It is scanned once, and
 * again only if a log recovery has moved its files meanwhile.
 */
final class DiskLog {

  private static final Pattern TOPIC_ID = Pattern.compile("topic_id: *([\\w-]{22})\\s*$");
  static final String NO_TOPIC_ID = Uuid.ZERO_UUID.toString();

  /** A log recovery passes each log once, so its files come to rest. */
  static final int RESCANS = 3;

  /** What a folder is to its broker. */
  enum Role {
    CURRENT,
    /** Set aside by the broker, because the partition was moved away while it was down. */
    STRAY,
    /** An unfinished copy from another log directory. */
    FUTURE
  }

  private final TopicPartition id;
  private volatile DiskFile folder;
  private final Role role;
  private final DirectoryCheckpoints checkpoints;
  private volatile LogFlawCollector plain;
  private final Set<String> damage = new ConcurrentSkipListSet<>();
  private final Set<String> ignored = new ConcurrentSkipListSet<>();
  private final SegmentCache cache;
  private final Turns scanning = new Turns(1);

  /** Kept only while a scan is abandoned and repeated, since a large disk has many. */
  private @Nullable SegmentFiles listed;

  private volatile @Nullable RecoveredSegments recovered;

  /** Behind the last chunk. It is soft, since a reader that stops early leaves its buffer here. */
  private volatile SoftReference<Segment.Bookmark> bookmark = new SoftReference<>(null);

  private volatile @Nullable Observed<ReplicaLog> log;
  private volatile String topicId = NO_TOPIC_ID;
  private volatile long sizeBytes;
  private volatile boolean trimmed;
  private volatile long activeBaseOffset;
  private volatile Optional<Boolean> scannedAsTiered = Optional.empty();

  /** The {@link SegmentFiles#signature} at the start of the scan. */
  private volatile int signature;

  /** Whether a later listing has shown the same files, so that the scan's faults are real. */
  private volatile boolean confirmed;

  /** How often its scan was dropped. */
  private final AtomicInteger moves = new AtomicInteger();

  /** What was read before its files moved. */
  private volatile Optional<ReplicaLog> earlier = Optional.empty();

  private volatile Optional<Integer> recordedEpoch = Optional.empty();
  private volatile Optional<String> notLoadable = Optional.empty();

  DiskLog(
      TopicPartition id,
      DiskFile folder,
      Role role,
      DirectoryCheckpoints checkpoints,
      SegmentCache cache) {
    this.id = id;
    this.folder = folder;
    this.role = role;
    this.checkpoints = role == Role.CURRENT ? checkpoints : DirectoryCheckpoints.NONE;
    this.cache = cache;
    plain = new LogFlawCollector(id, folder, this.checkpoints, cache);
  }

  /** The log in this folder, by its name; empty if Kafka does not take it for a partition's. */
  static Optional<DiskLog> in(
      DiskFile folder, DirectoryCheckpoints checkpoints, SegmentCache cache) {
    Matcher name = KafkaFiles.PARTITION_FOLDER.matcher(folder.name());
    if (!name.matches() || name.group(1).equals("__cluster_metadata")) {
      return Optional.empty();
    }
    TopicPartition id = new TopicPartition(name.group(1), Integer.parseInt(name.group(2)));
    Role role =
        name.group(3) == null ? Role.CURRENT : Role.valueOf(name.group(3).toUpperCase(Locale.ROOT));
    return Optional.of(new DiskLog(id, folder, role, checkpoints, cache));
  }

  TopicPartition id() {
    return id;
  }

  /** The segments that a start would scan. Of a small log that is damaged, all are worth a look. */
  RecoveredSegments recovered() throws IOException {
    if (!damage.isEmpty() && sizeBytes <= RecoveryDamage.REMOTE_BUDGET) {
      return RecoveredSegments.of(SegmentFiles.list(folder).present(), cache);
    }
    RecoveredSegments known = recovered;
    if (known == null) {
      NavigableMap<Long, DiskFile> all = SegmentFiles.list(folder).present();
      NavigableMap<Long, DiskFile> files = new TreeMap<>(all);
      files.keySet().removeIf(base -> !plain.isRecovered(base, all));
      known = RecoveredSegments.of(files, cache);
      recovered = known;
    }
    return known;
  }

  SegmentCache cache() {
    return cache;
  }

  LogFlawCollector plain() {
    return plain;
  }

  Role role() {
    return role;
  }

  /**
   * Reads it, unless that was done. Blocks while its disk hangs.
   *
   * @param tiered the topic's {@code remote.storage.enable}, if known
   */
  void scan(String wantedTopicId, Optional<Boolean> tiered) {
    scanning.take();
    try {
      if (log == null) {
        read(wantedTopicId, tiered);
        listed = null;
      }
    } finally {
      scanning.release();
    }
  }

  /**
   * Marks what the cleaner may have read of this folder's log. An interrupted cleaner has gone
   * beyond its checkpoint, or has none yet, but never enters the active segment.
   *
   * @param compacted whether the topic is known to be compacted
   */
  ReplicaLog withCleaner(ReplicaLog scanned, boolean compacted) {
    boolean mayHaveRun = compacted || checkpoints.cleaned().offset(id).isPresent();
    return scanned.cleanableIf(mayHaveRun && !scanned.empty(), activeBaseOffset);
  }

  private void read(String wantedTopicId, Optional<Boolean> tiered) {
    try {
      SegmentFiles segments = listed == null ? SegmentFiles.list(folder) : listed;
      listed = segments;
      scannedAsTiered = tiered;
      signature = segments.signature(folder);
      if (segments.present().isEmpty()) {
        log = Observed.unknown(Reason.NO_REPLICA, folder + " has no segment files");
        return;
      }
      long bytes = 0;
      for (DiskFile file : segments.present().values()) {
        bytes += file.host().stat(file.path()).map(Host.Stat::size).orElse(0L);
      }
      sizeBytes = bytes;
      activeBaseOffset = segments.present().lastKey();
      readTopicId(wantedTopicId);
      Checkpoint epochs = Checkpoint.ofEpochs(folder.resolve(LogFolder.EPOCH_FILE));
      epochs.fault().ifPresent(ignored::add);
      recordedEpoch = epochs.epochStarts().keySet().stream().max(Integer::compare);
      Observed<ReplicaLog> found =
          new LogScan(id, folder, segments, checkpoints, epochs, damage, plain, cache).read(tiered);
      if (found instanceof Observed.Known<ReplicaLog> known) {
        plain.check(known.value(), segments, epochs);
        recallDamage(segments);
        trimmed = known.value().startOffset() > segments.present().firstKey();
        if (earlier.filter(before -> known.value().endOffset() < before.endOffset()).isPresent()) {
          damage.add("truncated while it was read: " + folder);
        }
      }
      found.why().ifPresent(why -> damage.add(why.detail()));
      log = found;
    } catch (IOException | UncheckedIOException | KafkaException e) {
      cache.failed(e);
      damage.add(DiskFile.reason(e));
      log = Observed.unknown(Reason.FAILED, DiskFile.reason(e));
    }
  }

  /**
   * A scan reads only the ends of segments, so it would miss what an earlier save has met inside
   * one.
   */
  private void recallDamage(SegmentFiles segments) throws IOException {
    if (!cache.damageSeen()) {
      return;
    }
    for (DiskFile segment : segments.present().values()) {
      if (cache.get(SegmentCache.Fact.DAMAGE_MET, segment).isPresent()) {
        damage.add("damaged: " + segment);
      }
    }
  }

  /** Whether its scan has found faults that may only be the work of a starting broker. */
  boolean unconfirmedFaults() {
    return !confirmed
        && !(damage.isEmpty()
            && ignored.isEmpty()
            && plain.flaws(/* mayBeTiered= */ true).isEmpty());
  }

  /**
   * Drops the scan if the files have changed since, and returns whether they have.
   *
   * @param now the folder in a new listing
   */
  boolean forgetIfMoved(DiskFile now) throws IOException {
    int present = SegmentFiles.list(now).signature(now);
    scanning.take();
    try {
      confirmed = present == signature;
      if (!confirmed && log != null) {
        earlier = earlier.or(() -> log(NO_TOPIC_ID).asOptional());
        moves.incrementAndGet();
        log = null;
        recovered = null;
        folder = now;
        bookmark.clear();
        damage.clear();
        ignored.clear();
        plain = new LogFlawCollector(id, now, checkpoints, cache);
      }
      return !confirmed;
    } finally {
      scanning.release();
    }
  }

  private void readTopicId(String wanted) {
    DiskFile file = folder.resolve(LogFolder.TOPIC_FILE);
    String fault;
    try {
      Matcher found = TOPIC_ID.matcher(file.text(256));
      if (found.find()) {
        topicId = found.group(1);
        return;
      }
      fault = "corrupt";
    } catch (IOException e) {
      fault = e instanceof NoSuchFileException ? "missing" : "unreadable";
    }
    // Kafka writes the file before the first record, and only for topics with an ID.
    if (sizeBytes > 0 && !wanted.equals(NO_TOPIC_ID)) {
      notLoadable = Optional.of("%s is %s".formatted(file, fault));
      ignored.add("%s is %s, so the log is matched by its name alone".formatted(file, fault));
    }
  }

  /** The last epoch of its checkpoint, also if no record was written in it. */
  Optional<Integer> recordedEpoch() {
    return recordedEpoch;
  }

  boolean scanned() {
    return log != null;
  }

  /** What it holds of this topic. Never blocks. */
  Observed<ReplicaLog> log(String wantedTopicId) {
    Observed<ReplicaLog> found = log;
    if (found == null) {
      return Observed.unknown(Reason.NOT_LIVE, "");
    }
    return topicId.equals(wantedTopicId)
            || topicId.equals(NO_TOPIC_ID)
            || wantedTopicId.equals(NO_TOPIC_ID)
        ? found
        : Observed.unknown(Reason.NO_REPLICA, folder + " belongs to an earlier topic of that name");
  }

  Replica.Storage storage() {
    return new Replica.Storage(
        String.valueOf(folder.path().getParent()),
        sizeBytes,
        role == Role.STRAY ? Optional.of(folder + " is a stray directory") : notLoadable,
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty(),
        Optional.empty(),
        OptionalLong.empty(),
        trimmed ? Optional.of(true) : Optional.empty(),
        Optional.empty());
  }

  /** The signs so far that it held more than can be read. Each names a file. */
  Set<String> damage() {
    return damage;
  }

  /** Bad files that cost no record. */
  Set<String> ignored() {
    return ignored;
  }

  /**
   * Reads batches up to the next damage. The chunk starts behind what had to be skipped.
   *
   * @throws IOException also if its broker has changed the log's records since they were scanned
   */
  LogChunk chunk(ReplicaLog known, long offset, int maxBytes) throws IOException {
    for (int round = 0; round <= RESCANS; round++) {
      int before = moves.get();
      scan(topicId, scannedAsTiered);
      if (log(topicId).asOptional().filter(known::sameEnd).isEmpty()) {
        continue;
      }
      try {
        LogChunk chunk = readChunk(known, offset, maxBytes);
        if (asScanned(chunk, known, offset) || !movedSince(before)) {
          return chunk;
        }
      } catch (IOException e) {
        if (DiskFile.deviceFailed(e) || !movedSince(before)) {
          throw e;
        }
      }
    }
    throw new IOException("its broker has changed %s since it was read".formatted(folder));
  }

  /** Whether the files have moved, also if another thread has noticed that first. */
  private boolean movedSince(int movesBefore) throws IOException {
    return forgetIfMoved(folder.tree()) || moves.get() != movesBefore;
  }

  /**
   * False for a gap or another epoch, which a truncation causes as well as compaction or damage.
   */
  private static boolean asScanned(LogChunk chunk, ReplicaLog known, long offset) {
    long next = offset;
    for (RecordBatch batch : MemoryRecords.readableRecords(chunk.batches().duplicate()).batches()) {
      boolean ofLog = known.epochs().isEmpty();
      for (EpochEnd end : known.epochs()) {
        ofLog |=
            end.epoch() == batch.partitionLeaderEpoch() && batch.lastOffset() < end.endOffset();
      }
      if (!ofLog || (next == offset && batch.baseOffset() > offset)) {
        return false;
      }
      next = batch.nextOffset();
    }
    return next > offset || offset < known.startOffset() || offset >= known.endOffset();
  }

  private LogChunk readChunk(ReplicaLog known, long offset, int maxBytes) throws IOException {
    SegmentFiles segments = SegmentFiles.list(folder);
    long start = known.localStartOffset().orElse(known.startOffset());
    if (offset < start) {
      return new LogChunk(ByteBuffer.allocate(0), start, known.endOffset());
    }
    Long base = segments.present().floorKey(offset);
    boolean skipped = base == null;
    long from = base == null ? 0 : base;
    for (Map.Entry<Long, DiskFile> file : segments.present().tailMap(from).entrySet()) {
      skipped |= !segments.missing().subMap(from, file.getKey()).isEmpty();
      try (Segment segment = new Segment(file.getKey(), file.getValue())) {
        ValidBatch first = find(segment, offset, maxBytes);
        if (segment.damaged()) {
          skipped = true;
          damage.add("damaged: " + file.getValue());
          if (!segment.onlyTorn()) {
            RecoveredSegments.sawDamage(file.getValue(), segment.firstDamage(), cache);
          }
        }
        if (first != null) {
          ByteBuffer batches = segment.read(first, maxBytes);
          bookmark = new SoftReference<>(segment.bookmark(first, batches));
          return new LogChunk(
              batches,
              skipped ? Math.max(start, first.batch().baseOffset()) : start,
              known.endOffset());
        }
      }
    }
    return new LogChunk(
        ByteBuffer.allocate(0), skipped ? known.endOffset() : start, known.endOffset());
  }

  private @Nullable ValidBatch find(Segment segment, long offset, int maxBytes) throws IOException {
    Segment.Bookmark mark = bookmark.get();
    if (mark != null && mark.offset() == offset && mark.file().equals(segment.file())) {
      return segment.resume(mark, maxBytes);
    }
    cache
        .get(SegmentCache.Fact.INDEX_ENTRIES, segment.file())
        .ifPresent(count -> segment.indexEndsAt(count[0]));
    return segment.find(offset);
  }

  DiskFile folder() {
    return folder;
  }

  String topicId() {
    return topicId;
  }
}
