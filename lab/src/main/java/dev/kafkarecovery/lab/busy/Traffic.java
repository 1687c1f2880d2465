package dev.kafkarecovery.lab.busy;

import dev.kafkarecovery.lab.Companion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The process of the scenario's clients: it fills the topics, then writes and reads until SIGTERM.
 */
public final class Traffic {

  /** The file that appears in the traffic's folder once the topics have their size. */
  static final String FILLED = "filled";

  static final String BILLING = "billing";
  static final String ANALYTICS = "analytics";

  private static final int SMALL_TOPIC_BYTES = 100_000;

  private Traffic() {}

  /** Arguments: a folder, the bootstrap servers, and the megabytes to fill in. */
  public static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[0]);
    String servers = arguments[1];
    long bytes = Long.parseLong(arguments[2]) * 1_000_000;
    Companion.endWith(folder);

    Map<BusyTopic, BusyProducer> producers = new EnumMap<>(BusyTopic.class);
    for (BusyTopic topic : BusyTopic.values()) {
      BusyProducer producer = new BusyProducer(servers, topic, folder);
      producer.fill(topic == BusyTopic.LARGE ? bytes : SMALL_TOPIC_BYTES);
      producers.put(topic, producer);
    }

    ScheduledExecutorService timer = Executors.newScheduledThreadPool(producers.size());
    producers.forEach((topic, producer) -> {
      var unused =
          timer.scheduleWithFixedDelay(producer::tick, 0, topic.pauseMillis, TimeUnit.MILLISECONDS);
    });
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              timer.shutdown();
              producers.values().forEach(BusyProducer::finish);
            }));
    new Thread(() -> consume(servers, BILLING, List.of(BusyTopic.SMALL.topic))).start();
    new Thread(() ->
        consume(servers, ANALYTICS, List.of(BusyTopic.EXPIRING.topic, BusyTopic.COMPACTED.topic)))
        .start();
    Files.createFile(folder.resolve(FILLED));
  }

  private static void consume(String servers, String group, List<String> topics) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            servers,
            "group.id",
            group,
            "auto.offset.reset",
            "earliest",
            "auto.commit.interval.ms",
            1_000,
            "fetch.min.bytes",
            65_536);
    while (true) {
      try (KafkaConsumer<byte[], byte[]> consumer =
          new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
        consumer.subscribe(topics);
        while (true) {
          consumer.poll(Duration.ofSeconds(10));
        }
      } catch (KafkaException e) {
        System.err.println("The consumer of " + group + " restarts: " + e);
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      }
    }
  }
}
