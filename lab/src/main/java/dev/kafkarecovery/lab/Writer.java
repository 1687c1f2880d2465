package dev.kafkarecovery.lab;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes records and group offsets to a lab's cluster, each acknowledged by all in sync. */
public final class Writer {

  private final String bootstrapServers;
  private final int first;

  public Writer(String bootstrapServers) {
    this(bootstrapServers, 0);
  }

  private Writer(String bootstrapServers, int first) {
    this.bootstrapServers = bootstrapServers;
    this.first = first;
  }

  /** The same with keys and values that count from this number, so that they differ from others. */
  public Writer numberingFrom(int number) {
    return new Writer(bootstrapServers, number);
  }

  /** Writes this many records to each partition and waits until all are acknowledged. */
  public void write(Map<TopicPartition, Integer> records) {
    write(records, 2_048);
  }

  /** The same with each record in a batch of its own. */
  public void writeOneByOne(Map<TopicPartition, Integer> records) {
    write(records, 1);
  }

  private void write(Map<TopicPartition, Integer> records, int batchBytes) {
    if (!records.isEmpty()) {
      // Thousands of partitions with a few records each: small batches, and small requests too,
      // since the broker looks at all partitions of a waiting request whenever one of them
      // advances.
      Map<String, Object> config =
          Map.of(
              ProducerConfig.LINGER_MS_CONFIG, 100,
              ProducerConfig.BATCH_SIZE_CONFIG, batchBytes,
              ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 32_768,
              ProducerConfig.METADATA_MAX_AGE_CONFIG, 10_000,
              // A new leader may refuse the first batch, and after the second it never takes it.
              ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1,
              ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 120_000 + 20 * records.size());
      produce(config, producer -> send(producer, records));
    }
  }

  /**
   * Writes this many records to each partition in a transaction, which takes one offset more when
   * it ends.
   *
   * @param end how it ends; a producer that does nothing vanishes, and leaves it open
   */
  public void inTransaction(
      String id,
      Collection<TopicPartition> partitions,
      int records,
      Consumer<Producer<byte[], byte[]>> end) {
    produce(
        transactional(id),
        producer -> {
          producer.initTransactions();
          producer.beginTransaction();
          send(producer, partitions.stream().collect(Collectors.toMap(tp -> tp, tp -> records)));
          end.accept(producer);
        });
  }

  /**
   * Does as a restarted producer, which is told to go on once the end of its last transaction is
   * written everywhere. One that was open is aborted.
   */
  public void awaitEnd(String id) {
    produce(transactional(id), Producer::initTransactions);
  }

  private static Map<String, Object> transactional(String id) {
    return Map.of(
        ProducerConfig.TRANSACTIONAL_ID_CONFIG,
        id,
        // The longest that brokers allow by default; then the coordinator aborts.
        ProducerConfig.TRANSACTION_TIMEOUT_CONFIG,
        900_000);
  }

  /** What a producer does. */
  private interface Act {
    void with(Producer<byte[], byte[]> producer) throws InterruptedException, ExecutionException;
  }

  private void produce(Map<String, Object> settings, Act act) {
    Map<String, Object> config = new HashMap<>(settings);
    config.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
    Producer<byte[], byte[]> producer =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    try {
      act.with(producer);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("Interrupted while writing records.", e);
    } catch (ExecutionException | KafkaException e) {
      throw new LabException("Cannot write records: " + e.getMessage() + ".", e);
    } finally {
      // Given time, it would abort a transaction that is open.
      producer.close(Duration.ZERO);
    }
  }

  private void send(Producer<byte[], byte[]> producer, Map<TopicPartition, Integer> records)
      throws InterruptedException, ExecutionException {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    records.forEach((partition, count) -> {
      for (int n = 0; n < count; n++) {
        sent.add(producer.send(record(partition, first + n)));
      }
    });
    producer.flush();
    for (Future<RecordMetadata> acknowledged : sent) {
      acknowledged.get();
    }
  }

  private static ProducerRecord<byte[], byte[]> record(TopicPartition partition, int n) {
    String value = "{\"topic\":\"" + partition.topic() + "\",\"n\":" + n + "}";
    return new ProducerRecord<>(
        partition.topic(),
        partition.partition(),
        ("key-" + n).getBytes(StandardCharsets.UTF_8),
        value.getBytes(StandardCharsets.UTF_8));
  }

  /** Commits offsets as a member of a consumer group does. */
  public void commit(String group, Map<TopicPartition, Long> offsets) {
    Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
    offsets.forEach((partition, offset) -> positions.put(partition, new OffsetAndMetadata(offset)));
    Map<String, Object> config =
        Map.of(
            ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers,
            ConsumerConfig.GROUP_ID_CONFIG, group,
            ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(positions.keySet());
      consumer.commitSync(positions);
    } catch (KafkaException e) {
      throw new LabException("Cannot commit for group " + group + ": " + e.getMessage() + ".", e);
    }
  }
}
