package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TieredReplicas;
import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.net.Socket;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reads of the repairs over real sockets. Broker 1 leads, 2 hangs up, 3 is down. */
final class RepairReadsTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final long LOG_END = 100;
  private final AtomicLong highWatermark = new AtomicLong(50);
  private volatile int advancePerRead;
  private volatile boolean followerListed = true;
  private volatile Errors transactionsTopic = Errors.UNKNOWN_TOPIC_OR_PARTITION;
  private volatile String existing = "orders";
  private FakePort leader;
  private FakePort follower;
  private KafkaCluster cluster;

  @BeforeEach
  void start() throws IOException {
    leader =
        new FakePort(
            new FakeBroker()
                .on(
                    ApiKeys.DESCRIBE_GROUPS,
                    AbstractRequest.class,
                    request ->
                        request.getErrorResponse(Errors.GROUP_ID_NOT_FOUND.exception()).data())
                .on(ApiKeys.LIST_GROUPS, AbstractRequest.class, any -> new ListGroupsResponseData())
                .on(ApiKeys.METADATA, MetadataRequest.class, this::metadata)
                .on(ApiKeys.LIST_OFFSETS, ListOffsetsRequest.class, this::offsets)
                .on(
                    ApiKeys.DESCRIBE_CONFIGS,
                    AbstractRequest.class,
                    any -> new DescribeConfigsResponseData())
                .on(
                    ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                    AbstractRequest.class,
                    any -> new ListPartitionReassignmentsResponseData()));
    follower = new FakePort(Socket::close);
    Properties properties = new Properties();
    properties.setProperty("bootstrap.servers", "127.0.0.1:" + leader.number());
    cluster = KafkaCluster.open(properties, Optional.empty(), Clock.systemUTC());
  }

  @AfterEach
  void stop() {
    cluster.close();
    leader.close();
    follower.close();
  }

  @Test
  void without_tiered_topics_no_replica_is_asked_about_uploads() throws Exception {
    followerListed = false;
    ClusterHealth health = cluster.repairs().health(LIMIT);
    leader.close();
    assertThat(cluster.repairs().tieredReplicas(health, LIMIT)).isEqualTo(TieredReplicas.NONE);
  }

  private MetadataResponseData metadata(MetadataRequest request) {
    var answer = new MetadataResponseData().setClusterId("c").setControllerId(1);
    (followerListed ? Map.of(1, leader, 2, follower) : Map.of(1, leader))
        .forEach((id, port) ->
            answer
                .brokers()
                .add(
                    new MetadataResponseBroker()
                        .setNodeId(id)
                        .setHost("127.0.0.1")
                        .setPort(port.number())));
    var partition =
        new MetadataResponsePartition()
            .setLeaderId(1)
            .setReplicaNodes(List.of(1, 2, 3))
            .setIsrNodes(List.of(1, 2))
            .setOfflineReplicas(List.of(3));
    for (String name : request.isAllTopics() ? List.of(existing) : request.topics()) {
      var topic = new MetadataResponseTopic().setName(name);
      answer
          .topics()
          .add(
              name.equals(existing)
                  ? topic.setPartitions(List.of(partition))
                  : topic.setErrorCode(
                      (name.equals(ClusterHealth.TRANSACTIONS)
                              ? transactionsTopic
                              : Errors.UNKNOWN_TOPIC_OR_PARTITION)
                          .code()));
    }
    return answer;
  }

  private ListOffsetsResponseData offsets(ListOffsetsRequest request) {
    long offset =
        request.replicaId() == ListOffsetsRequest.CONSUMER_REPLICA_ID
            ? highWatermark.addAndGet(advancePerRead)
            : LOG_END;
    return new ListOffsetsResponseData()
        .setTopics(
            List.of(
                new ListOffsetsTopicResponse()
                    .setName(existing)
                    .setPartitions(List.of(new ListOffsetsPartitionResponse().setOffset(offset)))));
  }

  @ParameterizedTest
  @CsvSource({"0,STALLED", "1,UNSTABLE"})
  void with_a_follower_in_sync_a_high_watermark_is_stalled_only_if_it_stands_still(
      int advance, PartitionHealth.Service expected) throws InterruptedException {
    advancePerRead = advance;
    assertThat(cluster.repairs().health(LIMIT).topic("orders"))
        .extracting(PartitionHealth::service)
        .containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource({"UNKNOWN_TOPIC_OR_PARTITION,true", "NONE,false", "TOPIC_AUTHORIZATION_FAILED,false"})
  void a_silent_replica_may_have_open_transactions_unless_the_cluster_never_had_any(
      Errors topic, boolean known) throws InterruptedException {
    transactionsTopic = topic;
    PartitionState offline =
        Partitions.partition("ledger", 0).alive(2, "0:9").dead(3).isr(3).build();
    assertThat(cluster.dependents(List.of(offline), LIMIT).complete()).isEqualTo(known);
  }

  @ParameterizedTest
  @CsvSource({"50,false", "100,true"})
  void commits_are_known_only_up_to_the_high_watermark_of_their_coordinator(
      long watermark, boolean known) throws InterruptedException {
    existing = ClusterHealth.OFFSETS;
    followerListed = false;
    highWatermark.set(watermark);
    PartitionState offline =
        Partitions.partition("ledger", 0).alive(1, "0:9").dead(3).isr(3).build();
    assertThat(cluster.dependents(List.of(offline), LIMIT).complete()).isEqualTo(known);
  }
}
