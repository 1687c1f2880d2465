package dev.kafkarecovery.salvage;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * What the journal says about a saved range, read from its batch headers.
 *
 * @param span its records, without markers and without those before the truncation offset
 */
public record SavedContent(RecordSpan span, Detail detail) {
  /**
   * The range by its offsets.
   *
   * @param covered the offsets of the partition's lost history that are saved, markers included
   * @param statuses the records, as far as the range alone tells what they are
   * @param epochs those of its batches, oldest first; empty before release 0.7.0
   * @param offsets all that are saved, abandoned ones included; empty before release 0.7.0
   * @param aborts the truncation offsets that may cut an abort marker off its records, if any
   */
  public record Detail(
      List<Offsets> covered,
      @JsonProperty("fates") List<StatusRange> statuses,
      Optional<List<EpochRange>> epochs,
      Optional<List<Offsets>> offsets,
      Optional<List<Offsets>> aborts) {}

  static SavedContent read(Path salvage, SavedRange saved) {
    try (Reader reader = new Reader(salvage, saved)) {
      TransactionHeads.forEach(salvage, saved, reader::addHead);
      SavedBatches.forEach(salvage, saved, reader::add);
      return reader.content();
    }
  }

  private static final class Reader implements AutoCloseable {
    private final SavedRange saved;
    private final TruncatedRange range;
    private final RangeKinds kinds;
    private final StatusRanges statuses = new StatusRanges();
    private final List<EpochRange> epochs = new ArrayList<>();
    private final RangeMarkers markers;
    private @Nullable RecordSpan span;

    Reader(Path salvage, SavedRange saved) {
      this.saved = saved;
      range = saved.range();
      kinds = new RangeKinds(salvage, saved);
      markers = new RangeMarkers(range.from());
    }

    void addHead(RecordBatch batch) {
      for (Record record : batch) {
        statuses.add(
            RecordStatus.PENDING,
            range.broker(),
            batch.partitionLeaderEpoch(),
            record.offset(),
            record.offset() + 1,
            1);
      }
    }

    void add(RecordBatch batch) {
      if (batch.lastOffset() >= range.from() && batch.baseOffset() < range.to()) {
        SavedBatches.extend(epochs, batch);
        markers.add(batch);
      }

      if (batch.isControlBatch()
          || batch.lastOffset() < range.from()
          || batch.baseOffset() >= range.to()) {
        return;
      }
      Integer count = batch.countOrNull();
      if (span != null && count != null && count == batch.nextOffset() - batch.baseOffset()) {
        add(batch, batch.baseOffset(), count, batch.maxTimestamp());
        return;
      }
      for (Record record : batch) {
        if (record.offset() >= range.from()) {
          add(batch, record.offset(), 1, record.timestamp());
        }
      }
    }

    private void add(RecordBatch batch, long from, int records, long timestampMs) {
      RecordSpan more =
          RecordSpan.of(
              range.partition(), range.broker(), from, from + records, records, timestampMs);
      span = span == null ? more : span.plus(more);
      statuses.add(
          status(batch, from),
          range.broker(),
          batch.partitionLeaderEpoch(),
          from,
          from + records,
          records);
    }

    private RecordStatus status(RecordBatch batch, long offset) {
      if (range.partition().internal()) {
        return RecordStatus.INTERNAL;
      }
      if (kinds.of(batch) == Kind.ABORTED) {
        return RecordStatus.ABORTED;
      }
      return offset >= saved.abandonedFrom() ? RecordStatus.ABANDONED : RecordStatus.PENDING;
    }

    SavedContent content() {
      return new SavedContent(
          span != null
              ? span
              : RecordSpan.of(range.partition(), range.broker(), range.from(), range.to(), 0, -1),
          new Detail(
              new Offsets(range.from(), saved.abandonedFrom()).without(saved.deleted()),
              statuses.toList(),
              Optional.of(List.copyOf(epochs)),
              Optional.of(new Offsets(range.from(), range.to()).without(saved.deleted())),
              Optional.of(markers.aborts()).filter(any -> !any.isEmpty())));
    }

    @Override
    public void close() {
      kinds.close();
    }
  }
}
