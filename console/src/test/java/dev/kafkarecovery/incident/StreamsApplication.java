package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.internals.InMemoryKeyValueStore;

/** An exactly-once Kafka Streams application that counts its input by key, and passes it on. */
final class StreamsApplication implements AutoCloseable {
  static final String NAME = "ledger";
  static final String INPUT = "payments";
  static final String OUTPUT = "bookings";
  static final String CHANGELOG = NAME + "-counts-changelog";

  private final String servers;
  private final Path state;
  private KafkaStreams streams;

  /**
   * Streams keeps its transactional IDs across restarts only if it has a persistent store. This one
   * claims to be, which saves the tests RocksDB.
   */
  private record Persistent(String name) implements KeyValueBytesStoreSupplier {
    @Override
    public KeyValueStore<Bytes, byte[]> get() {
      return new InMemoryKeyValueStore(name) {
        @Override
        public boolean persistent() {
          return true;
        }
      };
    }

    @Override
    public String metricsScope() {
      return "in-memory";
    }
  }

  StreamsApplication(String servers, Path state) {
    this.servers = servers;
    this.state = state;
  }

  private static Topology topology() {
    StreamsBuilder builder = new StreamsBuilder();
    KStream<String, String> input = builder.stream(INPUT);
    input.groupByKey().count(Materialized.as(Stores.inMemoryKeyValueStore("counts")));
    input.toTable(Materialized.<String, String>as(new Persistent("last")).withLoggingDisabled());
    input.to(OUTPUT);
    return builder.build();
  }

  /** Starts it unless it runs, as a supervisor would after it has failed. */
  void ensureRunning() {
    if (streams != null && streams.state().isRunningOrRebalancing()) {
      return;
    }
    close();
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            servers,
            "application.id",
            NAME,
            "processing.guarantee",
            StreamsConfig.EXACTLY_ONCE_V2,
            "state.dir",
            state.toString(),
            "default.key.serde",
            Serdes.StringSerde.class,
            "default.value.serde",
            Serdes.StringSerde.class,
            "producer.max.block.ms",
            10_000,
            "consumer.default.api.timeout.ms",
            10_000,
            "consumer.session.timeout.ms",
            6_000,
            "consumer.heartbeat.interval.ms",
            1_000);
    streams = new KafkaStreams(topology(), new StreamsConfig(config));
    streams.start();
  }

  /** As docs/reference/repairs.md advises for a stuck ID. */
  void renewTransactionalIds() throws IOException {
    close();
    Files.delete(state.resolve(NAME).resolve("kafka-streams-process-metadata"));
  }

  /**
   * While a partition is below its minimum ISR, the application waits for ever to flush and to end
   * its transaction. Interrupts stand in for the operator's kill.
   */
  @Override
  public void close() {
    if (streams != null) {
      for (int attempt = 0; attempt < 18 && !streams.close(Duration.ofSeconds(5)); attempt++) {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
          if (thread.getName().matches(NAME + "-.*-StreamThread-\\d+")) {
            thread.interrupt();
          }
        }
      }
      assertThat(streams.state().hasCompletedShutdown())
          .as(() -> "the application stops:" + threads())
          .isTrue();
      streams = null;
    }
  }

  /** The stacks of the application's threads and of its clients. */
  private static String threads() {
    StringBuilder text = new StringBuilder();
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().contains(NAME)) {
        text.append('\n').append(thread.getName());
        for (StackTraceElement frame : thread.getStackTrace()) {
          text.append("\n  at ").append(frame);
        }
      }
    }
    return text.toString();
  }

  /** A killed consumer stays a member until its session ends, and no active group is rewound. */
  static boolean groupIsEmpty(Admin admin, String group) {
    var described = admin.describeConsumerGroups(List.of(group)).all();
    return described
        .toCompletionStage()
        .toCompletableFuture()
        .join()
        .get(group)
        .members()
        .isEmpty();
  }
}
