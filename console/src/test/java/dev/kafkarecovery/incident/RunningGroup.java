package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Lab;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A stock {@code read_committed} consumer that stays in a group of its topic's name. */
final class RunningGroup implements AutoCloseable {
  private final Queue<String> values = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> reading;
  private volatile boolean closed;

  RunningGroup(Lab lab, String topic) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            lab.bootstrapServers(),
            "group.id",
            topic,
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "auto.commit.interval.ms",
            500);
    reading =
        CompletableFuture.runAsync(
            () -> {
              try (var consumer =
                  new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(topic));
                while (!closed) {
                  consumer
                      .poll(Duration.ofMillis(200))
                      .forEach(record -> values.add(record.value()));
                }
              }
            },
            task -> new Thread(task).start());
  }

  List<String> values() {
    return List.copyOf(values);
  }

  @Override
  public void close() {
    closed = true;
    reading.join();
  }
}
