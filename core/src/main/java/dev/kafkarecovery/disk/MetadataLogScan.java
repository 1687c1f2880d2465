package dev.kafkarecovery.disk;

import dev.kafkarecovery.cluster.MetadataLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.disk.Segment.ValidBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.ControlRecordUtils;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Reads a KRaft metadata log as a starting node would: the latest snapshot, then the segments. */
final class MetadataLogScan {
  static final String FOLDER = "__cluster_metadata-0";
  private static final Pattern SNAPSHOT = Pattern.compile("(00\\d{18})-(0\\d{9})\\.checkpoint");

  /**
   * What a scan found.
   *
   * @param fatalDamage what a starting node cannot get past. It truncates a damaged end, and
   *     fetches it again
   */
  record Result(Observed<MetadataLog.Content> content, Optional<String> fatalDamage) {}

  private final Optional<MetadataRecords> records;

  private final Map<Integer, String> voters = new TreeMap<>();
  private int epoch;
  private long end;
  private int topics;
  private boolean footerSeen;

  private MetadataLogScan(Optional<MetadataRecords> records) {
    this.records = records;
  }

  /** Blocks while the disk hangs. */
  static Observed<MetadataLog.Content> read(DiskFile folder) {
    return new MetadataLogScan(Optional.empty()).scan(folder).content();
  }

  /** The same, and it passes the records on. */
  static Result read(DiskFile folder, MetadataRecords records) {
    return new MetadataLogScan(Optional.of(records)).scan(folder);
  }

  private Result scan(DiskFile folder) {
    Optional<String> fatal = Optional.empty();
    try {
      Optional<String> damage = readSnapshot(folder);
      fatal = damage;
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
          fatal);
    } catch (IOException
        | UncheckedIOException
        | KafkaException
        | BufferUnderflowException
        | IllegalArgumentException e) {
      return new Result(Observed.unknown(Reason.FAILED, BrokerDisk.reason(e)), fatal);
    }
  }

  /** Returns the damage, if any. */
  private Optional<String> readSnapshot(DiskFile folder) throws IOException {
    Optional<Matcher> latest =
        folder.names().stream()
            .map(SNAPSHOT::matcher)
            .filter(Matcher::matches)
            .max(Comparator.comparing(name -> name.group()));
    if (latest.isEmpty()) {
      return Optional.empty();
    }
    Matcher name = latest.get();
    end = Long.parseLong(name.group(1));
    epoch = Integer.parseInt(name.group(2));
    try (Segment snapshot = new Segment(0, folder.resolve(name.group()))) {
      for (ValidBatch next = snapshot.first(); next != null; next = snapshot.after(next)) {
        apply(next.batch(), 0);
      }
      return snapshot.damaged() || !footerSeen
          ? Optional.of("snapshot " + name.group() + " is damaged")
          : Optional.empty();
    }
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
        for (ValidBatch next = segment.find(end); next != null; next = segment.after(next)) {
          RecordBatch batch = next.batch();
          if (batch.baseOffset() > end) {
            return missingBefore(batch.baseOffset());
          }
          apply(batch, end);
          end = batch.nextOffset();
          epoch = batch.partitionLeaderEpoch();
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

  private void apply(RecordBatch batch, long from) {
    for (Record record : batch) {
      if (record.offset() < from || !record.hasValue()) {
        continue;
      }
      if (batch.isControlBatch()) {
        applyControl(record);
      } else {
        ByteBuffer value = record.value();
        int unusedFrameVersion = ByteUtils.readUnsignedVarint(value);
        int type = ByteUtils.readUnsignedVarint(value);
        if (type == MetadataRecords.TOPIC) {
          topics++;
        } else if (type == MetadataRecords.REMOVE_TOPIC) {
          topics--;
        }
        records.ifPresent(wanted -> wanted.take(type, value));
      }
    }
  }

  private void applyControl(Record record) {
    ControlRecordType type = ControlRecordType.parse(record.key());
    footerSeen |= type == ControlRecordType.SNAPSHOT_FOOTER;
    if (type == ControlRecordType.KRAFT_VOTERS) {
      voters.clear();
      ControlRecordUtils.deserializeVotersRecord(record)
          .voters()
          .forEach(voter -> voters.put(voter.voterId(), voter.voterDirectoryId().toString()));
    }
  }
}
