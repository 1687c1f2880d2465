package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.lab.Expected.ExpectedPartition;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.ToolResult;
import dev.kafkarecovery.lab.incident.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The tools as processes on the incident lost-isr, in which brokers 3 and 4 are dead: look, plan,
 * elect, and compare with Kafka's own tools. What comes first leaves partitions for what follows.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class ClusterContract {
  static final String RECOVERY = "kafka-unclean-recovery.sh";

  @TempDir Path folder;
  Lab lab;
  final Map<TopicPartition, ExpectedPartition> expected = new TreeMap<>();
  private final String kafkaVersion;

  ClusterContract(String kafkaVersion) {
    this.kafkaVersion = kafkaVersion;
  }

  @BeforeAll
  void start_on_the_incident() {
    LabSpec spec = LabSpec.defaults().withKafkaVersion(kafkaVersion).withOneJvm(true);
    lab = Lab.start(spec, Scenario.LOST_ISR, line -> {});
    lab.expected()
        .partitions()
        .forEach(one -> expected.put(new TopicPartition(one.topic(), one.partition()), one));
  }

  @AfterAll
  void clean_up() {
    if (lab != null) {
      lab.close();
    }
  }

  Tool.Running start(String script, String... arguments) throws IOException {
    return Tool.start(
        folder,
        script,
        Stream.concat(Stream.of("--bootstrap-server", lab.bootstrapServers()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  Tool.Run run(String script, String... arguments) throws Exception {
    return start(script, arguments).await();
  }

  /** A file that names the first partitions of a topic. */
  String input(String topic, int partitions) throws IOException {
    return Files.writeString(
            folder.resolve(topic + ".json"),
            "{\"partitions\":[{\"topic\":\"%s\",\"partitions\":%s}]}"
                .formatted(topic, IntStream.range(0, partitions).boxed().toList()))
        .toString();
  }

  static TopicPartition id(JsonNode node) {
    return new TopicPartition(node.get("topic").asText(), node.get("partition").asInt());
  }

  /** All partitions of the incident, by Kafka's admin client. */
  Map<TopicPartition, TopicPartitionInfo> described() throws Exception {
    List<String> topics = expected.keySet().stream().map(TopicPartition::topic).distinct().toList();
    Map<TopicPartition, TopicPartitionInfo> all = new TreeMap<>();
    for (TopicDescription topic :
        lab.admin().describeTopics(topics).allTopicNames().get().values()) {
      topic
          .partitions()
          .forEach(one -> all.put(new TopicPartition(topic.name(), one.partition()), one));
    }
    return all;
  }

  /** Who leads, by Kafka's admin client; without partitions that nobody leads. */
  Map<TopicPartition, Integer> leaders() throws Exception {
    Map<TopicPartition, Integer> leaders = new HashMap<>();
    described()
        .forEach((id, info) -> {
          if (info.leader() != null && !info.leader().isEmpty()) {
            leaders.put(id, info.leader().id());
          }
        });
    return leaders;
  }

  interface Claim {
    void check() throws Exception;
  }

  /** Checks until it holds: Kafka's client may ask a broker that has not heard of it yet. */
  static void soon(Claim claim) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (true) {
      try {
        claim.check();
        return;
      } catch (AssertionError e) {
        if (System.nanoTime() > end) {
          throw e;
        }
        Shell.pause();
      }
    }
  }

  void leads(TopicPartition id, @Nullable Integer leader) throws Exception {
    soon(() -> assertThat(leaders().get(id)).as("%s", id).isEqualTo(leader));
  }

  static List<Integer> order(TopicPartitionInfo info) {
    return info.replicas().stream().map(Node::id).collect(Collectors.toList());
  }

  @Test
  @Order(1)
  void replica_info_shows_the_true_end_and_epoch_of_every_live_replica() throws Exception {
    JsonNode document = run(RECOVERY, "--show-replica-info", "--output", "json").json();
    assertThat(document.get("partitions")).hasSize(expected.size());
    for (JsonNode partition : document.get("partitions")) {
      ExpectedPartition truth = expected.get(id(partition));
      Map<Integer, Long> ends = new TreeMap<>();
      Map<Integer, Integer> epochs = new TreeMap<>();
      for (JsonNode replica : partition.get("replicas")) {
        if (replica.has("logEndOffset")) {
          ends.put(replica.get("broker").asInt(), replica.get("logEndOffset").asLong());
          epochs.put(replica.get("broker").asInt(), replica.get("lastWrittenLeaderEpoch").asInt());
        } else {
          assertThat(replica.get("unknown").asText()).isNotBlank();
        }
      }
      assertThat(ends).as("%s", truth).isEqualTo(truth.logEndOffsets());
      assertThat(epochs).as("%s", truth).isEqualTo(truth.lastWrittenEpochs());
      assertThat(partition.has("newLeader") ? partition.get("newLeader").asInt() : null)
          .as("%s", truth)
          .isEqualTo(truth.expectedLeader());
    }
  }

  @Test
  @Order(2)
  void plan_is_elected_as_written_and_kafkas_own_tool_agrees() throws Exception {
    String topic = "payments.settlement";
    String plan = folder.resolve("plan.json").toString();
    Tool.Run planned =
        run(
            RECOVERY,
            "--path-to-json-file",
            input(topic, 3),
            "--manual-recovery-output-file",
            plan);
    assertThat(planned.status()).as(planned.err()).isZero();
    Tool.Run elected = run("kafka-elect-leaders.sh", "--path-to-json-file", plan, "--yes");
    assertThat(elected.status()).as(elected.err()).isZero();
    for (int i = 0; i < 3; i++) {
      TopicPartition id = new TopicPartition(topic, i);
      leads(id, expected.get(id).expectedLeader());
    }
    ToolResult stock =
        lab.runKafkaTool(
            "org.apache.kafka.tools.LeaderElectionCommand",
            "--bootstrap-server",
            lab.bootstrapServers(),
            "--election-type",
            "unclean",
            "--path-to-json-file",
            plan);
    assertThat(stock.status()).as(stock.toString()).isZero();
    assertThat(stock.stdout()).contains("Valid replica already elected for partitions");
  }
}
