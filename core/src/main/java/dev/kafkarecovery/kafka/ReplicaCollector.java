package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.kafka.EpochSearch.Lookup;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskHints;
import dev.kafkarecovery.node.disk.DiskWait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Node;

/** Collects what the logs of all replicas hold, from all live brokers at once. */
final class ReplicaCollector {
  private static final Duration STORAGE_LIMIT = Duration.ofSeconds(2);

  private final BrokerClient brokers;
  private final Map<Integer, Node> live;
  private final BrokerDisks disks;
  private final Duration timeLimit;
  private final boolean firm;
  private final List<MissingEvidence> gaps = new ArrayList<>();
  private final Map<Integer, BrokerStorage> storage = new HashMap<>();

  /**
   * @param timeLimit for each step: a broker that is not responding takes all of one, and what the
   *     others hold must still be compared
   * @param firm whether the limit also ends a step whose responses still arrive
   */
  ReplicaCollector(
      BrokerClient brokers,
      Map<Integer, Node> live,
      BrokerDisks disks,
      Duration timeLimit,
      boolean firm) {
    this.brokers = brokers;
    this.live = live;
    this.disks = disks;
    this.timeLimit = timeLimit;
    this.firm = firm;
  }

  private Deadline deadline() {
    return firm ? Deadline.after(timeLimit).asFirm() : Deadline.after(timeLimit);
  }

  /** The partitions with their logs. For {@code refresh}, see {@link ReplicaLogReader#read}. */
  List<PartitionState> collect(
      List<PartitionState> partitions,
      Map<String, TopicPolicy> policies,
      DiskWait diskWait,
      boolean refresh)
      throws InterruptedException {
    Deadline deadline = deadline();
    Map<Integer, List<PartitionState>> byBroker = new TreeMap<>();
    for (PartitionState partition : partitions) {
      for (Replica replica : partition.replicas()) {
        if (replica.online() && live.containsKey(replica.broker())) {
          byBroker.computeIfAbsent(replica.broker(), id -> new ArrayList<>()).add(partition);
        }
      }
    }
    Map<Integer, Observed<Map<TopicPartition, Observed<ReplicaLog>>>> answers =
        brokers.askAll(
            nodes(byBroker.keySet()),
            id ->
                broker ->
                    new ReplicaLogReader(broker, deadline)
                        .read(
                            byBroker.getOrDefault(id, List.of()),
                            topic -> policies.containsKey(topic) && policies.get(topic).tiered(),
                            refresh),
            deadline);
    answers.forEach((id, answer) -> {
      if (answer instanceof Observed.Unknown<?> why) {
        gaps.add(new MissingEvidence(MissingEvidence.Kind.BROKER_LOGS, "" + id, why.detail()));
      }
    });
    // Without a live replica, other brokers' directories matter: as a hint, and for new replicas.
    boolean stranded =
        partitions.stream()
            .anyMatch(partition -> partition.replicas().stream().noneMatch(Replica::online));
    readStorage(
        byBroker,
        live.keySet().stream()
            .filter(id ->
                answers.get(id) instanceof Observed.Known<?>
                    || (stranded && !answers.containsKey(id)))
            .toList());
    int logDirs =
        storage.values().stream().mapToInt(storage -> storage.directories().size()).max().orElse(0);
    return compare(
        disks.addLogs(
            partitions.stream()
                .map(partition -> withStorage(withLogs(partition, answers)))
                .toList(),
            live.keySet(),
            new DiskHints(Map.of(), logDirs).with(policies),
            gaps,
            diskWait));
  }

  /** A step of its own, so that a hung volume cannot hide the logs that were just read. */
  private void readStorage(Map<Integer, List<PartitionState>> byBroker, List<Integer> asked)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit).atMost(STORAGE_LIMIT);
    brokers
        .askAll(
            nodes(asked),
            id ->
                broker ->
                    BrokerStorage.read(broker, byBroker.getOrDefault(id, List.of()), deadline),
            deadline)
        .forEach((id, answer) -> answer.asOptional().ifPresent(known -> storage.put(id, known)));
  }

  private PartitionState withStorage(PartitionState partition) {
    return partition.mapReplicas(replica ->
        Optional.ofNullable(storage.get(replica.broker()))
            .map(known -> known.describe(partition.id(), replica))
            .orElse(replica));
  }

  /** The broker with its log directories, if they were read. */
  Broker withLogDirs(Broker broker) {
    return Optional.ofNullable(storage.get(broker.id()))
        .map(known -> known.describe(broker))
        .orElse(broker);
  }

  private Map<Integer, Node> nodes(Iterable<Integer> ids) {
    Map<Integer, Node> nodes = new TreeMap<>();
    ids.forEach(id -> Optional.ofNullable(live.get(id)).ifPresent(node -> nodes.put(id, node)));
    return nodes;
  }

  private static PartitionState withLogs(
      PartitionState partition,
      Map<Integer, Observed<Map<TopicPartition, Observed<ReplicaLog>>>> answers) {
    return partition.withReplicas(
        partition.replicas().stream()
            .map(replica ->
                Optional.ofNullable(answers.get(replica.broker()))
                    .map(answer -> withLog(partition, replica, answer))
                    .orElse(replica))
            .toList());
  }

  private static Replica withLog(
      PartitionState partition,
      Replica replica,
      Observed<Map<TopicPartition, Observed<ReplicaLog>>> answer) {
    Observed<ReplicaLog> missing =
        Observed.unknown(Reason.FAILED, "it is missing from the response");
    return replica.withLog(answer.flatMap(logs -> logs.getOrDefault(partition.id(), missing)));
  }

  /** Finds out where the logs diverge, for partitions whose logs end in different epochs. */
  private List<PartitionState> compare(List<PartitionState> partitions)
      throws InterruptedException {
    Map<TopicPartition, EpochSearch> searches = new HashMap<>();
    Map<TopicPartition, PartitionState> states = new HashMap<>();
    for (PartitionState partition : partitions) {
      EpochSearch search = new EpochSearch(partition);
      if (search.needed()) {
        searches.put(partition.id(), search);
        states.put(partition.id(), partition);
      }
    }
    Map<TopicPartition, EpochSearch> open = new HashMap<>(searches);
    open.values().removeIf(search -> search.next().isEmpty());
    Deadline ofAllRounds = deadline();
    while (!open.isEmpty() && !(firm && ofAllRounds.passed())) {
      Deadline deadline = firm ? ofAllRounds : deadline();
      Map<Integer, Map<PartitionState, Integer>> byBroker = new TreeMap<>();
      for (var search : open.entrySet()) {
        PartitionState partition = Objects.requireNonNull(states.get(search.getKey()));
        for (Lookup lookup : search.getValue().next()) {
          var lookups = byBroker.computeIfAbsent(lookup.broker(), broker -> new HashMap<>());
          lookups.put(partition, lookup.epoch());
        }
      }
      Map<Integer, Observed<Map<TopicPartition, Optional<EpochEnd>>>> answers =
          brokers.askAll(
              nodes(byBroker.keySet()),
              id ->
                  broker ->
                      new ReplicaLogReader(broker, deadline)
                          .checkedEpochs(
                              byBroker.getOrDefault(id, Map.of()),
                              partition ->
                                  Objects.requireNonNull(searches.get(partition)).misstatedBy(id)),
              deadline);
      for (var asked : byBroker.entrySet()) {
        int broker = asked.getKey();
        Map<TopicPartition, Optional<EpochEnd>> ends =
            Optional.ofNullable(answers.get(broker)).flatMap(Observed::asOptional).orElse(Map.of());
        for (var lookup : asked.getValue().entrySet()) {
          TopicPartition id = lookup.getKey().id();
          Optional<EpochEnd> found = ends.get(id);
          EpochSearch search = open.get(id);
          if (found == null) {
            // Its divergence stays unknown.
            open.remove(id);
          } else if (search != null) {
            search.answer(new Lookup(broker, lookup.getValue()), found);
          }
        }
      }
      open.values().removeIf(search -> search.next().isEmpty());
    }
    return partitions.stream()
        .map(partition ->
            Optional.ofNullable(searches.get(partition.id()))
                .map(EpochSearch::result)
                .orElse(partition))
        .toList();
  }

  /** The brokers that did not answer. */
  List<MissingEvidence> gaps() {
    return gaps;
  }
}
