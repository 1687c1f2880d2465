package dev.kafkarecovery.fake;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.BootstrapClusters;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.LogRange;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransaction.Coordinated;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionHealth.Service;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TieredReplicas;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The groups, transactions and settings of a {@link FakeCluster}. */
public final class FakeRepairs implements ClusterRepairs {
  /** Stands for {@code kill -9}: nothing catches it. */
  public static final class Killed extends Error {
    private static final long serialVersionUID = 1;
  }

  public final Map<String, Map<TopicPartition, GroupCommit>> commits = new TreeMap<>();
  public final Map<String, Set<TopicPartition>> unset = new TreeMap<>();
  public final Set<String> active = new TreeSet<>();
  public final Map<String, String> unchecked = new TreeMap<>();
  public final List<OpenTransaction> open = new ArrayList<>();
  public final Set<TopicPartition> transactional = new HashSet<>();
  public boolean skipsMarkers = true;
  public final Map<SettingKey, String> settings = new HashMap<>();
  public final Map<Integer, Long> freeBytes = new HashMap<>();
  public final Map<Integer, String> racks = new HashMap<>();
  public final List<MissingEvidence> gaps = new ArrayList<>();

  /** High watermarks that are behind until an assignment changes with the minimum ISR met. */
  public final Set<TopicPartition> stalled = new TreeSet<>();

  /** Brokers that the metadata lists as live, and that do not answer. */
  public final Set<Integer> silent = new TreeSet<>();

  public final Set<String> shares = new TreeSet<>();

  public final List<BootstrapClusters.Described> bootstrapClusters = new ArrayList<>();

  /** Group coordinators that have a leader and do not work. */
  public final Map<TopicPartition, CoordinatorFault> coordinatorFaults = new TreeMap<>();

  /** The hosts that brokers advertise instead of their own. */
  public final Map<Integer, String> hosts = new HashMap<>();

  /** Transactional IDs whose commit markers do not arrive. */
  public final Set<String> lateCommits = new TreeSet<>();

  public final List<ProducerEpochs> epochs = new ArrayList<>();
  public final List<MissingTopic> missing = new ArrayList<>();

  /** Other producers' last timestamps. */
  public final Map<TopicPartition, Long> lastWriteMs = new HashMap<>();

  /** The batches of each broker that are corrupt. */
  public final Map<Integer, BatchCheck> corrupt = new HashMap<>();

  public final Set<TopicPartition> tooLongToVerify = new TreeSet<>();

  /** Log directories instead of the single one, each with its number of other logs. */
  public final Map<Integer, Map<LogDirectory, Integer>> directories = new HashMap<>();

  /** The replicas that disagree with their leaders about uploads. */
  public Set<String> tieredTopics = Set.of();

  public TieredReplicas tieredReplicas = TieredReplicas.NONE;

  /** The errors of leaders that refuse clients. */
  public final Map<TopicPartition, String> errors = new HashMap<>();

  /** Whether the minimum ISR is capped at the replica count. */
  public boolean capped = true;

  /** Every request that would change the cluster. */
  public final List<String> sent = new ArrayList<>();

  /** The minimum ISR of topics without their own; empty if it cannot be read. */
  public OptionalInt defaultMinIsr = OptionalInt.of(1);

  /** Whether reassignments complete by the next read. */
  public boolean copies;

  /** Topics whose followers never catch up, even so. */
  public final Set<String> lagging = new TreeSet<>();

  /** The answer to every change. */
  public Answer answer = Answer.DONE;

  /** Whether changes are made, whatever the answer. */
  public boolean applies = true;

  /** Runs before each call, and after each change. */
  public Runnable step = () -> {};

  private final FakeCluster cluster;

  FakeRepairs(FakeCluster cluster) {
    this.cluster = cluster;
  }

  /** A commit without a leader epoch. */
  public void committed(String group, TopicPartition id, long offset) {
    committed(group, id, offset, OptionalInt.empty());
  }

  public void committed(String group, TopicPartition id, long offset, OptionalInt epoch) {
    commits
        .computeIfAbsent(group, any -> new TreeMap<>())
        .put(id, new GroupCommit(offset, epoch, ""));
  }

  /** A transaction of producer epoch 3 that has been open since offset 17. */
  public void transaction(String name, TopicPartition id, String coordinatorState) {
    open.add(
        new OpenTransaction(
            id,
            name.hashCode(),
            3,
            0,
            17,
            0,
            1,
            Observed.known(
                Optional.of(
                    new Coordinated(
                        name,
                        coordinatorState,
                        3,
                        1,
                        60_000,
                        coordinatorState.startsWith("Complete") ? Set.of() : Set.of(id),
                        /* stuck= */ false)))));
  }

  @Override
  public ClusterHealth health(Duration timeLimit) {
    step.run();
    if (copies) {
      cluster.whole().partitions().stream()
          .filter(state ->
              !state.offline()
                  && inFlight(state).inFlight()
                  && !lagging.contains(state.id().topic()))
          .forEach(
              state -> cluster.change(state.id(), now -> without(now, inFlight(now).removing())));
    }
    ClusterSnapshot all = cluster.whole();
    Map<TopicPartition, PartitionHealth> partitions = new TreeMap<>();
    for (PartitionState state : all.partitions()) {
      int leader = state.leader().orElse(-1);
      Service service =
          state.offline()
              ? Service.OFFLINE
              : state.log(leader).isEmpty()
                  ? Service.UNKNOWN
                  : open.stream().anyMatch(one -> one.id().equals(state.id()))
                      ? Service.UNSTABLE
                      : Service.READABLE;
      partitions.put(
          state.id(),
          new PartitionHealth(
              state.id(),
              state.topicId(),
              leader,
              state.leaderEpoch(),
              state.assignment(),
              copies && !state.offline() && !lagging.contains(state.id().topic())
                  ? state.brokers(Replica::online)
                  : state.isr(),
              state.brokers(one -> !one.online()),
              inFlight(state),
              minimum(state.id().topic()),
              capped,
              errors.containsKey(state.id())
                  ? Service.UNKNOWN
                  : stalled.contains(state.id()) ? Service.STALLED : service,
              errors.getOrDefault(state.id(), "")));
    }
    List<Broker> brokers =
        all.brokers().stream()
            .map(one ->
                new Broker(
                    one.id(),
                    hosts.getOrDefault(one.id(), one.host()),
                    one.port(),
                    racks.getOrDefault(one.id(), ""),
                    one.state(),
                    Optional.empty(),
                    one.unreachable(),
                    Optional.empty()))
            .toList();
    return new ClusterHealth(
        Snapshots.of(
                all.clusterId(),
                all.takenAt(),
                brokers,
                partitions.size(),
                List.of(),
                List.copyOf(gaps))
            .withControllers(all.controllers()),
        partitions,
        /* reassignmentsKnown= */ true,
        Set.copyOf(silent),
        List.of(),
        tieredTopics,
        tieredTopics);
  }

  void assigned(PartitionState state) {
    if (state.isr().size() >= minimum(state.id().topic()).orElse(1)) {
      stalled.remove(state.id());
    }
  }

  private static Reassignment inFlight(PartitionState state) {
    return state.reassignment().asOptional().orElse(Reassignment.NONE);
  }

  private static PartitionState without(PartitionState state, List<Integer> brokers) {
    return state
        .withReplicas(
            state.replicas().stream().filter(one -> !brokers.contains(one.broker())).toList())
        .withReassignment(Observed.known(Reassignment.NONE));
  }

  private OptionalInt minimum(String topic) {
    String own = settings.get(SettingKey.minIsr(topic));
    return own == null ? defaultMinIsr : OptionalInt.of(Integer.parseInt(own));
  }

  @Override
  public ClusterHealth assignments(Duration timeLimit) {
    return health(timeLimit);
  }

  @Override
  public ClusterHealth assignments(Set<String> topics, Duration timeLimit) {
    return health(timeLimit);
  }

  @Override
  public Map<String, Integer> minIsr(Set<String> topics, Duration timeLimit) {
    return topics.stream()
        .filter(topic -> minimum(topic).isPresent())
        .collect(Collectors.toMap(topic -> topic, topic -> minimum(topic).orElseThrow()));
  }

  @Override
  public ConsumerGroups groups(ClusterHealth health, Duration timeLimit) {
    step.run();
    return new ConsumerGroups(
        commits.entrySet().stream()
            .filter(one ->
                health
                    .coordinator(ClusterHealth.OFFSETS, one.getKey())
                    .filter(PartitionHealth::offline)
                    .isEmpty())
            .map(one ->
                new ConsumerGroups.Group(
                    one.getKey(),
                    active.contains(one.getKey()),
                    shares.contains(one.getKey()),
                    new TreeMap<>(one.getValue()),
                    unset.getOrDefault(one.getKey(), Set.of())))
            .toList(),
        unchecked,
        health.topic(ClusterHealth.OFFSETS).stream()
            .filter(one -> one.offline() || coordinatorFaults.containsKey(one.id()))
            .map(PartitionHealth::id)
            .collect(
                Collectors.toMap(
                    id -> id,
                    id -> coordinatorFaults.getOrDefault(id, CoordinatorFault.NO_ANSWER))),
        List.of());
  }

  @Override
  public Map<TopicPartition, LeaderLog> logs(
      ClusterHealth health, Map<TopicPartition, Set<Integer>> epochs, Duration timeLimit) {
    Map<TopicPartition, LeaderLog> logs = new HashMap<>();
    epochs.forEach((id, wanted) ->
        cluster
            .state(id)
            .log(cluster.state(id).leader().orElse(-1))
            .ifPresent(log ->
                logs.put(
                    id,
                    new LeaderLog(
                        log.startOffset(),
                        log.endOffset(),
                        wanted.stream()
                            .collect(
                                Collectors.toMap(
                                    epoch -> epoch,
                                    epoch ->
                                        log.epochs().stream()
                                            .filter(end -> end.epoch() <= epoch)
                                            .findFirst()
                                            .orElse(new EpochEnd(epoch, log.startOffset())))),
                        log.epochsLost().isPresent()))));
    return logs;
  }

  /** The leader appends records in its own epoch. */
  public void grow(TopicPartition id, long end) {
    cluster.change(
        id,
        state ->
            state.mapReplicas(one ->
                one.broker() != state.leader().orElseThrow()
                    ? one
                    : one.withLog(
                        one.log()
                            .map(log ->
                                new ReplicaLog(
                                    log.startOffset(),
                                    end,
                                    Stream.concat(
                                            Stream.of(new EpochEnd(state.leaderEpoch(), end)),
                                            log.epochs().stream())
                                        .toList(),
                                    end,
                                    log.lastTimestampMs())))));
  }

  @Override
  public OpenTransactions transactions(
      ClusterHealth health, Set<TopicPartition> partitions, Duration timeLimit) {
    step.run();
    return new OpenTransactions(
        open.stream().filter(one -> partitions.contains(one.id())).toList(),
        Map.of(),
        Map.of(),
        open.stream()
            .flatMap(one -> one.coordinated().stream())
            .filter(one -> one.stuck() || lateCommits.contains(one.transactionalId()))
            .map(Coordinated::transactionalId)
            .collect(Collectors.toSet()),
        List.copyOf(epochs),
        lastWriteMs,
        Set.copyOf(transactional));
  }

  @Override
  public boolean maySkipMarkers(ClusterHealth health, Duration timeLimit) {
    return skipsMarkers;
  }

  /** A record takes one KiB. */
  @Override
  public Map<Integer, DiskUsage> disks(
      ClusterHealth health, Set<TopicPartition> partitions, Duration timeLimit) {
    Map<Integer, DiskUsage> disks = new HashMap<>();
    health.cluster().brokers().stream()
        .filter(Broker::live)
        .forEach(broker -> {
          Map<TopicPartition, Long> sizes = new HashMap<>();
          partitions.forEach(id ->
              cluster
                  .state(id)
                  .log(broker.id())
                  .ifPresent(log -> sizes.put(id, log.endOffset() * 1024)));
          Map<LogDirectory, Integer> dirs =
              directories.getOrDefault(
                  broker.id(),
                  Map.of(
                      new LogDirectory(
                          "/logs",
                          /* offline= */ false,
                          /* cordoned= */ false,
                          OptionalLong.empty(),
                          OptionalLong.of(freeBytes.getOrDefault(broker.id(), 1L << 40))),
                      0));
          Map<TopicPartition, String> places = new HashMap<>();
          dirs.forEach((dir, logs) ->
              IntStream.range(0, logs)
                  .forEach(n -> places.put(new TopicPartition(dir.path(), n), dir.path())));
          partitions.stream()
              .filter(id -> dirs.size() == 1 && cluster.state(id).replica(broker.id()).isPresent())
              .forEach(id -> places.put(id, "/logs"));
          disks.put(
              broker.id(), new DiskUsage(List.copyOf(dirs.keySet()), sizes, places, Map.of()));
        });
    return disks;
  }

  @Override
  public Map<Integer, DiskUsage> disks(ClusterHealth health, Duration timeLimit) {
    return disks(health, health.partitions().keySet(), timeLimit);
  }

  @Override
  public Map<Integer, Map<TopicPartition, Observed<Long>>> logEnds(
      ClusterHealth health, Map<Integer, List<TopicPartition>> replicas, Duration timeLimit) {
    Map<Integer, Map<TopicPartition, Observed<Long>>> ends = new HashMap<>();
    replicas.forEach((broker, ids) ->
        ends.put(
            broker,
            ids.stream()
                .collect(
                    Collectors.toMap(
                        id -> id,
                        id ->
                            cluster
                                .state(id)
                                .replica(broker)
                                .map(one -> one.log().map(ReplicaLog::endOffset))
                                .orElse(Observed.unknown(Observed.Reason.RECOVERING, ""))))));
    return ends;
  }

  /** Its epochs rule nothing out, so the batches of {@link FakeCluster#readLog} decide. */
  @Override
  public Map<Integer, Map<TopicPartition, OffsetSet>> notTruncated(
      ClusterHealth health,
      Map<Integer, Map<TopicPartition, OffsetSet>> records,
      Duration timeLimit) {
    Map<Integer, Map<TopicPartition, OffsetSet>> answers = new HashMap<>(records);
    answers.keySet().removeAll(silent);
    return answers;
  }

  @Override
  public TieredReplicas tieredReplicas(ClusterHealth health, Duration timeLimit) {
    return tieredReplicas;
  }

  @Override
  public List<BatchCheck> batches(
      ClusterHealth health,
      int replica,
      Map<TopicPartition, Set<Long>> offsets,
      long mostBytes,
      Duration timeLimit) {
    return offsets.entrySet().stream()
        .flatMap(one ->
            one.getValue().stream()
                .map(offset ->
                    Optional.ofNullable(
                            corrupt.get(
                                replica < 0
                                    ? health.partition(one.getKey()).orElseThrow().leader()
                                    : replica))
                        .filter(bad -> bad.id().equals(one.getKey()) && bad.offset() == offset)
                        .orElse(
                            new BatchCheck(
                                one.getKey(), offset, /* corrupt= */ false, OptionalLong.empty()))))
        .toList();
  }

  @Override
  public BootstrapClusters bootstrapClusters(ClusterHealth health, Duration timeLimit) {
    return new BootstrapClusters(List.copyOf(bootstrapClusters), List.of());
  }

  @Override
  public Observed<List<MissingTopic>> uncreatable(
      ClusterHealth health, Set<String> topics, Duration timeLimit) {
    return Observed.known(List.copyOf(missing));
  }

  @Override
  public Answer raiseEpoch(ProducerEpochs producer, BooleanSupplier stop, Duration timeLimit) {
    return change("raise " + producer.name(), () -> epochs.remove(producer));
  }

  @Override
  public Map<SettingKey, Observed<Optional<String>>> settings(
      Set<SettingKey> keys, Duration timeLimit) {
    return keys.stream()
        .collect(
            Collectors.toMap(
                key -> key, key -> Observed.known(Optional.ofNullable(settings.get(key)))));
  }

  @Override
  public Map<SettingKey, Answer> configure(
      Map<SettingKey, Optional<String>> values, Duration timeLimit) {
    Map<SettingKey, Answer> answers = new HashMap<>();
    values.forEach((key, value) ->
        answers.put(
            key,
            change(
                key + "=" + value.orElse(""),
                () ->
                    value.ifPresentOrElse(
                        text -> settings.put(key, text), () -> settings.remove(key)))));
    return answers;
  }

  @Override
  public Answer commit(
      String group, boolean share, Map<TopicPartition, GroupCommit> offsets, Duration timeLimit) {
    if (group.startsWith(ClusterHealth.PROBE)) {
      return change(
          "commit " + group, () -> coordinatorFaults.values().remove(CoordinatorFault.BEHIND));
    }
    return change((share ? "start " : "commit ") + group, () -> commits.get(group).putAll(offsets));
  }

  @Override
  public Answer abort(ClusterHealth health, OpenTransaction transaction, Duration timeLimit) {
    return change(
        "abort " + transaction.id(),
        () -> open.removeIf(one -> one.key().equals(transaction.key())));
  }

  @Override
  public Answer fence(String transactionalId, Duration timeLimit) {
    return change(
        "fence " + transactionalId,
        () ->
            open.removeIf(
                one -> one.coordinated().orElseThrow().transactionalId().equals(transactionalId)));
  }

  Answer cancel(TopicPartition id) {
    return change(
        "cancel " + id,
        () -> cluster.change(id, state -> without(state, inFlight(state).adding())));
  }

  /** From now on every change is refused with this error. */
  public void refuse(String error) {
    answer = new Answer(Answer.Status.REFUSED, error, "");
    applies = false;
  }

  private Answer change(String request, Runnable effect) {
    step.run();
    sent.add(request);
    if (applies) {
      effect.run();
    }
    step.run();
    return answer;
  }

  @Override
  public Map<TopicPartition, OptionalLong> firstCorruptBatches(
      ClusterHealth health,
      Map<TopicPartition, LogRange> logs,
      long mostBytes,
      Duration timeLimit) {
    Map<TopicPartition, OptionalLong> offsets = new HashMap<>();
    for (Map.Entry<TopicPartition, LogRange> log : logs.entrySet()) {
      BatchCheck batch = corrupt.get(health.partition(log.getKey()).orElseThrow().leader());
      boolean found =
          batch != null
              && batch.id().equals(log.getKey())
              && batch.offset() >= log.getValue().from();
      if (!tooLongToVerify.contains(log.getKey())) {
        offsets.put(log.getKey(), found ? OptionalLong.of(batch.offset()) : OptionalLong.empty());
      }
    }
    return offsets;
  }
}
