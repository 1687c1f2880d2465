package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.BootstrapClusters;
import dev.kafkarecovery.common.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.MetadataRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BootstrapComparisonTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** A broker that lists one live broker for each digit, and one topic for each letter. */
  private static FakePort broker(String clusterId, String brokers, String topics)
      throws IOException {
    var answer = new MetadataResponseData().setClusterId(clusterId);
    brokers
        .chars()
        .forEach(digit ->
            answer
                .brokers()
                .add(
                    new MetadataResponseBroker()
                        .setNodeId(digit - '0')
                        .setHost("127.0.0.1")
                        .setPort(digit)));
    topics
        .chars()
        .forEach(letter ->
            answer.topics().add(new MetadataResponseTopic().setName(Character.toString(letter))));
    return new FakePort(
        new FakeBroker().on(ApiKeys.METADATA, MetadataRequest.class, any -> answer));
  }

  private static String address(FakePort port) {
    return "127.0.0.1:" + port.number();
  }

  private static BootstrapComparison of(int... ports) {
    Properties properties = new Properties();
    properties.setProperty(
        "bootstrap.servers",
        IntStream.of(ports).mapToObj(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
    return new BootstrapComparison(new ClientSettings(properties));
  }

  @ParameterizedTest
  @CsvSource({
    "another ID, d, 12, ab, 2",
    "new controllers, c, 3, '', 2",
    "new controllers with new topics, c, 3, x, 2",
    "lags behind all topics, c, 23, '', 0",
    "lags behind all brokers, c, 3, a, 0",
    "has no metadata yet, c, '', '', 0"
  })
  void only_unrelated_metadata_are_different_clusters(
      String name, String clusterId, String brokers, String topics, int clusters) throws Exception {
    try (FakePort one = broker("c", "12", "ab");
        FakePort other = broker(clusterId, brokers, topics);
        BootstrapComparison comparison = of(one.number(), other.number())) {
      assertThat(comparison.compare(Set.of(address(one), address(other)), LIMIT).clusters())
          .as(name)
          .hasSize(clusters);
    }
  }

  @Test
  void a_dead_address_is_no_cluster_and_is_waited_for_once() throws Exception {
    try (FakePort one = broker("c", "1", "a");
        FakePort silent = new FakePort(FakePort.SILENT);
        BootstrapComparison comparison = of(one.number(), silent.number(), FakePort.refusing())) {
      assertThat(comparison.compare(Set.of(address(one)), LIMIT))
          .isEqualTo(new BootstrapClusters(List.of(), List.of(address(silent))));
      Deadline patience = Deadline.after(Duration.ofSeconds(1));
      assertThat(comparison.compare(Set.of(address(one)), LIMIT).silent()).hasSize(1);
      assertThat(patience.passed()).isFalse();
    }
  }
}
