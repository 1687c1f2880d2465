package dev.kafkarecovery.incident;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.TieredStorage;
import dev.kafkarecovery.lab.Topics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DeleteRecordsOptions;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * What happens to a cluster by chance, until many partitions have no leader. Each incident has
 * partitions of its own and goes on with the same brokers.
 */
final class RandomHistory implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /**
   * After so long without any change, a follower of a tiered log is not waited for. Kafka cannot
   * catch it up if an earlier leader deleted the remote segments that it needs. Nor is a follower
   * that Kafka has marked as failed.
   */
  private static final Duration STUCK = Duration.ofSeconds(8);

  /** The brokers that hold the partitions, and fail. */
  static final List<Integer> BROKERS = List.of(1, 2, 3, 4);

  /** How a broker goes; frozen ones go on where they were. */
  enum Exit {
    STOPPED,
    FROZEN,
    KILLED,
    UNREGISTERED
  }

  private final Lab lab;
  private final KafkaCluster cluster;
  private final List<Map.Entry<String, String>> steps = new ArrayList<>();
  private final boolean tiered;
  final Set<TopicPartition> stuck = new TreeSet<>();
  private final Map<String, Map<String, String>> topicSettings = new HashMap<>();
  private Map<String, String> producerSettings = Map.of();
  private long begun = System.nanoTime();
  private KafkaProducer<byte[], byte[]> producer;
  private boolean elr;
  private Random random = new Random();

  /** The brokers that run and answer. */
  final Set<Integer> up;

  final RandomLogs logs;
  final Set<Integer> unregistered = new TreeSet<>();
  final Set<Integer> frozen = new TreeSet<>();
  final Set<TopicPartition> partitions = new TreeSet<>();

  /** The partitions that got other replicas, or may get them yet. */
  final Set<TopicPartition> reassigned = new TreeSet<>();

  /** The highest offset that DeleteRecords was asked to move the log start to. */
  final Map<TopicPartition, Long> deletedBefore = new HashMap<>();

  /** The unclean elections that were seen to succeed, each with the leader epoch of its outage. */
  final List<Map.Entry<TopicPartition, Integer>> uncleanElections = new ArrayList<>();

  /** The same for all that may have been sent. */
  final List<Map.Entry<TopicPartition, Integer>> attemptedElections = new ArrayList<>();

  /** The leaders when the cluster last settled. */
  final Map<TopicPartition, Integer> leaders = new HashMap<>();

  boolean anyDiskEmptied;

  Admin admin;

  RandomHistory(Lab lab, KafkaCluster cluster, boolean tiered) {
    this.lab = lab;
    this.cluster = cluster;
    this.tiered = tiered;
    logs = new RandomLogs(lab);
    if (tiered) {
      List<Integer> safe = List.of(RandomSettings.METADATA_BROKER);
      new Topics(lab.admin())
          .reassign(
              Map.of(
                  kafka(new TopicPartition(TieredStorage.METADATA_TOPIC, 0)),
                  safe,
                  kafka(new TopicPartition(TieredStorage.METADATA_TOPIC, 1)),
                  safe));
      lab.closeClient();
    }
    up = new TreeSet<>(BROKERS);
    connect();
  }

  /** Makes clients that know of no broker that is down: they would go on asking a frozen one. */
  private void connect() {
    close();
    Map<String, Object> properties = new HashMap<>();
    properties.put("bootstrap.servers", up.stream().map(lab::address).toList());
    properties.putAll(Map.of("request.timeout.ms", 2_000, "default.api.timeout.ms", 6_000));
    admin = Admin.create(properties);
    properties.putAll(Map.of("acks", "1", "enable.idempotence", false));
    properties.putAll(Map.of("delivery.timeout.ms", 3_000, "max.block.ms", 2_000));
    properties.putAll(producerSettings);
    ByteArraySerializer bytes = new ByteArraySerializer();
    producer = new KafkaProducer<>(properties, bytes, bytes);
  }

  /** What happened to a partition, a step a line. */
  String of(Object id) {
    return steps.stream()
        .filter(step -> step.getKey().isEmpty() || step.getKey().equals(id.toString()))
        .map(step -> "  " + step.getValue())
        .collect(Collectors.joining("\n"));
  }

  /** Notes what happened to one partition, or to all. */
  void say(Object id, String text) {
    steps.add(
        Map.entry(id.toString(), "%.1f s: %s".formatted((System.nanoTime() - begun) / 1e9, text)));
  }

  /** Brings an incident about; returns how the partitions are then. */
  Map<TopicPartition, PartitionState> next(
      long number, Random with, Runnable whileHealthy, Runnable betweenFailures) throws Exception {
    random = with;
    begun = System.nanoTime();
    producerSettings = RandomSettings.producer(random);
    steps.clear();
    say("", "producer: " + producerSettings);
    reassigned.clear();
    done(admin.deleteTopics(Set.copyOf(topicSettings.keySet())).all());
    topicSettings.clear();
    // What the last incident left must not change the draws of this one.
    random = new Random(number);
    bringBack(down());
    random = with;
    partitions.clear();
    uncleanElections.clear();
    attemptedElections.clear();
    anyDiskEmptied = false;
    awaitSettled();
    switchElr();
    for (int kind = 1; kind <= 5; kind++) {
      create("random-%d-%d".formatted(number, kind), kind);
    }
    awaitSettled();
    whileHealthy.run();
    write(0.9);
    awaitOffloading();
    int rounds = random.nextInt(3) == 0 ? 3 : 2;
    for (int round = 1; round <= rounds; round++) {
      List<Integer> running = new ArrayList<>(up);
      List<Integer> down = down();
      Collections.shuffle(running, random);
      // Somebody stays, unless somebody comes back.
      boolean all = !down.isEmpty() && (round == rounds || random.nextBoolean());
      int leaving = all ? running.size() : 1 + random.nextInt(Math.max(1, running.size() - 1));
      if (round == rounds) {
        reassign(down.get(0));
      }
      for (int broker : running.subList(0, leaving)) {
        betweenFailures.run();
        write(0.5);
        deleteRecords();
        takeDown(broker, Exit.values()[random.nextInt(Exit.values().length)]);
      }
      bringBack(round == 1 ? List.of() : down);
      if (round < rounds) {
        awaitSettled();
        create("random-%d-0-%d".formatted(number, round), random.nextInt(6));
        electUncleanly();
        write(0.7);
      }
    }
    return awaitSettled();
  }

  private List<Integer> down() {
    return BROKERS.stream().filter(id -> !up.contains(id)).toList();
  }

  /**
   * Whether another incident can follow. It deletes the topics, after which the controller fails on
   * the eligible leader replicas that a change of the minimum ISR has cleared
   * (docs/contributing/kafka-facts.md).
   */
  boolean reusable() {
    return !elr;
  }

  private void switchElr() {
    short level = (short) random.nextInt(2);
    UpgradeType type = level == 0 ? UpgradeType.SAFE_DOWNGRADE : UpgradeType.UPGRADE;
    var wanted = Map.of("eligible.leader.replicas.version", new FeatureUpdate(level, type));
    boolean done = done(admin.updateFeatures(wanted, new UpdateFeaturesOptions()).all());
    elr = done ? level == 1 : elr;
    say("", "ELR: " + (done ? level == 1 : "as ever"));
  }

  /** Creates a topic; some of its replicas can be on brokers that are down. */
  private void create(String name, int kind) throws InterruptedException, ExecutionException {
    List<Integer> brokers = new ArrayList<>(BROKERS);
    brokers.removeAll(unregistered);
    int replicas = Math.min(brokers.size(), 2 + kind % 3);
    Map<Integer, List<Integer>> assignment = new TreeMap<>();
    for (int partition = 8 + random.nextInt(9); partition >= 0; partition--) {
      do {
        Collections.shuffle(brokers, random);
      } while (!up.contains(brokers.get(0)));
      assignment.put(partition, List.copyOf(brokers.subList(0, replicas)));
    }
    NewTopic topic = new NewTopic(name, assignment);
    topic.configs(RandomSettings.topic(random, tiered));
    topicSettings.put(name, topic.configs());
    try {
      admin.createTopics(List.of(topic), new CreateTopicsOptions().timeoutMs(30_000)).all().get();
    } catch (ExecutionException e) {
      // A request that timed out is sent again.
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw e;
      }
    }
    assignment.keySet().forEach(id -> partitions.add(new TopicPartition(name, id)));
    assignment.forEach(
        (id, on) -> say(name + "-" + id, "created on " + on + " with " + topic.configs()));
  }

  boolean hasSetting(TopicPartition id, String name) {
    return topicSettings.get(id.topic()).containsKey(name);
  }

  /** Waits for a third of the tiered partitions, so that brokers fail amid the offloading. */
  private void awaitOffloading() {
    var offloading =
        partitions.stream().filter(id -> hasSetting(id, "local.retention.ms")).toList();
    Await.until(
        "offloading to begin",
        LIMIT,
        () ->
            offloading.isEmpty()
                || offloading.stream().filter(this::offloaded).count() * 3 >= offloading.size());
    say("", "first records written");
  }

  private boolean offloaded(TopicPartition id) {
    return up.stream()
        .allMatch(broker -> lab.replicaBatches(broker, id.topic(), id.partition()).isEmpty());
  }

  /** Writes to some of the partitions that a running broker leads; followers may lag behind. */
  private void write(double part) throws InterruptedException {
    Map<TopicPartition, List<Future<RecordMetadata>>> sent = new TreeMap<>();
    for (TopicPartition id : led(part).keySet()) {
      int count = 1 + random.nextInt(30);
      sent.put(id, Stream.generate(() -> producer.send(record(id))).limit(count).toList());
    }
    producer.flush();
    sent.forEach((id, all) -> say(id, all.stream().filter(one -> done(one)).count() + " written"));
    sent.keySet().forEach(logs::noteEpochs);
  }

  /** With one of a few keys, so that compaction has work to do. */
  private ProducerRecord<byte[], byte[]> record(TopicPartition id) {
    byte[] key = {(byte) random.nextInt(12)};
    return new ProducerRecord<>(id.topic(), id.partition(), key, new byte[9]);
  }

  /** Some of the partitions that a running broker leads, with their replicas. */
  private Map<TopicPartition, List<Integer>> led(double part) throws InterruptedException {
    Map<TopicPartition, List<Integer>> led = new TreeMap<>();
    var leaders = cluster.leaders(partitions, LIMIT);
    leaders.forEach((id, now) -> led.put(id, now.replicas()));
    led.keySet().removeIf(id -> !up.contains(leaders.get(id).leader().orElse(-1)));
    led.keySet().removeIf(id -> random.nextDouble() > part);
    return led;
  }

  private void deleteRecords() throws InterruptedException {
    var wanted = new HashMap<org.apache.kafka.common.TopicPartition, RecordsToDelete>();
    for (TopicPartition id : led(random.nextInt(3) == 0 ? 0.15 : 0).keySet()) {
      // All that is committed, or some.
      long before = random.nextInt(3) == 0 ? -1 : 1 + random.nextInt(30);
      wanted.put(kafka(id), RecordsToDelete.beforeOffset(before));
      for (int broker : up) {
        lab.replicaLog(broker, id.topic(), id.partition())
            .ifPresent(log ->
                deletedBefore.merge(id, before < 0 ? log.logEndOffset() : before, Math::max));
      }
      say(id, "records deleted before " + before);
    }
    // The leader deletes at once, and then waits for followers that may be dead.
    done(admin.deleteRecords(wanted, new DeleteRecordsOptions().timeoutMs(1_500)).all());
  }

  private void electUncleanly() throws InterruptedException {
    Set<TopicPartition> wanted = new TreeSet<>(partitions);
    var now = awaitSettled();
    wanted.removeIf(id -> !now.get(id).offline() || random.nextBoolean());
    wanted.forEach(id -> say(id, "elected uncleanly"));
    var ids = wanted.stream().map(RandomHistory::kafka).collect(Collectors.toSet());
    done(admin.electLeaders(ElectionType.UNCLEAN, ids).all());
    var after = awaitSettled();
    wanted.forEach(id -> noteElection(now.get(id), after.get(id).leader()));
  }

  /**
   * Notes an election that may have been sent, with the leader if it is known to have succeeded.
   */
  void noteElection(PartitionState offline, OptionalInt leader) {
    attemptedElections.add(Map.entry(offline.id(), offline.leaderEpoch()));
    if (leader.isPresent() && !offline.lastInSync().contains(leader.getAsInt())) {
      uncleanElections.add(Map.entry(offline.id(), offline.leaderEpoch()));
    }
  }

  /** Begins reassignments to a broker that is down, so that they stay in flight. */
  private void reassign(int down) throws InterruptedException {
    var wanted =
        new HashMap<org.apache.kafka.common.TopicPartition, Optional<NewPartitionReassignment>>();
    led(0.08)
        .forEach((id, replicas) -> {
          if (!replicas.contains(down)) {
            List<Integer> target = new ArrayList<>(replicas);
            target.set(random.nextInt(target.size()), down);
            wanted.put(kafka(id), Optional.of(new NewPartitionReassignment(target)));
            say(id, "reassignment to %s begun".formatted(target));
            reassigned.add(id);
          }
        });
    done(admin.alterPartitionReassignments(wanted).all());
  }

  void takeDown(int broker, Exit exit) {
    say("", "broker %d: %s".formatted(broker, exit));
    up.remove(broker);
    switch (exit) {
      case STOPPED -> lab.stopBroker(broker);
      case FROZEN -> {
        lab.suspendBroker(broker);
        frozen.add(broker);
      }
      case KILLED, UNREGISTERED -> lab.killBroker(broker);
    }
    if (exit == Exit.UNREGISTERED && (tiered || !up.isEmpty())) {
      // The controller may act on a request that times out.
      say("", "unregistering answered: " + done(admin.unregisterBroker(broker).all()));
      unregistered.add(broker);
    }
  }

  void bringBack(Collection<Integer> brokers) {
    for (int broker : brokers) {
      if (frozen.remove(broker)) {
        lab.resumeBroker(broker);
      } else {
        if (random.nextInt(6) == 0) {
          emptyDisk(broker);
        }
        lab.startBroker(broker);
        unregistered.remove(broker);
      }
      say("", "broker %d: back".formatted(broker));
      up.add(broker);
    }
  }

  private void emptyDisk(int broker) {
    Path disk = lab.logDirs(broker).get(random.nextInt(lab.logDirs(broker).size()));
    Path identity = disk.resolve("meta.properties");
    boolean replaced = random.nextBoolean();
    anyDiskEmptied = true;
    say(
        "",
        "broker %d: disk %s %s"
            .formatted(broker, disk.getFileName(), replaced ? "replaced" : "emptied"));
    try (Stream<Path> files = Files.walk(disk)) {
      for (Path file : files.sorted(Collections.reverseOrder()).toList()) {
        if (!file.equals(disk) && !file.equals(identity)) {
          Files.delete(file);
        }
      }
      String id = "directory.id=" + (replaced ? Uuid.randomUuid() : "$1");
      String text = Files.readString(identity).replaceAll("directory.id=(.*)", id);
      Files.writeString(identity, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until nothing changes any more; returns how the partitions are then. */
  Map<TopicPartition, PartitionState> awaitSettled() throws InterruptedException {
    long limit = System.nanoTime() + LIMIT.toNanos();
    Set<Integer> live = new TreeSet<>();
    Set<Integer> wanted = new TreeSet<>(lab.brokerIds());
    wanted.removeAll(down());
    long changed = System.nanoTime();
    String wrong = "";
    List<PartitionState> before = List.of();
    while (System.nanoTime() < limit) {
      long pause = 400;
      try {
        // Reading every log is costly, and pointless while brokers still come and go.
        Targets targets = Targets.of(live.equals(wanted) ? partitions : Set.of());
        ClusterSnapshot now = cluster.snapshot(targets, Duration.ofSeconds(2));
        live.clear();
        now.brokers().stream().filter(Broker::live).forEach(broker -> live.add(broker.id()));
        // A follower can keep an earlier log start for good, so that is waited for only a while.
        boolean starts = System.nanoTime() - changed < STUCK.toNanos();
        var open = now.partitions().stream().filter(one -> !settled(one, starts)).toList();
        boolean same = now.partitions().equals(before) && before.size() == partitions.size();
        if (!same) {
          changed = System.nanoTime();
        } else if (System.nanoTime() - changed > STUCK.toNanos()) {
          open.stream()
              .map(PartitionState::id)
              .filter(id ->
                  hasSetting(id, "remote.storage.enable")
                      || BrokerLogs.followerFailed(lab, id.toString()))
              .filter(stuck::add)
              .forEach(id -> say("", id + ": a follower is stuck"));
        }
        if (same && live.equals(wanted) && open.isEmpty()) {
          connect();
          before.stream().filter(PartitionState::offline).forEach(one -> stuck.remove(one.id()));
          say("", "settled");
          leaders.clear();
          before.forEach(one -> one.leader().ifPresent(leader -> leaders.put(one.id(), leader)));
          return before.stream().collect(Collectors.toMap(PartitionState::id, one -> one));
        }
        if (live.equals(wanted) && open.isEmpty()) {
          pause = 100;
        }
        before = now.partitions();
        wrong = "%s are live, not %s; not settled: %s".formatted(live, wanted, open);
      } catch (ClusterException e) {
        wrong = e.getMessage();
      }
      TimeUnit.MILLISECONDS.sleep(pause);
    }
    throw new IllegalStateException("the cluster does not settle: " + wrong);
  }

  private boolean settled(PartitionState partition, boolean starts) {
    Set<Integer> inSync = new TreeSet<>(partition.assignment());
    inSync.retainAll(up);
    int leader = partition.leader().orElse(-1);
    // A follower learns with the answer to its next fetch where the leader's log begins.
    long start = partition.log(leader).map(ReplicaLog::startOffset).orElse(0L);
    return partition.offline()
        || (inSync.contains(leader) && stuck.contains(partition.id()))
        || (inSync.contains(leader)
            && partition.isr().containsAll(inSync)
            && partition.replicas().stream()
                .flatMap(one -> one.log().asOptional().stream())
                .allMatch(log -> !starts || log.startOffset() >= start));
  }

  static org.apache.kafka.common.TopicPartition kafka(TopicPartition id) {
    return new org.apache.kafka.common.TopicPartition(id.topic(), id.partition());
  }

  static boolean done(Future<?> future) {
    try {
      future.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      return true;
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      return false;
    }
  }

  @Override
  public void close() {
    if (admin != null) {
      producer.close(Duration.ZERO);
      admin.close(Duration.ZERO);
    }
  }
}
