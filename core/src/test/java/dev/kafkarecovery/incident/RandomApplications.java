package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * A transactional producer, a plain producer and a consumer group that work through a random
 * incident, on topics of their own. The group commits without leader epochs, as librdkafka did
 * before 2.1.
 */
final class RandomApplications {
  private static final int PARTITIONS = 8;
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private final String group;
  private final String transfers;
  private final List<TopicPartition> events;
  private final StockClients clients;
  private final Set<String> consumed = ConcurrentHashMap.newKeySet();
  private final List<CompletableFuture<Void>> loops = new ArrayList<>();
  private volatile boolean stopped;
  private Duration betweenFailures = Duration.ZERO;

  RandomApplications(Lab lab, long seed) {
    group = "events-" + seed;
    transfers = "transfers-" + seed;
    events = IntStream.range(0, PARTITIONS).mapToObj(n -> new TopicPartition(group, n)).toList();
    clients = new StockClients(lab, RandomHistory.BROKERS, PATIENCE);
  }

  String transactionalId() {
    return transfers;
  }

  /**
   * Needs all brokers. The internal topics get three replicas again, whatever earlier repairs left.
   */
  void start(Admin admin, Random random) {
    Topics topics = new Topics(admin);
    Set<TopicPartition> existing = topics.describe().orElseThrow().keySet();
    RandomHistory.done(
        admin
            .deleteTopics(
                existing.stream()
                    .map(TopicPartition::topic)
                    .filter(name -> name.matches("(events|transfers)-.*"))
                    .distinct()
                    .toList())
            .all());
    for (String topic : List.of("__consumer_offsets", "__transaction_state")) {
      List<List<Integer>> replicas = replicas(4, random);
      if (existing.contains(new TopicPartition(topic, 0))) {
        topics.reassign(
            IntStream.range(0, 4)
                .boxed()
                .collect(Collectors.toMap(n -> new TopicPartition(topic, n), replicas::get)));
      } else {
        topics.createInternal(topic, replicas);
      }
      topics.configure(topic, "min.insync.replicas", String.valueOf(random.nextInt(1, 3)));
    }
    for (String topic : List.of(group, transfers)) {
      topics.create(
          topic,
          replicas(PARTITIONS, random),
          Map.of("min.insync.replicas", String.valueOf(random.nextInt(1, 3))));
    }
    betweenFailures = Duration.ofSeconds(2L * random.nextInt(4));
    repeat(this::produceAndConsume);
    repeat(this::transact);
    Await.until("the group to consume", Duration.ofSeconds(90), () -> !consumed.isEmpty());
  }

  /** Lets the applications get ahead of the brokers that are down, in most incidents. */
  void work() {
    LockSupport.parkNanos(betweenFailures.toNanos());
  }

  private static List<List<Integer>> replicas(int partitions, Random random) {
    List<Integer> brokers = new ArrayList<>(RandomHistory.BROKERS);
    List<List<Integer>> replicas = new ArrayList<>();
    while (replicas.size() < partitions) {
      Collections.shuffle(brokers, random);
      replicas.add(List.copyOf(brokers.subList(0, 3)));
    }
    return replicas;
  }

  private void repeat(Runnable application) {
    loops.add(
        CompletableFuture.runAsync(
            () -> {
              while (!stopped) {
                try {
                  application.run();
                } catch (KafkaException | IllegalStateException brokersFail) {
                  pause();
                }
              }
            },
            task -> new Thread(task, "application").start()));
  }

  private void produceAndConsume() {
    var producer = clients.producer(Map.of("enable.idempotence", false));
    var consumer = clients.consumer(Map.of("group.id", group, "request.timeout.ms", 2_000));
    try {
      consumer.assign(events);
      // Resuming from a commit could skip records before the product has had its turn.
      consumer.seekToBeginning(events);
      while (!stopped) {
        send(producer, group);
        pause();
        Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          consumed.add(record.value());
          commits.put(events.get(record.partition()), new OffsetAndMetadata(record.offset() + 1));
        }
        consumer.commitSync(commits);
      }
    } finally {
      producer.close(Duration.ZERO);
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  private void transact() {
    var producer =
        clients.producer(Map.of("transactional.id", transfers, "transaction.timeout.ms", 900_000));
    try {
      producer.initTransactions();
      while (!stopped) {
        producer.beginTransaction();
        send(producer, transfers);
        pause();
        producer.commitTransaction();
      }
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Writes are expected to fail while brokers do.
  private void send(KafkaProducer<String, String> producer, String topic) {
    for (int partition = 0; partition < PARTITIONS && !stopped; partition++) {
      producer.send(new ProducerRecord<>(topic, partition, "key", UUID.randomUUID().toString()));
    }
  }

  private static void pause() {
    LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
  }

  /** No commit is beyond the end of its log, and the group has seen every record before it. */
  void assertNothingSkipped(Admin admin, StockClients readers) {
    Map<TopicPartition, Long> commits = new Topics(admin).committed(group);
    var logs = readers.read(events.stream().collect(Collectors.toMap(id -> id, id -> 0L)));
    commits.forEach(
        (id, commit) -> {
          Map<Long, String> skipped = new TreeMap<>(logs.get(id).headMap(commit));
          assertThat(skipped).as("records of %s before the commit", id).hasSize(commit.intValue());
          skipped.values().removeAll(consumed);
          assertThat(skipped.keySet()).as("offsets that the group skips in %s", id).isEmpty();
        });
  }

  void stop() {
    stopped = true;
    loops.forEach(CompletableFuture::join);
  }
}
