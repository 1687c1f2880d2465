package dev.kafkarecovery.incident;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Prints how many records a stock consumer reads of each partition. Argument: the bootstrap
 * servers.
 */
final class RecordCount {
  private RecordCount() {}

  public static void main(String[] arguments) {
    of(arguments[0]).forEach((id, count) -> System.out.println("count " + id + " " + count));
  }

  static Map<String, Long> of(String servers) {
    Map<String, Long> counts = new TreeMap<>();
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of("bootstrap.servers", servers, "auto.offset.reset", "earliest"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      List<TopicPartition> led = new ArrayList<>();
      for (List<PartitionInfo> topic : consumer.listTopics().values()) {
        for (PartitionInfo one : topic) {
          if (!one.topic().startsWith("__") && one.leader() != null && !one.leader().isEmpty()) {
            led.add(new TopicPartition(one.topic(), one.partition()));
          }
        }
      }
      consumer.assign(led);
      Map<TopicPartition, Long> ends = consumer.endOffsets(led);
      led.forEach(id -> counts.put(id.toString(), 0L));
      while (ends.entrySet().stream()
          .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        consumer
            .poll(Duration.ofMillis(200))
            .forEach(one -> counts.merge(one.topic() + "-" + one.partition(), 1L, Long::sum));
      }
    }
    return counts;
  }
}
