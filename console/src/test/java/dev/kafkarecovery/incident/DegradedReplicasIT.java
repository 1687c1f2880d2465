package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas in states that an all-clear or a move could get wrong, on real brokers. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class DegradedReplicasIT {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  @TempDir private Path folder;
  private Lab lab;
  private Topics topics;
  private RepairTools tools;
  private StockClients clients;

  private void start(LabSpec spec, List<Integer> replicas, int minIsr) {
    lab = Lab.start(spec.withBrokers(4).withOneJvm(true), Progress.silent());
    topics = new Topics(lab.admin());
    tools = new RepairTools(folder, lab);
    clients = new StockClients(lab, List.of(1, 2), Duration.ofSeconds(60));
    topics.create(ORDERS.topic(), List.of(replicas), Map.of("min.insync.replicas", "" + minIsr));
  }

  @AfterEach
  void stop() {
    if (lab != null) {
      lab.close();
    }
  }

  private void awaitIsr(Integer... brokers) {
    topics.await(
        "the ISR to be " + List.of(brokers),
        Set.of(ORDERS),
        one -> one.leader() != null && Set.copyOf(Topics.ids(one.isr())).equals(Set.of(brokers)));
  }

  private void write(int batches, int recordsEach, String value) throws Exception {
    try (var producer =
        clients.producer(Map.of("acks", "1", "enable.idempotence", false, "linger.ms", 1_000))) {
      for (int batch = 0; batch < batches; batch++) {
        var sent =
            IntStream.range(0, recordsEach)
                .mapToObj(n -> producer.send(new ProducerRecord<>(ORDERS.topic(), value)))
                .toList();
        producer.flush();
        sent.get(recordsEach - 1).get();
      }
    }
  }

  @Test
  void min_isr_makes_records_readable_that_a_follower_has_copied_already() throws Exception {
    start(LabSpec.defaults(), List.of(1, 2, 3), 3);
    lab.stopBroker(3);
    awaitIsr(1, 2);
    write(1, 1, "hidden");

    assertThat(tools.check(1)).contains("BELOW_MIN_ISR");
    topics.configure(ORDERS.topic(), "min.insync.replicas", "2");
    assertThat(tools.check(1)).contains("HIGH_WATERMARK_BEHIND");
    assertThat(clients.read(Map.of(ORDERS, 0L)).get(ORDERS)).isEmpty();
    tools.run(0, "min-isr", "--advance-only");
    assertThat(clients.read(Map.of(ORDERS, 0L)).get(ORDERS)).containsValue("hidden");
  }

  /** Broker 2 truncates to the leader's log start, which is in the middle of the leader's batch. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_failed_follower_is_a_finding_until_its_replica_is_recreated(boolean holdsUpMove)
      throws Exception {
    start(LabSpec.defaults(), holdsUpMove ? List.of(2, 1, 3) : List.of(2, 1), 1);
    lab.stopBroker(3);
    lab.stopBroker(1);
    awaitIsr(2);
    write(10, 1, "truncated");
    lab.stopBroker(2);
    lab.startBroker(1);
    lab.awaitServing(1);
    topics.electUnclean(Set.of(ORDERS));
    awaitIsr(1);
    write(1, 10, "kept");
    topics.deleteBefore(Map.of(ORDERS, 5L));
    for (int start = 0; start < 2; start++) {
      if (lab.isRunning(2)) {
        lab.stopBroker(2);
      }
      lab.startBroker(2);
      lab.awaitServing(2);
      JsonNode check = tools.run(0, "check");
      assertThat(check.get("finished").asBoolean()).as("after start %d", start).isFalse();
      assertThat(check.get("findings").toString())
          .contains("REPLICAS_OUT_OF_SYNC", "broker 2", "marked as failed");
    }
    assertThat(BrokerLogs.followerFailed(lab, ORDERS.toString())).isTrue();
    lab.admin()
        .alterPartitionReassignments(
            Map.of(ORDERS, Optional.of(new NewPartitionReassignment(List.of(2, 1)))))
        .all()
        .get();
    assertThat(lab.admin().listPartitionReassignments().reassignments().get())
        .hasSize(holdsUpMove ? 1 : 0);

    tools.run(0, "replicas", "--recreate=2");
    awaitIsr(1, 2);
    assertThat(lab.admin().listPartitionReassignments().reassignments().get()).isEmpty();
    assertThat(tools.check(0)).isEmpty();
  }

  @Test
  void with_zookeeper_a_replaced_move_keeps_the_replica_that_has_caught_up() throws Exception {
    Map<String, String> twoSuffice =
        Map.of(
            "offsets.topic.replication.factor",
            "2",
            "transaction.state.log.replication.factor",
            "2");
    start(
        LabSpec.defaults().withKafkaVersion("3.9.2-zookeeper").withBrokerConfig(twoSuffice),
        List.of(1, 3),
        1);
    write(200, 1, "x".repeat(100_000));
    lab.stopBroker(3);
    topics.configure(ORDERS.topic(), "follower.replication.throttled.replicas", "0:4");
    topics.configureBroker(4, "follower.replication.throttled.rate", "1024");
    lab.admin()
        .alterPartitionReassignments(
            Map.of(ORDERS, Optional.of(new NewPartitionReassignment(List.of(1, 2, 4)))))
        .all()
        .get();
    awaitIsr(1, 2);
    lab.stopBroker(4);
    lab.awaitFenced(4);
    Path log =
        lab.logDirs(2).stream()
            .map(dir -> dir.resolve(ORDERS.toString()))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow();
    Path lastSeen = Files.createFile(log.resolve("witness"));
    tools.run(0, "replicas", "--lost-brokers=3,4", "--lower-replication-factor");
    assertThat(lastSeen).exists();
    assertThat(tools.check(0)).isEmpty();
    assertThat(clients.read(Map.of(ORDERS, 0L)).get(ORDERS)).hasSize(200);
  }
}
