package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.LogRange;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker whose responses take ten seconds of the test's clock for each byte. */
final class SlowLineTest {
  private static final class SteppedTicker implements Ticker {
    private final AtomicLong now = new AtomicLong();

    @Override
    public long nanoTime() {
      return now.get();
    }

    @Override
    public void sleep(Duration time) {
      now.addAndGet(time.toNanos());
    }
  }

  private final SteppedTicker ticker = new SteppedTicker();
  private final Deadline minute = ticker.after(Duration.ofMinutes(1));
  private final Activity activity = Activity.current();
  private final FakePort port;
  private final BrokerClient brokers;
  private final Node node;
  private volatile boolean over;
  private volatile boolean overQuota;

  SlowLineTest() throws IOException {
    FakeBroker broker =
        new FakeBroker()
            .on(ApiKeys.FETCH, FetchRequest.class, this::fetch)
            .on(
                ApiKeys.METADATA,
                MetadataRequest.class,
                request -> new MetadataResponseData().setClusterId("far"));
    broker.line =
        (out, response) -> {
          if (broker.heard.isEmpty()) {
            out.write(response);
          } else {
            trickle(out, response);
          }
        };
    port = new FakePort(broker);
    node = new Node(1, "127.0.0.1", port.number());
    Properties client = new Properties();
    client.setProperty("bootstrap.servers", BrokerClient.address(node));
    brokers = new BrokerClient(new ClientSettings(client));
  }

  /** One batch of a log that is corrupt at offset 1. */
  private FetchResponseData fetch(FetchRequest request) {
    if (overQuota) {
      return new FetchResponseData().setThrottleTimeMs(1);
    }
    var asked = request.data().topics().get(0);
    var data =
        new FetchResponseData.PartitionData()
            .setHighWatermark(2)
            .setRecords(
                MemoryRecords.withRecords(0L, Compression.NONE, 0, new SimpleRecord(new byte[1])));
    if (asked.partitions().get(0).fetchOffset() == 1) {
      data.setErrorCode(Errors.CORRUPT_MESSAGE.code());
    }
    var topic =
        new FetchResponseData.FetchableTopicResponse()
            .setTopic(asked.topic())
            .setTopicId(asked.topicId())
            .setPartitions(List.of(data));
    return new FetchResponseData().setResponses(List.of(topic));
  }

  private void trickle(OutputStream out, byte[] response) throws IOException {
    for (byte next : response) {
      long received = activity.progress().bytes();
      ticker.sleep(Duration.ofSeconds(10));
      out.write(next);
      while (activity.progress().bytes() == received && !over) {
        LockSupport.parkNanos(100_000);
      }
    }
  }

  @AfterEach
  void close() {
    over = true;
    brokers.close();
    port.close();
  }

  private static BrokerClient.Conversation<String> clusterId(Deadline deadline) {
    return broker ->
        broker
            .send(MetadataRequest.Builder.allTopics(), MetadataResponse.class, deadline)
            .clusterId();
  }

  @Test
  void a_response_outlasts_its_deadline_while_bytes_arrive() throws Exception {
    assertThat(brokers.askAny(clusterId(minute), minute)).isEqualTo("far");
    assertThat(minute.passed()).isTrue();
  }

  @Test
  void a_request_waits_for_the_slow_response_before_it() throws Exception {
    var first = brokers.ask(node, clusterId(minute));
    var second = brokers.ask(node, clusterId(minute));

    assertThat(BrokerClient.await(second, minute)).isEqualTo(Observed.known("far"));
    assertThat(first.join()).isEqualTo(Observed.known("far"));
  }

  @ParameterizedTest
  @CsvSource({"1000, true", "1, false"})
  void a_search_ends_at_its_budget_and_not_at_its_deadline(long bytes, boolean finishes)
      throws Exception {
    FakeCluster cluster = new FakeCluster(Clock.systemUTC());
    cluster.put(Partitions.partition("orders", 0).alive(1, "0:2").leader(1).isr(1));
    ClusterHealth health = cluster.repairs().health(Duration.ZERO);
    TopicPartition id = new TopicPartition("orders", 0);
    Map<TopicPartition, LogRange> logs = Map.of(id, new LogRange(0, Long.MAX_VALUE));

    Map<TopicPartition, OptionalLong> corrupt =
        brokers.askAny(
            broker ->
                new BatchReader(broker, health, new AtomicLong(bytes), minute)
                    .firstCorrupt(List.of(id), logs),
            minute);

    assertThat(corrupt).isEqualTo(finishes ? Map.of(id, OptionalLong.of(1)) : Map.of());

    Map<TopicPartition, Set<Long>> commits = Map.of(id, new TreeSet<>(Set.of(0L, 1L)));
    List<BatchCheck> checked =
        brokers.askAny(
            broker ->
                new BatchReader(broker, health, new AtomicLong(bytes), minute)
                    .check(List.of(id), commits),
            minute);
    assertThat(checked)
        .extracting(BatchCheck::corrupt)
        .isEqualTo(finishes ? List.of(false, true) : List.of(false));
  }

  @Test
  void the_empty_responses_of_a_quota_do_not_keep_a_fetch_alive() throws Exception {
    overQuota = true;
    TopicPartition id = new TopicPartition("orders", 0);
    var answer =
        brokers.ask(
            node,
            broker -> new ReplicaFetcher(broker, minute).chunk(id, Uuid.ONE_UUID.toString(), 0, 1));

    assertThat(BrokerClient.await(answer, minute))
        .isEqualTo(Observed.unknown(Observed.Reason.NOT_RESPONDING, "no records within 60 s"));
  }

  @Test
  void the_limit_of_an_operator_ends_a_response() throws Exception {
    Deadline firm = minute.asFirm();

    assertThat(BrokerClient.await(brokers.ask(node, clusterId(firm)), firm))
        .isEqualTo(Observed.unknown(Observed.Reason.NOT_RESPONDING, "no response within 60 s"));
  }
}
