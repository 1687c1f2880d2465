package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ControllerAnswer;
import dev.kafkarecovery.cluster.Dependents;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.Leadership;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.kafka.ControllerClient.Reassignments;
import dev.kafkarecovery.kafka.MetadataReader.ClusterMetadata;
import dev.kafkarecovery.plan.KeepDown;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** A real cluster, over the protocol of released brokers and, where there are any, add-ons. */
public final class KafkaCluster implements Cluster {
  /** A controller that needs longer for a small question is not there. */
  private static final Duration CONTROLLER_LIMIT = Duration.ofSeconds(5);

  private static final Duration METADATA_LIMIT = Duration.ofSeconds(5);

  private static final Duration RULES_LIMIT = Duration.ofSeconds(3);

  private final BrokerClient brokers;

  /** Elections can take long, and must not hold up what is read meanwhile. */
  private final BrokerClient controllerBrokers;

  private final ControllerClient controller;
  private final HiddenTopics hiddenTopics;
  private final TopicSettings topics;
  private final Optional<AddOnClient> addOns;
  private final BrokerDisks disks;
  private final Clock clock;
  private volatile Map<Integer, Node> live = Map.of();
  private volatile int controllerId = -1;

  KafkaCluster(ClientSettings settings, Optional<AddOns> addOns, BrokerDisks disks, Clock clock) {
    this.clock = clock;
    this.addOns = addOns.map(AddOnClient::new);
    this.disks = disks;
    brokers = new BrokerClient(settings);
    controllerBrokers = new BrokerClient(settings);
    controller = new ControllerClient(controllerBrokers, this::controllerRoute);
    hiddenTopics = new HiddenTopics(controllerBrokers);
    topics = new TopicSettings(brokers);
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
    ClientSettings settings = new ClientSettings(properties);
    settings.bootstrapNodes();
    return new KafkaCluster(settings, addOns, disks, clock);
  }

  /** The same without disks. */
  public static KafkaCluster open(Properties properties, Optional<AddOns> addOns, Clock clock) {
    return open(properties, addOns, new BrokerDisks(List.of()), clock);
  }

  @Override
  public ClusterSnapshot snapshot(Targets targets, Duration timeLimit) throws InterruptedException {
    Look first = look(targets, timeLimit);
    // A broker that lost the controller goes on showing what it knew then.
    boolean current = first.way().map(brokers::prefer).orElse(true);
    return current ? first.seen() : look(targets, timeLimit).seen();
  }

  /**
   * What was seen.
   *
   * @param way the broker through which the controller answered; empty if it did not
   */
  private record Look(ClusterSnapshot seen, Optional<Node> way) {}

  private Look look(Targets targets, Duration timeLimit) throws InterruptedException {
    Deadline first = Deadline.after(timeLimit);
    ClusterMetadata metadata =
        brokers.askAny(broker -> new MetadataReader(broker, first).read(targets), first);
    remember(metadata);
    disks.check(metadata.clusterId());
    Instant takenAt = clock.instant();
    Deadline deadline = Deadline.after(timeLimit);
    Set<TopicPartition> offline =
        metadata.partitions().stream()
            .filter(PartitionState::offline)
            .map(PartitionState::id)
            .collect(Collectors.toSet());
    // Beside the logs.
    CompletableFuture<Reassignments> reassignments =
        CompletableFuture.supplyAsync(() -> reassignmentsOrUnknown(offline, deadline));
    CompletableFuture<AssignmentRules> rules =
        reassignments.thenCompose(found -> rules(found.way(), metadata));
    CompletableFuture<Optional<Gap>> hidden =
        targets.listed().isEmpty()
            ? hiddenTopics.gap(metadata, offline.isEmpty())
            : CompletableFuture.completedFuture(Optional.empty());
    ReplicaCollector collector =
        new ReplicaCollector(brokers, metadata.liveNodes(), disks, timeLimit);
    List<PartitionState> wanted = new ArrayList<>(metadata.partitions());
    int listed = wanted.size();
    wanted.addAll(unlisted(targets, timeLimit));
    List<PartitionState> collected = collector.collect(wanted, topics.tiered(wanted));
    List<PartitionState> partitions = collected.subList(0, listed);
    List<Gap> gaps = new ArrayList<>(metadata.gaps());
    gaps.addAll(collector.gaps());
    gaps.addAll(KeepDown.gaps(collected.subList(listed, collected.size())));
    if (addOns.isPresent()) {
      partitions = addOns.get().addLogs(partitions, metadata.brokers(), gaps, CONTROLLER_LIMIT);
    }
    Reassignments found = reassignments.join();
    Observed<Map<TopicPartition, Reassignment>> inFlight = found.inFlight();
    inFlight
        .why()
        .filter(why -> why.reason() != Reason.NOT_AUTHORIZED)
        .ifPresent(why -> gaps.add(new Gap(Gap.Kind.CONTROLLER, "", why.detail())));
    hidden.join().ifPresent(gaps::add);
    ClusterSnapshot seen =
        new ClusterSnapshot(
            metadata.clusterId(),
            takenAt,
            metadata.brokers().values().stream().map(collector::withLogDirs).toList(),
            metadata.totalPartitions(),
            partitions.stream()
                .map(partition -> rules.join().describe(topics.describe(partition), inFlight))
                .toList(),
            gaps);
    return new Look(seen, found.way());
  }

  private CompletableFuture<AssignmentRules> rules(Optional<Node> way, ClusterMetadata metadata) {
    Collection<Broker> all = metadata.brokers().values();
    AssignmentRules fallback = AssignmentRules.of(all);
    if (way.isEmpty() || metadata.partitions().stream().noneMatch(PartitionState::offline)) {
      return CompletableFuture.completedFuture(fallback);
    }
    Deadline deadline = Deadline.after(RULES_LIMIT);
    return controllerBrokers
        .ask(way.get(), broker -> AssignmentRules.read(broker, all, deadline))
        .thenApply(answer -> answer.asOptional().orElse(fallback))
        .completeOnTimeout(fallback, RULES_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * The offline partitions beside the listed ones for which a supplied disk was in sync last.
   * Whether its broker may be started depends on them too.
   */
  private List<PartitionState> unlisted(Targets targets, Duration timeLimit)
      throws InterruptedException {
    Set<Integer> stopped = disks.brokers();
    if (stopped.isEmpty() || targets.listed().isEmpty()) {
      return List.of();
    }
    Deadline deadline = Deadline.after(timeLimit);
    return brokers
        .askAny(broker -> new MetadataReader(broker, deadline).read(Targets.ALL_OFFLINE), deadline)
        .partitions()
        .stream()
        .filter(one -> !targets.listed().get().contains(one.id()))
        .filter(one -> !Collections.disjoint(stopped, one.lastInSync()))
        .toList();
  }

  private Reassignments reassignmentsOrUnknown(Set<TopicPartition> partitions, Deadline deadline) {
    try {
      // First the broker that gave the metadata: it shows whether that can be believed.
      return controller.reassignments(
          Optional.of(brokers.candidates().get(0)), partitions, deadline.atMost(CONTROLLER_LIMIT));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Reassignments(Optional.empty(), Observed.unknown(Reason.NOT_REQUESTED, ""));
    }
  }

  private void remember(ClusterMetadata metadata) {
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
    return route;
  }

  @Override
  public Map<TopicPartition, Leadership> leaders(Set<TopicPartition> partitions, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return brokers.askAny(
        broker -> new MetadataReader(broker, deadline).leaders(partitions), deadline);
  }

  @Override
  public Map<TopicPartition, Integer> offline(Duration timeLimit) throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return brokers.askAny(broker -> new MetadataReader(broker, deadline).offlineEpochs(), deadline);
  }

  @Override
  public boolean deniesChanges(Duration timeLimit) throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return brokers.askAny(
        broker -> !new MetadataReader(broker, deadline).permits(AclOperation.ALTER), deadline);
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
    Set<TopicPartition> served = new HashSet<>();
    brokers
        .askAll(
            nodes,
            id ->
                broker ->
                    new ReplicaLogReader(broker, deadline)
                        .offsets(
                            byLeader.getOrDefault(id, List.of()),
                            ListOffsetsRequest.CONSUMER_REPLICA_ID,
                            // Where fewer than min.insync.replicas are in sync, a leader has no
                            // latest offset for consumers (docs/kafka-facts.md).
                            ListOffsetsRequest.EARLIEST_TIMESTAMP),
            deadline)
        .values()
        .forEach(
            answer ->
                answer
                    .asOptional()
                    .ifPresent(
                        offsets ->
                            offsets.forEach(
                                (id, offset) -> {
                                  if (offset.isKnown()) {
                                    served.add(id);
                                  }
                                })));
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
  public Map<TopicPartition, ControllerAnswer> assign(Map<TopicPartition, List<Integer>> orders)
      throws InterruptedException {
    return controller.assign(orders);
  }

  @Override
  public Map<TopicPartition, ControllerAnswer> electUnclean(Set<TopicPartition> partitions)
      throws InterruptedException {
    return controller.elect(partitions);
  }

  @Override
  public Dependents dependents(Collection<PartitionState> partitions, Duration timeLimit)
      throws InterruptedException {
    return partitions.isEmpty()
        ? Dependents.NONE
        : new DependentsReader(brokers, Deadline.after(timeLimit)).read(live, partitions);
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
    if (node == null) {
      return disks.readLog(partition, topicId, broker, offset, maxBytes, timeLimit);
    }
    Deadline deadline = Deadline.after(timeLimit);
    return BrokerClient.await(
            brokers.ask(
                node,
                connection ->
                    new ReplicaLogReader(connection, deadline)
                        .chunk(partition, topicId, offset, maxBytes)),
            deadline)
        .flatMap(chunk -> chunk);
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
  }
}
