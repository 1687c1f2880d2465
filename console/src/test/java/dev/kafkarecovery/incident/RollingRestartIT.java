package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LogBatch;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.TieredStorage;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks without a pause while the brokers of a healthy, busy cluster restart one by one. Each is
 * safe to start, also once the others have compacted, offloaded or expired what it has.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RollingRestartIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final int PARTITIONS = 8;
  private static final List<String> TOPICS = List.of("events", "transfers");

  /** Topics whose records leave the brokers' disks within seconds. */
  private static final Map<String, Map<String, String>> SHRINKING =
      Map.of(
          "compacted", Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.01"),
          "tiered", Map.of("remote.storage.enable", "true", "local.retention.ms", "1000"),
          "expiring", Map.of("retention.ms", "3000"));

  private static final int SHRINKING_PARTITIONS = 2;

  private interface Round {
    void run() throws Exception;
  }

  @TempDir private Path folder;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> loops = new ArrayList<>();
  private final Map<String, Integer> rounds = new ConcurrentHashMap<>();
  private final Queue<JsonNode> findings = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  @ParameterizedTest
  @ValueSource(strings = {"4.4.0", "3.9.2"})
  void nothing_blocks_and_nothing_is_saved_while_clients_work(String release) throws Exception {
    LabSpec spec =
        LabSpec.defaults()
            .withKafkaVersion(release)
            .withOneJvm(true)
            .withTieredStorage(true)
            .withBrokerConfig(
                Map.of(
                    "transaction.state.log.num.partitions", "4", "log.cleaner.backoff.ms", "500"));
    try (Lab lab = Lab.start(spec, Progress.silent())) {
      Topics topics = new Topics(lab.admin());
      createTopics(topics);
      StockClients clients = new StockClients(lab, lab.brokerIds(), LIMIT);
      RepairTools tools = new RepairTools(folder, lab);
      try (var plain = clients.producer(Map.of());
          var transactional = clients.producer(Map.of("transactional.id", "transfers"));
          var consumer =
              clients.consumer(Map.of("group.id", "audit", "isolation.level", "read_committed"))) {
        transactional.initTransactions();
        consumer.subscribe(TOPICS);
        try {
          repeat("writes", () -> write(plain, "events"));
          for (String topic : SHRINKING.keySet()) {
            repeat(topic, () -> write(plain, topic));
          }
          repeat("transactions", () -> transact(transactional));
          repeat("commits", () -> consume(consumer));
          repeat("checks", () -> check(tools));
          awaitRounds();
          Await.until("an upload", LIMIT, () -> !TieredStorage.batches(lab, "tiered", 0).isEmpty());
          for (int broker : lab.brokerIds()) {
            lab.stopBroker(broker);
            lab.awaitFenced(broker);
            SafeStart.assertFor(broker, tools);
            awaitRounds();
            awaitRemovedElsewhere(lab, broker);
            SafeStart.assertFor(broker, tools);
            lab.startBroker(broker);
            lab.awaitServing(broker);
            topics.awaitSettled(lab.brokerIds());
            topics.electPreferred(topics.describe().orElseThrow().keySet());
            awaitRounds();
          }
        } finally {
          stopped = true;
          threads.shutdown();
          threads.awaitTermination(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        for (Future<?> loop : loops) {
          loop.get(0, TimeUnit.SECONDS);
        }
      }
      System.out.println(release + ": " + rounds);
      assertThat(findings)
          .filteredOn(one -> one.get("severity").asText().equals("BLOCKING"))
          .isEmpty();
      assertThat(findings.stream().map(one -> one.get("kind").asText()))
          .as("the checks saw the restarts")
          .contains("REPLICAS_OFFLINE")
          .doesNotContain("UNSAVED_RECORDS");
      assertThat(tools.check(0)).isEmpty();
    }
  }

  private static void createTopics(Topics topics) {
    for (String topic : List.of("__consumer_offsets", "__transaction_state")) {
      topics.createInternal(topic, replicas(4));
      topics.configure(topic, "min.insync.replicas", "2");
    }
    TOPICS.forEach(
        topic -> topics.create(topic, replicas(PARTITIONS), Map.of("min.insync.replicas", "2")));
    for (String topic : SHRINKING.keySet()) {
      Map<String, String> settings = new HashMap<>(SHRINKING.get(topic));
      settings.putAll(Map.of("min.insync.replicas", "2", "segment.ms", "2000"));
      topics.create(topic, replicas(SHRINKING_PARTITIONS), settings);
    }
  }

  /** Waits until, in each shrinking topic, no other disk has the last batch of a stopped broker. */
  private static void awaitRemovedElsewhere(Lab lab, int stopped) {
    int partition = replicas(1).get(0).contains(stopped) ? 0 : 1;
    for (String topic : SHRINKING.keySet()) {
      List<LogBatch> own = lab.replicaBatches(stopped, topic, partition);
      for (int other : lab.brokerIds()) {
        if (other != stopped && !own.isEmpty()) {
          LogBatch last = own.get(own.size() - 1);
          Await.until(
              "broker %d to remove %s of %s".formatted(other, last, topic),
              LIMIT,
              () -> !lab.replicaBatches(other, topic, partition).contains(last));
        }
      }
    }
  }

  private static List<List<Integer>> replicas(int partitions) {
    return IntStream.range(0, partitions)
        .mapToObj(n -> List.of(n % 4 + 1, (n + 1) % 4 + 1, (n + 2) % 4 + 1))
        .toList();
  }

  /** The first failure ends the loop, and so the test. */
  private void repeat(String name, Round round) {
    rounds.put(name, 0);
    loops.add(
        threads.submit(() -> {
          while (!stopped) {
            round.run();
            rounds.merge(name, 1, Integer::sum);
            Thread.sleep(20);
          }
          return null;
        }));
  }

  /** Waits until every client and the check have begun and completed a round. */
  private void awaitRounds() throws Exception {
    Map<String, Integer> before = new HashMap<>(rounds);
    Await.until(
        "further rounds than " + before,
        LIMIT,
        () ->
            loops.stream().anyMatch(Future::isDone)
                || before.keySet().stream()
                    .allMatch(name -> rounds.get(name) > before.get(name) + 1));
    for (Future<?> loop : loops) {
      if (loop.isDone()) {
        loop.get();
      }
    }
  }

  private static void write(KafkaProducer<String, String> producer, String topic) throws Exception {
    var sent =
        IntStream.range(0, producer.partitionsFor(topic).size())
            .mapToObj(n -> producer.send(new ProducerRecord<>(topic, n, "key", "value")))
            .toList();
    for (Future<?> write : sent) {
      write.get();
    }
  }

  private static void transact(KafkaProducer<String, String> producer) throws Exception {
    producer.beginTransaction();
    write(producer, "transfers");
    // So that most checks and changes of leadership meet an open transaction.
    Thread.sleep(300);
    producer.commitTransaction();
  }

  /** Reads records of both topics, and commits. */
  private void consume(KafkaConsumer<String, String> consumer) {
    Set<String> silent = new HashSet<>(TOPICS);
    while (!silent.isEmpty() && !stopped) {
      consumer.poll(Duration.ofMillis(100)).forEach(record -> silent.remove(record.topic()));
    }
    consumer.commitSync();
  }

  private void check(RepairTools tools) throws Exception {
    Tool.Run run = tools.start("check").await();
    JsonNode document = new ObjectMapper().readTree(run.out());
    assertThat(document.has("findings")).as(run.out() + run.err()).isTrue();
    document.get("findings").forEach(findings::add);
  }
}
