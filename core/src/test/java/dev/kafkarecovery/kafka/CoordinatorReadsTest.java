package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Snapshots;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Coordinators that answer, and have stopped working. Broker 1 leads everything. */
final class CoordinatorReadsTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Instant NOW = Instant.parse("2026-11-30T04:00:00Z");

  private final FakeBroker broker = new FakeBroker();
  private FakePort port;
  private KafkaCluster cluster;

  private ClusterHealth start(String topic) throws IOException {
    port = new FakePort(broker);
    Properties properties = new Properties();
    properties.setProperty("bootstrap.servers", "127.0.0.1:" + port.number());
    cluster = KafkaCluster.open(properties, Optional.empty(), Clock.systemUTC());
    TopicPartition id = new TopicPartition(topic, 0);
    Broker leader = new Broker(1, "127.0.0.1", port.number(), "", Broker.State.LIVE);
    return new ClusterHealth(
        Snapshots.of("c", NOW, List.of(leader), 1, List.of(), List.of()),
        Map.of(
            id,
            new PartitionHealth(
                id,
                "id",
                1,
                0,
                List.of(1),
                List.of(1),
                List.of(),
                Reassignment.NONE,
                OptionalInt.of(1),
                /* capped= */ true,
                PartitionHealth.Service.READABLE,
                "")),
        /* reassignmentsKnown= */ true,
        Set.of(),
        List.of(),
        Set.of(),
        Set.of());
  }

  @AfterEach
  void stop() {
    cluster.close();
    port.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_group_coordinator_is_unavailable_while_it_has_no_stable_offsets(boolean behind)
      throws Exception {
    broker
        .on(
            ApiKeys.LIST_GROUPS,
            AbstractRequest.class,
            any ->
                new ListGroupsResponseData()
                    .setGroups(
                        List.of(
                            new ListGroupsResponseData.ListedGroup()
                                .setGroupId(ClusterHealth.PROBE + 0)
                                .setGroupType("future"))))
        .on(
            ApiKeys.DESCRIBE_GROUPS,
            AbstractRequest.class,
            request -> request.getErrorResponse(Errors.GROUP_ID_NOT_FOUND.exception()).data())
        .on(
            ApiKeys.OFFSET_FETCH,
            OffsetFetchRequest.class,
            request ->
                behind && request.requireStable()
                    ? request.getErrorResponse(Errors.NOT_COORDINATOR.exception()).data()
                    : new OffsetFetchResponseData());
    ClusterHealth health = start(ClusterHealth.OFFSETS);
    ConsumerGroups groups = cluster.repairs().groups(health, LIMIT);
    assertThat(groups.unavailable())
        .isEqualTo(
            behind
                ? Map.of(new TopicPartition(ClusterHealth.OFFSETS, 0), CoordinatorFault.BEHIND)
                : Map.of());
    assertThat(groups.unchecked()).as("the group that got it going").isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"NONE, 450", "NOT_COORDINATOR, 450", "GROUP_AUTHORIZATION_FAILED, 449"})
  void offsets_are_read_from_the_broker_that_lists_the_group(Errors firstAnswer, int read)
      throws Exception {
    var listing = new ListGroupsResponseData();
    for (int n = 0; n < 450; n++) {
      listing
          .groups()
          .add(new ListGroupsResponseData.ListedGroup().setGroupId("g" + n).setGroupState("Empty"));
    }
    AtomicReference<Errors> nextAnswer = new AtomicReference<>(firstAnswer);
    broker
        .on(ApiKeys.LIST_GROUPS, AbstractRequest.class, any -> listing)
        .on(
            ApiKeys.DESCRIBE_GROUPS,
            AbstractRequest.class,
            request -> request.getErrorResponse(Errors.GROUP_ID_NOT_FOUND.exception()).data())
        .on(
            ApiKeys.OFFSET_FETCH,
            OffsetFetchRequest.class,
            request -> {
              var answer = new OffsetFetchResponseData();
              for (String name : request.groupIds()) {
                Errors error = name.equals("g7") ? nextAnswer.getAndSet(Errors.NONE) : Errors.NONE;
                answer.groups().add(commitAt42(name).setErrorCode(error.code()));
              }
              return answer;
            });
    ClusterHealth health = start(ClusterHealth.OFFSETS);

    ConsumerGroups groups = cluster.repairs().groups(health, LIMIT);

    assertThat(groups.groups()).hasSize(read);
    assertThat(groups.unknown()).hasSize(450 - read);
    var commit = new GroupCommit(42, OptionalInt.empty(), "");
    assertThat(groups.groups().get(0))
        .isEqualTo(
            new ConsumerGroups.Group(
                "g0",
                /* active= */ false,
                /* share= */ false,
                Map.of(new TopicPartition("orders", 0), commit),
                Set.of()));
  }

  @ParameterizedTest
  @CsvSource({"4, true, false", "5, true, true", "4, false, true"})
  void coordinators_may_skip_markers_unless_they_are_seen_to_be_older_than_kafka_4_3(
      short describeLogDirsVersion, boolean answers, boolean maySkip) throws Exception {
    broker.on(
        ApiKeys.DESCRIBE_LOG_DIRS, AbstractRequest.class, any -> new DescribeLogDirsResponseData());
    broker.newestVersions.put(ApiKeys.DESCRIBE_LOG_DIRS, describeLogDirsVersion);
    if (!answers) {
      broker.line = (out, response) -> out.close();
    }
    ClusterHealth health = start(ClusterHealth.TRANSACTIONS);

    assertThat(cluster.repairs().maySkipMarkers(health, LIMIT)).isEqualTo(maySkip);
  }

  @Test
  void a_client_with_a_time_limit_waits_only_that_long_for_a_silent_broker() throws Exception {
    broker.line = (out, response) -> {};
    start("pay");

    try (TopicClient client = cluster.topicClient(Duration.ofMillis(200))) {
      assertThatThrownBy(() -> client.stableBatch(new TopicPartition("pay", 0), 0))
          .isInstanceOf(TopicClient.Failure.class)
          .hasMessageContaining("200 ms");
    }
  }

  @Test
  void an_open_transaction_has_its_producers_last_record() throws Exception {
    var producer =
        new DescribeProducersResponseData.ProducerState()
            .setProducerId(7)
            .setProducerEpoch(3)
            .setCurrentTxnStartOffset(8)
            .setLastSequence(41)
            .setLastTimestamp(1_000);
    var partition =
        new DescribeProducersResponseData.PartitionResponse().setActiveProducers(List.of(producer));
    var topic =
        new DescribeProducersResponseData.TopicResponse()
            .setName("pay")
            .setPartitions(List.of(partition));
    broker.on(
        ApiKeys.DESCRIBE_PRODUCERS,
        AbstractRequest.class,
        any -> new DescribeProducersResponseData().setTopics(List.of(topic)));
    ClusterHealth health = start("pay");

    assertThat(cluster.repairs().transactions(health, health.partitions().keySet(), LIMIT).open())
        .extracting(
            OpenTransaction::producerEpoch,
            OpenTransaction::lastSequence,
            OpenTransaction::lastWriteMs)
        .containsExactly(tuple(3, 41, 1_000L));
  }

  private static OffsetFetchResponseGroup commitAt42(String group) {
    var committed = new OffsetFetchResponsePartitions().setCommittedOffset(42).setMetadata(null);
    var none = new OffsetFetchResponsePartitions().setPartitionIndex(1).setCommittedOffset(-1);
    var topic =
        new OffsetFetchResponseTopics().setName("orders").setPartitions(List.of(committed, none));
    return new OffsetFetchResponseGroup().setGroupId(group).setTopics(List.of(topic));
  }

  /** No partition shows a newer epoch, as after a marker that was fenced under protocol 2. */
  @ParameterizedTest
  @CsvSource({"PrepareAbort, 60, true", "CompleteAbort, 60, false", "PrepareAbort, 1, false"})
  void an_old_transaction_whose_markers_stay_unwritten_is_stuck(
      String later, int ageSeconds, boolean stuck) throws Exception {
    AtomicInteger reads = new AtomicInteger();
    broker
        .on(
            ApiKeys.LIST_TRANSACTIONS,
            AbstractRequest.class,
            any ->
                new ListTransactionsResponseData()
                    .setTransactionStates(
                        List.of(
                            new ListTransactionsResponseData.TransactionState()
                                .setTransactionalId("app")
                                .setProducerId(7)
                                .setTransactionState("PrepareAbort"))))
        .on(
            ApiKeys.DESCRIBE_TRANSACTIONS,
            DescribeTransactionsRequest.class,
            request ->
                !request.data().transactionalIds().contains("app")
                    ? request.getErrorResponse(Errors.TRANSACTIONAL_ID_NOT_FOUND.exception()).data()
                    : new DescribeTransactionsResponseData()
                        .setTransactionStates(
                            List.of(
                                new DescribeTransactionsResponseData.TransactionState()
                                    .setTransactionalId("app")
                                    .setProducerId(7)
                                    .setProducerEpoch((short) 3)
                                    .setTransactionState(
                                        reads.getAndIncrement() == 0 ? "PrepareAbort" : later)
                                    .setTransactionStartTimeMs(
                                        NOW.minusSeconds(ageSeconds).toEpochMilli()))));
    ClusterHealth health = start(ClusterHealth.TRANSACTIONS);
    assertThat(cluster.repairs().transactions(health, Set.of(), LIMIT).stuck())
        .isEqualTo(stuck ? Set.of("app") : Set.of());
  }
}
