package dev.kafkarecovery.salvage;

import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** How the transactions in one log ended, by the markers that follow their batches. */
public final class TransactionOutcomes implements AutoCloseable {
  private static final long COMMITTED = 1;
  private static final long ABORTED = 2;

  /** The number of each producer's open transaction. */
  private final Map<Long, Long> open = new HashMap<>();

  private final SpillMap numberByOffset = new SpillMap();
  private final SpillMap outcomeByNumber = new SpillMap();
  private long count;

  /** Takes the log's next batch. */
  public void add(RecordBatch batch) {
    if (batch.isControlBatch()) {
      Long number = open.remove(batch.producerId());
      if (number != null) {
        outcomeByNumber.put(0, number, marker(batch) == Kind.ABORT_MARKER ? ABORTED : COMMITTED);
      }
    } else if (batch.isTransactional()) {
      numberByOffset.put(
          0, batch.baseOffset(), open.computeIfAbsent(batch.producerId(), id -> ++count));
    }
  }

  /** Leaves the open transactions undecided, since the next markers may end later ones. */
  void addGap() {
    open.clear();
  }

  /** What the records of a batch are, as far as the added batches tell. */
  public Kind kind(RecordBatch batch) {
    if (batch.isControlBatch()) {
      return marker(batch);
    }
    if (!batch.isTransactional()) {
      return Kind.PLAIN;
    }
    long outcome = outcomeByNumber.get(0, numberByOffset.get(0, batch.baseOffset()));
    return outcome == COMMITTED ? Kind.COMMITTED : outcome == ABORTED ? Kind.ABORTED : Kind.OPEN;
  }

  /**
   * Whether a marker can be that of a batch's transaction, whose end raises the epoch by at most
   * one.
   */
  public static boolean mayEnd(short producerEpoch, short markerEpoch) {
    return markerEpoch == producerEpoch || markerEpoch == producerEpoch + 1;
  }

  /** The marker in a control batch, which compaction may have emptied. */
  public static Kind marker(RecordBatch batch) {
    Iterator<Record> records = batch.iterator();
    if (!records.hasNext()) {
      return Kind.OTHER_MARKER;
    }
    return switch (ControlRecordType.parse(records.next().key())) {
      case COMMIT -> Kind.COMMIT_MARKER;
      case ABORT -> Kind.ABORT_MARKER;
      default -> Kind.OTHER_MARKER;
    };
  }

  @Override
  public void close() {
    numberByOffset.close();
    outcomeByNumber.close();
  }
}
