package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/**
 * The repairs of a real cluster. It has its own connections, so that it never delays an election.
 */
final class KafkaRepairs implements ClusterRepairs, AutoCloseable {
  private final Cluster cluster;
  private final BrokerClient known;
  private final BrokerClient brokers;
  private final HiddenTopics hiddenTopics;
  private final AdminCalls calls;

  /**
   * @param known the cluster's own client, which tracks the live brokers
   */
  KafkaRepairs(
      Cluster cluster, ClientSettings settings, BrokerClient known, HiddenTopics hiddenTopics) {
    this.cluster = cluster;
    this.known = known;
    this.hiddenTopics = hiddenTopics;
    brokers = new BrokerClient(settings);
    calls = new AdminCalls(settings, known);
  }

  @Override
  public ClusterHealth health(Duration timeLimit) throws InterruptedException {
    HealthReader reader = new HealthReader(cluster, brokers, known::candidates, timeLimit);
    ClusterHealth health = reader.assignments(Optional.empty());
    ClusterSnapshot seen = health.cluster();
    var metadata =
        new MetadataReader.ClusterMetadata(
            seen.clusterId(),
            -1,
            seen.brokers().stream().collect(Collectors.toMap(Broker::id, one -> one)),
            seen.totalPartitions(),
            List.of(),
            health.partitions().keySet().stream()
                .map(TopicPartition::topic)
                .collect(Collectors.toSet()),
            List.of(),
            known.candidates().get(0),
            leader -> List.of());
    // Before the leaders are read: its short time limit must not run while they are busy with that.
    Optional<Gap> hidden =
        seen.gaps().isEmpty()
            ? hiddenTopics.gap(metadata, /* renew= */ false).join()
            : Optional.empty();
    return reader.withLeaders(health, hidden);
  }

  @Override
  public ClusterHealth assignments(Set<String> topics, Duration timeLimit)
      throws InterruptedException {
    return new HealthReader(cluster, brokers, known::candidates, timeLimit)
        .assignments(Optional.of(topics));
  }

  @Override
  public Map<String, Integer> minIsr(Set<String> topics, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return known.askAny(broker -> new LeaderReader(broker, deadline).minIsr(topics), deadline);
  }

  @Override
  public ConsumerGroups groups(ClusterHealth health, Duration timeLimit)
      throws InterruptedException {
    return new GroupReader(new Leaders(brokers, health), calls, timeLimit).read();
  }

  @Override
  public Map<TopicPartition, LeaderLog> logs(
      ClusterHealth health, Map<TopicPartition, Set<Integer>> epochs, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    Map<TopicPartition, LeaderLog> logs = new HashMap<>();
    new Leaders(brokers, health)
        .ask(
            epochs.keySet(),
            (broker, led) -> new LeaderReader(broker, deadline).logs(led, epochs),
            deadline)
        .forEach(reply -> reply.value().asOptional().ifPresent(logs::putAll));
    return logs;
  }

  @Override
  public OpenTransactions transactions(
      ClusterHealth health, Set<TopicPartition> partitions, Duration timeLimit)
      throws InterruptedException {
    return new TransactionReader(new Leaders(brokers, health), timeLimit).read(partitions);
  }

  @Override
  public Map<Integer, DiskUsage> disks(
      ClusterHealth health, Set<TopicPartition> partitions, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    Map<Integer, List<TopicPartition>> held = new HashMap<>();
    for (PartitionHealth one : health.where(one -> partitions.contains(one.id()))) {
      one.replicas()
          .forEach(id -> held.computeIfAbsent(id, any -> new ArrayList<>()).add(one.id()));
    }
    Map<Integer, DiskUsage> disks = new TreeMap<>();
    brokers
        .askAll(
            new Leaders(brokers, health).nodes(),
            id ->
                broker ->
                    BrokerStorage.readByName(broker, held.getOrDefault(id, List.of()), deadline),
            deadline)
        .forEach(
            (id, answer) ->
                answer
                    .asOptional()
                    .ifPresent(
                        storage ->
                            disks.put(
                                id,
                                new DiskUsage(
                                    storage.directories(),
                                    storage.replicas().entrySet().stream()
                                        .collect(
                                            Collectors.toMap(
                                                Map.Entry::getKey,
                                                one -> one.getValue().sizeBytes()))))));
    return disks;
  }

  @Override
  public Map<SettingKey, Observed<Optional<String>>> settings(
      Set<SettingKey> keys, Duration timeLimit) throws InterruptedException {
    return new DynamicSettings(calls, timeLimit).read(keys);
  }

  @Override
  public Map<SettingKey, Answer> configure(
      Map<SettingKey, Optional<String>> values, Duration timeLimit) throws InterruptedException {
    return new DynamicSettings(calls, timeLimit).write(values);
  }

  @Override
  public Answer commit(String group, Map<TopicPartition, GroupCommit> offsets, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    var wanted =
        offsets.entrySet().stream()
            .collect(
                Collectors.toMap(
                    one -> AdminCalls.toKafka(one.getKey()),
                    one ->
                        new OffsetAndMetadata(one.getValue().offset(), one.getValue().metadata())));
    return AdminCalls.answer(
        calls
            .admin()
            .alterConsumerGroupOffsets(
                group,
                wanted,
                new AlterConsumerGroupOffsetsOptions().timeoutMs(AdminCalls.millis(deadline)))
            .all(),
        "READ permission on the group or its topics",
        deadline);
  }

  @Override
  public Answer abort(ClusterHealth health, OpenTransaction transaction, Duration timeLimit)
      throws InterruptedException {
    TopicPartition id = transaction.id();
    Node leader =
        new Leaders(brokers, health)
            .nodes()
            .get(health.partition(id).map(PartitionHealth::leader).orElse(-1));
    if (leader == null) {
      return new Answer(
          Answer.Status.NOT_TAKEN, Errors.LEADER_NOT_AVAILABLE.name(), "no leader responds");
    }
    // The coordinator epoch is -1 until a producer's first marker.
    var marker =
        new WritableTxnMarker()
            .setProducerId(transaction.producerId())
            .setProducerEpoch((short) transaction.producerEpoch())
            .setCoordinatorEpoch(Math.max(0, transaction.coordinatorEpoch()))
            .setTransactionResult(false)
            .setTopics(
                List.of(
                    new WritableTxnMarkerTopic()
                        .setName(id.topic())
                        .setPartitionIndexes(List.of(id.partition()))));
    var request =
        new WriteTxnMarkersRequest.Builder(
            new WriteTxnMarkersRequestData().setMarkers(List.of(marker)));
    Deadline deadline = Deadline.after(timeLimit);
    return sendOnce(
        leader,
        broker ->
            broker
                .send(request, WriteTxnMarkersResponse.class, deadline)
                .errorCounts()
                .keySet()
                .iterator()
                .next(),
        error ->
            error == Errors.CLUSTER_AUTHORIZATION_FAILED
                ? "missing ALTER permission on the cluster (CLUSTER_ACTION before Kafka 3.8)"
                : "",
        deadline);
  }

  /** Not by the admin client: its second request would fence a producer that has just restarted. */
  @Override
  public Answer fence(String transactionalId, Duration timeLimit) throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    var find =
        new FindCoordinatorRequest.Builder(
            new FindCoordinatorRequestData()
                .setKeyType(FindCoordinatorRequest.CoordinatorType.TRANSACTION.id())
                .setKey(transactionalId));
    var found =
        known.askAny(
            broker ->
                broker.send(find, FindCoordinatorResponse.class, deadline).coordinators().get(0),
            deadline);
    Errors lookup = Errors.forCode(found.errorCode());
    if (lookup != Errors.NONE) {
      return new Answer(Answer.Status.NOT_TAKEN, lookup.name(), fenceHint(lookup));
    }
    var request =
        new InitProducerIdRequest.Builder(
            new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs((int) timeLimit.toMillis()));
    return sendOnce(
        new Node(found.nodeId(), found.host(), found.port()),
        broker -> broker.send(request, InitProducerIdResponse.class, deadline).error(),
        KafkaRepairs::fenceHint,
        deadline);
  }

  private static String fenceHint(Errors error) {
    return error == Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
        ? "missing WRITE permission on the transactional ID"
        : "";
  }

  private Answer sendOnce(
      Node node,
      BrokerClient.Conversation<Errors> request,
      Function<Errors, String> hint,
      Deadline deadline)
      throws InterruptedException {
    Observed<Errors> answer = BrokerClient.await(brokers.ask(node, request), deadline);
    return answer
        .asOptional()
        .map(error -> ErrorCodes.ofBroker(error, hint.apply(error)))
        .orElseGet(() -> Answer.lost(answer.why().orElseThrow().detail()));
  }

  @Override
  public void close() {
    calls.close();
    brokers.close();
  }
}
