package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * What a node's current logs show of the metadata under which they were written. Each value is a
 * lower bound: a file that cannot be read adds nothing.
 *
 * @param lastWrite when its broker last wrote a segment or its high watermarks; empty without logs
 */
public record MetadataTraces(List<Log> logs, Optional<Instant> lastWrite) {
  public static final MetadataTraces NONE = new MetadataTraces(List.of(), Optional.empty());

  /** How many bytes of a directory's newest batches are searched. Its logs share them. */
  private static final int LOCAL_BYTES = 256 << 20;

  private static final int REMOTE_BYTES = 32 << 20;
  private static final int CHUNK = 1 << 20;

  // A producer snapshot has a version, a checksum of the rest and a count. Each entry begins with
  // the ID.
  private static final int SNAPSHOT_COUNT = 6;
  private static final int SNAPSHOT_ENTRIES = 10;
  private static final int SNAPSHOT_ENTRY_BYTES = 46;
  private static final int MAX_SNAPSHOT = 32 << 20;

  /**
   * One log that has a topic ID.
   *
   * @param leaderEpoch the highest, also if no record was written in it; -1 if it shows none
   * @param producerId the highest in its last producer snapshot and its newest batches; -1 if they
   *     show none
   */
  public record Log(
      TopicPartition id, String topicId, int leaderEpoch, long producerId, Instant lastWrite) {
    private Log with(int otherEpoch, long otherProducerId) {
      return new Log(
          id,
          topicId,
          Math.max(leaderEpoch, otherEpoch),
          Math.max(producerId, otherProducerId),
          lastWrite);
    }
  }

  /** Blocks. */
  public static MetadataTraces of(NodeDisk disk) {
    Map<Path, Log> logs = new ConcurrentSkipListMap<>();
    List<Instant> writes = new ArrayList<>();
    for (StorageDirectory directory : disk.directories()) {
      List<LogFolder> folders =
          directory.logs().values().stream()
              .filter(folder -> folder.topicId().isPresent())
              .toList();
      if (folders.isEmpty()) {
        continue;
      }
      Host host = directory.file().host();
      int share = (host.remote() ? REMOTE_BYTES : LOCAL_BYTES) / folders.size();
      host.batch(folders, folder -> logs.put(folder.path(), read(host, folder, share)));
      Host.Stat highWatermarks = directory.entries().get("replication-offset-checkpoint");
      if (highWatermarks != null) {
        writes.add(highWatermarks.modified());
      }
    }
    logs.values().forEach(log -> writes.add(log.lastWrite()));
    return new MetadataTraces(List.copyOf(logs.values()), writes.stream().max(Instant::compareTo));
  }

  private static Log read(Host host, LogFolder folder, int bytes) {
    DiskFile files = new DiskFile(host, folder.path());
    NavigableMap<Integer, Long> epochs =
        Checkpoint.ofEpochs(files.resolve(LogFolder.EPOCH_FILE)).epochStarts();
    Instant lastWrite =
        folder.files().entrySet().stream()
            .filter(file -> KafkaFiles.segment(file.getKey()))
            .map(file -> file.getValue().modified())
            .max(Instant::compareTo)
            .orElse(folder.stat().modified());
    Log log =
        new Log(
            folder.partition().orElseThrow(),
            folder.topicId().orElseThrow(),
            epochs.isEmpty() ? ReplicaLog.NO_EPOCH : epochs.lastKey(),
            RecordBatch.NO_PRODUCER_ID,
            lastWrite);
    Optional<String> snapshot =
        folder.files().keySet().stream()
            .filter(name -> name.endsWith(".snapshot"))
            .max(String::compareTo);
    try {
      if (snapshot.isPresent()) {
        log = withSnapshot(log, host.head(folder.path().resolve(snapshot.get()), MAX_SNAPSHOT));
      }
      for (Map.Entry<Long, DiskFile> segment :
          SegmentFiles.list(files).present().descendingMap().entrySet()) {
        if (segment.getValue().stat().size() > 0) {
          return withLastBatches(log, segment.getKey(), segment.getValue(), bytes);
        }
      }
    } catch (IOException | KafkaException e) {
      // A running broker replaces files meanwhile, and a stopped one's verdict names what is
      // unreadable.
      DebugLog.failure("reading the producers of a log", e);
    }
    return log;
  }

  private static Log withSnapshot(Log before, byte[] file) {
    if (file.length < SNAPSHOT_ENTRIES) {
      return before;
    }
    ByteBuffer snapshot = ByteBuffer.wrap(file);
    CRC32C checksum = new CRC32C();
    checksum.update(file, SNAPSHOT_COUNT, file.length - SNAPSHOT_COUNT);
    if (snapshot.getShort() != 1 || snapshot.getInt() != (int) checksum.getValue()) {
      return before;
    }
    Log log = before;
    for (int at = SNAPSHOT_ENTRIES;
        at + SNAPSHOT_ENTRY_BYTES <= file.length;
        at += SNAPSHOT_ENTRY_BYTES) {
      log = log.with(ReplicaLog.NO_EPOCH, snapshot.getLong(at));
    }
    return log;
  }

  /** Reads about so many bytes at the end of a segment. */
  private static Log withLastBatches(Log before, long baseOffset, DiskFile file, int bytes)
      throws IOException {
    try (Segment segment = new Segment(baseOffset, file)) {
      Segment.ValidBatch last = segment.last();
      if (last == null) {
        return before;
      }
      long lastOffset = last.batch().lastOffset();
      long offsets = (lastOffset - baseOffset) * Math.min(bytes, last.end()) / last.end();
      Log log = before;
      Segment.ValidBatch next = segment.find(lastOffset - offsets);
      while (next != null) {
        int position = next.position();
        for (RecordBatch batch :
            MemoryRecords.readableRecords(segment.read(next, CHUNK)).batches()) {
          log = log.with(batch.partitionLeaderEpoch(), batch.producerId());
          next = new Segment.ValidBatch(position, batch);
          position = next.end();
        }
        next = segment.after(next);
      }
      return log;
    }
  }
}
