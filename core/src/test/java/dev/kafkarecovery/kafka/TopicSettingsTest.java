package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.fake.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TopicSettingsTest {
  @ParameterizedTest
  @CsvSource({
    "UNKNOWN_TOPIC_OR_PARTITION, PT1H, false, 2",
    "TOPIC_AUTHORIZATION_FAILED, PT1H, false, 2",
    "TOPIC_AUTHORIZATION_FAILED, PT0S, false, 3",
    "TOPIC_AUTHORIZATION_FAILED, PT1H, true, 3"
  })
  void an_error_is_not_remembered_and_an_answer_is_for_a_while(
      Errors error, Duration currentFor, boolean staleBroker, int asked) throws Exception {
    AtomicInteger requests = new AtomicInteger();
    FakeBroker broker =
        new FakeBroker()
            .on(
                ApiKeys.DESCRIBE_CONFIGS,
                AbstractRequest.class,
                any -> tiered(requests.incrementAndGet() == 1 ? error : Errors.NONE));
    var partition = Partitions.partition("orders", 0).dead(1);
    List<PartitionState> partitions =
        List.of((staleBroker ? partition.dead(2) : partition).isr(1).build());
    try (FakePort port = new FakePort(broker);
        BrokerClient brokers = client(port)) {
      TopicSettings settings = new TopicSettings(brokers, currentFor);
      assertThat(settings.read(partitions)).isEmpty();
      assertThat(settings.read(partitions).get("orders").tiered()).isTrue();
      assertThat(settings.read(partitions).get("orders").tiered()).isTrue();
    }
    assertThat(requests).hasValue(asked);
  }

  @ParameterizedTest
  @CsvSource({"compact, 80", "delete, -1"})
  void the_cleaner_of_a_live_replica_may_have_read_its_committed_records(String policy, long before)
      throws Exception {
    FakeBroker broker =
        new FakeBroker()
            .on(
                ApiKeys.DESCRIBE_CONFIGS,
                AbstractRequest.class,
                any -> response(Errors.NONE, "cleanup.policy", policy));
    PartitionState offline =
        Partitions.partition("orders", 0)
            .alive(1, "0:100")
            .highWatermark(1, 80)
            .dead(2)
            .isr(2)
            .build();
    try (FakePort port = new FakePort(broker);
        BrokerClient brokers = client(port)) {
      TopicSettings settings = new TopicSettings(brokers, Duration.ofHours(1));
      var unused = settings.read(List.of(offline));

      assertThat(settings.describe(offline).log(1).orElseThrow().mayBeCleanedBefore().orElse(-1))
          .isEqualTo(before);
    }
  }

  private static BrokerClient client(FakePort port) {
    Properties client = new Properties();
    client.setProperty("bootstrap.servers", "127.0.0.1:" + port.number());
    return new BrokerClient(new ClientSettings(client));
  }

  private static DescribeConfigsResponseData tiered(Errors error) {
    return response(error, "remote.storage.enable", "true");
  }

  private static DescribeConfigsResponseData response(Errors error, String name, String value) {
    var setting = new DescribeConfigsResourceResult().setName(name).setValue(value);
    return new DescribeConfigsResponseData()
        .setResults(
            List.of(
                new DescribeConfigsResult()
                    .setResourceName("orders")
                    .setErrorCode(error.code())
                    .setConfigs(List.of(setting))));
  }
}
