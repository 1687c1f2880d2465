package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A transactional producer, a plain producer and a consumer group that work through a random
 * incident, on topics of their own. The group commits without leader epochs, as librdkafka did
 * before 2.1. Each incident also draws some {@link Condition}s.
 */
final class RandomApplications {
  /** What else applications do, or have left behind. */
  enum Condition {
    /** A second group keeps committing the first leader epoch that it saw. */
    STALE_EPOCH,
    COMMIT_PAST_END,
    COMMIT_BEFORE_START,
    /** A producer that is mostly between transactions, so that its epoch alone is set back. */
    SHORT_TRANSACTIONS,
    OPEN_TRANSACTION,
    /** Its start offsets follow the first group's commits. */
    SHARE_GROUP
  }

  private static final int PARTITIONS = 8;
  private static final int QUIET_RECORDS = 10;
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  final Set<Condition> conditions = EnumSet.noneOf(Condition.class);
  final RandomGroups groups;

  private final boolean hasShareGroups;
  private final String quiet;
  private final Map<TopicPartition, Integer> firstEpochs = new HashMap<>();
  private final Map<TopicPartition, Long> positions = new ConcurrentHashMap<>();
  private final Map<String, List<TopicPartition>> producers = new ConcurrentHashMap<>();
  private final String group;
  private final String transfers;
  private final List<TopicPartition> events;
  private final StockClients clients;
  private final StockClients patient;
  private final Set<String> consumed = ConcurrentHashMap.newKeySet();
  private final List<CompletableFuture<Void>> loops = new ArrayList<>();
  private volatile boolean stopped;
  private Duration betweenFailures = Duration.ZERO;

  RandomApplications(Lab lab, long seed) {
    group = "events-" + seed;
    transfers = "transfers-" + seed;
    quiet = "quiet-" + seed;
    events = partitions(group);
    groups = new RandomGroups(lab);
    hasShareGroups = !lab.kafkaVersion().matches("([23]\\.|4\\.[01]\\.).*");
    // Its own draws, so that the conditions do not change the incident of a seed.
    SplittableRandom random = new SplittableRandom(seed).split();
    for (Condition condition : Condition.values()) {
      if (random.nextBoolean() && (hasShareGroups || condition != Condition.SHARE_GROUP)) {
        conditions.add(condition);
      }
    }
    clients = new StockClients(lab, RandomHistory.BROKERS, PATIENCE);
    patient = new StockClients(lab, RandomHistory.BROKERS, Duration.ofSeconds(60));
  }

  private static List<TopicPartition> partitions(String topic) {
    return IntStream.range(0, PARTITIONS).mapToObj(n -> new TopicPartition(topic, n)).toList();
  }

  /** The transactional IDs, with the partitions that each writes to. */
  Map<String, List<TopicPartition>> producers() {
    return producers;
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
                    .filter(name -> name.matches("(events|transfers|quiet)-.*"))
                    .distinct()
                    .toList())
            .all());
    for (String topic : List.of("__consumer_offsets", "__transaction_state")) {
      placeInternal(topics, topic, existing, random);
    }
    for (String topic : List.of(group, transfers)) {
      topics.create(
          topic,
          replicas(PARTITIONS, random),
          Map.of("min.insync.replicas", String.valueOf(random.nextInt(1, 3))));
    }
    betweenFailures = Duration.ofSeconds(2L * random.nextInt(4));
    groups.add(group, /* share= */ false, events, consumed);
    producers.put(transfers, partitions(transfers));
    Random ofConditions = new Random(quiet.hashCode());
    if (hasShareGroups) {
      placeInternal(topics, "__share_group_state", existing, ofConditions);
    }
    topics.create(quiet, replicas(4, ofConditions), Map.of());
    topics.awaitSettled(RandomHistory.BROKERS);
    try {
      for (Condition condition : conditions) {
        bringAbout(condition, admin);
      }
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException(e);
    }
    repeat(this::produceAndConsume);
    repeat(() -> transact(transfers, /* mostlyOpen= */ true));
    Await.until("the group to consume", Duration.ofSeconds(90), () -> !consumed.isEmpty());
  }

  private static void placeInternal(
      Topics topics, String topic, Set<TopicPartition> existing, Random random) {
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

  private void bringAbout(Condition condition, Admin admin)
      throws InterruptedException, ExecutionException {
    switch (condition) {
      case STALE_EPOCH -> groups.add("stale-" + group, /* share= */ false, events, consumed);
      case COMMIT_PAST_END ->
          commitOnce(admin, "past-end-" + quiet, new TopicPartition(quiet, 0), QUIET_RECORDS + 1);
      case COMMIT_BEFORE_START -> {
        TopicPartition id = new TopicPartition(quiet, 1);
        commitOnce(admin, "before-start-" + quiet, id, 2);
        new Topics(admin).deleteBefore(Map.of(id, QUIET_RECORDS / 2L));
      }
      case SHORT_TRANSACTIONS -> {
        producers.put("short-" + quiet, List.of(new TopicPartition(quiet, 2)));
        repeat(() -> transact("short-" + quiet, /* mostlyOpen= */ false));
      }
      case OPEN_TRANSACTION -> {
        List<TopicPartition> ids = List.of(new TopicPartition(quiet, 3));
        producers.put("open-" + quiet, ids);
        patient.begin("open-" + quiet, ids).close(Duration.ZERO);
      }
      case SHARE_GROUP -> {
        groups.add("share-" + group, /* share= */ true, events, consumed);
        repeat(this::moveShareGroup);
      }
    }
  }

  /** Fills a partition, and commits for a group that has read up to this offset. */
  private void commitOnce(Admin admin, String name, TopicPartition id, int offset)
      throws InterruptedException, ExecutionException {
    Set<String> read = new HashSet<>();
    try (var producer = patient.producer(Map.of())) {
      for (int n = 0; n < QUIET_RECORDS; n++) {
        producer.send(new ProducerRecord<>(id.topic(), id.partition(), "key", "old-" + n)).get();
        if (n < offset) {
          read.add("old-" + n);
        }
      }
    }
    admin.alterConsumerGroupOffsets(name, Map.of(id, new OffsetAndMetadata(offset))).all().get();
    groups.add(name, /* share= */ false, List.of(id), read);
  }

  private void moveShareGroup() {
    Admin admin = Admin.create(Map.of("bootstrap.servers", clients.servers()));
    var options = new AlterShareGroupOffsetsOptions().timeoutMs((int) PATIENCE.toMillis());
    try {
      while (!stopped) {
        pause();
        // Kafka would retry it for half a minute, and set the offsets after the repair.
        if (!positions.isEmpty() && shareStateIsLed(admin)) {
          RandomHistory.done(
              admin.alterShareGroupOffsets("share-" + group, Map.copyOf(positions), options).all());
        }
      }
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  private static boolean shareStateIsLed(Admin admin) {
    return new Topics(admin)
        .describe()
        .filter(all ->
            all.entrySet().stream()
                .noneMatch(one ->
                    one.getKey().topic().equals("__share_group_state")
                        && (one.getValue().leader() == null || one.getValue().leader().isEmpty())))
        .isPresent();
  }

  /** A share consumer gets records of every partition in which its group has a start offset. */
  void assertShareGroupWorks(Admin admin, StockClients live) throws Exception {
    if (!conditions.contains(Condition.SHARE_GROUP)) {
      return;
    }
    Set<TopicPartition> silent = new HashSet<>(groups.commits(admin, "share-" + group).keySet());
    live.write(events, 1);
    var text = new StringDeserializer();
    Map<String, Object> config =
        Map.of("bootstrap.servers", live.servers(), "group.id", "share-" + group);
    try (var consumer = new KafkaShareConsumer<>(config, text, text)) {
      consumer.subscribe(List.of(group));
      long end = System.nanoTime() + Duration.ofSeconds(45).toNanos();
      while (!silent.isEmpty() && System.nanoTime() < end) {
        silent.removeAll(consumer.poll(Duration.ofMillis(200)).partitions());
      }
    }
    assertThat(silent).as("partitions that give the share group nothing").isEmpty();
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
    var stale = clients.consumer(Map.of("group.id", "stale-" + group, "request.timeout.ms", 2_000));
    try {
      consumer.assign(events);
      // Resuming from a commit could skip records before the product has had its turn.
      consumer.seekToBeginning(events);
      while (!stopped) {
        send(producer, events);
        pause();
        Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          consumed.add(record.value());
          TopicPartition id = events.get(record.partition());
          commits.put(id, new OffsetAndMetadata(record.offset() + 1));
          positions.put(id, record.offset() + 1);
          firstEpochs.putIfAbsent(id, record.leaderEpoch().orElseThrow());
        }
        consumer.commitSync(commits);
        if (conditions.contains(Condition.STALE_EPOCH)) {
          commits.replaceAll((id, commit) ->
              new OffsetAndMetadata(commit.offset(), Optional.of(firstEpochs.get(id)), ""));
          stale.commitSync(commits);
        }
      }
    } finally {
      producer.close(Duration.ZERO);
      consumer.close(CloseOptions.timeout(Duration.ZERO));
      stale.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  private void transact(String id, boolean mostlyOpen) {
    var producer =
        clients.producer(Map.of("transactional.id", id, "transaction.timeout.ms", 900_000));
    try {
      producer.initTransactions();
      while (!stopped) {
        producer.beginTransaction();
        send(producer, producers.get(id));
        if (mostlyOpen) {
          pause();
        }
        producer.commitTransaction();
        if (!mostlyOpen) {
          pause();
        }
      }
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Writes are expected to fail while brokers do.
  private void send(KafkaProducer<String, String> producer, List<TopicPartition> partitions) {
    for (TopicPartition id : partitions) {
      if (!stopped) {
        producer.send(
            new ProducerRecord<>(id.topic(), id.partition(), "key", UUID.randomUUID().toString()));
      }
    }
  }

  private static void pause() {
    LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
  }

  void stop() {
    stopped = true;
    loops.forEach(CompletableFuture::join);
  }

  /** Does what is advised for a share group that has lost its state; gives how many it set. */
  int setMissingStartOffsets(Admin admin) throws Exception {
    String name = "share-" + group;
    Set<TopicPartition> known = groups.commits(admin, name).keySet();
    Map<TopicPartition, Long> starts = new HashMap<>();
    for (TopicPartition id : events) {
      if (!known.contains(id)) {
        starts.put(
            id,
            admin
                .listOffsets(Map.of(id, OffsetSpec.earliest()))
                .partitionResult(id)
                .get()
                .offset());
      }
    }
    admin.alterShareGroupOffsets(name, starts).all().get();
    return starts.size();
  }
}
