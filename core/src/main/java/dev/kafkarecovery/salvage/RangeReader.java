package dev.kafkarecovery.salvage;

import java.nio.file.Path;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.AbstractIterator;

/** Reads the records of a saved range in their order, one batch at a time. */
final class RangeReader extends AbstractIterator<SalvagedRecord> implements AutoCloseable {
  private final SavedBatches batches;
  private final RangeKinds kinds;
  private final BatchRecords records;

  /** Compares the files with the manifest first. */
  RangeReader(SalvageContents salvage, SavedRange saved) {
    this(salvage.directory(), saved);
    salvage.requireIntact(saved);
  }

  /** For files that were verified before. Each batch is still checked as it is read. */
  RangeReader(Path salvage, SavedRange saved) {
    TruncatedRange range = saved.range();
    batches = new SavedBatches(salvage, saved);
    kinds = new RangeKinds(salvage, saved);
    records = new BatchRecords(range.partition(), range.broker(), range.from());
  }

  @Override
  protected SalvagedRecord makeNext() {
    while (!records.hasNext()) {
      if (!batches.hasNext()) {
        close();
        return allDone();
      }
      RecordBatch batch = batches.next();
      records.open(batch, kinds.of(batch));
    }
    return records.next();
  }

  @Override
  public void close() {
    records.close();
    batches.close();
    kinds.close();
  }
}
