package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Test;

/** A broker claims that epoch 2 ends at offset 10, and its batches agree. */
final class ForgottenEpochsTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final String TOPIC_ID = new Uuid(1, 7).toString();
  private static final EpochEnd END = new EpochEnd(2, 10);

  @Test
  void a_search_is_kept_until_another_leader_epoch_is_seen() throws Exception {
    FakeBroker broker =
        new FakeBroker().on(ApiKeys.FETCH, FetchRequest.class, ForgottenEpochsTest::lastBatch);
    ForgottenEpochs epochs = new ForgottenEpochs();
    List<Integer> fetches = new ArrayList<>();
    try (FakePort port = new FakePort(broker);
        BrokerClient brokers = clientOf(port)) {
      for (int leaderEpoch : List.of(5, 5, 6, 5)) {
        List<EpochClaim> claims = List.of(new EpochClaim(ORDERS, TOPIC_ID, leaderEpoch, END));
        Deadline deadline = Deadline.after(Duration.ofMinutes(1));
        assertThat(
                brokers.<Map<TopicPartition, EpochEnd>>askAny(
                    open -> epochs.check(claims, new ReplicaFetcher(open, deadline)), deadline))
            .containsEntry(ORDERS, END);
        fetches.add(broker.heard.size());
      }
    }

    assertThat(fetches).containsExactly(1, 1, 2, 3);
  }

  private static BrokerClient clientOf(FakePort port) {
    Properties client = new Properties();
    client.setProperty("bootstrap.servers", "127.0.0.1:" + port.number());
    return new BrokerClient(new ClientSettings(client));
  }

  private static FetchResponseData lastBatch(FetchRequest request) {
    var asked = request.data().topics().get(0);
    var data =
        new FetchResponseData.PartitionData()
            .setRecords(
                MemoryRecords.withRecords(9L, Compression.NONE, 2, new SimpleRecord(new byte[1])));
    var topic =
        new FetchResponseData.FetchableTopicResponse()
            .setTopic(asked.topic())
            .setTopicId(asked.topicId())
            .setPartitions(List.of(data));
    return new FetchResponseData().setResponses(List.of(topic));
  }
}
