package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Scenario;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Destroys the disks of voters, and follows only what {@code kafka-recovery quorum} prints. */
final class LostQuorumIT {
  @TempDir private Path folder;

  @ParameterizedTest
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  @CsvSource({
    "4.4.0, false, false",
    "4.4.0, false, true",
    "4.4.0, true, false",
    "4.4.0, true, true",
    "3.9.2, false, true"
  })
  void the_majority_is_rebuilt(String release, boolean dedicated, boolean dynamic)
      throws Exception {
    try (QuorumLab cluster = new QuorumLab(release, dedicated, dynamic)) {
      cluster.write("orders", cluster.brokers());
      cluster.destroy(List.of(2, 3));
      QuorumOperator operator =
          new QuorumOperator(cluster.lab, folder, QuorumOperator.allNodes(cluster.lab));
      operator.finish();
      cluster.assertWorks("fresh");
      assertThat(operator.shell("bin/kafka-recovery report --from-journals").out())
          .contains("The KRaft quorum had no leader", "rebuild nodes 2 and 3");
    }
  }

  /** The slip: only a stopped broker's log is given, which lacks a topic that the others serve. */
  @Test
  void the_only_controller_is_rebuilt_and_not_from_a_stale_copy() throws Exception {
    // Without a controller, a broker takes a whole core once this time is over.
    Map<String, String> settings =
        Boolean.getBoolean("recovery.long")
            ? Map.of()
            : Map.of("controller.quorum.fetch.timeout.ms", "600000");
    LabSpec spec = LabSpec.defaults().withBrokers(2).withBrokerConfig(settings);
    try (Lab lab = Lab.start(spec, Progress.silent())) {
      Topics topics = new Topics(lab.admin());
      topics.create("early", List.of(List.of(1)), Map.of());
      lab.stopBroker(2);
      topics.create("recent", List.of(List.of(1)), Map.of());
      TopicPartition recent = new TopicPartition("recent", 0);
      StockClients clients = new StockClients(lab, List.of(1), Duration.ofSeconds(60));
      var unused = clients.write(List.of(recent), 100);
      lab.killController();
      Path controller = lab.dir().resolve("controller-100");
      Files.move(controller.resolve("metadata"), folder.resolve("lost"));
      Path stale = Files.createDirectory(folder.resolve("copy")).resolve("metadata");
      Files.move(lab.metadataLog(2).getParent(), stale);

      // The copy has no configuration beside it, so nothing leads to the running broker's files.
      QuorumOperator operator =
          new QuorumOperator(
              lab,
              folder,
              "--lost-nodes 100 --node-config 100=%s/server.properties --log-dirs %s"
                  .formatted(controller, stale));
      assertThat(operator.followUntil(any -> false)).contains("recent", "has to read node 1");
      assertThat(operator.started()).isEmpty();

      operator.add("--node-config 1=%s/broker-1/server.properties".formatted(lab.dir()));
      operator.finish();
      assertThat(operator.started()).containsExactly(Lab.CONTROLLER_ID);
      assertThat(lab.isRunning(1)).isTrue();
      assertThat(clients.read(Map.of(recent, 0L)).get(recent)).hasSize(100);
      topics.create("fresh", List.of(List.of(1)), Map.of());
    }
  }

  /** The slip: the broker role comes back before the start, as when an image generates the file. */
  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void a_survivor_outside_the_isr_keeps_its_records() throws Exception {
    try (Lab lab = Lab.start(LabSpec.defaults(), Scenario.LOST_QUORUM, Progress.silent())) {
      Map<TopicPartition, Long> starts =
          Map.of(
              new TopicPartition("payments.ledger", 0),
              0L,
              new TopicPartition("payments.ledger", 1),
              0L,
              new TopicPartition("orders.events", 1),
              0L);
      Map<TopicPartition, Long> survived = new HashMap<>();
      starts
          .keySet()
          .forEach(id ->
              survived.put(
                  id, lab.replicaLog(1, id.topic(), id.partition()).orElseThrow().logEndOffset()));
      for (String disk :
          List.of("broker-2/metadata", "broker-2/logs-1", "broker-3/metadata", "broker-3/logs-1")) {
        Files.move(lab.dir().resolve(disk), lab.dir().resolve(disk + ".lost"));
      }
      QuorumOperator operator =
          new QuorumOperator(lab, folder, "--broker-shell env " + QuorumOperator.allNodes(lab));
      var unused = operator.followUntil(step -> step.contains("\nStart node 2"));
      Path config = lab.dir().resolve("broker-2/server.properties");
      Files.move(
          config.resolveSibling("server.properties.with-broker-role"),
          config,
          StandardCopyOption.REPLACE_EXISTING);
      assertThat(operator.followUntil(any -> true))
          .contains("process.roles=controller")
          .doesNotContain("\nStart node");

      operator.finish();
      new StockClients(lab, lab.brokerIds(), Duration.ofSeconds(60))
          .read(starts)
          .forEach((id, records) ->
              assertThat((long) records.size())
                  .as("%s", id)
                  .isPositive()
                  .isEqualTo(survived.get(id)));
    }
  }

  /**
   * Images format an empty volume with the old cluster ID, and the controllers elect each other.
   */
  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void a_new_empty_quorum_gives_way_to_the_brokers_copy() throws Exception {
    try (QuorumLab cluster = new QuorumLab("4.4.0", /* dedicated= */ true, /* dynamic= */ false)) {
      cluster.write("orders", cluster.brokers());
      String clusterId = cluster.clusterId();
      cluster.brokers().forEach(cluster.lab::killBroker);
      cluster.destroy(List.of(1, 2, 3));
      for (int node : List.of(1, 2, 3)) {
        cluster.format(node, clusterId);
        cluster.start(node);
      }
      QuorumOperator operator =
          new QuorumOperator(cluster.lab, folder, QuorumOperator.allNodes(cluster.lab));
      operator.finish();
      cluster.assertWorks("fresh");
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void single_voters_are_restarted_and_replaced_beside_a_healthy_majority() throws Exception {
    try (QuorumLab cluster = new QuorumLab("4.4.0", /* dedicated= */ true, /* dynamic= */ true)) {
      cluster.write("orders", cluster.brokers());
      String clusterId = cluster.clusterId();
      QuorumOperator operator =
          new QuorumOperator(cluster.lab, folder, QuorumOperator.allNodes(cluster.lab));
      for (int node : List.of(1, 2, 3)) {
        cluster.lab.stopBroker(node);
        Tool.Run check =
            operator.shell("bin/kafka-recovery check --bootstrap-server " + cluster.lab.address(4));
        assertThat(check.status()).as(check.out()).isZero();
        cluster.start(node);
        operator.finish();
      }
      cluster.destroy(List.of(3));
      cluster.format(3, clusterId, "--no-initial-controllers");
      cluster.start(3);
      Await.until(
          "node 3 to observe",
          Duration.ofMinutes(1),
          () -> findings(cluster.lab).contains("VOTERS_REPLACED"));
      operator.finish();
      assertThat(operator.transcript()).contains("remove-controller");

      cluster.lab.killBroker(2);
      cluster.assertWorks("fresh");
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void a_topic_that_a_new_quorum_created_again_does_not_pass_for_the_old_one() throws Exception {
    try (QuorumLab cluster = new QuorumLab("4.4.0", /* dedicated= */ false, /* dynamic= */ false)) {
      cluster.write("orders", cluster.brokers());
      String clusterId = cluster.clusterId();
      cluster.destroy(List.of(2, 3));
      cluster.lab.killBroker(1);
      for (int node : List.of(2, 3)) {
        cluster.format(node, clusterId);
        cluster.start(node);
      }
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.lab.address(2)))) {
        Await.until(
            "the new quorum's brokers",
            Duration.ofMinutes(2),
            () -> Tool.text(cluster.lab.serverLog(3)).split("Kafka Server started", -1).length > 2);
        new Topics(admin)
            .create("orders", List.of(List.of(2, 3), List.of(3, 2), List.of(2, 3)), Map.of());
      }
      var unused =
          new StockClients(cluster.lab, List.of(2, 3), Duration.ofSeconds(60))
              .write(List.of(new TopicPartition("orders", 0)), 5);

      QuorumOperator operator =
          new QuorumOperator(cluster.lab, folder, QuorumOperator.allNodes(cluster.lab));
      assertThat(operator.followUntil(any -> false)).contains("--keep-metadata-of 1");
      operator.add("--keep-metadata-of 1");
      operator.finish();

      cluster.assertWorks("fresh");
    }
  }

  /** Node 2 has lost its metadata and one partition, and has the only whole log of the other. */
  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void only_the_partitions_that_a_rebuilt_node_lacks_are_elected() throws Exception {
    try (Lab lab = Lab.start(LabSpec.defaults(), Scenario.LOST_QUORUM, Progress.silent())) {
      TopicPartition lacked = new TopicPartition("payments.ledger", 0);
      TopicPartition kept = new TopicPartition("payments.ledger", 1);
      long survived = lab.replicaLog(1, lacked.topic(), 0).orElseThrow().logEndOffset();
      long whole = lab.replicaLog(2, kept.topic(), 1).orElseThrow().logEndOffset();
      for (String disk :
          List.of(
              "broker-2/metadata",
              "broker-2/logs-1/" + lacked,
              "broker-3/metadata",
              "broker-3/logs-1")) {
        Files.move(lab.dir().resolve(disk), lab.dir().resolve(disk.replace('/', '.')));
      }

      new QuorumOperator(lab, folder, QuorumOperator.allNodes(lab)).finish();

      var read =
          new StockClients(lab, lab.brokerIds(), Duration.ofSeconds(60))
              .read(Map.of(lacked, 0L, kept, 0L));
      assertThat(read.get(lacked)).hasSize((int) survived);
      assertThat(read.get(kept)).hasSize((int) whole).hasSizeGreaterThan((int) survived);
    }
  }

  /** Voters that have run from a backup have the highest epoch, and lack a topic. */
  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void voters_from_a_backup_give_way_to_a_brokers_newer_log() throws Exception {
    try (QuorumLab cluster = new QuorumLab("4.4.0", /* dedicated= */ true, /* dynamic= */ false)) {
      cluster.write("early", cluster.brokers());
      QuorumOperator operator =
          new QuorumOperator(cluster.lab, folder, QuorumOperator.allNodes(cluster.lab));
      String eachVoter =
          "cd '%s' && for n in 1 2 3; do %%s || exit; done".formatted(cluster.lab.dir());
      assertThat(operator.shell(eachVoter.formatted("cp -a broker-$n/metadata backup-$n")).status())
          .isZero();
      cluster.write("late", cluster.brokers());
      cluster.brokers().forEach(cluster.lab::killBroker);
      for (int node : List.of(1, 2, 3)) {
        cluster.lab.killBroker(node);
        cluster.lose(node, "metadata");
      }
      assertThat(operator.shell(eachVoter.formatted("mv backup-$n broker-$n/metadata")).status())
          .isZero();
      assertThat(operator.followUntil(any -> true))
          .contains("Confirm that")
          .doesNotContain("\nStart node");

      long epoch = cluster.lastEpoch(1);
      List.of(1, 2, 3).forEach(cluster::start);
      Await.until(
          "the old voters to elect a leader",
          Duration.ofMinutes(2),
          () -> Stream.of(1, 2, 3).allMatch(node -> cluster.lastEpoch(node) > epoch));
      assertThat(operator.followUntil(any -> true)).contains("--keep-metadata-of");
      operator.add("--keep-metadata-of 4");
      operator.finish();

      cluster.assertWorks("fresh");
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void a_stale_copy_leads_to_a_new_cluster_with_each_record_once() throws Exception {
    QuorumOperator operator;
    TopicPartition written;
    String refusal;
    try (QuorumLab cluster = new QuorumLab("4.4.0", /* dedicated= */ false, /* dynamic= */ false)) {
      cluster.write("early", cluster.brokers());
      operator = new QuorumOperator(cluster.lab, folder, QuorumOperator.allNodes(cluster.lab));
      written =
          new MetadataIncident(cluster, operator, "orders")
              .leaveOldCopies(MetadataIncident.Gap.LEADER_EPOCH, /* everyNode= */ false);
      refusal = operator.followUntil(any -> false);
      assertThat(operator.started()).isEmpty();
      operator.take();
    }
    try (Lab fresh = Lab.start(LabSpec.defaults().withBrokers(1), Progress.silent())) {
      new Topics(fresh.admin()).create("orders", List.of(List.of(1)), Map.of());
      String restore =
          refusal
              .lines()
              .filter(line -> line.contains("kafka-recovery restore"))
              .findFirst()
              .orElseThrow()
              .replace("TOPIC", "orders")
              .replace("NEW_HOST:PORT", fresh.address(1));
      assertThat(operator.shell(restore + " --yes").status()).as(operator.transcript()).isZero();
      StockClients clients = new StockClients(fresh, List.of(1), Duration.ofSeconds(60));
      assertThat(clients.read(Map.of(written, 0L)).get(written)).hasSize(50);
    }
  }

  private List<String> findings(Lab lab) {
    try {
      String json =
          Tool.run(
                  folder,
                  "kafka-repair",
                  "check",
                  "--output=json",
                  "--bootstrap-server=" + lab.address(4))
              .out();
      return new ObjectMapper().readTree(json).findValuesAsText("kind");
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
