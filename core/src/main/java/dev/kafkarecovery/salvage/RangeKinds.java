package dev.kafkarecovery.salvage;

import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import java.nio.file.Path;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Tells what the batches of a saved range are. Looks for markers once it meets a transaction. */
final class RangeKinds implements AutoCloseable {
  private final Path salvage;
  private final SavedRange saved;
  private final TransactionOutcomes outcomes = new TransactionOutcomes();
  private boolean scanned;
  private long scannedEnd;

  RangeKinds(Path salvage, SavedRange saved) {
    this.salvage = salvage;
    this.saved = saved;
  }

  Kind of(RecordBatch batch) {
    if (batch.isTransactional() && !scanned) {
      SavedBatches.forEach(salvage, saved, this::scan);
      scanned = true;
    }
    return outcomes.kind(batch);
  }

  private void scan(RecordBatch batch) {
    if (saved.hasGapBetween(scannedEnd, batch.baseOffset())) {
      outcomes.addGap();
    }
    scannedEnd = batch.nextOffset();
    outcomes.add(batch);
  }

  @Override
  public void close() {
    outcomes.close();
  }
}
