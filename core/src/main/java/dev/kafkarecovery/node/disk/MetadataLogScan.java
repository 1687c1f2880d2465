package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.MetadataLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.node.disk.Segment.ValidBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.ControlRecordUtils;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a KRaft metadata log as a starting node would: the latest snapshot, then the segments. */
final class MetadataLogScan {

  private static final int CHUNK = 1 << 20;
  private static final Pattern SNAPSHOT = Pattern.compile("(00\\d{18})-(0\\d{9})\\.checkpoint");

  /**
   * What a scan found.
   *
   * @param fatalDamage what a starting node cannot get past. It truncates a damaged end, and
   *     fetches it again
   * @param addresses of the voters of a dynamic quorum
   */
  record Result(
      Observed<MetadataLog.Content> content,
      Optional<String> fatalDamage,
      Map<Integer, String> addresses,
      long snapshotOffset) {}

  /** Takes the records. */
  interface Receiver {
    /**
     * Takes a record that is not decoded yet.
     *
     * @param timestamp when it was appended; {@link RecordBatch#NO_TIMESTAMP} in a snapshot
     */
    void take(MetadataDecoder record, long timestamp);

    /** Follows the records of the snapshot. The offset is negative without one. */
    default void snapshotEnds(MetadataGap.Position last) {}

    /** Follows the records of each batch in a segment. */
    default void batchEnds(MetadataGap.Position last, long timestamp) {}
  }

  private final Receiver records;

  /** How many offsets before the latest snapshot are wanted. */
  private final long history;

  private final Map<Integer, String> voters = new TreeMap<>();
  private final Map<Integer, String> addresses = new TreeMap<>();
  private int epoch;
  private long start;
  private long end;
  private int topics;
  private boolean footerSeen;

  private MetadataLogScan(Receiver records, long history) {
    this.records = records;
    this.history = history;
  }

  /** Blocks while the disk hangs. */
  static Observed<MetadataLog.Content> read(DiskFile folder) {
    return new MetadataLogScan((record, timestamp) -> {}, 0).scan(folder).content();
  }

  /** The same, and it passes the records on. */
  static Result read(DiskFile folder, MetadataRecords records) {
    Receiver receiver =
        new Receiver() {
          @Override
          public void take(MetadataDecoder record, long timestamp) {
            records.take(record, timestamp);
          }

          @Override
          public void snapshotEnds(MetadataGap.Position last) {
            records.tail().snapshotEnds(last, records.nextProducerId());
          }

          @Override
          public void batchEnds(MetadataGap.Position last, long timestamp) {
            records.tail().batchEnds(last, timestamp, records.nextProducerId());
          }
        };
    return new MetadataLogScan(receiver, 0).scan(folder);
  }

  /** The same from an older snapshot on, at most so many offsets before the latest one. */
  static Result replay(DiskFile folder, long history, Receiver records) {
    return new MetadataLogScan(records, history).scan(folder);
  }

  private Result scan(DiskFile folder) {
    Optional<String> fatal = Optional.empty();
    try {
      Optional<String> damage = readSnapshot(folder);
      fatal = damage;
      start = end;
      records.snapshotEnds(new MetadataGap.Position(epoch, end - 1));
      if (damage.isEmpty()) {
        long first = SegmentFiles.list(folder).present().keySet().stream().findFirst().orElse(0L);
        if (first > end) {
          fatal = Optional.of("no snapshot covers the offsets before " + first);
        }
        damage = readSegments(folder);
      }
      return new Result(
          damage.isPresent()
              ? Observed.unknown(Reason.FAILED, damage.get())
              : Observed.known(new MetadataLog.Content(epoch, end, topics, voters)),
          fatal,
          addresses,
          start);
    } catch (IOException
        | UncheckedIOException
        | KafkaException
        | BufferUnderflowException
        | IllegalArgumentException e) {
      return new Result(
          Observed.unknown(Reason.FAILED, DiskFile.reason(e)), fatal, addresses, start);
    }
  }

  /** Returns the damage, if any. */
  private Optional<String> readSnapshot(DiskFile folder) throws IOException {
    Optional<Matcher> first = firstSnapshot(folder);
    if (first.isEmpty()) {
      return Optional.empty();
    }
    Matcher name = first.get();
    end = Long.parseLong(name.group(1));
    epoch = Integer.parseInt(name.group(2));
    try (Segment snapshot = new Segment(0, folder.resolve(name.group()))) {
      for (ValidBatch next = snapshot.first(); next != null; next = snapshot.after(next)) {
        apply(next.batch(), 0, RecordBatch.NO_TIMESTAMP);
      }
      return snapshot.damaged() || !footerSeen
          ? Optional.of("snapshot " + name.group() + " is damaged")
          : Optional.empty();
    }
  }

  /** The oldest one within the wanted history that the segments continue. None to begin at 0. */
  private Optional<Matcher> firstSnapshot(DiskFile folder) throws IOException {
    NavigableMap<Long, Matcher> snapshots = new TreeMap<>();
    for (String file : new TreeSet<>(folder.names())) {
      Matcher name = SNAPSHOT.matcher(file);
      if (name.matches()) {
        snapshots.put(Long.valueOf(name.group(1)), name);
      }
    }
    if (snapshots.isEmpty()) {
      return Optional.empty();
    }
    long latest = snapshots.lastKey();
    NavigableMap<Long, DiskFile> segments = SegmentFiles.list(folder).present();
    long from = Math.max(latest - history, segments.isEmpty() ? latest : segments.firstKey());
    if (from == 0) {
      return Optional.ofNullable(snapshots.get(0L));
    }
    return Optional.of(snapshots.tailMap(Math.min(from, latest), true).firstEntry().getValue());
  }

  /** Returns the damage, if any. A torn last batch is none: Kafka truncates it at startup. */
  private Optional<String> readSegments(DiskFile folder) throws IOException {
    SegmentFiles files = SegmentFiles.list(folder);
    long from = Objects.requireNonNullElse(files.present().floorKey(end), 0L);
    for (Map.Entry<Long, DiskFile> file : files.present().tailMap(from).entrySet()) {
      if (file.getKey() > end) {
        return missingBefore(file.getKey());
      }
      try (Segment segment = new Segment(file.getKey(), file.getValue())) {
        ValidBatch next = segment.find(end);
        while (next != null) {
          // An idle controller writes a batch for each record, so they are read many at a time.
          int position = next.position();
          for (RecordBatch batch :
              MemoryRecords.readableRecords(segment.read(next, CHUNK)).batches()) {
            if (batch.baseOffset() > end) {
              return missingBefore(batch.baseOffset());
            }
            apply(batch, end, batch.maxTimestamp());
            end = batch.nextOffset();
            epoch = batch.partitionLeaderEpoch();
            records.batchEnds(new MetadataGap.Position(epoch, end - 1), batch.maxTimestamp());
            next = new ValidBatch(position, batch);
            position = next.end();
          }
          next = segment.after(next);
        }
      }
    }
    return files.missing().tailMap(from).values().stream()
        .findFirst()
        .map(file -> file.name() + " is missing");
  }

  private Optional<String> missingBefore(long offset) {
    return Optional.of("offsets %d to %d are damaged or missing".formatted(end, offset - 1));
  }

  private void apply(RecordBatch batch, long from, long timestamp) {
    for (Record record : batch) {
      if (record.offset() < from || !record.hasValue()) {
        continue;
      }
      if (batch.isControlBatch()) {
        applyControl(record);
      } else {
        MetadataDecoder decoder = new MetadataDecoder(record.value());
        if (decoder.type() == MetadataDecoder.TOPIC) {
          topics++;
        } else if (decoder.type() == MetadataDecoder.REMOVE_TOPIC) {
          topics--;
        }
        records.take(decoder, timestamp);
      }
    }
  }

  private void applyControl(Record record) {
    ControlRecordType type = ControlRecordType.parse(record.key());
    footerSeen |= type == ControlRecordType.SNAPSHOT_FOOTER;
    if (type == ControlRecordType.KRAFT_VOTERS) {
      voters.clear();
      for (VotersRecord.Voter voter : ControlRecordUtils.deserializeVotersRecord(record).voters()) {
        voters.put(voter.voterId(), voter.voterDirectoryId().toString());
        if (!voter.endpoints().isEmpty()) {
          VotersRecord.Endpoint endpoint = voter.endpoints().iterator().next();
          String host =
              endpoint.host().contains(":") ? "[" + endpoint.host() + "]" : endpoint.host();
          addresses.put(voter.voterId(), "%s:%d".formatted(host, endpoint.port()));
        }
      }
    }
  }
}
