package dev.kafkarecovery.lab.incident;

import dev.kafkarecovery.lab.AcknowledgedRecord;
import dev.kafkarecovery.lab.AcknowledgedRecord.Transaction;
import dev.kafkarecovery.lab.LabException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** An idempotent producer that notes every record that is acknowledged. */
final class RecordingProducer implements AutoCloseable {

  private static final AtomicInteger SERIAL = new AtomicInteger();
  private static final int KEYS = 10;

  private final Producer<String, String> producer;
  private final Collection<AcknowledgedRecord> acknowledged;
  private final List<Future<RecordMetadata>> pending = new ArrayList<>();
  private Transaction outcome = Transaction.NONE;

  /**
   * @param acknowledged receives the records, from the producer's network thread
   */
  RecordingProducer(
      String servers, Map<String, String> settings, Collection<AcknowledgedRecord> acknowledged) {
    Map<String, Object> config = new HashMap<>(settings);
    config.put("bootstrap.servers", servers);
    config.put("acks", "all");
    config.put("enable.idempotence", true);
    config.put("batch.size", 1_024);
    config.put("retry.backoff.ms", 20);
    producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    this.acknowledged = acknowledged;
  }

  /** Sends records with unique values and a few recurring keys, without waiting. */
  void send(TopicPartition partition, int count) {
    for (int n = 0; n < count; n++) {
      int serial = SERIAL.incrementAndGet();
      String value = "{\"topic\":\"%s\",\"serial\":%d}".formatted(partition.topic(), serial);
      send(partition, key(serial), value);
    }
  }

  private void send(TopicPartition to, String key, @Nullable String value) {
    Transaction transaction = outcome;
    pending.add(
        producer.send(
            new ProducerRecord<>(to.topic(), to.partition(), key, value),
            (at, failure) -> {
              if (failure == null) {
                acknowledged.add(
                    new AcknowledgedRecord(
                        to.topic(),
                        to.partition(),
                        at.offset(),
                        at.timestamp(),
                        key,
                        value,
                        transaction));
              }
            }));
  }

  /** Sends a tombstone for one of the recurring keys, without waiting. */
  void sendTombstone(TopicPartition partition) {
    send(partition, key(SERIAL.incrementAndGet()), null);
  }

  private static String key(int serial) {
    return "key-" + serial % KEYS;
  }

  /** Writes this producer's only transaction, with so many records for each partition. */
  void transact(Collection<TopicPartition> partitions, int count, Transaction end) {
    outcome = end;
    producer.initTransactions();
    producer.beginTransaction();
    partitions.forEach(partition -> send(partition, count));
    awaitAcknowledged();
    if (end == Transaction.COMMITTED) {
      producer.commitTransaction();
    } else if (end == Transaction.ABORTED) {
      producer.abortTransaction();
    }
  }

  /** Waits for everything that was sent; throws {@link LabException} if a record failed. */
  void awaitAcknowledged() {
    producer.flush();
    try {
      for (Future<RecordMetadata> record : pending) {
        record.get();
      }
      pending.clear();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("Interrupted while writing records.", e);
    } catch (ExecutionException e) {
      throw new LabException("Cannot write records: " + e.getMessage() + ".", e);
    }
  }

  /** Drops what is unsent and leaves an open transaction open. */
  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
