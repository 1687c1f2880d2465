package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.salvage.BatchRecords;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.TransactionOutcomes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads a growing log in passes. A transaction's batches are held until its marker, so that they
 * need not be fetched again when their outcome is known.
 */
final class TargetReader {
  /** A transaction that would exceed this is fetched a second time instead. */
  private static final long MAX_HELD_BYTES = 16 * 1024 * 1024;

  /** The same while the reader waits beside those of all other partitions. */
  private static final long MAX_PARKED_BYTES = 16 * 1024;

  /** Takes what a pass finds. */
  interface Visitor {
    /** Each batch, in the order of the log and before its records. */
    void header(RecordBatch batch);

    /** A record that is plain, committed, or still open at the end of the pass that found it. */
    void add(SalvagedRecord record);

    /** A record that was added as open, and is now committed or aborted. */
    void decided(SalvagedRecord record);

    /** A transaction with batches from {@code first} up to {@code end} that consumers skip. */
    default void aborted(long producerId, long first, long end) {}
  }

  /** The batches of an open transaction lie from {@code first} up to {@code end}. */
  private static final class Transaction {
    final long producerId;
    final long first;
    long end;

    /** The visitor has the records before this offset as open ones. */
    long announced;

    /** Empty once the batches have taken too much memory. */
    final List<RecordBatch> held = new ArrayList<>();

    Transaction(RecordBatch batch) {
      producerId = batch.producerId();
      first = batch.baseOffset();
      announced = first;
    }
  }

  private final TopicPartition id;
  private final Visitor visitor;
  private final Map<Long, Transaction> open = new HashMap<>();
  private long heldBytes;

  TargetReader(TopicPartition id, Visitor visitor) {
    this.id = id;
    this.visitor = visitor;
  }

  /** Makes a pass over the batches that follow those of the last pass. */
  void read(RetryingClient client, LeaderBatches batches) {
    try (BatchRecords records = new BatchRecords(id, -1, 0);
        Activity reading = Activity.begin("Reading the new records of " + id)) {
      batches.reportTo(reading);
      while (batches.hasNext()) {
        RecordBatch batch = batches.next();
        visitor.header(batch);
        if (batch.isControlBatch()) {
          end(client, batch, records);
        } else if (batch.isTransactional()) {
          hold(batch);
        } else {
          visit(records, batch, Kind.PLAIN, visitor::add);
        }
      }
      for (Transaction transaction : open.values()) {
        replay(
            client,
            transaction,
            transaction.announced,
            transaction.end,
            batch -> visit(records, batch, Kind.OPEN, visitor::add));
        transaction.announced = transaction.end;
      }
    }
  }

  /** Returns where the open transaction begins that has a producer's record at this offset. */
  OptionalLong openSince(long producerId, long offset) {
    Transaction transaction = open.get(producerId);
    return transaction != null && transaction.first <= offset
        ? OptionalLong.of(transaction.first)
        : OptionalLong.empty();
  }

  private void hold(RecordBatch batch) {
    Transaction transaction =
        open.computeIfAbsent(batch.producerId(), any -> new Transaction(batch));
    transaction.end = batch.nextOffset();
    boolean whole = batch.baseOffset() == transaction.first || !transaction.held.isEmpty();
    if (!whole || heldBytes + batch.sizeInBytes() > MAX_HELD_BYTES) {
      release(transaction);
      return;
    }
    // Without a copy, the batch would keep its whole response in memory.
    ByteBuffer copy = ByteBuffer.allocate(batch.sizeInBytes());
    batch.writeTo(copy);
    transaction.held.add(MemoryRecords.readableRecords(copy.flip()).firstBatch());
    heldBytes += batch.sizeInBytes();
  }

  private void end(RetryingClient client, RecordBatch marker, BatchRecords records) {
    Transaction transaction = open.remove(marker.producerId());
    if (transaction == null) {
      return;
    }
    Kind outcome =
        TransactionOutcomes.marker(marker) == Kind.ABORT_MARKER ? Kind.ABORTED : Kind.COMMITTED;
    replay(
        client,
        transaction,
        transaction.first,
        transaction.announced,
        batch -> visit(records, batch, outcome, visitor::decided));
    if (outcome == Kind.COMMITTED) {
      replay(
          client,
          transaction,
          transaction.announced,
          transaction.end,
          batch -> visit(records, batch, outcome, visitor::add));
    } else {
      visitor.aborted(transaction.producerId, transaction.first, transaction.end);
    }
    release(transaction);
  }

  private void replay(
      RetryingClient client,
      Transaction transaction,
      long from,
      long to,
      Consumer<RecordBatch> action) {
    Iterator<RecordBatch> batches =
        transaction.held.isEmpty()
            ? new LeaderBatches(client, id, from, to, batch -> false)
            : transaction.held.iterator();
    while (batches.hasNext()) {
      RecordBatch batch = batches.next();
      boolean inRange = from <= batch.baseOffset() && batch.baseOffset() < to;
      if (inRange && batch.producerId() == transaction.producerId) {
        action.accept(batch);
      }
    }
  }

  static void visit(
      BatchRecords records, RecordBatch batch, Kind kind, Consumer<SalvagedRecord> action) {
    records.open(batch, kind);
    while (records.hasNext()) {
      action.accept(records.next());
    }
  }

  private void release(Transaction transaction) {
    for (RecordBatch batch : transaction.held) {
      heldBytes -= batch.sizeInBytes();
    }
    transaction.held.clear();
  }

  void park() {
    if (heldBytes > MAX_PARKED_BYTES) {
      open.values().forEach(this::release);
    }
  }
}
