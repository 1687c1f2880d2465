package dev.kafkarecovery.salvage;

import dev.kafkarecovery.salvage.SalvagedRecord.Header;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SavedRange.SavedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.AbstractIterator;
import org.jspecify.annotations.Nullable;

/** Reads the records of a saved range in their order, one batch at a time. */
final class RangeReader extends AbstractIterator<SalvagedRecord> implements AutoCloseable {
  private final Salvage salvage;
  private final TruncatedRange range;
  private final Iterator<SavedFile> files;
  private @Nullable FileRecords file;
  private Iterator<? extends RecordBatch> batches = Collections.emptyIterator();
  private @Nullable RecordBatch batch;
  private Iterator<Record> records = Collections.emptyIterator();

  /** Where and how transactions of each producer ended; of several alike in a row the last. */
  private final Map<Long, TreeMap<Long, Kind>> ends = new HashMap<>();

  /** Checks the files, and finds out how their transactions ended. */
  RangeReader(Salvage salvage, SavedRange saved) {
    this.salvage = salvage;
    this.range = saved.range();
    this.files = saved.files().iterator();
    List<String> faults = salvage.verify(saved);
    if (!faults.isEmpty()) {
      throw new SalvageException(String.join("; ", faults));
    }
    for (SavedFile each : saved.files()) {
      open(each).forEach(this::findEnds);
    }
  }

  private Iterable<? extends RecordBatch> open(SavedFile saved) {
    close();
    Path path = range.directory(salvage.directory()).resolve(saved.name());
    try {
      file = FileRecords.open(path.toFile(), /* mutable= */ false);
      return file.batches();
    } catch (IOException e) {
      throw new SalvageException("%s cannot be read".formatted(path), e);
    }
  }

  private void findEnds(RecordBatch batch) {
    if (batch.isControlBatch()) {
      TreeMap<Long, Kind> known = ends.computeIfAbsent(batch.producerId(), id -> new TreeMap<>());
      for (Record record : batch) {
        Kind end = marker(record) == Kind.ABORT_MARKER ? Kind.ABORTED : Kind.COMMITTED;
        if (!known.isEmpty() && known.lastEntry().getValue() == end) {
          known.pollLastEntry();
        }
        known.put(record.offset(), end);
      }
    }
  }

  private static Kind marker(Record record) {
    return switch (ControlRecordType.parse(record.key())) {
      case COMMIT -> Kind.COMMIT_MARKER;
      case ABORT -> Kind.ABORT_MARKER;
      default -> Kind.OTHER_MARKER;
    };
  }

  @Override
  protected SalvagedRecord makeNext() {
    while (batch == null || !records.hasNext()) {
      while (!batches.hasNext()) {
        if (!files.hasNext()) {
          close();
          return allDone();
        }
        batches = open(files.next()).iterator();
      }
      batch = batches.next();
      records = batch.iterator();
    }
    Record record = records.next();
    return new SalvagedRecord(
        new Position(range.partition(), batch.partitionLeaderEpoch(), record.offset()),
        range.broker(),
        record.timestamp(),
        batch.timestampType() == TimestampType.LOG_APPEND_TIME,
        batch.producerId(),
        Optional.ofNullable(record.key()),
        Optional.ofNullable(record.value()),
        Arrays.stream(record.headers())
            .map(
                header ->
                    new Header(
                        header.key(), Optional.ofNullable(header.value()).map(ByteBuffer::wrap)))
            .toList(),
        kind(batch, record),
        record.offset() >= range.from());
  }

  private Kind kind(RecordBatch of, Record record) {
    if (of.isControlBatch()) {
      return marker(record);
    }
    if (!of.isTransactional()) {
      return Kind.PLAIN;
    }
    Map.Entry<Long, Kind> end =
        ends.getOrDefault(of.producerId(), new TreeMap<>()).higherEntry(record.offset());
    return end == null ? Kind.OPEN : end.getValue();
  }

  @Override
  public void close() {
    Utils.closeQuietly(file, "saved records");
  }
}
