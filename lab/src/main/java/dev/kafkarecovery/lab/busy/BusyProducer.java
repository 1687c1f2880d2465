package dev.kafkarecovery.lab.busy;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** An idempotent stock producer for one topic, which retries for ever and keeps its receipts. */
final class BusyProducer {

  private static final int LARGE_BATCH_BYTES = 1_000_000;
  private static final int SMALL_BATCH_BYTES = 16_384;

  /**
   * An outage leaves no more than this waiting for a partition, and holds up no other partition.
   */
  private static final int WAITING_BATCHES = 4;

  private final BusyTopic topic;
  private final KafkaProducer<String, byte[]> producer;
  private final OutputStream receipts;
  private final List<Semaphore> room = new ArrayList<>();
  private int next;

  BusyProducer(String servers, BusyTopic topic, Path folder) throws IOException {
    this.topic = topic;
    receipts = new FileOutputStream(Receipt.file(folder, topic).toFile());
    boolean large = topic == BusyTopic.LARGE;
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", servers);
    settings.put("acks", "all");
    settings.put("compression.type", topic.compression);
    settings.put("batch.size", large ? LARGE_BATCH_BYTES : SMALL_BATCH_BYTES);
    settings.put("linger.ms", large ? 200 : 5);
    settings.put("delivery.timeout.ms", Integer.MAX_VALUE);
    settings.put("max.block.ms", Integer.MAX_VALUE);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
    for (int partition = 0; partition < BusyTopic.PARTITIONS; partition++) {
      room.add(new Semaphore(WAITING_BATCHES * topic.batchRecords));
    }
  }

  /** Writes at full speed. Old timestamps let retention and the cleaner begin at once. */
  void fill(long bytes) {
    long timestamp = System.currentTimeMillis() - 2 * BusyTopic.RETENTION.toMillis();
    while ((long) next * topic.valueBytes < bytes) {
      room.get(topic.partition(next)).acquireUninterruptibly(topic.batchRecords);
      sendBatch(timestamp);
      boolean wroteFirstBatches = next == BusyTopic.PARTITIONS * topic.batchRecords;
      if (wroteFirstBatches) {
        // A new leader may refuse the first batch and accept the second, after which the first
        // never fits.
        producer.flush();
      }
    }
    producer.flush();
  }

  /** Writes a batch to the next partition, or skips those numbers if too much waits there. */
  void tick() {
    if (room.get(topic.partition(next)).tryAcquire(topic.batchRecords)) {
      sendBatch(System.currentTimeMillis());
    } else {
      next += topic.batchRecords;
    }
  }

  private void sendBatch(long timestamp) {
    for (int count = 0; count < topic.batchRecords; count++) {
      int number = next++;
      int partition = topic.partition(number);
      var unused =
          producer.send(
              new ProducerRecord<>(
                  topic.topic, partition, timestamp, topic.key(number), topic.value(number)),
              (written, failure) -> {
                room.get(partition).release();
                if (failure == null) {
                  keep(new Receipt(number, partition, written.offset(), timestamp));
                } else {
                  System.err.println(
                      topic.topic + " " + number + " was not acknowledged: " + failure);
                }
              });
    }
  }

  private void keep(Receipt receipt) {
    try {
      receipts.write(receipt.line().getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      // The producer would swallow an exception, and go on with records that nobody judges.
      System.err.println("Cannot keep a receipt: " + e);
      Runtime.getRuntime().halt(1);
    }
  }

  /** Gives the records that are under way a moment to be acknowledged. */
  void finish() {
    producer.close(Duration.ofSeconds(3));
  }
}
