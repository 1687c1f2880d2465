package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/** Decodes one batch after another, without holding a decompressed batch in memory. */
public final class BatchRecords implements AutoCloseable {
  private final TopicPartition partition;
  private final int broker;
  private final long truncationOffset;
  private final BufferSupplier buffers = BufferSupplier.create();
  private @Nullable CloseableIterator<Record> records;
  private Kind kind = Kind.PLAIN;
  private int leaderEpoch;
  private boolean appendTime;
  private long producerId;
  private short producerEpoch;
  private String compression = "";

  public BatchRecords(TopicPartition partition, int broker, long truncationOffset) {
    this.partition = partition;
    this.broker = broker;
    this.truncationOffset = truncationOffset;
  }

  /**
   * Goes on with this batch.
   *
   * @throws KafkaException if its checksum is wrong
   */
  public void open(RecordBatch batch, Kind outcome) {
    close();
    batch.ensureValid();
    records = batch.streamingIterator(buffers);
    kind = outcome;
    leaderEpoch = batch.partitionLeaderEpoch();
    appendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
    producerId = batch.producerId();
    producerEpoch = batch.producerEpoch();
    compression = batch.compressionType().name;
  }

  public boolean hasNext() {
    return records != null && records.hasNext();
  }

  public SalvagedRecord next() {
    Record record = Objects.requireNonNull(records).next();
    List<SalvagedRecord.Header> headers = new ArrayList<>(record.headers().length);
    for (Header header : record.headers()) {
      headers.add(
          new SalvagedRecord.Header(
              header.key(), Optional.ofNullable(header.value()).map(ByteBuffer::wrap)));
    }
    return new SalvagedRecord(
        new Position(partition, leaderEpoch, record.offset()),
        broker,
        record.timestamp(),
        appendTime,
        producerId,
        producerEpoch,
        record.sequence(),
        compression,
        Optional.ofNullable(record.key()),
        Optional.ofNullable(record.value()),
        headers,
        kind,
        record.offset() >= truncationOffset);
  }

  @Override
  public void close() {
    if (records != null) {
      records.close();
      records = null;
    }
  }
}
