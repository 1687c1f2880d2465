package dev.kafkarecovery.incident;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.AcknowledgedRecord;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Expected.ExpectedPartition;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.ReplicaLog;
import dev.kafkarecovery.lab.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/** Judges a recovery of {@code production} by the brokers' files and stock clients alone. */
final class ProductionTruth {
  static final List<Integer> DEAD = List.of(3, 4);

  /** Topics without markers and without writes in flight: every offset was acknowledged. */
  private static final Set<String> FULLY_ACKNOWLEDGED = Set.of("clicks.history", "metrics.archive");

  private record Row(long offset, String key, @Nullable String value) {}

  private final Lab lab;
  private final Topics topics;
  private final Map<TopicPartition, Integer> leaders = new HashMap<>();
  private final Map<TopicPartition, Long> kept = new HashMap<>();
  private final Map<TopicPartition, Long> lost = new HashMap<>();

  /** Reads the files; to be called before any election. */
  ProductionTruth(Lab lab) {
    this.lab = lab;
    topics = new Topics(lab.admin());
    for (ExpectedPartition partition : lab.expected().partitions()) {
      TopicPartition id = new TopicPartition(partition.topic(), partition.partition());
      leaders.put(id, partition.expectedLeader());
      kept.put(id, end(partition.expectedLeader(), id));
      lost.put(
          id, DEAD.stream().mapToLong(dead -> end(dead, id)).max().orElseThrow() - kept.get(id));
    }
  }

  private long end(int broker, TopicPartition id) {
    return lab.replicaLog(broker, id.topic(), id.partition())
        .map(ReplicaLog::logEndOffset)
        .orElse(0L);
  }

  /** The offsets that a dead broker's log has beyond that of the expected leader. */
  Map<TopicPartition, Long> lost() {
    return lost;
  }

  void assertProductionSettings() throws Exception {
    assertThat(topics.describe().orElseThrow())
        .containsOnlyKeys(leaders.keySet())
        .allSatisfy((id, info) -> assertThat(info.replicas()).hasSize(3));
    List<ConfigResource> all =
        leaders.keySet().stream()
            .map(id -> new ConfigResource(ConfigResource.Type.TOPIC, id.topic()))
            .distinct()
            .toList();
    assertThat(lab.admin().describeConfigs(all).all().get())
        .allSatisfy((topic, config) ->
            assertThat(config.get("min.insync.replicas").value()).isEqualTo("2"));
    assertThat(lab.admin().describeCluster().nodes().get())
        .extracting(Node::rack)
        .containsExactlyInAnyOrder("rack-1", "rack-2");
    assertThat(lab.replicaBatches(2, "clicks.history", 0)).as("offloaded").isEmpty();
    assertThat(lab.replicaBatches(1, "clicks.history", 0)).as("older, local").isNotEmpty();
    assertThat(lab.replicaBatches(1, "metrics.archive", 2)).as("offloaded").isEmpty();
    assertThat(lab.replicaBatches(3, "clicks.history", 2).get(0).baseOffset()).isEqualTo(900);
    assertThat(lost).containsEntry(new TopicPartition("clicks.history", 2), 950L);
  }

  void assertLeaders() throws Exception {
    ClusterContract.soon(() -> {
      Map<TopicPartition, Integer> now = new HashMap<>();
      topics
          .describe()
          .orElse(Map.of())
          .forEach((id, info) -> now.put(id, info.leader() == null ? -1 : info.leader().id()));
      assertThat(now).containsExactlyInAnyOrderEntriesOf(leaders);
    });
  }

  /**
   * A consumer misses exactly what {@link #lost} counts. Needs the minimum ISR, and no new writes.
   */
  void assertRecords() {

    var acknowledged =
        lab.acknowledged().stream().collect(groupingBy(AcknowledgedRecord::topicPartition));
    assertThat(acknowledged)
        .containsOnlyKeys(
            leaders.keySet().stream().filter(id -> !id.topic().startsWith("__")).toList());
    consume(acknowledged.keySet()).forEach((id, read) -> compare(id, acknowledged.get(id), read));
  }

  private void compare(TopicPartition id, List<AcknowledgedRecord> acknowledged, List<Row> read) {
    List<Row> wanted =
        acknowledged.stream()
            .filter(record -> record.visible() && record.offset() < kept.get(id))
            .map(record -> new Row(record.offset(), record.key(), record.value()))
            .toList();
    if (id.topic().equals("accounts.balances")) {
      assertThat(read).as("%s", id).isSubsetOf(wanted);
      assertThat(lastByKey(read)).as("%s", id).isEqualTo(lastByKey(wanted));
    } else {
      assertThat(read).as("%s", id).isEqualTo(wanted);
    }
    assertThat(acknowledged).allMatch(record -> record.offset() < kept.get(id) + lost.get(id));
    if (FULLY_ACKNOWLEDGED.contains(id.topic())) {
      assertThat(lost.get(id)).as("%s", id).isEqualTo(acknowledged.size() - read.size());
    }
  }

  private static Map<String, Row> lastByKey(List<Row> rows) {
    Map<String, Row> last = new HashMap<>();
    rows.forEach(row -> last.put(row.key(), row));
    return last;
  }

  private Map<TopicPartition, List<Row>> consume(Set<TopicPartition> partitions) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            lab.bootstrapServers(),
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "none",
            "fetch.max.wait.ms",
            100);
    Map<TopicPartition, List<Row>> read = new HashMap<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(partitions);
      for (TopicPartition id : partitions) {
        consumer.seek(id, 0);
        read.put(id, new ArrayList<>());
      }
      Await.until(
          "a consumer to reach the end of every partition",
          Duration.ofMinutes(2),
          () -> {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
              read.get(new TopicPartition(record.topic(), record.partition()))
                  .add(new Row(record.offset(), record.key(), record.value()));
            }
            return partitions.stream().allMatch(id -> consumer.position(id) >= kept.get(id));
          });
      assertThat(kept).containsAllEntriesOf(consumer.endOffsets(partitions));
    }
    return read;
  }
}
