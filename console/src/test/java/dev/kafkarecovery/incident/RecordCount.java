package dev.kafkarecovery.incident;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Prints how many records a stock consumer reads of each partition. Arguments: the bootstrap
 * servers, and optionally a file with a login.
 */
final class RecordCount {
  private RecordCount() {}

  static Properties settings(String[] arguments) throws IOException {
    Properties settings = new Properties();
    if (arguments.length > 1) {
      settings.load(new StringReader(Files.readString(Path.of(arguments[1]))));
    }
    settings.setProperty("bootstrap.servers", arguments[0]);
    return settings;
  }

  public static void main(String[] arguments) throws IOException {
    Properties settings = settings(arguments);
    settings.setProperty("auto.offset.reset", "earliest");
    of(settings).forEach((id, count) -> System.out.println("count " + id + " " + count));
  }

  private static Map<String, Long> of(Properties settings) {
    Map<String, Long> counts = new TreeMap<>();
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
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
