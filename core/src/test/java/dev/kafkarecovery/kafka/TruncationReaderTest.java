package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Test;

/** Each of 3,000 replicas was to truncate the offsets from 100 of epoch 0. */
final class TruncationReaderTest {
  private static final int KEPT = 1;
  private static final int WITHOUT_EPOCHS = 2;
  private static final int IDLE = 3;
  private static final int FORBIDDEN = 4;
  private static final OffsetSet DROPPED = OffsetSet.of(0, 100, 120);

  @Test
  void a_few_requests_leave_only_the_replicas_whose_epochs_do_not_show_the_truncation()
      throws Exception {
    FakeBroker broker =
        new FakeBroker()
            .on(ApiKeys.LIST_OFFSETS, ListOffsetsRequest.class, TruncationReaderTest::logEnds)
            .on(ApiKeys.FETCH, FetchRequest.class, TruncationReaderTest::epochEnds);
    Map<TopicPartition, OffsetSet> records = new HashMap<>();
    for (int partition = 0; partition < 3_000; partition++) {
      records.put(orders(partition), DROPPED);
    }
    Deadline deadline = Deadline.after(Duration.ofMinutes(1));
    String topicId = new Uuid(1, 7).toString();

    Map<TopicPartition, OffsetSet> left;
    try (FakePort port = new FakePort(broker);
        BrokerClient brokers = clientOf(port)) {
      left =
          brokers.askAny(
              open ->
                  new TruncationReader(new ReplicaFetcher(open, deadline), id -> topicId)
                      .notTruncated(records),
              deadline);
    }

    assertThat(left).isEqualTo(Map.of(orders(KEPT), DROPPED, orders(WITHOUT_EPOCHS), DROPPED));
    assertThat(broker.heard).hasSize(7);
  }

  private static TopicPartition orders(int partition) {
    return new TopicPartition("orders", partition);
  }

  private static BrokerClient clientOf(FakePort port) {
    Properties client = new Properties();
    client.setProperty("bootstrap.servers", "127.0.0.1:" + port.number());
    return new BrokerClient(new ClientSettings(client));
  }

  private static ListOffsetsResponseData logEnds(ListOffsetsRequest request) {
    var topic = new ListOffsetsResponseData.ListOffsetsTopicResponse().setName("orders");
    for (var asked : request.topics().get(0).partitions()) {
      int partition = asked.partitionIndex();
      Errors error = partition == FORBIDDEN ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.NONE;
      topic
          .partitions()
          .add(
              new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                  .setPartitionIndex(partition)
                  .setErrorCode(error.code())
                  .setOffset(partition == IDLE ? 100 : 130));
    }
    return new ListOffsetsResponseData().setTopics(List.of(topic));
  }

  private static FetchResponseData epochEnds(FetchRequest request) {
    var asked = request.data().topics().get(0);
    var topic =
        new FetchResponseData.FetchableTopicResponse()
            .setTopic(asked.topic())
            .setTopicId(asked.topicId());
    for (var position : asked.partitions()) {
      int partition = position.partition();
      var data = new FetchResponseData.PartitionData().setPartitionIndex(partition);
      if (partition == WITHOUT_EPOCHS || partition == IDLE) {
        data.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
      } else {
        data.divergingEpoch().setEpoch(0).setEndOffset(partition == KEPT ? 120 : 100);
      }
      topic.partitions().add(data);
    }
    return new FetchResponseData().setResponses(List.of(topic));
  }
}
