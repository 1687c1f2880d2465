package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An exactly-once Streams application counts 150 records, and some of its topics then lose what the
 * last 50 caused. The operator takes only the printed steps.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class StreamsCountsIT {
  private static final String NAME = "counter";
  private static final TopicPartition TOTALS = new TopicPartition("totals", 0);

  @TempDir private Path folder;
  private FindingCluster cluster;
  private KafkaStreams streams;

  @AfterEach
  void stop() {
    if (streams != null) {
      streams.close(Duration.ofSeconds(60));
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  /**
   * @param cut how the names of the topics that lose records end
   */
  @ParameterizedTest
  @ValueSource(
      strings = {"clicks changelog", "clicks", "changelog", "clicks repartition changelog totals"})
  void each_record_is_counted_and_written_once(String cut) throws Exception {
    cluster = FindingCluster.start(FindingCluster.Layout.SHARED);
    Map<String, Map<String, String>> topics =
        Map.of(
            "clicks",
            Map.of(),
            TOTALS.topic(),
            Map.of(),
            NAME + "-counts-changelog",
            Map.of("cleanup.policy", "compact"),
            NAME + "-pages-repartition",
            Map.of("retention.ms", "-1"));
    topics.forEach((topic, config) -> {
      boolean loses = Stream.of(cut.split(" ")).anyMatch(topic::endsWith);
      cluster.topics().create(topic, List.of(loses ? List.of(3, 2) : List.of(1)), config);
    });
    start("before");
    click(100, 100);
    cluster.stop(2);
    click(50, 150);
    assertThat(streams.close(Duration.ofSeconds(60))).isTrue();
    Await.until("the group to be empty", Duration.ofSeconds(60), this::groupIsEmpty);
    cluster.replaceBroker3WithStaleBroker2();

    PrintedSteps operator = new PrintedSteps(folder, cluster.lab());
    operator.elect(3);
    assertThat(operator.transcript()).contains("stop the Streams application " + NAME);
    operator.followCommands();
    assertThat(operator.transcript()).doesNotContain("its state may lack results or");

    start(operator.transcript().contains("move its local state aside") ? "after" : "before");
    click(1, 151);
    assertThat(totals()).isEqualTo(IntStream.rangeClosed(1, 151).boxed().toList());
    assertThat(operator.check().out()).doesNotContain("its state may lack results or");
  }

  private boolean groupIsEmpty() {
    return StreamsApplication.groupIsEmpty(cluster.lab().admin(), NAME);
  }

  private void start(String state) {
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("clicks")
        .groupBy((key, page) -> page, Grouped.as("pages"))
        .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
        .toStream()
        .mapValues(count -> count.toString())
        .to(TOTALS.topic());
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            cluster.clients().servers(),
            "application.id",
            NAME,
            "processing.guarantee",
            StreamsConfig.EXACTLY_ONCE_V2,
            "state.dir",
            folder.resolve(state).toString(),
            "default.key.serde",
            Serdes.StringSerde.class,
            "default.value.serde",
            Serdes.StringSerde.class,
            "statestore.cache.max.bytes",
            0,
            "consumer.session.timeout.ms",
            6_000,
            "consumer.heartbeat.interval.ms",
            1_000);
    streams = new KafkaStreams(builder.build(), new StreamsConfig(config));
    streams.start();
  }

  private void click(int times, int untilTotal) {
    try (var producer = cluster.clients().producer(Map.of())) {
      for (int n = 0; n < times; n++) {
        producer.send(new ProducerRecord<>("clicks", UUID.randomUUID().toString(), "home"));
      }
    }
    Await.until("so many results", Duration.ofMinutes(2), () -> totals().size() >= untilTotal);
  }

  private List<Integer> totals() {
    return cluster.clients().read(Map.of(TOTALS, 0L)).get(TOTALS).values().stream()
        .map(Integer::valueOf)
        .toList();
  }
}
