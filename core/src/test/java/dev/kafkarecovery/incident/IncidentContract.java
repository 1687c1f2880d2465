package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Expected.Diverged;
import dev.kafkarecovery.lab.Expected.ExpectedPartition;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LogBatch;
import dev.kafkarecovery.lab.incident.Scenario;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.plan.Truncation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** What must hold of an incident of the lab on every Kafka release, by what the files show. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class IncidentContract {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Scenario incident;
  private final String kafkaVersion;
  private Lab lab;
  private KafkaCluster cluster;
  private ClusterSnapshot snapshot;
  private final Map<TopicPartition, ExpectedPartition> expected = new TreeMap<>();

  /** Whom to elect: in the incident diverged each kind of partition is led by each survivor. */
  private final Map<TopicPartition, Integer> leaders = new TreeMap<>();

  IncidentContract(Scenario incident, String kafkaVersion) {
    this.incident = incident;
    this.kafkaVersion = kafkaVersion;
  }

  @BeforeAll
  void bring_about_the_incident() throws Exception {
    LabSpec spec = LabSpec.defaults().withKafkaVersion(kafkaVersion).withOneJvm(true);
    lab = Lab.start(spec, incident, line -> {});
    cluster = LabCluster.open(lab.bootstrapServers());
    for (ExpectedPartition partition : lab.expected().partitions()) {
      TopicPartition id = new TopicPartition(partition.topic(), partition.partition());
      expected.put(id, partition);
      if (partition.diverged() != null) {
        leaders.put(id, partition.diverged().candidate());
      } else if (partition.expectedLeader() != null) {
        leaders.put(id, partition.expectedLeader());
      }
    }
    snapshot = cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
  }

  @AfterAll
  void clean_up() {
    if (cluster != null) {
      cluster.close();
    }
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  @Order(1)
  void offline_partitions_and_their_logs_are_seen_as_they_are() {
    assertThat(snapshot.partitions())
        .extracting(PartitionState::id)
        .containsExactlyElementsOf(expected.keySet());
    for (PartitionState partition : snapshot.partitions()) {
      Map<Integer, Long> ends = new TreeMap<>();
      Map<Integer, Integer> epochs = new TreeMap<>();
      logs(partition)
          .forEach((broker, log) -> {
            ends.put(broker, log.endOffset());
            epochs.put(broker, log.lastEpoch());
          });
      assertThat(ends).as("%s", partition).isEqualTo(expected.get(partition.id()).logEndOffsets());
      assertThat(epochs)
          .as("%s", partition)
          .isEqualTo(expected.get(partition.id()).lastWrittenEpochs());
    }
  }

  @Test
  @Order(1)
  void newest_log_is_the_expected_leader() {
    for (Decision decision : Advised.decide(Set.of(), snapshot)) {
      Integer leader = expected.get(decision.id()).expectedLeader();
      assertThat(decision.leader())
          .as("%s", decision)
          .isEqualTo(leader == null ? OptionalInt.empty() : OptionalInt.of(leader));
    }
  }

  @Test
  @Order(1)
  void commits_and_open_transactions_are_those_of_the_incident() throws Exception {
    AffectedClients dependents = cluster.dependents(snapshot.partitions(), LIMIT);
    assertThat(dependents.complete()).as("__consumer_offsets is offline in part").isFalse();
    for (PartitionState partition : snapshot.partitions()) {
      Diverged diverged = expected.get(partition.id()).diverged();
      if (diverged != null) {
        assertThat(dependents.committed().getOrDefault(partition.id(), Map.of()))
            .as("%s", partition.id())
            .isEqualTo(diverged.committed());
        for (int broker : logs(partition).keySet()) {
          assertThat(dependents.openTransactions(partition.id(), broker))
              .as("%s on %d", partition.id(), broker)
              .isEqualTo(diverged.openTransactions().getOrDefault(broker, List.of()).size());
        }
      }
    }
  }

  @Test
  @Order(2)
  void elected_leaders_and_truncated_records_are_those_of_the_forecast() throws Exception {
    Map<TopicPartition, Map<Integer, List<LogBatch>>> before = files();
    Map<TopicPartition, List<Integer>> orders = new HashMap<>();
    describe().forEach((id, info) -> orders.put(id, ids(info.replicas())));

    RecoveryReport report = LabCluster.elect(cluster, snapshot, leaders, ExecutionSettings.DEFAULT);
    assertThat(report.results()).extracting(ElectionResult::code).containsOnly(ResultCode.ELECTED);
    assertThat(report.orders()).isEmpty();
    awaitFollowers(orders);

    Map<TopicPartition, Map<Integer, List<LogBatch>>> after = files();
    List<String> wrong = new ArrayList<>();
    for (PartitionState partition : snapshot.partitions()) {
      Integer leader = leaders.get(partition.id());
      if (leader == null) {
        continue;
      }
      ReplicaLog elected = partition.log(leader).orElseThrow();
      logs(partition)
          .forEach((broker, log) -> {
            long forecast = Truncation.offset(elected, log).orElse(-1);
            if (!truncated(
                before.get(partition.id()).get(broker),
                after.get(partition.id()).get(broker),
                log,
                forecast)) {
              wrong.add("%s on %d, not from %d".formatted(partition, broker, forecast));
            }
          });
      Set<String> gone = new HashSet<>();
      logs(partition)
          .forEach(
              (broker, log) -> gone.addAll(records(before.get(partition.id()).get(broker), log)));
      gone.removeAll(records(before.get(partition.id()).get(leader), elected));
      DataLoss loss = DataLoss.of(partition, leader, Set.of());
      long told = loss.lost().orElse(-1) + loss.abandoned();
      // Compaction removes records, here and there others.
      boolean compacted = expected.get(partition.id()).kind().startsWith("compacted");
      if (!compacted && told != gone.size()) {
        wrong.add("%s led by %d: %d went, not %s".formatted(partition, leader, gone.size(), loss));
      }
    }
    assertThat(wrong).isEmpty();
  }

  /** Whether exactly the batches from this offset on are gone from a log. */
  private static boolean truncated(
      List<LogBatch> before, List<LogBatch> after, ReplicaLog log, long from) {
    Set<LogBatch> left = new HashSet<>(after);
    return before.stream()
        .filter(batch -> batch.lastOffset() >= log.startOffset())
        .allMatch(batch -> left.contains(batch) == batch.lastOffset() < from);
  }

  /** Offset and epoch of each record that was not deleted. */
  private static Set<String> records(List<LogBatch> batches, ReplicaLog log) {
    Set<String> records = new HashSet<>();
    for (LogBatch batch : batches) {
      for (long at = Math.max(log.startOffset(), batch.baseOffset());
          at <= batch.lastOffset();
          at++) {
        records.add(at + " of epoch " + batch.leaderEpoch());
      }
    }
    return records;
  }

  @Test
  @Order(3)
  void second_run_elects_nothing() throws Exception {
    ClusterSnapshot now = cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
    assertThat(now.partitions())
        .extracting(PartitionState::id)
        .doesNotContainAnyElementsOf(leaders.keySet());
    assertThat(Advised.decide(Set.of(), now)).allMatch(one -> one.leader().isEmpty());
    assertThat(LabCluster.elect(cluster, snapshot, leaders, ExecutionSettings.DEFAULT).results())
        .extracting(ElectionResult::code)
        .containsOnly(ResultCode.HAS_LEADER);
  }

  private static Map<Integer, ReplicaLog> logs(PartitionState partition) {
    Map<Integer, ReplicaLog> logs = new TreeMap<>();
    for (Replica replica : partition.replicas()) {
      replica.log().asOptional().ifPresent(log -> logs.put(replica.broker(), log));
    }
    return logs;
  }

  private Map<TopicPartition, Map<Integer, List<LogBatch>>> files() {
    Map<TopicPartition, Map<Integer, List<LogBatch>>> files = new HashMap<>();
    for (PartitionState partition : snapshot.partitions()) {
      Map<Integer, List<LogBatch>> logs = new HashMap<>();
      for (int broker : logs(partition).keySet()) {
        logs.put(
            broker, lab.replicaBatches(broker, partition.id().topic(), partition.id().partition()));
      }
      files.put(partition.id(), logs);
    }
    return files;
  }

  /** A follower is in sync once it has removed what it must and has all that the leader has. */
  private void awaitFollowers(Map<TopicPartition, List<Integer>> orders) throws Exception {
    long end = System.nanoTime() + LIMIT.toNanos();
    List<String> late;
    do {
      TimeUnit.MILLISECONDS.sleep(100);
      Map<TopicPartition, TopicPartitionInfo> now = describe();
      late = new ArrayList<>();
      for (PartitionState partition : snapshot.partitions()) {
        TopicPartitionInfo info = now.get(partition.id());
        Integer leader = leaders.get(partition.id());
        boolean led = info.leader() != null && !info.leader().isEmpty();
        if (!ids(info.replicas()).equals(orders.get(partition.id()))
            || led != (leader != null)
            || (led
                && (info.leader().id() != leader
                    || !ids(info.isr()).containsAll(logs(partition).keySet())))) {
          late.add(partition.id() + " " + info);
        }
      }
    } while (!late.isEmpty() && System.nanoTime() < end);
    assertThat(late)
        .as("another leader, another order, or a follower that is not in sync")
        .isEmpty();
  }

  private static List<Integer> ids(List<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }

  /** By Kafka's own client. */
  private Map<TopicPartition, TopicPartitionInfo> describe() throws Exception {
    Set<String> topics =
        expected.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
    Map<TopicPartition, TopicPartitionInfo> all = new HashMap<>();
    for (TopicDescription topic :
        lab.admin().describeTopics(topics).allTopicNames().get().values()) {
      topic
          .partitions()
          .forEach(info -> all.put(new TopicPartition(topic.name(), info.partition()), info));
    }
    return all;
  }
}
