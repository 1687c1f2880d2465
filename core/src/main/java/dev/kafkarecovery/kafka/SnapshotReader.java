package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Quorum;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.kafka.ControllerClient.Reassignments;
import dev.kafkarecovery.kafka.MetadataReader.ClusterMetadata;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskWait;
import dev.kafkarecovery.plan.AutomaticElections;
import dev.kafkarecovery.plan.KeepDown;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;

/** Takes snapshots: the metadata first, then brokers, controller and disks side by side. */
final class SnapshotReader implements AutoCloseable {
  /** A controller that needs longer for a small request counts as not responding. */
  private static final Duration CONTROLLER_LIMIT = Duration.ofSeconds(5);

  private static final Duration RULES_LIMIT = Duration.ofSeconds(3);

  private final BrokerClient brokers;
  private final BrokerClient controllerBrokers;

  /** For checks that must wait neither for log reads nor for a missing controller. */
  private final BrokerClient checks;

  private final ControllerClient controller;
  private final Optional<AddOnClient> addOns;
  private final BrokerDisks disks;
  private final Clock clock;
  private final Consumer<ClusterMetadata> onMetadata;
  private final HiddenTopics hiddenTopics;
  private final TopicSettings topics;
  private final Reachability reachability;
  private final UnlistedPartitions unlisted;
  private final CachedRead<Map<Integer, Broker>, AssignmentRules> knownRules = new CachedRead<>();

  /** The voters that ran with a new directory ID when the quorum last had a leader. */
  private volatile Set<Integer> replacedVoters = Set.of();

  private volatile Optional<Duration> operatorsLimit = Optional.empty();

  /**
   * One attempt.
   *
   * @param way the broker through which the controller answered; empty if it did not
   */
  private record Attempt(ClusterSnapshot seen, Optional<Node> way) {}

  /** The logs of the requested partitions, and the brokers with their log directories. */
  private record Logs(List<PartitionState> partitions, Collection<Broker> brokers) {}

  SnapshotReader(
      ClientSettings settings,
      BrokerClient brokers,
      BrokerClient controllerBrokers,
      ControllerClient controller,
      Optional<AddOnClient> addOns,
      BrokerDisks disks,
      Clock clock,
      Consumer<ClusterMetadata> onMetadata) {
    this.brokers = brokers;
    this.controllerBrokers = controllerBrokers;
    this.controller = controller;
    this.addOns = addOns;
    this.disks = disks;
    this.clock = clock;
    this.onMetadata = onMetadata;
    checks = new BrokerClient(settings);
    hiddenTopics = new HiddenTopics(checks);
    topics = new TopicSettings(brokers);
    reachability = new Reachability(brokers);
    unlisted = new UnlistedPartitions(brokers, disks);
  }

  ClusterSnapshot read(Targets targets, Duration timeLimit) throws InterruptedException {
    return Activity.during("Reading the cluster", () -> readCurrent(targets, timeLimit));
  }

  private ClusterSnapshot readCurrent(Targets targets, Duration timeLimit)
      throws InterruptedException {
    int longWaits = disks.waits().longWaits();
    Attempt first = attempt(targets, timeLimit);
    // A broker that lost the controller goes on serving its last metadata.
    boolean current = first.way().map(brokers::prefer).orElse(true);
    // The cluster may have changed while a large disk was read, which a second attempt need not do.
    current &=
        targets.disks() == Targets.Disks.IN_BACKGROUND || disks.waits().longWaits() == longWaits;
    return current ? first.seen() : attempt(targets, timeLimit).seen();
  }

  void enforce(Duration timeLimit) {
    operatorsLimit = Optional.of(timeLimit);
  }

  /** Makes the next snapshot ask the controller for its rules again. */
  void forgetRules() {
    knownRules.forget();
  }

  private Attempt attempt(Targets targets, Duration timeLimit) throws InterruptedException {
    long began = System.nanoTime();
    ClusterMetadata metadata = metadata(targets, timeLimit);
    Reachability.Check check = reachability.start(metadata.liveNodes().values(), began, timeLimit);
    String source = BrokerClient.address(metadata.source());
    if (metadata.liveNodes().isEmpty()
        || metadata.liveNodes().values().stream()
            .map(BrokerClient::address)
            .anyMatch(source::equals)) {
      return attempt(targets, timeLimit, metadata, check, /* bootstrapOnly= */ false);
    }
    Optional<Node> reachable = check.any();
    if (reachable.isEmpty()) {
      return attempt(targets, timeLimit, metadata, check, /* bootstrapOnly= */ true);
    }
    // Behind a load balancer, another broker than the one that answered could reach the controller.
    brokers.avoid(List.of());
    brokers.prefer(reachable.get());
    ClusterMetadata direct = metadata(targets, timeLimit);
    return attempt(
        targets,
        timeLimit,
        direct,
        direct.liveNodes().equals(metadata.liveNodes())
            ? check
            : reachability.start(direct.liveNodes().values(), began, timeLimit),
        /* bootstrapOnly= */ false);
  }

  private Attempt attempt(
      Targets targets,
      Duration timeLimit,
      ClusterMetadata metadata,
      Reachability.Check check,
      boolean bootstrapOnly)
      throws InterruptedException {
    Instant takenAt = clock.instant();
    Deadline deadline = Deadline.after(timeLimit);
    Set<TopicPartition> offline =
        metadata.partitions().stream()
            .filter(PartitionState::offline)
            .map(PartitionState::id)
            .collect(Collectors.toSet());
    CompletableFuture<Reassignments> reassignments =
        CompletableFuture.supplyAsync(() -> reassignments(metadata.source(), offline, deadline));
    CompletableFuture<AssignmentRules> rules =
        reassignments.thenCompose(found -> rules(found.way(), metadata));
    CompletableFuture<Observed<Controllers>> leader =
        reassignments.thenApplyAsync(found -> controllers(found.way(), metadata.source()));
    CompletableFuture<Optional<MissingEvidence>> hidden =
        targets.listed().isEmpty() && !bootstrapOnly
            ? hiddenTopics.gap(metadata, offline.isEmpty())
            : CompletableFuture.completedFuture(Optional.empty());

    List<MissingEvidence> gaps = new ArrayList<>(metadata.gaps());
    UnreachableBrokers unreachable;
    Logs logs;
    if (bootstrapOnly) {
      unreachable = unreachable(metadata, check);
      logs =
          new Logs(
              metadata.partitions().stream().map(unreachable::unread).toList(),
              metadata.brokers().values());
    } else {
      logs = logs(targets, metadata, gaps, timeLimit);
      unreachable = unreachable(metadata, check);
    }
    unreachable.addTo(gaps);

    Reassignments found = reassignments.join();
    Optional<MissingEvidence> noController =
        found
            .inFlight()
            .why()
            .filter(why -> why.reason() != Reason.NOT_AUTHORIZED)
            .map(unreachable::controllerGap);
    Observed<Controllers> active = leader.join();
    if (noController.isEmpty() && active.isUnknown(Reason.NOT_RESPONDING)) {
      noController =
          Optional.of(
              new MissingEvidence(
                  MissingEvidence.Kind.CONTROLLER, "", active.why().orElseThrow().detail()));
    }
    if (active instanceof Observed.Known<Controllers> known) {
      replacedVoters =
          known.value().replaced().stream().map(Controllers.Member::id).collect(Collectors.toSet());
    }
    noController.ifPresent(gaps::add);
    hidden.join().ifPresent(gaps::add);
    Optional<Quorum> quorum =
        noController.filter(gap -> gap.subject().isEmpty()).isPresent()
            ? new QuorumReader(checks, disks)
                .read(metadata, unreachable.serving(), replacedVoters, timeLimit)
            : Optional.empty();
    return new Attempt(
        new ClusterSnapshot(
            metadata.clusterId(),
            takenAt,
            withSupplied(logs.brokers().stream().map(unreachable::describe).toList()),
            metadata.totalPartitions(),
            logs.partitions().stream()
                .map(partition ->
                    rules.join().describe(topics.describe(partition), found.inFlight()))
                .toList(),
            gaps,
            quorum,
            Optional.empty(),
            active.asOptional()),
        found.way());
  }

  /** Adds the nodes that the cluster does not know, and whose supplied disks hold logs. */
  private List<Broker> withSupplied(List<Broker> known) {
    Map<Integer, Broker> all = new TreeMap<>();
    known.forEach(broker -> all.put(broker.id(), broker));
    for (int node : disks.listing().withLogs()) {
      all.putIfAbsent(node, Broker.unknown(node));
    }
    return List.copyOf(all.values());
  }

  /** Without a way to a controller, it only tells whether the cluster runs with ZooKeeper. */
  private Observed<Controllers> controllers(Optional<Node> way, Node source) {
    try {
      if (way.isPresent()) {
        return new QuorumLeader(controllerBrokers).read(way.get(), CONTROLLER_LIMIT);
      }
      if (new QuorumLeader(checks).zooKeeper(source, RULES_LIMIT)) {
        return Observed.known(Controllers.ZOOKEEPER);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Observed.unknown(Reason.NOT_REQUESTED, "");
  }

  Map<String, TopicPolicy> topicPolicies() {
    return topics.topicPolicies();
  }

  private ClusterMetadata metadata(Targets targets, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    ClusterMetadata metadata =
        brokers.askAny(broker -> new MetadataReader(broker, deadline).read(targets), deadline);
    onMetadata.accept(metadata);
    checks.live(List.copyOf(metadata.liveNodes().values()));
    disks.check(metadata.clusterId());
    return metadata;
  }

  private UnreachableBrokers unreachable(ClusterMetadata metadata, Reachability.Check check)
      throws InterruptedException {
    UnreachableBrokers unreachable = new UnreachableBrokers(metadata, check.failures());
    brokers.avoid(unreachable.nodes());
    controllerBrokers.avoid(unreachable.nodes());
    return unreachable;
  }

  private Logs logs(
      Targets targets, ClusterMetadata metadata, List<MissingEvidence> gaps, Duration timeLimit)
      throws InterruptedException {
    DiskWait diskWait = DiskWait.of(timeLimit, targets.disks(), metadata.partitions());
    locateDisks(metadata, diskWait);
    boolean firm = operatorsLimit.equals(Optional.of(timeLimit));
    ReplicaCollector collector =
        new ReplicaCollector(brokers, metadata.liveNodes(), disks, timeLimit, firm);
    UnlistedPartitions.Found others =
        unlisted.find(targets, metadata.liveNodes().keySet(), timeLimit);
    List<PartitionState> wanted = new ArrayList<>(metadata.partitions());
    int listed = wanted.size();
    wanted.addAll(others.partitions());
    boolean refresh = targets.disks() == Targets.Disks.IN_BACKGROUND;
    List<PartitionState> collected =
        collector.collect(wanted, topics.read(wanted), diskWait, refresh);
    if (collector.gaps().isEmpty()) {
      others.remember().accept(collected);
    }
    gaps.addAll(collector.gaps());
    gaps.addAll(AutomaticElections.gaps(collected.subList(0, listed), topics.unclean()));
    gaps.addAll(KeepDown.gaps(collected.subList(listed, collected.size())));
    List<PartitionState> partitions = collected.subList(0, listed);
    if (addOns.isPresent()) {
      partitions = addOns.get().addLogs(partitions, metadata.brokers(), gaps, CONTROLLER_LIMIT);
    }
    return new Logs(
        partitions, metadata.brokers().values().stream().map(collector::withLogDirs).toList());
  }

  /** Asks the source of the metadata first: its answer shows that the metadata is current. */
  private Reassignments reassignments(
      Node source, Set<TopicPartition> partitions, Deadline deadline) {
    try {
      return controller.reassignments(
          Optional.of(source), partitions, deadline.atMost(CONTROLLER_LIMIT));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Reassignments(Optional.empty(), Observed.unknown(Reason.NOT_REQUESTED, ""));
    }
  }

  private CompletableFuture<AssignmentRules> rules(Optional<Node> way, ClusterMetadata metadata) {
    Map<Integer, Broker> all = metadata.brokers();
    AssignmentRules fallback = AssignmentRules.of(all.values());
    if (way.isEmpty() || metadata.partitions().stream().noneMatch(PartitionState::offline)) {
      return CompletableFuture.completedFuture(fallback);
    }
    Optional<AssignmentRules> known = knownRules.get(all);
    if (known.isPresent()) {
      return CompletableFuture.completedFuture(known.get());
    }
    Deadline deadline = Deadline.after(RULES_LIMIT);
    return controllerBrokers
        .ask(way.get(), broker -> AssignmentRules.read(broker, all.values(), deadline))
        .thenApply(answer -> {
          answer.asOptional().ifPresent(read -> knownRules.put(all, read));
          return answer.asOptional().orElse(fallback);
        })
        .completeOnTimeout(fallback, RULES_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    checks.close();
  }

  HiddenTopics hiddenTopics() {
    return hiddenTopics;
  }

  /** Looks for the disks of stopped brokers where the live ones have theirs. */
  private void locateDisks(ClusterMetadata metadata, DiskWait wait) throws InterruptedException {
    disks.failed().take(metadata.partitions());
    if (disks.wantsHint(metadata.brokers().values())) {
      Deadline deadline = Deadline.after(wait.limit()).atMost(RULES_LIMIT);
      Map<Integer, List<String>> directories = new TreeMap<>();
      var answers =
          brokers.askAll(
              metadata.liveNodes(),
              id -> broker -> BrokerStorage.readByName(broker, List.of(), deadline),
              deadline);
      for (var answer : answers.entrySet()) {
        if (answer.getValue() instanceof Observed.Known<BrokerStorage> storage) {
          var paths = storage.value().directories().stream().map(LogDirectory::path).toList();
          directories.put(answer.getKey(), paths);
        }
      }
      disks.hint(directories);
    }
    Map<Integer, Broker> nodes = new TreeMap<>(metadata.brokers());
    disks.nodes().forEach(node -> nodes.putIfAbsent(node, Broker.unknown(node)));
    disks.locate(nodes.values(), wait);
  }
}
