package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Expected.ExpectedPartition;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Prerequisite;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Judges the repair of {@code production} or {@code diverged} by the lab's files and stock clients.
 */
final class RepairTruth implements AutoCloseable {
  private static final String LIVE_TRANSACTION = "still-running";

  /** More than any commit is ahead, so that the log ends no longer show which ones are stale. */
  private static final int GROWTH = 120;

  final StockAdmin admin;
  final StockClients clients;
  private final Lab lab;
  private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
  private final List<Integer> live;
  private final Set<String> settings;
  private final Map<TopicPartition, List<Integer>> assignments;

  /** Where each group must stand in the end. */
  private final Map<String, Map<TopicPartition, Long>> wanted = new TreeMap<>();

  private final Set<String> staleGroups = new TreeSet<>();
  private @Nullable KafkaProducer<String, String> running;

  /** To be called before any election. */
  RepairTruth(Lab lab) throws Exception {
    this.lab = lab;
    live = lab.brokerIds().stream().filter(lab::isRunning).toList();
    admin = new StockAdmin(lab.admin());
    clients = new StockClients(lab, live, Duration.ofSeconds(60));
    settings = admin.settings();
    assignments = admin.assignments();
    Map<TopicPartition, ExpectedPartition> offline = new HashMap<>();
    lab.expected()
        .partitions()
        .forEach(one -> offline.put(new TopicPartition(one.topic(), one.partition()), one));
    for (var partition : admin.partitions().entrySet()) {
      TopicPartition id = partition.getKey();
      if (id.topic().equals("__consumer_offsets")) {
        int leader =
            offline.containsKey(id)
                ? offline.get(id).expectedLeader()
                : partition.getValue().leader().id();
        wanted.putAll(StoredCommits.read(lab, leader, id));
      }
    }
    wanted.forEach((group, commits) ->
        commits.replaceAll((id, offset) -> {
          long valid =
              offline.containsKey(id)
                  ? divergence(offline.get(id))
                  : lab.replicaLog(assignments.get(id).get(0), id.topic(), id.partition())
                      .orElseThrow()
                      .logEndOffset();
          if (offset > valid) {
            staleGroups.add(group);
          }
          return Math.min(offset, valid);
        }));
    assertThat(staleGroups).isNotEmpty().hasSizeLessThan(wanted.size());
  }

  /** In {@code diverged} the groups have read the log of broker 1. */
  private static long divergence(ExpectedPartition partition) {
    int leader = partition.expectedLeader();
    return partition.diverged() == null || leader == 1
        ? partition.logEndOffsets().get(leader)
        : partition.diverged().cutTo().get(leader).get(1);
  }

  /** The transactions whose producers died in the incident, and that have not timed out. */
  List<String> abandoned() throws Exception {
    return admin.ongoing().stream().filter(id -> !id.equals(LIVE_TRANSACTION)).toList();
  }

  boolean moved() {
    return admin.assignments().values().stream().allMatch(live::containsAll);
  }

  /**
   * Applications return before the repair is complete: the logs grow, groups commit in the new
   * history with and without a leader epoch, and a transaction stays open.
   */
  void resumeApplications() throws Exception {
    awaitImminentTimeouts();
    Set<TopicPartition> consumed = new HashSet<>();
    wanted.values().forEach(commits -> consumed.addAll(commits.keySet()));
    clients.write(consumed, GROWTH);
    String valid =
        wanted.keySet().stream()
            .filter(group -> !staleGroups.contains(group))
            .findFirst()
            .orElseThrow();
    consume(valid, wanted.get(valid).keySet(), false);
    consume("new-with-epoch", consumed, true);
    consume("new-without-epoch", consumed, false);
    running = clients.begin(LIVE_TRANSACTION, transactional().keySet());
    keepWriting(running, transactional().keySet().iterator().next());
  }

  /**
   * A transaction that has been idle for a minute blocks, and repairs can take longer than that.
   */
  private void keepWriting(KafkaProducer<String, String> producer, TopicPartition id) {
    var record =
        new ProducerRecord<String, String>(
            id.topic(), id.partition(), "new-probe", LIVE_TRANSACTION);
    var unused =
        writer.scheduleWithFixedDelay(
            () -> {
              var unusedResult = producer.send(record);
            },
            30,
            30,
            TimeUnit.SECONDS);
  }

  /** The saved incident ages, and its transactions must not time out between two assertions. */
  private void awaitImminentTimeouts() throws Exception {
    Instant soon = Instant.now().plus(Duration.ofMinutes(2));
    while (lab.admin().describeTransactions(abandoned()).all().get().values().stream()
        .anyMatch(one ->
            one.transactionStartTimeMs().orElse(0) + one.transactionTimeoutMs()
                < soon.toEpochMilli())) {
      assertThat(Instant.now()).as("the coordinator aborts in time").isBefore(soon.plusSeconds(60));
      Shell.pause();
    }
  }

  private void consume(String group, Set<TopicPartition> partitions, boolean withEpoch) {
    try (var consumer = clients.consumer(Map.of("group.id", group))) {
      consumer.assign(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
      Await.until(
          group + " to reach the end",
          Duration.ofSeconds(60),
          () -> {
            commits.putAll(consumer.poll(Duration.ofMillis(100)).nextOffsets());
            return partitions.stream().allMatch(id -> consumer.position(id) >= ends.get(id));
          });
      if (!withEpoch) {
        commits.replaceAll((id, commit) -> new OffsetAndMetadata(commit.offset()));
      }
      consumer.commitSync(commits);
      wanted.put(group, ends);
    }
  }

  private Map<TopicPartition, Long> transactional() {
    return assignments.keySet().stream()
        .filter(id -> id.topic().endsWith(".transfers"))
        .collect(Collectors.toMap(id -> id, id -> 0L));
  }

  void assertRepaired(Path folder) throws Exception {
    ClusterContract.soon(() -> {
      admin.assertMoved(assignments, live);
      assertThat(admin.settings()).containsExactlyElementsOf(settings);
    });
    Topics topics = new Topics(lab.admin());
    Map<String, Map<TopicPartition, Long>> commits = new TreeMap<>();
    wanted.keySet().forEach(group -> commits.put(group, topics.committed(group)));
    assertThat(commits).isEqualTo(wanted);

    assertThat(running).as("applications were resumed").isNotNull();
    writer.shutdown();
    assertThat(writer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    running.commitTransaction();
    clients
        .read(transactional())
        .forEach((id, records) -> assertThat(records).as("%s", id).containsValue(LIVE_TRANSACTION));
    clients.assertWork(assignments.keySet());
    if (Prerequisite.KCAT.isMet()) {
      for (String group : staleGroups) {
        List<String> unread = new ArrayList<>();
        clients
            .read(wanted.get(group))
            .forEach(
                (id, records) -> records.keySet().forEach(offset -> unread.add(id + "@" + offset)));
        assertThat(Kcat.consume(folder, clients.servers(), group, wanted.get(group).keySet()))
            .as("what kcat reads in %s", group)
            .hasSizeGreaterThan(GROWTH)
            .containsExactlyInAnyOrderElementsOf(unread);
      }
    }
  }

  @Override
  public void close() {
    writer.shutdownNow();
    if (running != null) {
      running.close(Duration.ZERO);
    }
  }
}
