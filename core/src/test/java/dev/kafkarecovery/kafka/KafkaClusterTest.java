package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.Shells;
import dev.kafkarecovery.host.Tunnel;
import dev.kafkarecovery.kafka.FakePort.Listener;
import dev.kafkarecovery.node.disk.BrokerDisks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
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
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What a cluster tells while some of its brokers are sick, over real sockets. */
@Execution(ExecutionMode.CONCURRENT)
final class KafkaClusterTest {
  private static final Uuid TOPIC = Uuid.randomUuid();
  private static final int PARTITIONS = 3;
  private static final TopicPartition FOO = new TopicPartition("foo", 0);
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final List<FakePort> open = new ArrayList<>();
  private final Map<Integer, Integer> ports = new TreeMap<>();
  private int controller = 1;

  @AfterEach
  void close() {
    open.forEach(FakePort::close);
  }

  private void broker(int id, Listener listener) throws IOException {
    FakePort port = new FakePort(ports.getOrDefault(id, 0), listener);
    open.add(port);
    ports.put(id, port.number());
  }

  private KafkaCluster cluster(Integer... bootstrap) {
    Properties properties = new Properties();
    List<String> servers =
        List.of(bootstrap).stream().map(id -> "127.0.0.1:" + ports.get(id)).toList();
    properties.setProperty("bootstrap.servers", String.join(",", servers));
    return KafkaCluster.open(properties, Optional.empty(), Clock.systemUTC());
  }

  /**
   * A broker that answers for the partitions of foo, which have no leader and replicas everywhere.
   */
  private FakeBroker healthy() {
    return new FakeBroker()
        .on(ApiKeys.METADATA, MetadataRequest.class, request -> metadata())
        .on(ApiKeys.LIST_OFFSETS, ListOffsetsRequest.class, request -> ends())
        .on(ApiKeys.FETCH, FetchRequest.class, KafkaClusterTest::lastBatches);
  }

  private MetadataResponseData metadata() {
    MetadataResponseData metadata =
        new MetadataResponseData().setClusterId("c").setControllerId(controller);
    ports.forEach((id, port) ->
        metadata
            .brokers()
            .add(new MetadataResponseBroker().setNodeId(id).setHost("127.0.0.1").setPort(port)));
    MetadataResponseTopic foo = new MetadataResponseTopic().setName("foo").setTopicId(TOPIC);
    for (int n = 0; n < PARTITIONS; n++) {
      foo.partitions()
          .add(
              new MetadataResponsePartition()
                  .setPartitionIndex(n)
                  .setLeaderId(-1)
                  .setErrorCode(Errors.LEADER_NOT_AVAILABLE.code())
                  .setReplicaNodes(List.copyOf(ports.keySet()))
                  .setIsrNodes(List.of(99)));
    }
    metadata.topics().add(foo);
    return metadata;
  }

  private static ListOffsetsResponseData ends() {
    ListOffsetsTopicResponse foo = new ListOffsetsTopicResponse().setName("foo");
    for (int n = 0; n < PARTITIONS; n++) {
      foo.partitions().add(new ListOffsetsPartitionResponse().setPartitionIndex(n).setOffset(7));
    }
    return new ListOffsetsResponseData().setTopics(List.of(foo));
  }

  /** Like a broker whose answer is full after one batch: the others are left out. */
  private static FetchResponseData lastBatches(FetchRequest request) {
    FetchableTopicResponse foo = new FetchableTopicResponse().setTopicId(TOPIC);
    boolean[] full = {false};
    request
        .data()
        .topics()
        .get(0)
        .partitions()
        .forEach(asked -> {
          MemoryRecords batch =
              MemoryRecords.withRecords(
                  asked.fetchOffset(), Compression.NONE, 5, new SimpleRecord(new byte[1]));
          foo.partitions()
              .add(
                  new PartitionData()
                      .setPartitionIndex(asked.partition())
                      .setHighWatermark(6)
                      .setLogStartOffset(2)
                      .setRecords(full[0] ? MemoryRecords.EMPTY : batch));
          full[0] = true;
        });
    return new FetchResponseData().setResponses(List.of(foo));
  }

  private static Map<Integer, Observed<ReplicaLog>> logs(ClusterSnapshot snapshot, int partition) {
    Map<Integer, Observed<ReplicaLog>> logs = new TreeMap<>();
    for (Replica one : snapshot.partitions().get(partition).replicas()) {
      logs.put(one.broker(), one.log());
    }
    return logs;
  }

  @Test
  void sick_brokers_hide_nothing_of_a_healthy_one_and_each_has_its_reason() throws Exception {
    ports.put(2, FakePort.refusing());
    broker(3, FakePort.SILENT);
    broker(4, FakePort.RESETS);
    broker(5, FakePort.HTTP);
    broker(6, FakePort.TLS);
    broker(1, healthy());
    long began = System.nanoTime();
    ClusterSnapshot snapshot;
    try (KafkaCluster cluster = cluster(3, 2, 1)) {
      snapshot = cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
    }
    // Two silent seconds before another broker is asked, and the limit once, not for each.
    assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(LIMIT.multipliedBy(3));
    for (int n = 0; n < PARTITIONS; n++) {
      Map<Integer, Observed<ReplicaLog>> logs = logs(snapshot, n);
      assertThat(logs.remove(1).asOptional())
          .hasValueSatisfying(log -> {
            assertThat(List.of(log.startOffset(), log.endOffset(), log.highWatermark()))
                .containsExactly(2L, 7L, 6L);
            assertThat(log.lastEpoch()).isEqualTo(5);
          });
      assertThat(logs).allSatisfy((id, log) -> assertThat(log.isKnown()).isFalse());
      assertThat(logs.get(2).isUnknown(Reason.UNREACHABLE)).isTrue();
      assertThat(logs.get(3).isUnknown(Reason.NOT_RESPONDING)).isTrue();
    }
    assertThat(snapshot.gaps())
        .filteredOn(gap -> gap.kind() == MissingEvidence.Kind.BROKER_LOGS)
        .extracting(MissingEvidence::subject)
        .containsExactly("2", "3", "4", "5", "6");
  }

  @Test
  void broker_that_lost_the_controller_gives_no_all_clear() throws Exception {
    broker(
        1,
        new FakeBroker()
            .on(
                ApiKeys.METADATA,
                MetadataRequest.class,
                request -> {
                  MetadataResponseData old = metadata();
                  old.topics().forEach(foo -> foo.partitions().forEach(one -> led(one, 2)));
                  return old;
                }));
    broker(2, withController());
    try (KafkaCluster cluster = cluster(1)) {
      assertThat(cluster.snapshot(Targets.ALL_OFFLINE, LIMIT).partitions()).hasSize(PARTITIONS);
    }
  }

  private FakeBroker withController() {
    return healthy()
        .on(
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            ListPartitionReassignmentsRequest.class,
            request -> new ListPartitionReassignmentsResponseData());
  }

  @Test
  void cluster_whose_brokers_have_a_controller_is_looked_at_once() throws Exception {
    List<FakeBroker> brokers = List.of(withController(), withController(), withController());
    for (int id = 1; id <= brokers.size(); id++) {
      broker(id, brokers.get(id - 1));
    }
    try (KafkaCluster cluster = cluster(2, 3, 1)) {
      for (int looks = 1; looks <= 3; looks++) {
        cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
        assertThat(brokers)
            .flatExtracting(broker -> broker.heard)
            .filteredOn(ApiKeys.LIST_OFFSETS::equals)
            .hasSize(looks * brokers.size());
      }
    }
  }

  private static void led(MetadataResponsePartition partition, int leader) {
    partition.setErrorCode(Errors.NONE.code()).setLeaderId(leader);
  }

  @Test
  void older_brokers_are_told_in_one_sentence() throws Exception {
    broker(1, new FakeBroker());
    try (KafkaCluster cluster = cluster(1)) {
      assertThatThrownBy(() -> cluster.snapshot(Targets.ALL_OFFLINE, LIMIT))
          .isInstanceOf(ClusterException.class)
          .hasMessage(
              "Kafka 2.8 or newer is needed; 127.0.0.1:%d runs an older one"
                  .formatted(ports.get(1)));
    }
  }

  @Test
  void broker_that_knows_no_topics_yet_gives_no_all_clear() throws Exception {
    DescribeLogDirsResult dir = new DescribeLogDirsResult().setLogDir("/data");
    dir.topics().add(new DescribeLogDirsTopic().setName("foo"));
    broker(
        1,
        new FakeBroker()
            .on(ApiKeys.METADATA, MetadataRequest.class, request -> new MetadataResponseData())
            .on(
                ApiKeys.DESCRIBE_LOG_DIRS,
                DescribeLogDirsRequest.class,
                request -> new DescribeLogDirsResponseData().setResults(List.of(dir))));
    try (KafkaCluster cluster = cluster(1)) {
      ClusterSnapshot snapshot = cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
      assertThat(snapshot.has(MissingEvidence.Kind.HIDDEN_TOPICS)).isTrue();
    }
  }

  @Test
  void broker_that_restarts_is_asked_until_the_time_is_up() throws Exception {
    broker(1, healthy());
    // A bound socket refuses connections, and keeps other tests from taking its port.
    Socket reserved = new Socket();
    // A process that another test is just starting can hold the socket open beyond its close.
    reserved.setReuseAddress(true);
    reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    ports.put(2, reserved.getLocalPort());
    CompletableFuture<Void> restarted =
        CompletableFuture.runAsync(() -> {
          try {
            TimeUnit.MILLISECONDS.sleep(1_500);
            reserved.close();
            broker(2, healthy());
          } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    try (KafkaCluster cluster = cluster(1)) {
      ClusterSnapshot snapshot = cluster.snapshot(Targets.ALL_OFFLINE, Duration.ofSeconds(20));
      restarted.join();
      assertThat(logs(snapshot, 0).get(2).why()).isEmpty();
    }
  }

  @Test
  void address_where_no_broker_answers_is_told_with_its_reason_in_time() throws Exception {
    String protocol = "(security.protocol is PLAINTEXT)";
    assertUnreachable(FakePort.HTTP, protocol);
    assertUnreachable(FakePort.TLS, protocol);
    assertUnreachable(FakePort.RESETS, protocol);
    assertUnreachable(FakePort.SILENT, "no response within 5 s");
    assertUnreachable(
        FakePort.says(new byte[] {0, 0, 0, 8, 0x7f, 0, 0, 1, 2, 3, 4, 5}), "cannot be parsed");
  }

  @Test
  void closed_port_behind_a_tunnel_is_told_apart_from_a_failed_login() throws Exception {
    assertThat(resultThrough(Shells.PLAIN)).isEqualTo(ClusterException.Result.REFUSED);
    assertThat(resultThrough("sh -c 'echo bastion: Connection refused >&2'"))
        .isEqualTo(ClusterException.Result.NO_CONNECTION);
  }

  private static ClusterException.Result resultThrough(String command) throws Exception {
    Properties properties = new Properties();
    properties.setProperty("bootstrap.servers", "127.0.0.1:" + FakePort.refusing());
    try (Tunnel tunnel = new Tunnel(ShellCommand.parse(command), 0)) {
      tunnel.attachTo(properties);
      try (KafkaCluster cluster =
          KafkaCluster.open(properties, Optional.empty(), Clock.systemUTC())) {
        ClusterException failure =
            catchThrowableOfType(
                ClusterException.class, () -> cluster.snapshot(Targets.ALL_OFFLINE, LIMIT));
        assertThat(failure.getMessage()).doesNotContain("/dev/tcp");
        return failure.attempts().get(0).result();
      }
    }
  }

  private void assertUnreachable(Listener listener, String clause) throws Exception {
    ports.remove(1);
    broker(1, listener);
    long began = System.nanoTime();
    try (KafkaCluster cluster = cluster(1)) {
      assertThatThrownBy(() -> cluster.snapshot(Targets.ALL_OFFLINE, LIMIT))
          .isInstanceOf(ClusterException.class)
          .hasMessageStartingWith("no broker could be reached: 127.0.0.1:" + ports.get(1))
          .hasMessageContaining(clause);
    }
    assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(LIMIT.multipliedBy(2));
  }

  // The controller.

  private FakeBroker electing(Errors error) {
    PartitionResult result = new PartitionResult().setPartitionId(0).setErrorCode(error.code());
    return healthy()
        .on(
            ApiKeys.ELECT_LEADERS,
            ElectLeadersRequest.class,
            request ->
                new ElectLeadersResponseData()
                    .setReplicaElectionResults(
                        List.of(
                            new ReplicaElectionResult()
                                .setTopic("foo")
                                .setPartitionResult(List.of(result)))));
  }

  private Answer elect() throws InterruptedException {
    try (KafkaCluster cluster = cluster(1)) {
      return cluster.electUnclean(Set.of(FOO)).get(FOO);
    }
  }

  @Test
  void election_goes_to_the_controller_that_the_metadata_names() throws Exception {
    FakeBroker other = electing(Errors.NOT_CONTROLLER);
    broker(1, other);
    broker(2, electing(Errors.NONE));
    controller = 2;
    assertThat(elect()).isEqualTo(Answer.DONE);
    assertThat(other.heard).doesNotContain(ApiKeys.ELECT_LEADERS);
  }

  @Test
  void election_goes_to_another_broker_where_the_named_one_refuses_or_is_frozen() throws Exception {
    broker(1, electing(Errors.NONE));
    controller = 2;
    ports.put(2, FakePort.refusing());
    assertThat(elect()).isEqualTo(Answer.DONE);
    // Another process may have taken the refusing port meanwhile.
    ports.remove(2);
    broker(2, FakePort.SILENT);
    assertThat(elect()).isEqualTo(Answer.DONE);
  }

  @Test
  void election_that_takes_long_is_sent_to_nobody_else_meanwhile() throws Exception {
    FakeBroker other = electing(Errors.NOT_CONTROLLER);
    broker(1, other);
    FakeBroker slow = electing(Errors.NONE);
    slow.pause = Duration.ofSeconds(3);
    broker(2, slow);
    controller = 2;
    assertThat(elect()).isEqualTo(Answer.DONE);
    assertThat(other.heard).doesNotContain(ApiKeys.ELECT_LEADERS);
  }

  @Test
  void election_whose_answer_was_lost_is_unknown_and_sent_to_nobody_else() throws Exception {
    FakeBroker other = electing(Errors.NONE);
    broker(1, other);
    broker(2, healthy().on(ApiKeys.ELECT_LEADERS, ElectLeadersRequest.class, request -> null));
    controller = 2;
    assertThat(elect().status()).isEqualTo(Status.UNKNOWN);
    assertThat(other.heard).doesNotContain(ApiKeys.ELECT_LEADERS);
  }

  @Test
  void answers_of_the_controller_tell_what_may_be_sent_again() throws Exception {
    Map<Errors, Status> expected =
        Map.of(
            Errors.ELECTION_NOT_NEEDED, Status.NOT_NEEDED,
            Errors.NOT_CONTROLLER, Status.NOT_TAKEN,
            Errors.POLICY_VIOLATION, Status.TOO_LARGE,
            Errors.REQUEST_TIMED_OUT, Status.UNKNOWN,
            Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, Status.REFUSED);
    for (Map.Entry<Errors, Status> one : expected.entrySet()) {
      ports.clear();
      broker(1, electing(one.getKey()));
      assertThat(elect()).isEqualTo(new Answer(one.getValue(), one.getKey().name(), ""));
    }
  }

  // The client.

  @Test
  void interrupt_ends_the_wait_for_a_silent_broker_at_once() throws Exception {
    broker(1, FakePort.SILENT);
    try (KafkaCluster cluster = cluster(1)) {
      Thread.currentThread().interrupt();
      long began = System.nanoTime();
      assertThatThrownBy(() -> cluster.snapshot(Targets.ALL_OFFLINE, Duration.ofSeconds(60)))
          .isInstanceOf(InterruptedException.class);
      assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(10));
    }
  }

  @Test
  void password_in_a_malformed_login_is_not_quoted() {
    Properties properties = new Properties();
    properties.setProperty("bootstrap.servers", "127.0.0.1:9092");
    properties.setProperty("security.protocol", "SASL_PLAINTEXT");
    properties.setProperty("sasl.mechanism", "PLAIN");
    properties.setProperty("sasl.jaas.config", "PlainLoginModule s3cret;");
    assertThatThrownBy(() -> KafkaCluster.open(properties, Optional.empty(), Clock.systemUTC()))
        .isInstanceOf(ClusterException.class)
        .hasMessage("the client properties cannot be used: sasl.jaas.config is malformed");
  }

  @Test
  void every_address_of_a_bootstrap_name_is_tried_and_the_name_may_vanish_later() throws Exception {
    broker(1, withController());
    Properties properties = new Properties();
    properties.setProperty("bootstrap.servers", "localhost:" + ports.get(1));
    AtomicBoolean resolves = new AtomicBoolean(true);
    ClientSettings settings =
        new ClientSettings(
            properties,
            host -> {
              if (!resolves.get()) {
                throw new UnknownHostException(host);
              }
              return new InetAddress[] {
                InetAddress.getByName("127.0.0.2"),
                InetAddress.getByName("127.0.0.3"),
                InetAddress.getByName("127.0.0.1")
              };
            });
    for (boolean known : List.of(true, false)) {
      resolves.set(known);
      try (KafkaCluster cluster =
          new KafkaCluster(settings, Optional.empty(), BrokerDisks.none(), Clock.systemUTC())) {
        assertThat(cluster.leaders(Set.of(FOO), LIMIT.multipliedBy(4))).containsKey(FOO);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SECURITY_DISABLED", "NONE", "CLUSTER_AUTHORIZATION_FAILED"})
  void only_a_missing_authorizer_rules_out_hidden_topics_without_the_log_dirs(Errors answer)
      throws Exception {
    broker(
        1,
        withController()
            .on(
                ApiKeys.DESCRIBE_ACLS,
                DescribeAclsRequest.class,
                request -> new DescribeAclsResponseData().setErrorCode(answer.code())));
    try (KafkaCluster cluster = cluster(1)) {
      assertThat(
              cluster.snapshot(Targets.ALL_OFFLINE, LIMIT).has(MissingEvidence.Kind.HIDDEN_TOPICS))
          .isEqualTo(answer != Errors.SECURITY_DISABLED);
    }
  }

  @Test
  void admin_calls_follow_the_cluster_when_all_its_live_brokers_change() throws Exception {
    broker(2, healthy());
    Node gone = new Node(1, "127.0.0.1", FakePort.refusing());
    Properties properties = new Properties();
    properties.setProperty("bootstrap.servers", BrokerClient.address(gone));
    ClientSettings settings = new ClientSettings(properties);
    try (BrokerClient brokers = new BrokerClient(settings);
        AdminCalls calls = new AdminCalls(settings, brokers)) {
      brokers.live(List.of(gone));
      assertThat(calls.admin()).isSameAs(calls.admin());
      brokers.live(List.of(new Node(2, "127.0.0.1", ports.get(2))));
      assertThat(calls.admin().listTopics().names().get()).containsExactly("foo");
    }
  }

  @Test
  void cancellation_whose_answer_was_lost_is_unknown_and_not_sent_again() throws Exception {
    List<Optional<List<Integer>>> asked = new CopyOnWriteArrayList<>();
    broker(
        1,
        healthy()
            .on(
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                AlterPartitionReassignmentsRequest.class,
                request -> {
                  asked.add(
                      Optional.ofNullable(
                          request.data().topics().get(0).partitions().get(0).replicas()));
                  return null;
                }));
    try (KafkaCluster cluster = cluster(1)) {
      assertThat(cluster.cancel(Set.of(FOO)).get(FOO).status()).isEqualTo(Status.UNKNOWN);
      assertThat(asked).containsExactly(Optional.empty());
    }
  }

  @Test
  void fencing_is_one_request_although_the_coordinator_asks_for_another() throws Exception {
    FakeBroker coordinator =
        healthy()
            .on(
                ApiKeys.FIND_COORDINATOR,
                AbstractRequest.class,
                any ->
                    new FindCoordinatorResponseData()
                        .setCoordinators(
                            List.of(
                                new FindCoordinatorResponseData.Coordinator()
                                    .setKey("t")
                                    .setNodeId(1)
                                    .setHost("127.0.0.1")
                                    .setPort(ports.get(1)))))
            .on(
                ApiKeys.INIT_PRODUCER_ID,
                AbstractRequest.class,
                request ->
                    request.getErrorResponse(Errors.CONCURRENT_TRANSACTIONS.exception()).data());
    broker(1, coordinator);
    try (KafkaCluster cluster = cluster(1)) {
      assertThat(cluster.repairs().fence("t", Duration.ofSeconds(3)).status())
          .isEqualTo(Status.UNKNOWN);
    }
    assertThat(coordinator.heard).containsOnlyOnce(ApiKeys.INIT_PRODUCER_ID);
  }

  @ParameterizedTest
  @CsvSource({"1, ONLINE", "100, LOG_DIR_OFFLINE"})
  void a_broker_that_is_unfenced_during_a_metadata_response_has_no_failed_directory(
      int answersAsOffline, Replica.State state) throws Exception {
    AtomicInteger left = new AtomicInteger(answersAsOffline);
    broker(
        1,
        healthy()
            .on(
                ApiKeys.METADATA,
                MetadataRequest.class,
                request -> {
                  MetadataResponseData metadata = metadata();
                  if (left.getAndDecrement() > 0) {
                    metadata
                        .topics()
                        .forEach(topic ->
                            topic
                                .partitions()
                                .forEach(partition -> partition.setOfflineReplicas(List.of(1))));
                  }
                  return metadata;
                }));

    try (KafkaCluster cluster = cluster(1)) {
      PartitionState read = cluster.snapshot(Targets.ALL_OFFLINE, LIMIT).partitions().get(0);

      assertThat(read.replica(1).orElseThrow().state()).isEqualTo(state);
    }
  }
}
