package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Complications that the lab's scenarios lack, one after the other on one cluster. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RepairComplicationsIT {
  private static final TopicPartition HEALTHY = new TopicPartition("healthy", 0);
  private static final TopicPartition LEDGER = new TopicPartition("ledger", 0);
  private static final TopicPartition QUIET = new TopicPartition("quiet", 0);
  private static final TopicPartition BULK = new TopicPartition("bulk", 0);

  private Lab lab;
  private RepairTools tools;
  private StockClients clients;
  private StockAdmin admin;
  private Set<String> settings;

  /** Broker 1 stops during two transactions. They commit, brokers 4 and 5 die, and 1 is elected. */
  @BeforeAll
  void incident(@TempDir Path folder) throws Exception {
    lab =
        Lab.start(
            LabSpec.defaults()
                .withBrokers(5)
                .withBrokerConfig(Map.of("transaction.state.log.num.partitions", "2"))
                .withOneJvm(true),
            Progress.silent());
    tools = new RepairTools(folder, lab);
    clients = new StockClients(lab, List.of(2), Duration.ofSeconds(60));
    admin = new StockAdmin(lab.admin());
    Topics topics = new Topics(lab.admin());
    // The coordinators expect their configured numbers of partitions.
    topics.createInternal("__transaction_state", Collections.nCopies(2, List.of(4, 1)));
    topics.createInternal("__consumer_offsets", Collections.nCopies(4, List.of(2)));
    topics.create(HEALTHY.topic(), List.of(List.of(2)), Map.of());
    topics.create(LEDGER.topic(), List.of(List.of(4, 1)), Map.of());
    topics.create(QUIET.topic(), List.of(List.of(2, 4)), Map.of("min.insync.replicas", "2"));
    topics.create(BULK.topic(), List.of(List.of(2, 4, 5)), Map.of());
    try (var stuck = clients.begin("stuck", List.of(HEALTHY));
        var paid = clients.begin("paid", List.of(LEDGER))) {
      lab.stopBroker(1);
      paid.commitTransaction();
      stuck.commitTransaction();
    }
    for (int n = 0; n < 2; n++) {
      try (var restarted = clients.begin("stuck", List.of(HEALTHY))) {
        restarted.commitTransaction();
      }
    }
    clients.read(Map.of(HEALTHY, 0L, LEDGER, 0L));
    List.of(4, 5).forEach(lab::killBroker);
    List.of(4, 5).forEach(lab::awaitFenced);
    lab.startBroker(1);
    lab.awaitServing(1);
    settings = admin.settings();
    tools.elect(
        "--log-dirs=" + lab.logDirs(4).get(0), "--salvage-dir=" + folder.resolve("salvage"));
  }

  @AfterAll
  void stop() {
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  @Order(1)
  void salvaged_marker_tells_the_outcome() throws Exception {
    JsonNode change = tools.run(0, "transactions", "--fence=paid").at("/changes/0");

    assertThat(change.get("subject").asText()).isEqualTo("paid on ledger-0");
    assertThat(change.get("change").asText()).containsIgnoringCase("commit").contains("salvage");
    assertThat(clients.read(Map.of(LEDGER, 0L)).get(LEDGER)).isEmpty();
  }

  @Test
  @Order(2)
  void transactional_id_that_cannot_start_is_listed_until_abandoned() throws Exception {
    List<String> beforeRestart = tools.check(1);
    clients.assertCannotStart("stuck");
    assertThat(tools.check(1)).contains("STUCK_TRANSACTIONAL_IDS");

    tools.run(0, "transactions", "--abandon=stuck");

    assertThat(tools.check(1)).doesNotContain("STUCK_TRANSACTIONAL_IDS");
    assertThat(beforeRestart)
        .as("before the producer restarted")
        .contains("STUCK_TRANSACTIONAL_IDS");
  }

  @Test
  @Order(3)
  void records_written_below_the_minimum_become_readable_with_min_isr() throws Exception {
    try (var producer = clients.producer(Map.of("acks", "1", "enable.idempotence", false))) {
      producer.send(new ProducerRecord<>(QUIET.topic(), "hidden")).get();
    }
    assertThat(clients.read(Map.of(QUIET, 0L)).get(QUIET)).isEmpty();

    JsonNode result = tools.run(0, "min-isr");

    assertThat(clients.read(Map.of(QUIET, 0L)).get(QUIET)).containsValue("hidden");
    assertThat(result.findValuesAsText("kind")).doesNotContain("HIGH_WATERMARK_BEHIND");
  }

  @Test
  @Order(4)
  void throttled_move_is_replaced_when_a_target_is_lost() throws Exception {
    try (var producer = clients.producer(Map.of())) {
      for (int n = 0; n < 600; n++) {
        producer.send(new ProducerRecord<>(BULK.topic(), "x".repeat(100_000))).get();
      }
    }
    var before = admin.assignments();
    Tool.Running first = tools.start("replicas", "--lost-brokers=4,5", "--throttle=1MiB");
    try {
      Pattern gauge = Pattern.compile("\\[#*\\.+].*time left: \\D{0,8}\\d+ ?[sm]");
      assertThat(first.awaitWhileRunning(() -> gauge.matcher(Tool.text(first.err())).find()))
          .as(Tool.text(first.err()))
          .isTrue();
      lab.stopBroker(3);
      lab.awaitFenced(3);
    } finally {
      first.process().destroyForcibly().waitFor();
    }
    assertThat(
            lab.admin()
                .listPartitionReassignments()
                .reassignments()
                .get()
                .get(BULK)
                .addingReplicas())
        .containsExactlyInAnyOrder(1, 3);

    tools.run(
        0, "replicas", "--lost-brokers=3,4,5", "--lower-replication-factor", "--throttle=100MiB");

    admin.assertMoved(before, List.of(1, 2));
    clients.assertWork(before.keySet());
    assertThat(admin.settings()).isSubsetOf(settings);
    // The lost target may keep its throttle until it is back.
    lab.startBroker(3);
    lab.awaitServing(3);
    tools.run(0, "replicas");
    assertThat(admin.settings()).isEqualTo(settings);
    assertThat(tools.check(0)).doesNotContain("TEMPORARY_SETTINGS");
  }

  @Test
  @Order(5)
  void commit_without_its_marker_stays_in_doubt_unless_the_next_one_reveals_it() throws Exception {
    TopicPartition revealed = new TopicPartition("revealed", 0);
    TopicPartition hidden = new TopicPartition("hidden", 0);
    for (TopicPartition id : List.of(revealed, hidden)) {
      new Topics(lab.admin()).create(id.topic(), List.of(List.of(3)), Map.of());
    }
    try (var first = clients.begin("revealed", List.of(revealed));
        var second = clients.begin("hidden", List.of(hidden))) {
      lab.stopBroker(3);
      lab.awaitFenced(3);
      first.commitTransaction();
      second.commitTransaction();
    }
    tools.check(1);
    lab.startBroker(3);
    lab.awaitServing(3);
    assertThat(tools.unknownTopics("TRANSACTION_CUT")).contains("revealed", "hidden");

    try (var first = clients.begin("revealed", List.of(revealed));
        var second = clients.begin("hidden", List.of(hidden))) {
      first.commitTransaction();
      second.abortTransaction();
    }

    var read = clients.read(Map.of(revealed, 0L, hidden, 0L));
    assertThat(read.get(revealed)).hasSize(2);
    assertThat(read.get(hidden)).isEmpty();
    assertThat(tools.unknownTopics("TRANSACTION_CUT"))
        .contains("hidden")
        .doesNotContain("revealed");
  }
}
