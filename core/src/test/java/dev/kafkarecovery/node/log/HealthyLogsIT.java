package dev.kafkarecovery.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No moment of a first start, a clean restart or a recovery gives a cause. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class HealthyLogsIT {
  private static final String SUPPORTED =
      "2.8.2-zookeeper,3.3.2-zookeeper,3.9.2-zookeeper,3.3.2,3.4.0,3.5.2,3.6.2,3.7.2,3.8.1,3.9.2,4.0.2,4.2.2,4.4.0";

  static Stream<String> releases() {
    return Stream.of(System.getProperty("recovery.releases", SUPPORTED).split(","));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void a_healthy_broker_has_no_cause(String release) throws Exception {
    LabSpec spec = LabSpec.defaults().withKafkaVersion(release).withBrokers(1);
    try (Lab lab = Lab.start(spec, Progress.silent())) {
      new Topics(lab.admin()).create("orders", List.of(List.of(1), List.of(1)), Map.of());
      Map<String, Object> settings = Map.of("bootstrap.servers", lab.bootstrapServers());
      try (var producer =
          new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
        assertThat(producer.send(new ProducerRecord<>("orders", "one")).get().offset()).isZero();
      }
      assertHealthy(lab.serverLog(1), 1);

      lab.killBroker(1);
      // Its old session must end first: 18 s at most, with Kafka's defaults.
      Thread.sleep(20_000);
      lab.startBroker(1);
      lab.awaitServing(1);
      assertHealthy(lab.serverLog(1), 1);

      lab.stopBroker(1);
      assertHealthy(lab.serverLog(1), 1);
      lab.startBroker(1);
      lab.awaitServing(1);
      assertHealthy(lab.serverLog(1), 1);
      if (!release.endsWith("zookeeper")) {
        assertHealthy(lab.serverLog(Lab.CONTROLLER_ID), Lab.CONTROLLER_ID);
      }
    }
  }

  private static void assertHealthy(Path file, int node) throws IOException {
    NodeLogs logs = new NodeLogs();
    for (String line : Files.readAllLines(file)) {
      logs.add(ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.UTF_8)), 0);

      assertThat(Logs.causes(Logs.verdict(node, logs))).as(line).isEmpty();
    }
    assertThat(logs.nodes()).containsExactly(node);
    assertThat(logs.whole()).isTrue();
    assertThat(Logs.verdict(node, logs).start().notes()).isEmpty();
  }
}
