package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Leadership;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.kafka.MetadataReader.ClusterMetadata;
import dev.kafkarecovery.node.CopiedGaps;
import dev.kafkarecovery.node.disk.BrokerDisks;
import java.nio.channels.spi.SelectorProvider;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** A real cluster, over the protocol of released brokers and, where there are any, add-ons. */
public final class KafkaCluster implements Cluster {

  private static final Duration METADATA_LIMIT = Duration.ofSeconds(5);

  private final ClientSettings settings;
  private final BrokerClient brokers;
  private final CachedRead<List<PartitionHealth>, Map<TopicPartition, List<Integer>>> lastLeaders =
      new CachedRead<>();

  /** Elections can take long, and must not hold up what is read meanwhile. */
  private final BrokerClient controllerBrokers;

  private final ControllerClient controller;
  private final SnapshotReader snapshots;
  private final KafkaRepairs repairs;
  private final BrokerDisks disks;
  private final TrimmedLogs trimmedLogs = new TrimmedLogs(this);
  private final CopiedGaps copiedGaps = new CopiedGaps(this);

  private volatile Map<Integer, Node> live = Map.of();
  private volatile int controllerId = -1;
  private volatile Optional<Node> source = Optional.empty();

  KafkaCluster(ClientSettings settings, Optional<AddOns> addOns, BrokerDisks disks, Clock clock) {

    this.disks = disks;
    this.settings = settings;
    brokers = new BrokerClient(settings);
    controllerBrokers = new BrokerClient(settings);
    controller = new ControllerClient(controllerBrokers, this::controllerRoute);
    snapshots =
        new SnapshotReader(
            settings,
            brokers,
            controllerBrokers,
            controller,
            addOns.map(AddOnClient::new),
            disks,
            clock,
            this::remember);
    repairs = new KafkaRepairs(this, settings, brokers, snapshots.hiddenTopics());
  }

  /**
   * Initializes the classes that the first request needs, which another thread can do in advance.
   */
  public static synchronized void prepare() {
    var unused =
        List.of(
            SettingNames.CLIENT,
            ApiKeys.METADATA,
            Errors.NONE,
            SelectorProvider.provider(),
            new ApiVersionsRequest.Builder());
  }

  /**
   * Prepares connections; connects to nothing yet.
   *
   * @param properties client properties as for Kafka's own tools, with {@code bootstrap.servers}
   * @param addOns the brokers' add-ons, asked about logs of brokers that do not serve yet
   * @param disks read in place of brokers that are stopped
   * @throws ClusterException for properties that cannot be used
   */
  public static KafkaCluster open(
      Properties properties, Optional<AddOns> addOns, BrokerDisks disks, Clock clock) {
    // Waits for that thread: two that initialize the same classes can deadlock.
    prepare();
    ClientSettings settings = new ClientSettings(properties);
    settings.bootstrapNodes();
    return new KafkaCluster(settings, addOns, disks, clock);
  }

  /** The same without disks. */
  public static KafkaCluster open(Properties properties, Optional<AddOns> addOns, Clock clock) {
    return open(properties, addOns, BrokerDisks.none(), clock);
  }

  @Override
  public ClusterSnapshot snapshot(Targets targets, Duration timeLimit) throws InterruptedException {
    ClusterSnapshot snapshot = snapshots.read(targets, timeLimit);
    List<PartitionState> cleared = withoutCopiedGaps(snapshot.partitions());
    return snapshot.with(trimmedLogs.mark(cleared, topicPolicies(), snapshot.takenAt()));
  }

  @Override
  public List<PartitionState> withoutCopiedGaps(List<PartitionState> partitions)
      throws InterruptedException {
    return copiedGaps.clear(partitions, topicPolicies());
  }

  @Override
  public void enforce(Duration timeLimit) {
    snapshots.enforce(timeLimit);
  }

  @Override
  public Map<String, TopicPolicy> topicPolicies() {
    return snapshots.topicPolicies();
  }

  @Override
  public String clusterId(Duration timeLimit) throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return String.valueOf(
        brokers
            .askAny(
                broker -> new MetadataReader(broker, deadline).metadata(Optional.of(Set.of())),
                deadline)
            .clusterId());
  }

  private void remember(ClusterMetadata metadata) {
    source = Optional.of(metadata.source());
    live = metadata.liveNodes();
    controllerId = metadata.controller();
    brokers.live(List.copyOf(live.values()));
    controllerBrokers.live(List.copyOf(live.values()));
  }

  /** The controller that the metadata names, then the others. */
  private List<Node> controllerRoute() throws InterruptedException {
    if (live.isEmpty()) {
      Deadline deadline = Deadline.after(METADATA_LIMIT);
      Targets nothing = Targets.of(Set.of());
      remember(
          brokers.askAny(broker -> new MetadataReader(broker, deadline).read(nothing), deadline));
    }
    Map<Integer, Node> known = new TreeMap<>(live);
    List<Node> route = new ArrayList<>();
    Optional.ofNullable(known.remove(controllerId)).ifPresent(route::add);
    route.addAll(known.values());
    // Behind a port-forward only the bootstrap address answers.
    source
        .filter(node ->
            route.stream().map(BrokerClient::address).noneMatch(BrokerClient.address(node)::equals))
        .ifPresent(route::add);
    return controllerBrokers.reachableFirst(route);
  }

  @Override
  public Map<TopicPartition, Leadership> leaders(Set<TopicPartition> partitions, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return brokers.askAny(
        broker -> new MetadataReader(broker, deadline).leaders(partitions), deadline);
  }

  @Override
  public Map<TopicPartition, List<Integer>> lastKnownLeaders(
      List<PartitionHealth> offline, Duration timeLimit) throws InterruptedException {
    Map<TopicPartition, List<Integer>> leaders = lastLeaders.get(offline).orElse(null);
    if (leaders == null) {
      Deadline deadline = Deadline.after(timeLimit);
      leaders =
          brokers.askAny(
              broker -> new MetadataReader(broker, deadline).lastKnownLeaders(), deadline);
      lastLeaders.put(offline, leaders);
    }
    return leaders;
  }

  @Override
  public Map<TopicPartition, Integer> offline(Duration timeLimit) throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return brokers.askAny(broker -> new MetadataReader(broker, deadline).offlineEpochs(), deadline);
  }

  @Override
  public Set<TopicPartition> assignedTo(int node, Duration timeLimit) throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return brokers.askAny(
        broker -> new MetadataReader(broker, deadline).assignedTo(node), deadline);
  }

  @Override
  public boolean deniesChanges(Duration timeLimit) throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return brokers.askAny(
        broker -> !new PermissionReader(broker, deadline).permits(AclOperation.ALTER), deadline);
  }

  @Override
  public Set<TopicPartition> served(Map<TopicPartition, Integer> leaders, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
    leaders.forEach(
        (id, leader) -> byLeader.computeIfAbsent(leader, any -> new ArrayList<>()).add(id));
    Map<Integer, Node> nodes = new TreeMap<>(live);
    nodes.keySet().retainAll(byLeader.keySet());
    var answers =
        brokers.askAll(
            nodes,
            id ->
                broker ->
                    new ReplicaFetcher(broker, deadline)
                        .offsets(
                            byLeader.getOrDefault(id, List.of()),
                            ListOffsetsRequest.CONSUMER_REPLICA_ID,
                            // Where fewer than min.insync.replicas are in sync, a leader has no
                            // latest offset for consumers (docs/contributing/kafka-facts.md).
                            ListOffsetsRequest.EARLIEST_TIMESTAMP),
            deadline);
    Set<TopicPartition> served = new HashSet<>();
    for (var answer : answers.values()) {
      for (var offset : answer.asOptional().orElse(Map.of()).entrySet()) {
        if (offset.getValue().isKnown()) {
          served.add(offset.getKey());
        }
      }
    }
    return served;
  }

  @Override
  public Observed<Map<TopicPartition, Reassignment>> reassignments(
      Set<TopicPartition> partitions, Duration timeLimit) throws InterruptedException {
    return controller
        .reassignments(Optional.empty(), partitions, Deadline.after(timeLimit))
        .inFlight();
  }

  @Override
  public Map<TopicPartition, Answer> assign(Map<TopicPartition, List<Integer>> orders)
      throws InterruptedException {
    Map<TopicPartition, Answer> answers = controller.assign(orders);
    if (answers.values().stream().anyMatch(answer -> answer.status() == Answer.Status.REFUSED)) {
      snapshots.forgetRules();
    }
    return answers;
  }

  @Override
  public Map<TopicPartition, Answer> cancel(Set<TopicPartition> partitions)
      throws InterruptedException {
    return controller.cancel(partitions);
  }

  @Override
  public Map<TopicPartition, Answer> electUnclean(Set<TopicPartition> partitions)
      throws InterruptedException {
    return controller.elect(partitions);
  }

  @Override
  public AffectedClients dependents(Collection<PartitionState> partitions, Duration timeLimit)
      throws InterruptedException {
    return partitions.isEmpty()
        ? AffectedClients.NONE
        : DependentsReader.read(repairs, brokers, partitions, timeLimit);
  }

  @Override
  public ClusterRepairs repairs() {
    return repairs;
  }

  @Override
  public Observed<LogChunk> readLog(
      TopicPartition partition,
      String topicId,
      int broker,
      long offset,
      int maxBytes,
      Duration timeLimit)
      throws InterruptedException {
    Node node = live.get(broker);
    if (node == null || disks.failed().holds(broker, partition)) {
      return disks.readLog(partition, topicId, broker, offset, maxBytes, timeLimit);
    }
    Deadline deadline = Deadline.after(timeLimit);
    return BrokerClient.await(
            brokers.ask(
                node,
                connection ->
                    new ReplicaFetcher(connection, deadline)
                        .chunk(partition, topicId, offset, maxBytes)),
            deadline)
        .flatMap(chunk -> chunk);
  }

  @Override
  public TopicClient topicClient() {
    return new KafkaTopicClient(settings, requestTimeout());
  }

  @Override
  public TopicClient topicClient(Duration timeLimit) {
    return new KafkaTopicClient(settings, Collections.min(List.of(timeLimit, requestTimeout())));
  }

  private Duration requestTimeout() {
    return Duration.ofMillis(settings.config().getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG));
  }

  @Override
  public Set<String> notResponding(Duration time) {
    Set<String> silent = brokers.notResponding(time);
    silent.addAll(controllerBrokers.notResponding(time));
    return silent;
  }

  @Override
  public void close() {
    brokers.close();
    controllerBrokers.close();
    snapshots.close();
    repairs.close();
  }
}
