package dev.kafkarecovery.incident;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/** A record as a stock {@code read_committed} consumer sees it. */
record Committed(String key, @Nullable String value) {
  /** Reads partitions from their start to their high watermark. */
  static Map<TopicPartition, List<Committed>> read(Lab lab, Collection<TopicPartition> partitions)
      throws Exception {
    var ends =
        lab.admin()
            .listOffsets(
                partitions.stream().collect(Collectors.toMap(id -> id, id -> OffsetSpec.latest())))
            .all()
            .get();
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            lab.bootstrapServers(),
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            100);
    Map<TopicPartition, List<Committed>> read = new HashMap<>();
    partitions.forEach(id -> read.put(id, new ArrayList<>()));
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(partitions);
      Await.until(
          "a consumer to reach the end of " + partitions,
          Duration.ofMinutes(2),
          () -> {
            consumer
                .poll(Duration.ofMillis(100))
                .forEach(record ->
                    read.get(new TopicPartition(record.topic(), record.partition()))
                        .add(new Committed(record.key(), record.value())));
            return partitions.stream()
                .allMatch(id -> consumer.position(id) >= ends.get(id).offset());
          });
    }
    return read;
  }

  /** The last value of each key that is not deleted. */
  static Map<String, String> table(List<Committed> records) {
    Map<String, String> table = new HashMap<>();
    records.forEach(record -> table.compute(record.key(), (key, old) -> record.value()));
    return table;
  }

  /** Each partition's balance in the report of the tools that ran in this folder. */
  static Map<TopicPartition, JsonNode> balances(Path folder) throws IOException {
    Map<TopicPartition, JsonNode> balances = new HashMap<>();
    try (var reports =
        Files.newDirectoryStream(folder.resolve("kafka-recovery-console"), "report-*.json")) {
      for (JsonNode topic :
          new ObjectMapper().readTree(reports.iterator().next().toFile()).get("topics")) {
        topic
            .get("balances")
            .forEach(one ->
                balances.put(
                    new TopicPartition(topic.get("topic").asText(), one.get("partition").asInt()),
                    one));
      }
    }
    return balances;
  }
}
