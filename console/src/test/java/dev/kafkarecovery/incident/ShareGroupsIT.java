package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** A share group whose state an election removes. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class ShareGroupsIT {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
  private static final TopicPartition STATE = new TopicPartition("__share_group_state", 1);

  @Test
  void it_gets_no_all_clear_until_it_has_a_start_offset(@TempDir Path folder) throws Exception {
    Map<String, String> config =
        Map.of(
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "2",
            "transaction.state.log.replication.factor",
            "2");
    try (Lab lab =
        Lab.start(LabSpec.defaults().withBrokers(3).withBrokerConfig(config), Progress.silent())) {
      Topics topics = new Topics(lab.admin());
      Map<String, String> one = Map.of("min.insync.replicas", "1");
      topics.create("__consumer_offsets", List.of(List.of(3)), one);
      topics.create(STATE.topic(), List.of(List.of(3, 2), List.of(2, 1)), one);
      // The ID comes from the controller, because a broker may not know the new topic yet.
      NewTopic jobs = new NewTopic(JOBS.topic(), Map.of(0, List.of(3))).configs(one);
      Uuid topicId = lab.admin().createTopics(List.of(jobs)).topicId(JOBS.topic()).get();
      var unused =
          new StockClients(lab, List.of(3), Duration.ofSeconds(60)).write(List.of(JOBS), 10);
      topics.awaitSettled(lab.brokerIds());
      String group =
          IntStream.iterate(0, n -> n + 1)
              .mapToObj(n -> "workers-" + n)
              .filter(name ->
                  Utils.abs((name + ":" + topicId + ":0").hashCode()) % 2 == STATE.partition())
              .findFirst()
              .orElseThrow();

      lab.stopBroker(1);
      startAt(lab, group, 0);
      assertThat(firstOffset(lab, group)).isZero();
      lab.stopBroker(2);
      lab.startBroker(1);
      lab.awaitServing(1);

      RepairTools tools = new RepairTools(folder, lab);
      tools.elect();
      assertThat(tools.check(1)).contains("GROUPS_UNCHECKED");
      startAt(lab, group, 4);
      assertThat(tools.check(0)).contains("GROUPS_SET_BACK").doesNotContain("GROUPS_UNCHECKED");
      assertThat(firstOffset(lab, group)).isEqualTo(4);
    }
  }

  private static void startAt(Lab lab, String group, long offset) throws Exception {
    lab.admin().alterShareGroupOffsets(group, Map.of(JOBS, offset)).all().get();
  }

  private static long firstOffset(Lab lab, String group) {
    Map<String, Object> config = Map.of("bootstrap.servers", lab.address(3), "group.id", group);
    List<Long> offsets = new ArrayList<>();
    try (var consumer =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(JOBS.topic()));
      Await.until(
          "records",
          Duration.ofSeconds(60),
          () -> {
            consumer.poll(Duration.ofMillis(500)).forEach(record -> offsets.add(record.offset()));
            return !offsets.isEmpty();
          });
    }
    return offsets.get(0);
  }
}
