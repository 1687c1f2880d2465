package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.topics.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a bounded number of a topic's records, from a salvage directory or from a leader. */
public final class TopicSamples {
  /** Of keys and values that are kept in memory. */
  private static final long MAX_BYTES = 32 * 1024 * 1024;

  private final int limit;
  private final List<TopicRecord> records = new ArrayList<>();
  private long bytes;
  private boolean complete = true;

  /** Takes at most so many records. */
  public TopicSamples(int limit) {
    this.limit = limit;
  }

  public List<TopicRecord> records() {
    return records;
  }

  /** Whether nothing was left unread. */
  public boolean complete() {
    return complete;
  }

  /** Adds the truncated records of one range, whatever became of their transactions. */
  public void addSaved(SalvageContents salvage, SavedRange saved) {
    try (SavedBatches batches = new SavedBatches(salvage.directory(), saved)) {
      while (batches.hasNext() && hasRoom()) {
        add(saved.range().partition(), batches.next(), saved.range().from(), saved.range().to());
      }
    } catch (SalvageException | KafkaException e) {
      complete = false;
    }
  }

  /** Adds a leader's records from its log start up to this offset. Each request is tried once. */
  public void addFromLeader(TopicClient client, TopicPartition id, long to)
      throws InterruptedException {
    try {
      long end = Math.min(to, client.logEnd(id));
      long position = client.logStart(id);
      while (position < end && hasRoom()) {
        long from = position;
        for (RecordBatch batch :
            MemoryRecords.readableRecords(client.fetch(id, from).batches()).batches()) {
          add(id, batch, from, end);
          position = batch.nextOffset();
        }
        if (position <= from) {
          complete = false;
          return;
        }
      }
    } catch (TopicClient.Failure | KafkaException e) {
      complete = false;
    }
  }

  /** Asked only when there is more to read. */
  private boolean hasRoom() {
    boolean room = records.size() < limit && bytes < MAX_BYTES;
    complete &= room;
    return room;
  }

  private void add(TopicPartition id, RecordBatch batch, long from, long to) {
    if (batch.isControlBatch() || batch.baseOffset() >= to || !hasRoom()) {
      return;
    }
    try (BatchRecords decoded = new BatchRecords(id, -1, from)) {
      decoded.open(batch, SalvagedRecord.Kind.PLAIN);
      while (decoded.hasNext() && hasRoom()) {
        SalvagedRecord record = decoded.next();
        if (record.truncated() && record.position().offset() < to) {
          TopicRecord read = TopicRecord.of(record.key(), record.value());
          records.add(read);
          bytes += read.key().length() + read.value().length();
        }
      }
    }
  }
}
