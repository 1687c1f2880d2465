package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.BootstrapClusters;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.LogRange;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TieredReplicas;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.AlterShareGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * The repairs of a real cluster. It has its own connections, so that it never delays an election.
 */
final class KafkaRepairs implements ClusterRepairs, AutoCloseable {
  private final Cluster cluster;
  private final BrokerClient known;
  private final BrokerClient brokers;
  private final HiddenTopics hiddenTopics;
  private final AdminCalls calls;
  private final BootstrapComparison bootstrap;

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
    bootstrap = new BootstrapComparison(settings);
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
            seen.brokers().stream().collect(Collectors.toMap(Broker::id, broker -> broker)),
            seen.totalPartitions(),
            List.of(),
            health.partitions().keySet().stream()
                .map(TopicPartition::topic)
                .collect(Collectors.toSet()),
            List.of(),
            known.candidates().get(0),
            leader -> List.of());
    // Before the leaders are read: its short time limit must not run while they are busy with that.
    Optional<MissingEvidence> hidden =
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
  public ClusterHealth assignments(Duration timeLimit) throws InterruptedException {
    return new HealthReader(cluster, brokers, known::candidates, timeLimit)
        .assignments(Optional.empty());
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
    return new GroupReader(new Leaders(brokers, health), timeLimit).read();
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
            (broker, led) ->
                new LeaderLogReader(broker, health.partitions(), deadline).logs(led, epochs),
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
  public boolean maySkipMarkers(ClusterHealth health, Duration timeLimit)
      throws InterruptedException {
    return new TransactionReader(new Leaders(brokers, health), timeLimit).maySkipMarkers();
  }

  @Override
  public Map<Integer, DiskUsage> disks(
      ClusterHealth health, Set<TopicPartition> partitions, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    Map<Integer, List<TopicPartition>> held = new HashMap<>();
    for (PartitionHealth partition :
        health.where(partition -> partitions.contains(partition.id()))) {
      partition
          .replicas()
          .forEach(id -> held.computeIfAbsent(id, any -> new ArrayList<>()).add(partition.id()));
    }
    return usage(
        health,
        id ->
            broker -> BrokerStorage.readByName(broker, held.getOrDefault(id, List.of()), deadline),
        deadline);
  }

  @Override
  public Map<Integer, DiskUsage> disks(ClusterHealth health, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return usage(health, id -> broker -> BrokerStorage.readAll(broker, deadline), deadline);
  }

  private Map<Integer, DiskUsage> usage(
      ClusterHealth health,
      IntFunction<BrokerClient.Conversation<BrokerStorage>> question,
      Deadline deadline)
      throws InterruptedException {
    Map<Integer, DiskUsage> disks = new TreeMap<>();
    brokers
        .askAll(new Leaders(brokers, health).nodes(), question, deadline)
        .forEach((id, answer) ->
            answer.asOptional().ifPresent(storage -> disks.put(id, storage.usage())));
    return disks;
  }

  @Override
  public Map<Integer, Map<TopicPartition, Observed<Long>>> logEnds(
      ClusterHealth health, Map<Integer, List<TopicPartition>> replicas, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return askEach(
        health,
        replicas,
        (fetcher, ids) ->
            fetcher.offsets(
                ids, RawRequests.DEBUGGING_REPLICA, ListOffsetsRequest.LATEST_TIMESTAMP),
        deadline);
  }

  @Override
  public Map<Integer, Map<TopicPartition, OffsetSet>> notTruncated(
      ClusterHealth health,
      Map<Integer, Map<TopicPartition, OffsetSet>> records,
      Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return askEach(
        health,
        records,
        (fetcher, dropped) ->
            new TruncationReader(fetcher, id -> health.partition(id).orElseThrow().topicId())
                .notTruncated(dropped),
        deadline);
  }

  private interface ReplicaQuestion<S, A> {
    A ask(ReplicaFetcher fetcher, S subject) throws BrokerException, InterruptedException;
  }

  /** Asks each live broker about its own subject; leaves out those that do not answer. */
  private <S, A> Map<Integer, A> askEach(
      ClusterHealth health,
      Map<Integer, S> subjects,
      ReplicaQuestion<S, A> question,
      Deadline deadline)
      throws InterruptedException {
    Map<Integer, Node> nodes = new Leaders(brokers, health).nodes();
    nodes.keySet().retainAll(subjects.keySet());
    Map<Integer, A> answers = new HashMap<>();
    brokers
        .<A>askAll(
            nodes,
            id ->
                broker ->
                    question.ask(
                        new ReplicaFetcher(broker, deadline),
                        Objects.requireNonNull(subjects.get(id))),
            deadline)
        .forEach((id, answer) -> answer.asOptional().ifPresent(found -> answers.put(id, found)));
    return answers;
  }

  @Override
  public List<BatchCheck> batches(
      ClusterHealth health,
      int replica,
      Map<TopicPartition, Set<Long>> offsets,
      long mostBytes,
      Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    Leaders leaders = new Leaders(brokers, health);
    AtomicLong budget = new AtomicLong(mostBytes);
    Leaders.Question<List<BatchCheck>> question =
        (broker, ids) -> new BatchReader(broker, health, budget, deadline).check(ids, offsets);
    if (replica < 0) {
      return leaders.ask(offsets.keySet(), question, deadline).stream()
          .flatMap(reply -> reply.value().asOptional().orElse(List.of()).stream())
          .toList();
    }
    Node node = leaders.nodes().get(replica);
    return node == null
        ? List.of()
        : BrokerClient.await(
                brokers.ask(node, broker -> question.ask(broker, List.copyOf(offsets.keySet()))),
                deadline)
            .asOptional()
            .orElse(List.of());
  }

  @Override
  public Map<TopicPartition, OptionalLong> firstCorruptBatches(
      ClusterHealth health, Map<TopicPartition, LogRange> logs, long mostBytes, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    AtomicLong budget = new AtomicLong(mostBytes);
    Leaders.Question<Map<TopicPartition, OptionalLong>> question =
        (broker, ids) -> new BatchReader(broker, health, budget, deadline).firstCorrupt(ids, logs);
    Map<TopicPartition, OptionalLong> corrupt = new HashMap<>();
    try {
      for (var reply : new Leaders(brokers, health).ask(logs.keySet(), question, deadline)) {
        reply.value().asOptional().ifPresent(corrupt::putAll);
      }
    } finally {
      // After an interrupt, the brokers' threads must not read on for nobody.
      budget.set(0);
    }
    return corrupt;
  }

  @Override
  public TieredReplicas tieredReplicas(ClusterHealth health, Duration timeLimit)
      throws InterruptedException {
    return new TieredReplicaReader(new Leaders(brokers, health), timeLimit).read();
  }

  @Override
  public BootstrapClusters bootstrapClusters(ClusterHealth health, Duration timeLimit)
      throws InterruptedException {
    Set<String> serving =
        health.cluster().brokers().stream()
            .filter(broker -> broker.serving() && !health.silent().contains(broker.id()))
            .map(Broker::address)
            .collect(Collectors.toSet());
    return bootstrap.compare(serving, timeLimit);
  }

  @Override
  public Observed<List<MissingTopic>> uncreatable(
      ClusterHealth health, Set<String> topics, Duration timeLimit) throws InterruptedException {
    return new InternalTopics(new Leaders(brokers, health), calls, Deadline.after(timeLimit))
        .uncreatable(topics);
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
  public Answer commit(
      String group, boolean share, Map<TopicPartition, GroupCommit> offsets, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    String permission = "READ permission on the group or its topics";
    var admin = calls.admin();
    if (share) {
      Map<org.apache.kafka.common.TopicPartition, Long> starts = new HashMap<>();
      offsets.forEach((id, commit) -> starts.put(AdminCalls.toKafka(id), commit.offset()));
      var options = new AlterShareGroupOffsetsOptions().timeoutMs(AdminCalls.millis(deadline));
      return AdminCalls.answer(
          admin.alterShareGroupOffsets(group, starts, options).all(), permission, deadline);
    }
    Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
    offsets.forEach((id, commit) ->
        commits.put(
            AdminCalls.toKafka(id), new OffsetAndMetadata(commit.offset(), commit.metadata())));
    var options = new AlterConsumerGroupOffsetsOptions().timeoutMs(AdminCalls.millis(deadline));
    return AdminCalls.answer(
        admin.alterConsumerGroupOffsets(group, commits, options).all(), permission, deadline);
  }

  @Override
  public Answer abort(ClusterHealth health, OpenTransaction transaction, Duration timeLimit)
      throws InterruptedException {
    return new TransactionRequests(known, brokers, timeLimit).abort(health, transaction);
  }

  @Override
  public Answer fence(String transactionalId, Duration timeLimit) throws InterruptedException {
    return new TransactionRequests(known, brokers, timeLimit).fence(transactionalId);
  }

  @Override
  public Answer raiseEpoch(ProducerEpochs producer, BooleanSupplier stop, Duration timeLimit)
      throws InterruptedException {
    return new TransactionRequests(known, brokers, timeLimit).raiseEpoch(producer, stop);
  }

  @Override
  public void close() {
    calls.close();
    bootstrap.close();
    brokers.close();
  }
}
