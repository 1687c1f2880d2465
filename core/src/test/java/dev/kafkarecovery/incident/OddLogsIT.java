package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Incident;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.ResultCode;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Odd logs, and brokers and controllers that are killed or frozen in the middle. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class OddLogsIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final TopicPartition PLAIN = new TopicPartition("plain", 0);
  private static final TopicPartition EMPTIED = new TopicPartition("emptied", 0);
  private static final TopicPartition LARGE = new TopicPartition("large", 0);
  private static final TopicPartition NEVER_WRITTEN = new TopicPartition("never.written", 0);
  private static final TopicPartition MOVING = new TopicPartition("moving", 0);
  private static final TopicPartition WAITING = new TopicPartition("waiting", 0);
  private static final TopicPartition FROZEN = new TopicPartition("frozen", 0);

  private static final TopicPartition HANDED_OVER = new TopicPartition("handed.over", 0);
  private static final TopicPartition RESTRICTED = new TopicPartition("restricted", 0);

  private static final TopicPartition FORGETFUL = new TopicPartition("forgetful", 0);
  private static final TopicPartition NO_EPOCHS = new TopicPartition("no-epochs", 0);

  private Lab lab;
  private KafkaCluster cluster;

  /** Broker 3 was alone in sync and is dead; 1 and 2 have what they had before. */
  private static final class OddLogs implements Incident {
    @Override
    public LabSpec fit(LabSpec wanted) {
      return wanted.withBrokers(3);
    }

    @Override
    public void bringAbout(Lab lab, Progress progress) throws Exception {
      List<TopicPartition> topics =
          List.of(
              PLAIN,
              EMPTIED,
              LARGE,
              NEVER_WRITTEN,
              MOVING,
              WAITING,
              FROZEN,
              HANDED_OVER,
              RESTRICTED,
              FORGETFUL,
              NO_EPOCHS);
      lab.admin()
          .createTopics(
              topics.stream()
                  .map(id -> new NewTopic(id.topic(), Map.of(0, List.of(3, 1, 2))))
                  .toList())
          .all()
          .get();
      for (TopicPartition id :
          List.of(PLAIN, EMPTIED, MOVING, WAITING, FROZEN, FORGETFUL, NO_EPOCHS)) {
        LabCluster.write(lab, id, 10, 10);
      }
      LabCluster.write(lab, LARGE, 1, 900_000);
      lab.stopBroker(2);
      // Broker 2 keeps the records that 1 and 3 delete.
      lab.admin()
          .deleteRecords(
              Map.of(
                  new org.apache.kafka.common.TopicPartition("emptied", 0),
                  RecordsToDelete.beforeOffset(10)))
          .all()
          .get();
      LabCluster.write(lab, HANDED_OVER, 7, 10);
      for (TopicPartition id : List.of(FORGETFUL, NO_EPOCHS)) {
        // A new order raises the leader epoch.
        lab.admin()
            .alterPartitionReassignments(
                Map.of(
                    new org.apache.kafka.common.TopicPartition(id.topic(), 0),
                    Optional.of(new NewPartitionReassignment(List.of(3, 2, 1)))))
            .all()
            .get();
        for (int i = 0;
            i < 100 && lab.replicaLog(1, id.topic(), 0).orElseThrow().lastWrittenEpoch() == 0;
            i++) {
          LabCluster.write(lab, id, 1, 10);
        }
        LabCluster.write(lab, id, 5, 10);
      }
      lab.stopBroker(1);
      Files.delete(lab.logDirs(1).get(0).resolve("no-epochs-0/leader-epoch-checkpoint"));
      // As after a crash that brought deleted records back.
      var log = lab.replicaLog(1, "forgetful", 0).orElseThrow();
      Files.writeString(
          lab.logDirs(1).get(0).resolve("forgetful-0/leader-epoch-checkpoint"),
          "0\n1\n%d %d\n".formatted(log.lastWrittenEpoch(), log.logEndOffset() - 1));
      LabCluster.write(lab, PLAIN, 5, 10);
      lab.killBroker(3);
      lab.startBroker(1);
      lab.startBroker(2);
      lab.awaitServing(1);
      lab.awaitServing(2);
      lab.awaitFenced(3);
    }
  }

  @BeforeAll
  void lose_the_last_in_sync_replica() {
    lab = Lab.start(LabSpec.defaults(), new OddLogs(), line -> {});
    cluster = LabCluster.open(lab.bootstrapServers());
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

  private PartitionState look(TopicPartition id) throws InterruptedException {
    return cluster.snapshot(Targets.of(Set.of(id)), LIMIT).partitions().get(0);
  }

  private ElectionResult elect(TopicPartition id, int leader, ExecutionSettings settings)
      throws InterruptedException {
    ClusterSnapshot seen = cluster.snapshot(Targets.of(Set.of(id)), LIMIT);
    return elect(seen, leader, settings);
  }

  private ElectionResult elect(ClusterSnapshot seen, int leader, ExecutionSettings settings) {
    TopicPartition id = seen.partitions().get(0).id();
    return LabCluster.elect(cluster, seen, Map.of(id, leader), settings).results().get(0);
  }

  @Test
  @Order(1)
  void start_end_and_epoch_of_each_odd_log_are_known() throws Exception {
    assertLog(look(PLAIN).log(1), 0, 10, 0);
    assertLog(look(NEVER_WRITTEN).log(1), 0, 0, ReplicaLog.NO_EPOCH);
    assertLog(look(LARGE).log(2), 0, 1, 0);
    assertLog(look(EMPTIED).log(1), 10, 10, ReplicaLog.NO_EPOCH);
    assertLog(look(EMPTIED).log(2), 0, 10, 0);
  }

  private static void assertLog(Optional<ReplicaLog> log, long start, long end, int epoch) {
    assertThat(log.map(ReplicaLog::startOffset)).hasValue(start);
    assertThat(log.map(ReplicaLog::endOffset)).hasValue(end);
    assertThat(log.map(ReplicaLog::lastEpoch)).hasValue(epoch);
  }

  @Test
  @Order(1)
  void log_that_was_emptied_is_not_the_best_although_it_is_first_and_ends_at_the_same_offset()
      throws Exception {
    PartitionState partition = look(EMPTIED);
    assertThat(RecoveryPlanner.SNAPSHOT_ONLY.decide(partition).leader()).hasValue(2);
    assertThat(DataLoss.of(partition, 1, Set.of()).lost()).hasValue(10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"forgetful", "no-epochs"})
  @Order(1)
  void epoch_that_a_broker_forgot_ends_where_its_batches_end(String topic) throws Exception {
    long end =
        lab.replicaBatches(1, topic, 0).stream()
            .filter(batch -> batch.leaderEpoch() == 0)
            .mapToLong(batch -> batch.lastOffset() + 1)
            .max()
            .orElseThrow();
    assertThat(look(new TopicPartition(topic, 0)).log(1).orElseThrow().epochs())
        .last()
        .isEqualTo(new EpochEnd(0, end));
  }

  @Test
  @Order(1)
  void what_does_not_exist_is_missing_and_nothing_is_created() throws Exception {
    Set<TopicPartition> ghost = Set.of(new TopicPartition("ghost", 0));
    assertThat(cluster.snapshot(Targets.of(ghost), LIMIT).partitions()).isEmpty();
    assertThat(cluster.snapshot(Targets.of(Set.of()), LIMIT).partitions()).isEmpty();
    assertThat(lab.admin().listTopics().names().get()).doesNotContain("ghost");
  }

  @Test
  @Order(2)
  void broker_that_was_killed_and_comes_back_in_time_is_seen() throws Exception {
    lab.killBroker(2);
    lab.startBroker(2);
    ClusterSnapshot snapshot = cluster.snapshot(Targets.ALL_OFFLINE, LIMIT.multipliedBy(2));
    assertThat(snapshot.partitions()).hasSize(11).allMatch(one -> one.log(2).isPresent());
    assertThat(snapshot.has(MissingEvidence.Kind.BROKER_LOGS)).isFalse();
    lab.awaitServing(2);
  }

  @Test
  @Order(3)
  void election_waits_for_a_controller_that_is_silent_for_6_s() throws Exception {
    ClusterSnapshot seen = cluster.snapshot(Targets.of(Set.of(WAITING)), LIMIT);
    lab.suspendBroker(Lab.CONTROLLER_ID);
    CompletableFuture<Void> resumed =
        CompletableFuture.runAsync(
            () -> lab.resumeBroker(Lab.CONTROLLER_ID),
            CompletableFuture.delayedExecutor(6, TimeUnit.SECONDS));
    assertThat(elect(seen, 2, ExecutionSettings.DEFAULT).code()).isEqualTo(ResultCode.ELECTED);
    resumed.join();
  }

  @Test
  @Order(4)
  void partition_that_is_being_reassigned_is_elected_and_the_reassignment_goes_on()
      throws Exception {
    lab.admin()
        .alterPartitionReassignments(
            Map.of(
                new org.apache.kafka.common.TopicPartition("moving", 0),
                Optional.of(new NewPartitionReassignment(List.of(3, 1)))))
        .all()
        .get();
    assertThat(elect(MOVING, 2, ExecutionSettings.DEFAULT).code()).isEqualTo(ResultCode.ELECTED);
    assertThat(look(MOVING).assignment()).containsExactly(3, 1, 2);
    assertThat(cluster.reassignments(Set.of(MOVING), LIMIT).asOptional())
        .hasValue(Map.of(MOVING, new Reassignment(List.of(), List.of(2))));
  }

  @Test
  @Order(5)
  void leader_that_a_reassignment_removes_hands_over_without_a_failure() throws Exception {
    lab.admin()
        .alterPartitionReassignments(
            Map.of(
                new org.apache.kafka.common.TopicPartition(HANDED_OVER.topic(), 0),
                Optional.of(new NewPartitionReassignment(List.of(2)))))
        .all()
        .get();
    ClusterSnapshot seen = lookUntil(HANDED_OVER, partition -> partition.assignment().get(0) == 2);
    assertThat(
            seen.partitions().get(0).reassignment().asOptional().flatMap(Reassignment::completion))
        .hasValue(Reassignment.Completion.ADDED_UNLESS_SHRINKING);

    RecoveryReport report =
        LabCluster.elect(cluster, seen, Map.of(HANDED_OVER, 1), ExecutionSettings.DEFAULT);

    assertThat(report.success()).as("%s", report).isTrue();
    assertLog(
        lookUntil(HANDED_OVER, partition -> partition.assignment().equals(List.of(2)))
            .partitions()
            .get(0)
            .log(2),
        0,
        7,
        0);
  }

  @Test
  @Order(6)
  void cordoned_broker_is_seen_and_an_unregistered_one_is_removed() throws Exception {
    for (AlterConfigOp.OpType change :
        List.of(AlterConfigOp.OpType.SET, AlterConfigOp.OpType.DELETE)) {
      lab.admin()
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.BROKER, "1"),
                  List.of(new AlterConfigOp(new ConfigEntry("cordoned.log.dirs", "*"), change))))
          .all()
          .get();
      lookUntil(
          RESTRICTED,
          partition ->
              partition.replica(1).orElseThrow().is(Replica.Restriction.CORDONED)
                  == (change == AlterConfigOp.OpType.SET));
    }
    lab.admin().unregisterBroker(3).all().get();
    ClusterSnapshot seen =
        lookUntil(
            RESTRICTED,
            partition ->
                partition.replica(3).orElseThrow().state() == Replica.State.NOT_REGISTERED);

    // The controller hears of the lifted cordon with the broker's next heartbeat.
    long end = System.nanoTime() + LIMIT.toNanos();
    RecoveryReport report;
    do {
      report = LabCluster.elect(cluster, seen, Map.of(RESTRICTED, 2), ExecutionSettings.DEFAULT);
    } while (report.results().get(0).code() == ResultCode.CORDONED && System.nanoTime() < end);

    assertThat(report.success()).as("%s", report).isTrue();
    assertThat(
            lookUntil(RESTRICTED, partition -> partition.assignment().equals(List.of(1, 2)))
                .partitions()
                .get(0)
                .leader())
        .hasValue(2);
  }

  private ClusterSnapshot lookUntil(TopicPartition id, Predicate<PartitionState> condition)
      throws InterruptedException {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      ClusterSnapshot seen = cluster.snapshot(Targets.of(Set.of(id)), LIMIT);
      if (condition.test(seen.partitions().get(0))) {
        return seen;
      }
      assertThat(System.nanoTime()).as("still waiting at %s", seen).isLessThan(end);
      Thread.sleep(100);
    }
  }

  @Test
  @Order(7)
  void broker_that_freezes_before_its_election_is_not_called_elected() throws Exception {
    ClusterSnapshot seen = cluster.snapshot(Targets.of(Set.of(FROZEN)), LIMIT);
    lab.suspendBroker(2);
    try {
      ElectionResult result =
          elect(
              seen,
              2,
              new ExecutionSettings(0, Duration.ofSeconds(3), Duration.ofSeconds(5), 1_000));
      // What it is called instead depends on when the controller fences it.
      assertThat(result.code().outcome().success()).as("%s", result).isFalse();
    } finally {
      lab.resumeBroker(2);
    }
  }
}
