package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Quorum;
import dev.kafkarecovery.cluster.Quorum.Contact;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.LocalDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a snapshot says when brokers or controllers cannot be reached, over real sockets. */
@Execution(ExecutionMode.CONCURRENT)
final class DiagnosisTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private final List<FakePort> open = new ArrayList<>();
  private final Map<Integer, Integer> advertised = new ConcurrentSkipListMap<>();
  private final AtomicInteger fullMetadataReads = new AtomicInteger();
  private volatile List<Integer> leaders = List.of(1, 2, 2);

  @AfterEach
  void close() {
    open.forEach(FakePort::close);
  }

  private int listen(FakePort.Listener listener) throws IOException {
    FakePort port = new FakePort(listener);
    open.add(port);
    return port.number();
  }

  private FakeBroker broker(Supplier<Errors> controller) {
    return new FakeBroker()
        .on(ApiKeys.METADATA, MetadataRequest.class, this::metadata)
        .on(
            ApiKeys.DESCRIBE_LOG_DIRS,
            DescribeLogDirsRequest.class,
            request ->
                new DescribeLogDirsResponseData()
                    .setResults(List.of(new DescribeLogDirsResult().setLogDir("/d"))))
        .on(
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            ListPartitionReassignmentsRequest.class,
            request ->
                new ListPartitionReassignmentsResponseData().setErrorCode(controller.get().code()));
  }

  private MetadataResponseData metadata(MetadataRequest request) {
    fullMetadataReads.addAndGet(request.isAllTopics() ? 1 : 0);
    MetadataResponseData metadata = new MetadataResponseData().setClusterId("c").setControllerId(2);
    advertised.forEach((id, port) ->
        metadata
            .brokers()
            .add(new MetadataResponseBroker().setNodeId(id).setHost("127.0.0.1").setPort(port)));
    MetadataResponseTopic foo = new MetadataResponseTopic().setName("foo");
    for (int leader : leaders) {
      foo.partitions()
          .add(
              new MetadataResponsePartition()
                  .setPartitionIndex(foo.partitions().size())
                  .setLeaderId(leader)
                  .setReplicaNodes(List.of(2, 3))
                  .setIsrNodes(List.of(3)));
    }
    metadata.topics().add(foo);
    return metadata;
  }

  private static KafkaCluster cluster(int port, String... disks) {
    Properties properties = new Properties();
    properties.setProperty("bootstrap.servers", "127.0.0.1:" + port);
    return KafkaCluster.open(
        properties, Optional.empty(), LocalDisks.open(List.of(disks)), Clock.systemUTC());
  }

  private static ClusterSnapshot snapshot(int port) throws InterruptedException {
    try (KafkaCluster cluster = cluster(port)) {
      return cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
    }
  }

  @Test
  void port_forward_names_the_advertised_addresses_without_retrying_them() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    leaders = List.of(-1);
    advertised.put(1, listen(FakePort.SILENT));
    advertised.put(
        2,
        listen(socket -> {
          attempts.incrementAndGet();
          socket.close();
        }));
    ClusterSnapshot seen = snapshot(listen(broker(() -> Errors.NONE)));
    assertThat(seen.bootstrapOnly()).isTrue();
    assertThat(seen.gaps())
        .containsExactly(
            new MissingEvidence(
                MissingEvidence.Kind.UNREACHABLE,
                "",
                "broker 1 at 127.0.0.1:%d, broker 2 at 127.0.0.1:%d"
                    .formatted(advertised.get(1), advertised.get(2))));
    assertThat(
            seen.partitions().get(0).replica(2).orElseThrow().log().isUnknown(Reason.UNREACHABLE))
        .isTrue();
    assertThat(attempts.get()).isLessThan(5);
  }

  @Test
  void unreachable_zookeeper_controller_is_not_called_missing() throws Exception {
    advertised.put(2, listen(FakePort.RESETS));
    ClusterSnapshot seen = snapshot(listen(broker(() -> Errors.NOT_CONTROLLER)));
    assertThat(seen.gaps())
        .extracting(MissingEvidence::kind, MissingEvidence::subject)
        .contains(tuple(MissingEvidence.Kind.CONTROLLER, "2"));
    assertThat(seen.quorum()).isEmpty();
  }

  @Test
  void load_balancer_is_no_port_forward_and_costs_no_second_snapshot() throws Exception {
    FakeBroker broker = broker(() -> Errors.NONE);
    advertised.put(1, listen(broker));
    assertThat(snapshot(listen(broker)).gaps()).isEmpty();
    assertThat(broker.heard).containsOnlyOnce(ApiKeys.LIST_PARTITION_REASSIGNMENTS);
  }

  @Test
  void broker_without_offline_partitions_serves_only_if_it_answers() throws Exception {
    advertised.put(1, listen(broker(() -> Errors.NONE)));
    advertised.put(2, listen(FakePort.RESETS));
    ClusterSnapshot seen = snapshot(advertised.get(1));
    assertThat(seen.brokers()).extracting(Broker::serving).containsExactly(true, false, false);
    assertThat(seen.broker(2).orElseThrow().unreachable().orElseThrow().leads())
        .containsExactly(new TopicPartition("foo", 1), new TopicPartition("foo", 2));
  }

  private ClusterSnapshot withoutController(Errors describeConfigs, String voters)
      throws Exception {
    DescribeConfigsResult settings =
        new DescribeConfigsResult()
            .setErrorCode(describeConfigs.code())
            .setConfigs(
                List.of(
                    new DescribeConfigsResourceResult()
                        .setName("controller.quorum.voters")
                        .setValue(voters)));
    advertised.put(
        1,
        listen(
            broker(
                    () -> {
                      LockSupport.parkNanos(LIMIT.toNanos());
                      return Errors.REQUEST_TIMED_OUT;
                    })
                .on(
                    ApiKeys.DESCRIBE_CONFIGS,
                    DescribeConfigsRequest.class,
                    request -> new DescribeConfigsResponseData().setResults(List.of(settings)))));
    advertised.put(2, listen(FakePort.RESETS));
    return snapshot(advertised.get(1));
  }

  @Test
  void lost_quorum_names_its_voters_and_no_hidden_topics() throws Exception {
    ClusterSnapshot seen =
        withoutController(
            Errors.NONE,
            "1@127.0.0.1:%d,2@127.0.0.1:%d, 3@127.0.0.1:%d"
                .formatted(listen(new FakeBroker()), FakePort.refusing(), listen(FakePort.SILENT)));
    Quorum quorum = seen.quorum().orElseThrow();
    assertThat(quorum.known())
        .extracting(Quorum.Voter::contact)
        .containsExactly(Contact.ANSWERS, Contact.REFUSES_CONNECTIONS, Contact.NO_RESPONSE);
    assertThat(quorum.lost()).isTrue();
    assertThat(seen.has(MissingEvidence.Kind.HIDDEN_TOPICS)).isFalse();
  }

  @Test
  void voters_are_unknown_without_the_permission() throws Exception {
    Quorum quorum =
        withoutController(Errors.CLUSTER_AUTHORIZATION_FAILED, "").quorum().orElseThrow();
    assertThat(quorum.voters().why().orElseThrow().detail()).contains("DESCRIBE_CONFIGS");
    assertThat(quorum.lost()).isFalse();
  }

  @Test
  void controller_rules_are_read_again_only_when_the_brokers_change() throws Exception {
    AtomicInteger reads = new AtomicInteger();
    leaders = List.of(-1);
    FakeBroker broker =
        broker(() -> Errors.NONE)
            .on(
                ApiKeys.DESCRIBE_CLUSTER,
                DescribeClusterRequest.class,
                request -> {
                  reads.addAndGet(request.data().includeClusterAuthorizedOperations() ? 1 : 0);
                  return new DescribeClusterResponseData();
                });
    advertised.put(1, listen(broker));
    try (KafkaCluster cluster = cluster(advertised.get(1))) {
      cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
      cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
      assertThat(reads).hasValue(1);
      advertised.put(4, listen(broker));
      cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
      assertThat(reads).hasValue(2);
    }
  }

  @Test
  void keep_down_warning_follows_the_other_partitions_without_reading_all_again(@TempDir Path wiped)
      throws Exception {
    Files.writeString(wiped.resolve("meta.properties"), "node.id=3\ncluster.id=c");
    leaders = List.of(-1, -1);
    advertised.put(1, listen(broker(() -> Errors.NONE)));
    Targets first = Targets.of(Set.of(new TopicPartition("foo", 0)));
    try (KafkaCluster cluster = cluster(advertised.get(1), wiped.toString())) {
      assertThat(cluster.snapshot(first, LIMIT).has(MissingEvidence.Kind.KEEP_DOWN)).isTrue();
      assertThat(cluster.snapshot(first, LIMIT).has(MissingEvidence.Kind.KEEP_DOWN)).isTrue();
      leaders = List.of(-1, 1);
      assertThat(cluster.snapshot(first, LIMIT).has(MissingEvidence.Kind.KEEP_DOWN)).isFalse();
      assertThat(fullMetadataReads).hasValue(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"1000, true", "59900, false"})
  void leader_that_has_not_resigned_needs_a_majority(long lastFetch, boolean lost)
      throws Exception {
    var state = new DescribeQuorumResponseData.PartitionData().setHighWatermark(5);
    for (long fetched : List.of(60_000L, lastFetch, 1_000L)) {
      state
          .currentVoters()
          .add(
              new DescribeQuorumResponseData.ReplicaState()
                  .setLastFetchTimestamp(fetched)
                  .setLogEndOffset(fetched == 60_000 ? 9 : 5));
    }
    advertised.put(
        1,
        listen(
            broker(() -> Errors.NONE)
                .on(
                    ApiKeys.DESCRIBE_QUORUM,
                    DescribeQuorumRequest.class,
                    request ->
                        new DescribeQuorumResponseData()
                            .setTopics(
                                List.of(
                                    new DescribeQuorumResponseData.TopicData()
                                        .setPartitions(List.of(state)))))));
    advertised.put(2, listen(FakePort.RESETS));
    assertThat(snapshot(advertised.get(1)).quorum().isPresent()).isEqualTo(lost);
  }

  @Test
  void late_answer_of_a_slow_controller_counts() throws Exception {
    FakeBroker broker =
        broker(() -> {
          LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
          return Errors.NONE;
        });
    advertised.put(1, listen(broker));
    assertThat(snapshot(advertised.get(1)).has(MissingEvidence.Kind.CONTROLLER)).isFalse();
    assertThat(broker.heard).containsOnlyOnce(ApiKeys.LIST_PARTITION_REASSIGNMENTS);
  }
}
