package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Does what applications do, with Kafka's own Java clients. A call that fails throws. */
final class StockClients {
  private static final AtomicInteger NAMES = new AtomicInteger();

  private final String servers;
  private final Duration limit;

  StockClients(Lab lab, Collection<Integer> live, Duration limit) {
    servers = String.join(",", live.stream().map(lab::address).toList());
    this.limit = limit;
  }

  String servers() {
    return servers;
  }

  /**
   * Writes with acks=all to every partition of an application, commits a transaction and offsets
   * through every coordinator, and reads all of it with read_committed.
   *
   * @param all the cluster's partitions, internal ones included
   */
  void assertWork(Set<TopicPartition> all) throws Exception {
    List<TopicPartition> partitions =
        all.stream().filter(id -> !id.topic().startsWith("__")).toList();
    Map<TopicPartition, Long> first = write(partitions, 1);
    List<String> transactions = namePerCoordinator(all, "__transaction_state");
    for (String id : transactions) {
      KafkaProducer<String, String> producer = begin(id, partitions);
      try {
        producer.commitTransaction();
      } finally {
        producer.close(Duration.ZERO);
      }
    }
    TopicPartition any = partitions.get(0);
    for (String group : namePerCoordinator(all, "__consumer_offsets")) {
      try (var consumer = consumer(Map.of("group.id", group))) {
        // A commit before the log start would be a finding of the next check.
        long start = consumer.beginningOffsets(List.of(any)).get(any);
        consumer.commitSync(Map.of(any, new OffsetAndMetadata(start)));
      }
    }
    read(first)
        .forEach(
            (id, records) -> assertThat(records.values()).as("%s", id).containsAll(transactions));
  }

  private static List<String> namePerCoordinator(Set<TopicPartition> all, String topic) {
    int count = (int) all.stream().filter(id -> id.topic().equals(topic)).count();
    assertThat(count).as("partitions of %s", topic).isPositive();
    return IntStream.range(0, count)
        .mapToObj(n -> Topics.nameIn(n, count, "probe" + NAMES.incrementAndGet()))
        .toList();
  }

  /** Writes with acks=all; returns the first new offset of each partition. */
  Map<TopicPartition, Long> write(Collection<TopicPartition> partitions, int records)
      throws InterruptedException {
    try (var producer = producer(Map.of())) {
      return send(producer, partitions, records, "new");
    }
  }

  /** Opens a transaction that has written its ID to each partition. */
  KafkaProducer<String, String> begin(String id, Collection<TopicPartition> partitions)
      throws InterruptedException {
    var producer = producer(Map.of("transactional.id", id, "transaction.timeout.ms", 900_000));
    try {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, partitions, 1, id);
      return producer;
    } catch (KafkaException | AssertionError e) {
      producer.close(Duration.ZERO);
      throw e;
    }
  }

  private static Map<TopicPartition, Long> send(
      KafkaProducer<String, String> producer,
      Collection<TopicPartition> partitions,
      int records,
      String value)
      throws InterruptedException {
    List<Map.Entry<TopicPartition, Future<RecordMetadata>>> sent = new ArrayList<>();
    for (TopicPartition id : partitions) {
      for (int n = 0; n < records; n++) {
        // Compaction keeps a record whose key is unique.
        String key = "new-" + NAMES.incrementAndGet();
        sent.add(
            Map.entry(
                id, producer.send(new ProducerRecord<>(id.topic(), id.partition(), key, value))));
      }
    }
    Map<TopicPartition, Long> first = new HashMap<>();
    for (var write : sent) {
      try {
        first.putIfAbsent(write.getKey(), write.getValue().get().offset());
      } catch (ExecutionException e) {
        throw new AssertionError("acks=all fails on " + write.getKey(), e);
      }
    }
    return first;
  }

  /** The values by offset that read_committed gives from these offsets to the high watermarks. */
  Map<TopicPartition, NavigableMap<Long, String>> read(Map<TopicPartition, Long> from) {
    Map<TopicPartition, Long> open;
    try (var consumer = consumer(Map.of())) {
      open = new HashMap<>(consumer.endOffsets(from.keySet()));
    }
    Map<TopicPartition, NavigableMap<Long, String>> read = new HashMap<>();
    try (var consumer = consumer(Map.of("isolation.level", "read_committed"))) {
      consumer.assign(from.keySet());
      from.forEach(consumer::seek);
      from.keySet().forEach(id -> read.put(id, new TreeMap<>()));
      long deadline = System.nanoTime() + limit.toNanos();
      while (!open.isEmpty() && System.nanoTime() < deadline) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          read.get(new TopicPartition(record.topic(), record.partition()))
              .put(record.offset(), record.value());
        }
        open.entrySet().removeIf(end -> consumer.position(end.getKey()) >= end.getValue());
      }
    }
    assertThat(open).as("ends that read_committed does not reach").isEmpty();
    return read;
  }

  KafkaProducer<String, String> producer(Map<String, Object> settings) {
    int millis = (int) limit.toMillis();
    Map<String, Object> config =
        new HashMap<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "acks",
                "all",
                "max.block.ms",
                millis,
                "delivery.timeout.ms",
                millis,
                "request.timeout.ms",
                millis / 3));
    config.putAll(settings);
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
    Map<String, Object> config =
        new HashMap<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                100,
                "default.api.timeout.ms",
                (int) limit.toMillis()));
    config.putAll(settings);
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  /** A producer with this transactional ID times out at its start. */
  public void assertCannotStart(String transactionalId) {
    var producer = producer(Map.of("transactional.id", transactionalId, "max.block.ms", 15_000));
    try {
      assertThatThrownBy(producer::initTransactions).isInstanceOf(TimeoutException.class);
    } finally {
      producer.close(Duration.ZERO);
    }
  }
}
